// A run of batches that succeed, fail and time out, while agents or hosts are killed or the network
// is partitioned (S73, S74, L25).
#include "chaos/scenarios/scenario_run.h"
#include "chaos/scenarios/scenarios.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace shoal::chaos {
namespace {

constexpr Host kBatchHosts = 3;

enum class BatchFault : std::uint8_t { None, AgentKills, HostKill, Partition };

job::Spec batch_job(const std::string& image, std::uint32_t completions,
                    const job::BatchOptions& options) {
    job::Spec spec{.name = image, .replicas = completions};
    spec.container.image = image;
    spec.container.stop_grace_ms = 500;
    spec.restart = job::RestartPolicy::Never;
    spec.batch = options;
    return spec;
}

class BatchRun final : public ScenarioRun, public Observer {
public:
    explicit BatchRun(const ScenarioOptions& options)
        : ScenarioRun{kBatchHosts, options}, fault_(static_cast<BatchFault>(options.seed % 4)) {
        watch(*this);
    }

    std::optional<Violation> run() {
        start(std::chrono::seconds{5});
        for (const job::Spec& spec : jobs_) {
            workload().submit(any_host(), spec);
        }
        cluster().run_for(std::chrono::seconds{1});
        inject_faults();
        if (!cluster().run_until([this] { return unfinished().empty(); },
                                 std::chrono::minutes{3})) {
            oracles().fail("L25", unfinished());
        }
        return finish();
    }

    void container_runs(Instant /*now*/, const Machine& machine,
                        const placement::ContainerId& id) override {
        const auto spec = std::find_if(jobs_.begin(), jobs_.end(),
                                       [&](const auto& one) { return one.name == id.slot.job; });
        const std::uint32_t attempts = ++attempts_[id.slot][{machine.host, id.epoch}];
        // An attempt that the loss of its host has ended does not count.
        if (attempts > spec->batch.retries + (fault_ == BatchFault::HostKill ? 2U : 1U)) {
            oracles().fail("S74", to_string(id.slot) + " has attempt " + std::to_string(attempts));
        }
        check_parallelism(*spec);
    }

private:
    void restart_agent(Host host) {
        kill_agent_after_sync(host);
        run_up_to(3'000);
        cluster().boot(host);
    }

    void inject_faults() {
        if (fault_ == BatchFault::None) return;
        if (fault_ == BatchFault::AgentKills) {
            for (int kills = 0; kills < 8; ++kills) {
                run_up_to(2'000);
                restart_agent(any_host());
            }
            return;
        }
        run_up_to(8'000);
        const Host host = any_host();
        if (fault_ == BatchFault::HostKill) {
            cluster().kill_host(host);
        } else {
            cluster().network().partition({{host, 1}});
        }
        run_up_to(30'000);
        cluster().network().heal();
        cluster().boot(host);
    }

    // S73: the limit holds unless a slot has got a second replica.
    void check_parallelism(const job::Spec& spec) {
        const bool has_duplicate =
            std::any_of(attempts_.begin(), attempts_.end(), [&](const auto& slot) {
                return slot.first.job == spec.name && slot.second.size() > 1;
            });
        std::uint32_t running = 0;
        for (const auto& machine : cluster().machines()) {
            for (const auto& [id, container] : machine->containers) {
                if (id.slot.job == spec.name) ++running;
            }
        }
        if (running > spec.batch.parallelism && !has_duplicate) {
            oracles().fail("S73", spec.name + " runs " + std::to_string(running) + " replicas");
        }
    }

    // Whether the slot is complete, or has failed after all its attempts, as its image demands.
    [[nodiscard]] bool has_result(const placement::View& view, const job::Spec& spec,
                                  const placement::SlotId& slot) const {
        const auto claims = view.claims_of(slot);
        return std::any_of(claims.begin(), claims.end(), [&](const placement::Held& held) {
            if (!is_over(held.claim, spec)) return false;
            if (spec.container.image == "once") {
                return held.claim.state == placement::ClaimState::Complete;
            }
            const auto& replicas = attempts_.at(slot);
            return std::any_of(replicas.begin(), replicas.end(), [&](const auto& replica) {
                return replica.second > spec.batch.retries;
            });
        });
    }

    // L25. Returns what has not ended; empty if everything has.
    [[nodiscard]] std::string unfinished() const {
        for (const auto& machine : cluster().machines()) {
            if (!machine->containers.empty()) {
                return to_string(machine->containers.begin()->first.slot) + " still runs";
            }
        }
        const auto& view = cluster().machines().front()->agent->placement().view();
        for (const job::Spec& submitted : jobs_) {
            const job::Spec* spec = view.spec(submitted.name);
            for (std::uint32_t index = 0; index < submitted.replicas; ++index) {
                const placement::SlotId slot{submitted.name, index};
                if (spec == nullptr || !has_result(view, *spec, slot)) {
                    return to_string(slot) + " has not got its result";
                }
            }
        }
        return {};
    }

    BatchFault fault_;
    // The first image succeeds after 3 s, the second one fails then, and the third one never exits.
    std::vector<job::Spec> jobs_{
        batch_job("once", 8, {.parallelism = 2, .retries = 1}),
        batch_job("brief", 4, {.parallelism = 2, .retries = 2}),
        batch_job("web", 3, {.parallelism = 2, .retries = 1, .timeout_ms = 5'000})};
    std::map<placement::SlotId, std::map<std::pair<Host, placement::Epoch>, std::uint32_t>>
        attempts_;
};

}  // namespace

std::optional<Violation> run_batches(const ScenarioOptions& options) {
    return BatchRun{options}.run();
}

}  // namespace shoal::chaos
