// A run in which a service with hooks gets several releases, under the invariants S99 to S101,
// S140, L40 and all others. Its hook is written late, its verify job fails, and it loses a node
// while a hook does not end.
#include "chaos/scenarios/release_oracle.h"
#include "chaos/scenarios/scenario_run.h"
#include "chaos/scenarios/scenarios.h"
#include "placement/rules/hooks/hook_jobs.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace shoal::chaos {
namespace {

constexpr Host kHookNodes = 3;
constexpr const char* kPreStartJob = "web/pre-1";
constexpr const char* kVerifyJob = "web/verify";
constexpr Duration kHookRunTime = std::chrono::seconds{3};  // of the image "once"

// The hosts and images of the containers that run a replica of the service.
std::vector<std::pair<Host, std::string>> service_containers(const Cluster& cluster) {
    std::vector<std::pair<Host, std::string>> out;
    for (const auto& machine : cluster.machines()) {
        for (const auto& [id, container] : machine->containers) {
            if (id.slot.job == kReleasedJob) out.emplace_back(machine->host, container.image);
        }
    }
    return out;
}

// `image` may be the beginning of a name.
bool runs_only_image(const Cluster& cluster, const std::string& image) {
    const auto all = service_containers(cluster);
    return std::all_of(all.begin(), all.end(),
                       [&](const auto& container) { return container.second.starts_with(image); });
}

class HookOracle final : public Observer {
public:
    HookOracle(const Cluster& cluster, Oracles& oracles) : cluster_(cluster), oracles_(oracles) {}

    void stepped(Instant now, const Machine& machine, const agent::Input& /*input*/,
                 const agent::Effects& effects) override {
        for (const auto& effect : effects) {
            if (const auto* start = std::get_if<agent::StartContainer>(&effect)) {
                check_start(now, machine, start->id);
            }
            check_pre_stop(machine, effect);
            check_migration(machine, effect);
        }
        const auto& view = machine.agent->placement().view();
        if (view.release(kReleasedJob).phase == placement::ReleasePhase::Proven &&
            !has_completed(now, kVerifyJob, view.wish(kReleasedJob)->hooks.revision)) {
            oracles_.fail("S100", "a release is proven before its verify job has completed");
        }
    }

private:
    [[nodiscard]] bool has_completed(Instant now, const std::string& name,
                                     std::uint64_t revision) const {
        const auto found = completes_at_.find({name, revision});
        return found != completes_at_.end() && found->second <= now;
    }

    void check_start(Instant now, const Machine& machine, const placement::ContainerId& id) {
        const auto* promise = machine.agent->placement().ledger().find(id);
        if (promise == nullptr || promise->spec.hooks.revision == 0) return;
        const job::Spec& spec = promise->spec;
        if (spec.container.image == "once") {
            completes_at_.try_emplace({spec.name, spec.hooks.revision}, now + kHookRunTime);
        }
        if (spec.name == kReleasedJob && !has_completed(now, kPreStartJob, spec.hooks.revision)) {
            oracles_.fail("S99", to_string(id.slot) + " starts before its hook has completed");
        }
        const job::Spec* service = machine.agent->placement().view().wish(kReleasedJob);
        // The next release can arrive between the award and the start.
        if (spec.name == kVerifyJob && service != nullptr &&
            service->hooks.revision <= spec.hooks.revision &&
            !runs_only_image(cluster_, service->container.image)) {
            oracles_.fail("S100", "the verify job starts beside a replica of an older version");
        }
    }

    void check_migration(const Machine& machine, const agent::Effect& effect) {
        const auto* stop = std::get_if<agent::StopContainer>(&effect);
        if (stop != nullptr && stop->id.slot.job == kPreStartJob &&
            machine.containers.contains(stop->id)) {
            oracles_.fail("S140", "a release interrupts a migration");
        }
        const auto* start = std::get_if<agent::StartContainer>(&effect);
        if (start == nullptr || start->id.slot.job != kPreStartJob) return;
        for (const auto& other : cluster_.machines()) {
            for (const auto& [id, container] : other->containers) {
                if (id.slot != start->id.slot || id == start->id) continue;
                oracles_.fail("S140", "a migration starts beside an earlier one");
            }
        }
    }

    void check_pre_stop(const Machine& machine, const agent::Effect& effect) {
        const auto* check = std::get_if<agent::CheckContainer>(&effect);
        if (check != nullptr && check->hook && check->hook->command.front() == "flush" &&
            !flushed_.emplace(machine.host, check->id).second) {
            oracles_.fail("S101", to_string(check->id.slot) + " runs its pre_stop hook twice");
        }
        const auto* stop = std::get_if<agent::StopContainer>(&effect);
        if (stop != nullptr && stop->id.slot.job == kReleasedJob &&
            machine.containers.contains(stop->id) && !flushed_.contains({machine.host, stop->id})) {
            oracles_.fail("S101", to_string(stop->id.slot) + " stops without its pre_stop hook");
        }
    }

