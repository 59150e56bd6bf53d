// Jobs without any protective setting meet a slow recovery, a lost node, a network partition and a
// failed release, under the invariants S230 to S232, L80 and all others.
#include "chaos/scenarios/scenario_run.h"
#include "node/job/one_off.h"

#include <algorithm>
#include <array>
#include <map>
#include <string>

namespace shoal::chaos {
namespace {

using std::chrono::seconds;

job::Spec plain_service(const std::string& name, const std::string& image) {
    job::Spec out{.name = name};
    out.container.image = image;
    if (name.ends_with("db")) out.container.mounts.push_back({.source = "rows", .target = "/rows"});
    return out;
}

class DefaultsRun final : public ScenarioRun, public Observer {
public:
    explicit DefaultsRun(const ScenarioOptions& options) : ScenarioRun{3, options} { watch(*this); }

    std::optional<Violation> run(std::uint64_t seed) {
        constexpr std::array kStories{&DefaultsRun::database_recovers,
                                      &DefaultsRun::command_loses_its_node,
                                      &DefaultsRun::schedule_is_cut_off,
                                      &DefaultsRun::project_fails, &DefaultsRun::job_fails};
        start(seconds{5});
        (this->*kStories.at(seed % kStories.size()))();
        return finish();
    }

    void container_runs(Instant /*now*/, const Machine& machine,
                        const placement::ContainerId& id) override {
        const auto& name = id.slot.job;
        if (++starts_[name] > 1 && name == "charge")
            oracles().fail("S230", "a command starts twice");
        if (name == "bill" && machine.host == cut_off_)
            oracles().fail("S231", "a node that is cut off starts a scheduled run");
        if (!name.ends_with("db")) return;
        const auto& image = machine.containers.at(id).image;
        if (is_converted_ && image == "v1")
            oracles().fail("S232", "an old image opens the data of a newer one");
        is_converted_ = is_converted_ || image != "v1";
    }

private:
    // S9 fails if the replica is stopped.
    void database_recovers() {
        auto spec = plain_service("db", "slow");
        spec.container.health = quick_check();
        workload().submit(any_host(), spec);
        expect("L80", "the database does not get healthy", [&] {
            return std::ranges::any_of(view_of(0).claims_at({"db", 0}), [](const auto& item) {
                return item.second.state == placement::ClaimState::Healthy;
            });
        });
    }

    void command_loses_its_node() {
        auto spec = plain_service("charge", "web");
        spec.restart = job::RestartPolicy::Never;
        spec.on_partition = job::OnPartition::Keep;
        spec.container.labels[job::kAtMostOnceLabel] = "true";
        workload().submit(any_host(), spec);
        expect("L80", "the command does not start", [&] { return !replicas("charge").empty(); });
        run_up_to(2'000);
        if (replicas("charge").empty()) return;
        const Host host = replicas("charge").begin()->first;
        if (random().below(2) == 0) {
            cluster().network().partition({{host, 1}});
            cluster().run_for(seconds{90});
            cluster().network().heal();
        } else {
            cluster().kill_host(host);
            run_up_to(60'000);
            cluster().boot(host);
        }
        cluster().run_for(seconds{60});
    }

    void schedule_is_cut_off() {
        auto spec = plain_service("bill", "once");
        spec.restart = job::RestartPolicy::Never;
        spec.schedule.push_back({.cron = "@every 20s"});
        workload().submit(any_host(), spec);
        run_up_to(40'000);
        const Host lone = any_host();
        cluster().network().partition({{lone, 1}});
        cluster().run_for(seconds{20});
        cut_off_ = lone;
        expect_runs("the other nodes start no runs");
        cut_off_.reset();
        cluster().network().heal();
        for (const Host other : {(lone + 1) % 3, (lone + 2) % 3}) {
            cluster().run_for(seconds{30});
            lose(other);
        }
        cluster().run_for(seconds{30});
        expect_runs("the last survivor starts no runs");
    }

    void project_fails() {
        release({{"api", "v1"}, {"db", "v1"}, {"web", "v1"}});
        await_images({{"shop/api", "v1"}, {"shop/db", "v1"}, {"shop/web", "v1"}});
        release({{"api", "brief"}, {"db", "v2"}, {"web", "v2"}});
        expect("L80", "the release does not begin", [&] { return is_converted_; });
        crash_agent(any_host());
        cluster().run_for(seconds{60});
        await_images({{"shop/api", "v1"}, {"shop/db", "v2"}, {"shop/web", "v1"}});
    }

    void job_fails() {
        for (const char* image : {"v1", "brief"}) {
            for (const char* name : {"db", "web"}) {
                workload().submit(any_host(), plain_service(name, image));
            }
            cluster().run_for(seconds{90});
        }
        expect("L80", "only the job without a volume must be rolled back", [&] {
            return view_of(0).release("web").phase == placement::ReleasePhase::RolledBack &&
                   view_of(0).release("db").phase == placement::ReleasePhase::Failed;
        });
    }

    void expect_runs(const char* otherwise) {
        const int wanted = starts_["bill"] + 3;
        expect("L80", otherwise, [&] { return starts_["bill"] >= wanted; });
    }

    void release(const std::map<std::string, std::string>& images) {
        const Host host = any_host();
        ++releases_;
        agent::ClientRelease out{.request = (std::uint64_t{1} << 42U) + releases_,
                                 .project = "shop",
                                 .info = {.id = {1, releases_}},
                                 .wall = cluster().wall(cluster().machine(host)),
                                 .rolls_back_by_default = true};
        for (const auto& [name, image] : images) {
            out.jobs.push_back({.spec = plain_service("shop/" + name, image), .release = out.info});
        }
        cluster().feed(host, out);
    }

    void await_images(const std::multimap<std::string, std::string>& wanted) {
        expect("L80", "the project does not run as expected", [&] {
            std::multimap<std::string, std::string> running;
            for (const auto& [host, id] : replicas()) {
                running.emplace(id.slot.job, cluster().machine(host).containers.at(id).image);
            }
            return running == wanted;
        });
        cluster().run_for(seconds{15});
    }

    std::map<std::string, int> starts_;
    std::optional<Host> cut_off_;
    bool is_converted_ = false;  // A newer image than "v1" has started on the database's volume.
    std::uint64_t releases_ = 0;
};

}  // namespace

std::optional<Violation> run_safe_defaults(const ScenarioOptions& options) {
    return DefaultsRun{options}.run(options.seed);
}

}  // namespace shoal::chaos
