// A job with a writable share is updated while its nodes are drained and agents restart. It checks
// D8: no release or drain gives a slot two writers.
#include "chaos/scenarios/scenario_run.h"
#include "chaos/scenarios/scenarios.h"
#include "node/agent/node_settings.h"

#include <chrono>
#include <string>

namespace shoal::chaos {
namespace {

constexpr Host kShareNodes = 4;  // Host 0 does not allow the server.

job::Spec job_with_share(int version) {
    job::Spec spec{.name = "files", .replicas = 2};
    spec.container.image = "web";
    spec.container.command = {std::to_string(version)};
    spec.container.mounts.push_back(
        {.kind = job::MountKind::Share, .target = "/data", .fs_type = "nfs", .device = "nas:/x"});
    return spec;
}

class ShareRun final : public ScenarioRun, public Observer {
public:
    explicit ShareRun(const ScenarioOptions& options) : ScenarioRun{kShareNodes, options} {
        watch(*this);
    }

    std::optional<Violation> run() {
        for (Host host = 1; host < kShareNodes; ++host) {
            cluster().machine(host).facts.share_servers = {"nas"};
        }
        start(std::chrono::seconds{5});
        workload().submit(0, job_with_share(0));
        settle();
        for (int step = 1; step <= 6 && !oracles().violation(); ++step) {
            const Host host = replicas().begin()->first;
            const bool drains = step % 3 != 0;
            if (step % 3 != 1) workload().submit(any_host(), job_with_share(step));
            if (drains) set_mode(host, placement::NodeMode::Drained);
            run_up_to(2'000);
            if (step > 3) crash_agent(any_host());
            expect("L31", "a drained node keeps a replica with a share",
                   [&] { return !drains || cluster().machine(host).containers.empty(); });
            set_mode(host, placement::NodeMode::Open);
            settle();
        }
        // Unlike a share, an external volume must be on a node already, and is never created (S19).
        auto external = job_with_share(0);
        external.name = "external";
        external.container.mounts = {
            {.source = "absent", .target = "/data", .shared = true, .external = true}};
        workload().submit(0, external);
        cluster().run_for(std::chrono::seconds{10});
        return finish();
    }

    void container_runs(Instant /*now*/, const Machine& machine,
                        const placement::ContainerId& id) override {
        if (machine.host == 0) oracles().fail("S40", "a node mounts a share without permission");
        for (const Replica& other : replicas()) {
            if (other.second.slot != id.slot || other == Replica{machine.host, id}) continue;
            oracles().fail("D8", to_string(id.slot) + " has two writers on its share");
        }
    }

private:
    void set_mode(Host host, placement::NodeMode mode) {
        write_entry(0, agent::mode_key(cluster().machine(host).id),
                    placement::encode_settings({.mode = {.value = mode}}));
    }

    void settle() {
        cluster().run_for(std::chrono::seconds{2});
        expect("L3", "the job with a share does not settle", [&] {
            return replicas().size() == 2 && !oracles().l4_nothing_waits() &&
                   !oracles().l6_jobs_are_up_to_date();
        });
        cluster().run_for(std::chrono::seconds{6});
    }
};

}  // namespace

std::optional<Violation> run_shares(const ScenarioOptions& options) {
    return ShareRun{options}.run();
}

}  // namespace shoal::chaos