    const Cluster& cluster_;
    Oracles& oracles_;
    // The earliest time at which a revision of a hook job can have completed.
    std::map<std::pair<std::string, std::uint64_t>, Instant> completes_at_{};
    std::set<std::pair<Host, placement::ContainerId>> flushed_{};
};

class HookRun final : public ScenarioRun {
public:
    explicit HookRun(const ScenarioOptions& options)
        : ScenarioRun{kHookNodes, options},
          releases_{cluster(), oracles()},
          oracle_{cluster(), oracles()} {
        watch(releases_);
        watch(oracle_);
    }

    std::optional<Violation> run() {
        using placement::ReleasePhase;
        start(std::chrono::seconds{5});
        write_hooks(1, "once", "once");
        write_service(1, "good-1");
        await("good-1", ReleasePhase::None);

        // The nodes learn of the service long before they learn of its hooks.
        write_service(2, "good-2");
        cluster().run_for(std::chrono::seconds{10});
        write_hooks(2, "once", "once");
        cluster().run_for(std::chrono::seconds{1});
        crash_agent(any_host());
        await("good-2", ReleasePhase::Proven);

        // The next release arrives while a migration runs.
        write_hooks(6, "once", "once");
        write_service(6, "good-6");
        expect("L40", "the hook does not start", [&] { return !replicas(kPreStartJob).empty(); });
        run_up_to(1'000);
        write_hooks(3, "once", "crash");
        write_service(3, "flawed");
        await("good-2", ReleasePhase::RolledBack);

        // In half of the runs, the replicas run a release that never got a verdict.
        const bool is_superseded = random().below(2) == 0;
        if (is_superseded) {
            write_hooks(4, "once", "endless");
            write_service(4, "good-4");
            await("good-4", ReleasePhase::Unproven);
        }
        write_hooks(5, "endless", "once");
        write_service(5, "good-5");
        cluster().run_for(std::chrono::seconds{2});
        lose_a_replica();
        await(is_superseded ? "good-" : "good-2", ReleasePhase::Unproven);
        return finish();
    }

private:
    void write_hooks(std::uint64_t revision, const char* pre_start, const char* verify) {
        const auto write = [&](const char* name, job::HookKind kind, const char* image) {
            job::Spec hook{.name = name, .restart = job::RestartPolicy::Never};
            hook.container.image = image;
            hook.batch.enabled = true;
            hook.hooks = {.kind = kind, .revision = revision};
            workload().submit(any_host(), std::move(hook));
        };
        write(kPreStartJob, job::HookKind::PreStart, pre_start);
        write(kVerifyJob, job::HookKind::Verify, verify);
    }

    void write_service(std::uint64_t revision, const char* image) {
        job::Spec spec{.name = kReleasedJob, .replicas = kHookNodes};
        spec.container.image = image;
        spec.container.post_start.emplace_back().command.emplace_back("warm");
        spec.container.pre_stop.emplace_back().command.emplace_back("flush");
        spec.after.push_back({.job = kPreStartJob, .condition = job::After::Condition::Complete});
        spec.update.failure_action = job::FailureAction::Rollback;
        spec.hooks = {.revision = revision, .verify = true};
        workload().submit(any_host(), std::move(spec));
    }

    void lose_a_replica() {
        const auto all = service_containers(cluster());
        if (all.empty()) return;  // An earlier step has failed the run.
        lose(all.at(random().below(all.size())).first);
    }

    // Waits until all nodes agree on the phase, and every slot has one healthy replica of the
    // image.
    void await(const std::string& image, placement::ReleasePhase phase) {
        const auto agrees = [&](const auto& machine) {
            if (!machine->runs()) return true;
            const auto& node = machine->agent->placement();
            const job::Spec* spec = node.view().spec(kReleasedJob);
            return spec != nullptr && node.view().release(kReleasedJob).phase == phase &&
                   node.summary_of(*spec).healthy == kHookNodes &&
                   (phase != placement::ReleasePhase::None || is_verified(node.view(), *spec));
        };
        const auto is_over = [&] {
            const auto& machines = cluster().machines();
            return service_containers(cluster()).size() == kHookNodes &&
                   runs_only_image(cluster(), image) &&
                   std::all_of(machines.begin(), machines.end(), agrees);
        };
        expect("L40", "never: all replicas run " + image, is_over, std::chrono::seconds{240});
    }

    ReleaseOracle releases_;
    HookOracle oracle_;
};

}  // namespace

std::optional<Violation> run_hooks(const ScenarioOptions& options) {
    return HookRun{options}.run();
}

}  // namespace shoal::chaos
