// Services, releases, drains and other projects beside an endless backlog of tasks, on nodes that
// it keeps full. No job has a priority (S120, S121, L60 to L63).
#include "chaos/scenarios/room/full_nodes.h"
#include "chaos/scenarios/scenario_run.h"
#include "node/agent/node_settings.h"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

namespace shoal::chaos {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr const char* kSiteBesideBacklog = "shop/site";
constexpr Duration kWaitBesideBacklog = FullNodes::kTaskTime + seconds{30};

class BacklogRun final : public ScenarioRun, public Observer {
public:
    struct Story {
        void (BacklogRun::*play)() = nullptr;
        Host nodes = 1;
    };

    BacklogRun(Host nodes, const ScenarioOptions& options)
        : ScenarioRun{nodes, options},
          nodes_{nodes},
          full_{cluster(), oracles(), workload(), options.narrate} {
        watch(full_);
        watch(*this);
    }

    std::optional<Violation> run(const Story& story) {
        start(seconds{5});
        (this->*story.play)();
        return finish();
    }

    // The service needs the room of three tasks, which never end together. On several nodes, one
    // has kept room for it in vain.
    void large_service_arrives() {
        fill();
        full_.submit(FullNodes::service("large", 3000));
        expect_start("large");
        full_.expect_full(seconds{9});
    }

    void services_cannot_fit() {
        take_half_of_each_node();
        fill();
        full_.submit(FullNodes::service("large", 3000));
        full_.submit(FullNodes::service("huge", 5000));
        cluster().run_for(FullNodes::kTaskTime);
        full_.expect_full(seconds{9});
    }

    void site_is_released() {
        job::Spec site = deploy_site(any_host());
        const Replicas before = replicas(site.name);
        site.container.command = {"new"};
        full_.submit(site);
        expect_in_time("L62", "the release is complete", [&] {
            const Replicas after = replicas(site.name);
            return after.size() == 1 && after != before;
        });
    }

    void node_is_drained() {
        const Machine& drained = cluster().machine(any_host());
        (void)deploy_site(drained.host);
        const placement::NodeSettings settings{.mode = {.value = placement::NodeMode::Drained}};
        write_entry(any_host(), agent::mode_key(drained.id), placement::encode_settings(settings));
        expect_in_time("L62", "the drained node is empty",
                       [&] { return drained.containers.empty(); });
    }

    // No waiting line invites a job that lacks a host port. Its coordinator has to notice the end.
    void port_becomes_free() {
        for (const char* name : {"first", "second"}) {
            job::Spec spec = FullNodes::service(name, 1000);
            spec.container.ports = {{.host_port = 8080, .container_port = 80}};
            full_.submit(spec);
            expect_start("first");
        }
        cluster().run_for(seconds{25});
        workload().remove(0, "first");
        expect(
            "L9", "the free port stays unused", [&] { return !replicas("second").empty(); },
            seconds{15});
    }

    void batches_compete() { compete(6); }

    void single_jobs_compete() { compete(1); }

