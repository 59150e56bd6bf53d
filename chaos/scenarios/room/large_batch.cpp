// A batch with more tasks than the small logs of all nodes have records, while agents or hosts are
// killed or an older node joins. Then small batches use up one node's log (S190, S191, L70, L71).
#include "chaos/scenarios/scenario_run.h"
#include "chaos/scenarios/scenarios.h"
#include "node/agent/result_pack.h"
#include "placement/rules/older_nodes.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace shoal::chaos {
namespace {

constexpr Host kPackingHosts = 3;  // The next host has an older release.
constexpr std::uint32_t kLargeBatchTasks = 400;
constexpr const char* kLargeBatchName = "large";

enum class LargeBatchFault : std::uint8_t { AgentKills, HostKill, Partition, OlderNode };

agent::Config config_with_small_log() {
    agent::Config out;
    out.store.own.live_keys = 128;
    out.store.own.tombstone_bytes = 2048;  // Nodes that lag get the whole log.
    return out;
}

job::Spec batch_of_tasks(std::string name, std::uint32_t tasks, std::uint32_t parallelism) {
    job::Spec spec{.name = std::move(name), .replicas = tasks};
    spec.container.image = "once";
    spec.restart = job::RestartPolicy::Never;
    spec.batch.parallelism = parallelism;
    return spec;
}

class LargeBatchRun final : public ScenarioRun, public Observer {
public:
    explicit LargeBatchRun(const ScenarioOptions& options)
        : ScenarioRun{kPackingHosts + 1, options, config_with_small_log()},
          fault_(static_cast<LargeBatchFault>(options.seed % 4)) {
        cluster().machine(kPackingHosts).facts.level = placement::kPackedResultsLevel - 1;
        watch(*this);
    }

    std::optional<Violation> run() {
        for (Host host = 0; host < kPackingHosts; ++host) {
            cluster().boot(host);
            cluster().run_for(std::chrono::seconds{2});
        }
        const Host accepting = packing_host();
        expect("L70", "the levels of the members are not known",
               [&] { return view_of(accepting).facts.size() == kPackingHosts; });
        workload().submit(accepting, batch_of_tasks(kLargeBatchName, kLargeBatchTasks, 32));
        cluster().run_for(std::chrono::seconds{12});
        expect_service("beside", {});
        inject_fault();
        expect("L70", "the large batch has not finished",
               [this] { return known_to_all_.size() == kLargeBatchTasks; });
        is_removed_ = true;
        workload().remove(packing_host(), kLargeBatchName);
        expect("L70", "results outlive their batch",
               [this] { return view_of(0).claims_of_job(kLargeBatchName).empty(); });
        fill_first_log();
        return finish();
    }

    void stepped(Instant now, const Machine& machine, const agent::Input& /*input*/,
                 const agent::Effects& effects) override {
        if (is_removed_ || machine.host == kPackingHosts) return;
        for (const auto& effect : effects) {
            const auto* fact = std::get_if<agent::FactChanged>(&effect);
            const auto key = fact == nullptr ? std::nullopt : placement::parse_claim_key(fact->key);
            if (key && key->slot.job == kLargeBatchName) follow(now, machine, key->slot);
        }
    }

    void container_runs(Instant now, const Machine& machine,
                        const placement::ContainerId& id) override {
        if (id.slot.job != kLargeBatchName) return;
        if (machine.host == kPackingHosts) {
            oracles().fail("S191", "the older node runs " + to_string(id.slot));
        }
        // A duplicate may have been starting when the last node heard of the result.
        const auto known = known_to_all_.find(id.slot.index);
        if (known != known_to_all_.end() && now - known->second > std::chrono::seconds{2}) {
            oracles().fail("S190", to_string(id.slot) + " runs again after it has completed");
        }
    }

private:
    Host packing_host() { return static_cast<Host>(random().below(kPackingHosts)); }

    void follow(Instant now, const Machine& machine, const placement::SlotId& slot) {
        const bool is_complete = std::ranges::any_of(
            machine.agent->placement().view().claims_at(slot),
            [](const auto& item) { return item.second.state == placement::ClaimState::Complete; });
        // An agent that was killed may have lost the end of another node's log.
        auto& seen = seen_by_[slot.index];
        if (is_complete) {
            seen[machine.host] = machine.instance;
        } else if (seen.contains(machine.host) && seen.at(machine.host) == machine.instance) {
            oracles().fail("S190", machine.facts.name + " loses the result of " + to_string(slot));
        }
        if (seen.size() == kPackingHosts) known_to_all_.emplace(slot.index, now);
    }

    // Returns when the host is writing a pack, or after some time.
    void await_packing(Host host) {
        const auto is_packing = [&] {
            const auto& store = cluster().machine(host).agent->store();
            return store.is_pending(agent::pack_key({kLargeBatchName, 0})) ||
                   store.is_pending(agent::pack_key({kLargeBatchName, kLargeBatchTasks}));
        };
        (void)cluster().run_until(is_packing, std::chrono::seconds{10},
                                  std::chrono::microseconds{500});
    }

    void inject_fault() {
        if (fault_ == LargeBatchFault::OlderNode) return cluster().boot(kPackingHosts);
        if (fault_ == LargeBatchFault::AgentKills) {
            for (int kills = 0; kills < 4; ++kills) {
                const Host host = packing_host();
                await_packing(host);
                crash_agent(host);
            }
            return;
        }
        const Host host = packing_host();
        await_packing(host);
        if (fault_ == LargeBatchFault::HostKill) {
            cluster().kill_host(host);
        } else {
            cluster().network().partition({{host, 1}});
        }
        run_up_to(20'000);
        cluster().network().heal();
        cluster().boot(host);
    }

    // The results of small batches are not packed.
    void fill_first_log() {
        const std::vector<job::Constraint> first_node{
            {"node.name", job::Constraint::Op::Equals, cluster().machine(0).facts.name}};
        for (const char* name : {"small-a", "small-b"}) {
            job::Spec spec = batch_of_tasks(name, 100, 6);
            spec.constraints = first_node;
            workload().submit(0, spec);
        }
        cluster().run_for(std::chrono::seconds{60});
        expect_service("behind", first_node);
    }

    void expect_service(const std::string& name, std::vector<job::Constraint> constraints) {
        job::Spec spec{.name = name, .replicas = 1};
        spec.container.image = "web";
        spec.constraints = std::move(constraints);
        workload().submit(0, spec);
        const auto is_healthy = [&] {
            return std::ranges::any_of(view_of(1).claims_at({name, 0}), [](const auto& item) {
                return item.second.state == placement::ClaimState::Healthy;
            });
        };
        expect("L71", "the service " + name + " is not placed", is_healthy,
               std::chrono::seconds{30});
    }

    LargeBatchFault fault_;
    bool is_removed_ = false;
    // By task: the hosts that have seen it complete, each with the last process that did.
    std::map<std::uint32_t, std::map<Host, std::uint64_t>> seen_by_;
    std::map<std::uint32_t, Instant> known_to_all_;
};

}  // namespace

std::optional<Violation> run_large_batch(const ScenarioOptions& options) {
    return LargeBatchRun{options}.run();
}

}  // namespace shoal::chaos
