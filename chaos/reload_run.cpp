#include "chaos/reload_run.h"

#include "chaos/workload.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <set>
#include <string>
#include <utility>

namespace shoal::chaos {
namespace {

constexpr const char* kReloadedJob = "web";
constexpr Host kReloadNodes = 3;

class ReloadRun final : public Observer {
public:
    explicit ReloadRun(std::uint64_t seed)
        : cluster_{{.nodes = kReloadNodes}, seed},
          oracles_{cluster_},
          workload_{cluster_, oracles_, Random{seed}},
          random_{~seed} {
        cluster_.set_observer(this);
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
        cluster_.boot_all();
        cluster_.run_for(std::chrono::seconds{5});
        submit("first");
        ends_with("first", ReleasePhase::None);
        const Replicas original = replicas();

        submit("second");
        crash_agent();
        ends_with("second", ReleasePhase::Proven);
        submit("invalid in slot 2");
        crash_agent();
        ends_with("second", ReleasePhase::RolledBack);
        if (replicas() != original) oracles_.fail("S104", "a change of files replaced a replica");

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
            if (before.contains(replica)) oracles_.fail("S105", "a replica survived a restart");
        }
        oracles_.check_cluster();
        return oracles_.violation();
    }

    void stepped(Instant now, const Machine& machine, const agent::Input& input,
                 const agent::Effects& effects) override {
        workload_.stepped(now, machine, input, effects);
        for (const auto& [id, container] : machine.containers) {
            if (rejects(container.loaded, id.slot)) {
                oracles_.fail("S104", to_string(id.slot) + " has loaded files that fail its check");
            }
            const auto* promise = machine.agent->placement().ledger().find(id);
            if (promise == nullptr || promise->reload_signal != 0) continue;
            const auto& promised = promise->spec.container.files;
            if (container.files == promised && container.loaded == promised) continue;
            oracles_.fail("S103", to_string(id.slot) + " has other files than its claim says");
        }
    }

    void container_runs(Instant now, const Machine& machine,
                        const placement::ContainerId& id) override {
        workload_.container_runs(now, machine, id);
    }

    void check_passed(Instant now, const Machine& machine,
                      const placement::ContainerId& id) override {
        workload_.check_passed(now, machine, id);
    }

private:
    using Replica = std::pair<Host, placement::ContainerId>;
    using Replicas = std::set<Replica>;

    void submit(const std::string& content) {
        for (job::File& file : spec_.container.files) {
            file.content = to_blob(content);
        }
        workload_.submit(static_cast<Host>(random_.below(kReloadNodes)), spec_);
    }

    // Does what `shoal restart` does, while the release is under way.
    void restart() {
        cluster_.run_for(std::chrono::seconds{2});
        const job::Spec& in_force = *view_of(0).spec(kReloadedJob);
        job::Spec again = spec_;
        again.template_gen = in_force.template_gen + 1;
        again.on_change.min_generation = in_force.on_change.min_generation + 1;
        workload_.submit(0, std::move(again));
        cluster_.run_for(std::chrono::seconds{2});
    }

    // Runs until a container has files that its promise does not have yet.
    std::optional<Replica> await_reload() {
        std::optional<Replica> found;
        const auto has_begun = [&] {
            for (const auto& [host, id] : replicas()) {
                const Machine& machine = cluster_.machine(host);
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

    void crash_agent() {
        const auto replica = await_reload();
        if (!replica) return;
        cluster_.run_for(std::chrono::milliseconds{static_cast<int>(random_.below(60))});
        cluster_.kill_agent(replica->first);
        cluster_.run_for(std::chrono::milliseconds{100});
        cluster_.boot(replica->first);
    }

    void crash_container() {
        const auto replica = await_reload();
        if (!replica) return;
        cluster_.machine(replica->first).containers.erase(replica->second);
        const placement::ContainerReport exited{
            .id = replica->second, .state = placement::ContainerState::Exited, .exit_code = 1};
        cluster_.feed(replica->first, agent::RuntimeReported{exited});
    }

    void await(const std::string& what, const std::function<bool()>& predicate, Duration cadence) {
        const auto is_over = [&] { return oracles_.violation().has_value() || predicate(); };
        if (cluster_.run_until(is_over, std::chrono::seconds{120}, cadence)) return;
        oracles_.fail("L42", "never: " + what);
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
                cluster_.machine(replica.first).containers.at(replica.second);
            return container.files == container.loaded &&
                   container.loaded.back().content == to_blob(content);
        };
        const auto has_ended = [&] {
            const Replicas all = replicas();
            return all.size() == spec_.replicas &&
                   std::all_of(all.begin(), all.end(), has_loaded) &&
                   std::all_of(cluster_.machines().begin(), cluster_.machines().end(), agrees);
        };
        await("all replicas have loaded " + content, has_ended, std::chrono::milliseconds{250});
        cluster_.run_for(std::chrono::seconds{5});
    }

    [[nodiscard]] Replicas replicas() const {
        Replicas out;
        for (const auto& machine : cluster_.machines()) {
            for (const auto& [id, container] : machine->containers) {
                out.emplace(machine->host, id);
            }
        }
        return out;
    }

    const placement::View& view_of(Host host) {
        return cluster_.machine(host).agent->placement().view();
    }

    Cluster cluster_;
    Oracles oracles_;
    Workload workload_;
    Random random_;
    job::Spec spec_{};
};

}  // namespace

std::optional<Violation> run_reloads(std::uint64_t seed) {
    return ReloadRun{seed}.run();
}

}  // namespace shoal::chaos