    void messages_are_lost() {
        take_half_of_each_node();
        fill();
        cluster().network().set_weather({.loss_per_million = 20'000});
        const auto arrival = random().below(4);
        for (std::uint64_t fault = 0; fault < 6; ++fault) {
            if (fault == arrival) {
                full_.submit(FullNodes::service("large", 2000));
                run_up_to(500);
            }
            interrupt_a_node();
            run_up_to(2'000);
        }
        cluster().network().set_weather({});
        expect_start("large");
        cluster().run_for(seconds{11});  // Room is kept for ten seconds after a lost invitation.
        full_.expect_full(seconds{6});
    }

    void stepped(Instant /*now*/, const Machine& m, const agent::Input& /*input*/,
                 const agent::Effects& effects) override {
        for (const auto& effect : effects) {
            const auto* stop = std::get_if<agent::StopContainer>(&effect);
            if (stop == nullptr || !m.containers.contains(stop->id)) continue;
            if (stop->reason == placement::StopReason::JobDeleted) continue;
            if (is_served_by_another({m.host, stop->id})) continue;
            oracles().fail(stop->id.slot.job == kSiteBesideBacklog ? "S121" : "S120",
                           m.facts.name + " stops the only replica of " + to_string(stop->id.slot));
        }
    }

private:
    void fill() {
        full_.fill({.waiting = 4 * nodes_});
        run_up_to(3'000);
    }

    void take_half_of_each_node() {
        for (Host host = 0; host < nodes_; ++host) {
            full_.pin(host, FullNodes::service("base-" + std::to_string(host), 2000));
        }
    }

    job::Spec deploy_site(Host host) {
        job::Spec site = FullNodes::service(kSiteBesideBacklog, 2000);
        site.container.health = quick_check();
        full_.place(host, site);
        fill();
        return site;
    }

    // The first project has filled the nodes, and has many more tasks waiting than the second.
    void compete(std::uint32_t batch_size) {
        std::array<std::string, 2> projects{"alpha", "omega"};
        if (random().below(2) == 0) std::swap(projects[0], projects[1]);
        full_.fill({.project = projects[0], .waiting = 8 * nodes_, .batch_size = batch_size});
        run_up_to(1'000);
        full_.add({.project = projects[1], .waiting = 2 * nodes_ + 1, .batch_size = batch_size});
        cluster().run_for(FullNodes::kTaskTime + seconds{1});
        auto usage = full_.measure(seconds{12});
        for (const auto& project : projects) {
            const std::uint64_t permille = usage.projects[project];
            const auto text = project + " has " + std::to_string(permille / 10) + " % of the CPUs";
            full_.report(text);
            if (permille < 450 || permille > 550) oracles().fail("L63", text);
        }
    }

    // Streams repeat lost packets, so only a crash or a cut loses their messages.
    void interrupt_a_node() {
        const Host host = any_host();
        if (random().below(2) == 0) return crash_agent(host);
        cluster().network().partition({{host, 1}});
        run_up_to(300);
        cluster().network().heal();
    }

    void expect_start(const std::string& name) {
        expect_in_time("L60", name + " runs", [&] { return !replicas(name).empty(); });
    }

    void expect_in_time(const char* invariant, const std::string& aim,
                        const std::function<bool()>& holds) {
        const Instant began = cluster().now();
        expect(invariant, "it takes too long until " + aim, holds, kWaitBesideBacklog,
               milliseconds{50});
        full_.report(aim + " after", cluster().now() - began);
    }

    [[nodiscard]] bool is_served_by_another(const Replica& replica) const {
        const placement::SlotId& slot = replica.second.slot;
        return std::ranges::any_of(replicas(slot.job), [&](const Replica& other) {
            const Container& its = cluster().machines()[other.first]->containers.at(other.second);
            return other != replica && other.second.slot == slot &&
                   (its.passed || !job::asks(its.check));
        });
    }

    Host nodes_;
    FullNodes full_;
};

}  // namespace

std::optional<Violation> run_backlog(const ScenarioOptions& options) {
    static constexpr auto kStories = std::to_array<BacklogRun::Story>({
        {&BacklogRun::single_jobs_compete, 2},
        {&BacklogRun::large_service_arrives, 1},
        {&BacklogRun::large_service_arrives, 2},
        {&BacklogRun::services_cannot_fit, 2},
        {&BacklogRun::site_is_released, 1},
        {&BacklogRun::single_jobs_compete, 1},
        {&BacklogRun::batches_compete, 3},
        {&BacklogRun::node_is_drained, 2},
        {&BacklogRun::messages_are_lost, 3},
        {&BacklogRun::site_is_released, 3},
        {&BacklogRun::large_service_arrives, 3},
        {&BacklogRun::node_is_drained, 3},
        {&BacklogRun::messages_are_lost, 2},
        {&BacklogRun::batches_compete, 1},
        {&BacklogRun::port_becomes_free, 1},
    });
    const auto& story = kStories.at(options.seed % kStories.size());
    return BacklogRun{story.nodes, options}.run(story);
}

}  // namespace shoal::chaos
