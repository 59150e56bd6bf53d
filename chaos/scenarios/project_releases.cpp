// Releases of a whole project that are refused, arrive in part, fail, overlap and hand over a
// volume, under the invariants S130 to S134, L50 and all others.
#include "chaos/scenarios/scenario_run.h"
#include "node/agent/secret_content.h"
#include "placement/rules/released_secret.h"

#include <algorithm>
#include <array>

namespace shoal::chaos {
namespace {

using std::chrono::seconds;

// The image of each service. No node has room for "huge", and "bare" has left its volume to db2.
using ShopImages = std::map<std::string, std::string>;

ShopImages first_shop() {
    return {{"db", "v1"}, {"old", "v1"}, {"web", "v1"}};
}

job::Spec shop_service(const std::string& name, const std::string& image) {
    job::Spec out{.name = "shop/" + name, .replicas = name == "web" ? 2U : 1U};
    out.container.image = image;
    if (image == "huge") out.container.need.cpu_milli = 64'000;
    if (image == "bare") {
        out.after.push_back({.job = "shop/db2", .condition = job::After::Condition::Healthy});
    } else if (name.starts_with("db")) {
        out.container.mounts.push_back({.source = "rows", .target = "/rows"});
    }
    return out;
}

class ProjectRun final : public ScenarioRun, public Observer {
public:
    explicit ProjectRun(const ScenarioOptions& options) : ScenarioRun{3, options} { watch(*this); }

    std::optional<Violation> run(std::uint64_t seed) {
        constexpr std::array kStories{
            &ProjectRun::is_refused,          &ProjectRun::arrives_in_part,
            &ProjectRun::loses_its_node,      &ProjectRun::follows_unfinished,
            &ProjectRun::meets_concurrent,    &ProjectRun::hands_over,
            &ProjectRun::interrupts_handover, &ProjectRun::moves_volume};
        start(seconds{5});
        await_outcome(send(any_host(), draft(first_shop())), placement::ReleaseResult::Succeeded);
        (this->*kStories.at(seed % kStories.size()))();
        return finish();
    }

    void container_runs(Instant /*now*/, const Machine& /*machine*/,
                        const placement::ContainerId& /*id*/) override {
        if (replicas("shop/db2").empty()) return;
        for (const auto& [host, id] : replicas("shop/db")) {
            if (cluster().machine(host).containers.at(id).image == "bare") continue;
            oracles().fail("S134", "a service and its successor run with one volume");
        }
    }

private:
    void is_refused() {
        auto release = draft({{"web", "v2"}});
        release.secrets["token"].value = to_blob(std::string(store::kValueBytesMax, 'x'));
        const auto before = store_of(0).map_fingerprint();
        send(any_host(), release);
        cluster().run_for(seconds{10});
        if (store_of(0).map_fingerprint() != before)
            oracles().fail("S130", "a refused release was written in part");
    }

    void arrives_in_part() {
        cluster().network().partition({{2, 1}});
        const auto name = send(2, draft({{"old", "v2"}, {"web", "v2"}}));
        cluster().kill_host(1);
        for (const auto& key : {name, job::key_of("shop/web"), agent::secret_key("token")}) {
            const store::Message entry{store::Entry{key, *store_of(2).find(key)}};
            cluster().feed(
                0, agent::Receive{cluster().machine(2).id, {}, agent::Channel::Stream, entry});
        }
        cluster().boot(1);
        cluster().run_for(seconds{20});
        crash_agent(0);
        cluster().run_for(seconds{20});
        if (!is_in_force(0, first_shop(), 1) || !is_in_force(1, first_shop(), 1)) {
            oracles().fail("S131", "a node acts on a part of a release");
        }
        cluster().network().heal();
        await_shop("L50", {{"db", "v1"}, {"old", "v2"}, {"web", "v2"}}, 2);
    }

