// A run in which only the files of a job change, while agents and containers crash in the middle of
// reloads. It checks the invariants S103 to S105 and L42, and all others.
#include "chaos/scenarios/scenario_run.h"
#include "chaos/scenarios/scenarios.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <string>
#include <utility>

namespace shoal::chaos {
namespace {

constexpr const char* kReloadedJob = "web";
constexpr Host kReloadNodes = 3;

class ReloadRun final : public ScenarioRun, public Observer {
public:
    explicit ReloadRun(const ScenarioOptions& options) : ScenarioRun{kReloadNodes, options} {
        watch(*this);
        spec_.name = kReloadedJob;
        spec_.replicas = 3;
        spec_.container.image = "web";
        spec_.container.health = quick_check();
        // The workload stores the first file outside the job.
        spec_.container.files = {{.target = "/stored"}, {.target = "/config"}};
        spec_.update.parallelism = 1;
        spec_.update.failure_action = job::FailureAction::Rollback;
        spec_.on_change.signal = "SIGHUP";
        spec_.on_change.check = {.kind = job::HealthCheck::Kind::Program, .test = {"check"}};
    }

    std::optional<Violation> run() {
        using placement::ReleasePhase;
        start(std::chrono::seconds{5});
        submit("first");
        ends_with("first", ReleasePhase::None);
        const Replicas original = replicas();

        submit("second");
        interrupt_reload();
        ends_with("second", ReleasePhase::Proven);
        submit("invalid in slot 2");
        interrupt_reload();
        ends_with("second", ReleasePhase::RolledBack);
        if (replicas() != original) oracles().fail("S104", "a change of files replaced a replica");

        submit("third");
        crash_container();
        ends_with("third", ReleasePhase::Proven);
        submit("sick");
        ends_with("third", ReleasePhase::RolledBack);

        const Replicas before = replicas();
        submit("fourth");
        restart();
        ends_with("fourth", ReleasePhase::Proven);
        for (const auto& replica : replicas()) {
            if (before.contains(replica)) oracles().fail("S105", "a replica survived a restart");
        }
        return finish();
    }

    void stepped(Instant /*now*/, const Machine& machine, const agent::Input& /*input*/,
                 const agent::Effects& /*effects*/) override {
        for (const auto& [id, container] : machine.containers) {
            if (rejects(container.loaded, id.slot)) {
                oracles().fail("S104",
                               to_string(id.slot) + " has loaded files that fail its check");
            }
            const auto* promise = machine.agent->placement().ledger().find(id);
            if (promise == nullptr || promise->reload_signal != 0) continue;
            const auto& promised = promise->spec.container.files;
            if (container.files == promised && container.loaded == promised) continue;
            oracles().fail("S103", to_string(id.slot) + " has other files than its claim says");
        }
    }

private:
    void submit(const std::string& content) {
        for (job::File& file : spec_.container.files) {
            file.content = to_blob(content);
        }
        workload().submit(any_host(), spec_);
    }

    // Does what `shoal restart` does, while the release is under way.
    void restart() {
        cluster().run_for(std::chrono::seconds{2});
        const job::Spec& in_force = *view_of(0).spec(kReloadedJob);
        job::Spec again = spec_;
        again.template_gen = in_force.template_gen + 1;
        again.on_change.min_generation = in_force.on_change.min_generation + 1;
        workload().submit(0, std::move(again));
        cluster().run_for(std::chrono::seconds{2});
    }

    // Runs until a container has files that its promise does not have yet.
    std::optional<Replica> await_reload() {
        std::optional<Replica> found;
        const auto has_begun = [&] {
            for (const auto& [host, id] : replicas()) {
                const Machine& machine = cluster().machine(host);
                const auto* promise = machine.agent->placement().ledger().find(id);
                if (promise == nullptr) continue;
                if (promise->spec.container.files == machine.containers.at(id).files) continue;
                found = Replica{host, id};
            }
            return found.has_value();
        };
        await("a reload begins", has_begun, std::chrono::milliseconds{5});
        return found;
    }

    void interrupt_reload() {
        const auto replica = await_reload();
        if (!replica) return;
        cluster().run_for(std::chrono::milliseconds{static_cast<int>(random().below(60))});
        crash_agent(replica->first);
    }

    void crash_container() {
        const auto replica = await_reload();
        if (!replica) return;
        cluster().machine(replica->first).containers.erase(replica->second);
        const placement::ContainerReport exited{
            .id = replica->second, .state = placement::ContainerState::Exited, .exit_code = 1};
        cluster().feed(replica->first, agent::RuntimeReported{exited});
    }

    void await(const std::string& what, const std::function<bool()>& predicate, Duration cadence) {
        expect("L42", "never: " + what, predicate, std::chrono::seconds{120}, cadence);
    }

    // All nodes have the last write and agree on its phase, and every slot has loaded `content`.
    void ends_with(const std::string& content, placement::ReleasePhase phase) {
        const auto agrees = [&](const auto& machine) {
            const placement::View& view = view_of(machine->host);
            const job::Spec* wish = view.wish(kReloadedJob);
            return wish != nullptr &&
                   wish->container.files.back() == spec_.container.files.back() &&
                   view.release(kReloadedJob).phase == phase &&
                   machine->agent->placement().summary_of(*wish).healthy == spec_.replicas;
        };
        const auto has_loaded = [&](const Replica& replica) {
            const Container& container =
                cluster().machine(replica.first).containers.at(replica.second);
            return container.files == container.loaded &&
                   container.loaded.back().content == to_blob(content);
        };
        const auto has_ended = [&] {
            const Replicas all = replicas();
            return all.size() == spec_.replicas &&
                   std::all_of(all.begin(), all.end(), has_loaded) &&
                   std::all_of(cluster().machines().begin(), cluster().machines().end(), agrees);
        };
        await("all replicas have loaded " + content, has_ended, std::chrono::milliseconds{250});
        cluster().run_for(std::chrono::seconds{5});
    }

    job::Spec spec_{};
};

}  // namespace

std::optional<Violation> run_reloads(const ScenarioOptions& options) {
    return ReloadRun{options}.run();
}

}  // namespace shoal::chaos