    void loses_its_node() {
        const Host host = any_host();
        auto release = draft({{"web", "huge"}, {"new", "v2"}}, {"shop/old"});
        release.deadline_ms = 20'000;
        const auto name = send(host, release);
        run_up_to(10'000);
        cluster().kill_host(host);
        await_outcome(name, placement::ReleaseResult::Failed);
        cluster().boot(host);
        await_shop("S132", first_shop(), 1);
    }

    void follows_unfinished() {
        send(any_host(), draft({{"db", "v2"}, {"web", "huge"}, {"new", "v2"}}, {"shop/old"}));
        cluster().run_for(seconds{30});
        await_outcome(send(any_host(), draft({{"db", "v3"}, {"web", "crash"}})),
                      placement::ReleaseResult::Failed);
        crash_agent(any_host());
        await_shop("S132", first_shop(), 1);
    }

    void meets_concurrent() {
        cluster().network().partition({{2, 1}});
        send(0, draft({{"web", random().below(2) == 0 ? "crash" : "huge"}, {"new", "v2"}}));
        cluster().run_for(seconds{60});
        send(2, draft({{"web", "v3"}}));
        run_up_to(30'000);
        cluster().network().heal();
        await_shop("S133", {{"db", "v1"}, {"old", "v1"}, {"web", "v3"}}, 3);
    }

    void hands_over() {
        await_outcome(send(any_host(), draft({{"db2", "v2"}, {"web", "crash"}}, {"shop/db"})),
                      placement::ReleaseResult::Failed);
        await_shop("S132", first_shop(), 1);
        send(any_host(), draft({{"db2", "v3"}}, {"shop/db", "shop/old"}));
        crash_agent(any_host());
        await_shop("L50", {{"db2", "v3"}, {"web", "v1"}}, 3);
    }

    void interrupts_handover() {
        send(any_host(), draft({{"db2", "v2"}, {"web", "huge"}}, {"shop/db"}));
        run_up_to(10'000);
        const bool rolls_back = random().below(2) == 0;
        auto next = rolls_back ? draft({{"web", "crash"}}, {"shop/db2"})
                               : draft({{"db2", "v3"}, {"web", "crash"}});
        next.rollback = rolls_back;
        await_outcome(send(any_host(), next), placement::ReleaseResult::Failed);
        cluster().run_for(seconds{20});
        if (rolls_back) await_shop("S132", first_shop(), 1);
    }

    void moves_volume() {
        send(any_host(), draft({{"db", "bare"}, {"db2", "v2"}}));
        crash_agent(any_host());
        await_shop("L50", {{"db", "bare"}, {"db2", "v2"}, {"old", "v1"}, {"web", "v1"}}, 2);
    }

    // Each release rolls back, and sets the secret to its own count.
    agent::ClientRelease draft(const ShopImages& images, std::vector<std::string> removals = {}) {
        ++releases_;
        agent::ClientRelease out{.request = (std::uint64_t{1} << 42U) + releases_,
                                 .project = "shop",
                                 .info = {.id = {1, releases_}},
                                 .removals = std::move(removals),
                                 .rollback = true};
        for (const auto& [name, image] : images) {
            out.jobs.push_back({.spec = shop_service(name, image), .release = out.info});
        }
        out.secrets["token"].value = to_blob(std::to_string(releases_));
        return out;
    }

    std::string send(Host host, agent::ClientRelease release) {
        release.wall = cluster().wall(cluster().machine(host));
        cluster().feed(host, release);
        run_up_to(500);
        return placement::release_name("shop", release.info.id);
    }

    void await_outcome(const std::string& name, placement::ReleaseResult result) {
        expect("L50", "the nodes do not have the expected outcome", [&] {
            return std::ranges::all_of(cluster().machines(), [&](const auto& machine) {
                return !machine->runs() ||
                       view_of(machine->host).notes.joined(name).outcome.result == result;
            });
        });
    }

    bool is_in_force(Host host, const ShopImages& images, std::uint64_t token) {
        const auto& view = view_of(host);
        ShopImages found;
        for (const auto& name : view.jobs_of("shop")) {
            const job::Spec* spec = view.spec(name);
            if (spec != nullptr && spec->replicas != 0)
                found[name.substr(5)] = spec->container.image;
        }
        const auto secret = agent::find_secret(store_of(host), "token");
        return found == images && secret &&
               placement::secret_for(view, *secret, view.spec("shop/web")).value ==
                   to_blob(std::to_string(token));
    }

    void await_shop(const char* invariant, const ShopImages& images, std::uint64_t token) {
        std::multiset<std::string> wanted{"shop/web " + images.at("web")};
        for (const auto& [name, image] : images) {
            wanted.insert(shop_service(name, image).name.append(" ").append(image));
        }
        expect(invariant, "the project does not run as expected", [&] {
            std::multiset<std::string> running;
            for (const auto& [host, id] : replicas()) {
                running.insert(id.slot.job + " " + cluster().machine(host).containers.at(id).image);
            }
            return running == wanted && is_in_force(0, images, token) &&
                   is_in_force(1, images, token) && is_in_force(2, images, token);
        });
    }

    const store::Store& store_of(Host host) { return cluster().machine(host).agent->store(); }

    std::uint64_t releases_ = 0;
};

}  // namespace

std::optional<Violation> run_project_releases(const ScenarioOptions& options) {
    return ProjectRun{options}.run(options.seed);
}

}  // namespace shoal::chaos
