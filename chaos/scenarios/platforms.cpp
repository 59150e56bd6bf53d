// Jobs whose images have different variants run on a mixed cluster, and are updated while agents
// restart. It checks S47: no replica starts on a node for which its image has no variant.
#include "chaos/scenarios/scenario_run.h"
#include "chaos/scenarios/scenarios.h"
#include "node/job/platform.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <string>
#include <vector>

namespace shoal::chaos {
namespace {

constexpr Host kPlatformNodes = 5;  // Those with an odd number are arm64.

// A job without a list is one of an earlier release.
job::Spec job_with_variants(const std::string& name, std::size_t version) {
    const std::vector<job::Architectures> variants{{}, {"arm64"}, {"amd64", "arm64"}};
    job::Spec spec{.name = name, .replicas = 3};
    spec.global = name == "logs";
    spec.container.image = "web";
    spec.container.command = {std::to_string(version)};
    spec.container.architectures = variants[version % variants.size()];
    return spec;
}

class PlatformRun final : public ScenarioRun, public Observer {
public:
    explicit PlatformRun(const ScenarioOptions& options) : ScenarioRun{kPlatformNodes, options} {
        watch(*this);
    }

    std::optional<Violation> run() {
        for (Host host = 1; host < kPlatformNodes; host += 2) {
            cluster().machine(host).facts.architecture = job::kArm64;
        }
        start(std::chrono::seconds{5});
        const auto first = static_cast<std::size_t>(random().below(3));
        for (std::size_t version = first; version < first + 3 && !oracles().violation();
             ++version) {
            workload().submit(0, job_with_variants("web", version));
            workload().submit(0, job_with_variants("logs", version));
            run_up_to(2'000);
            crash_agent(any_host());
            constexpr std::array<std::size_t, 3> kEligible{3, 2, kPlatformNodes};
            settle(kEligible.at(version % 3));
        }
        return finish();
    }

    void container_runs(Instant /*now*/, const Machine& machine,
                        const placement::ContainerId& id) override {
        const auto* promise =
            machine.runs() ? machine.agent->placement().ledger().find(id) : nullptr;
        if (promise == nullptr) return;
        const auto variants = job::or_amd64(promise->spec.container.architectures);
        if (std::ranges::count(variants, machine.host % 2 == 0 ? "amd64" : "arm64") == 0) {
            oracles().fail("S47", to_string(id.slot) + " starts on a node without a variant");
        }
    }

private:
    void settle(std::size_t eligible_nodes) {
        cluster().run_for(std::chrono::seconds{2});
        expect("L3", "the jobs do not settle on the nodes that have a variant", [&] {
            return replicas("web").size() == 3 && replicas("logs").size() == eligible_nodes &&
                   !oracles().l6_jobs_are_up_to_date();
        });
        cluster().run_for(std::chrono::seconds{6});
    }
};

}  // namespace

std::optional<Violation> run_platforms(const ScenarioOptions& options) {
    return PlatformRun{options}.run();
}

}  // namespace shoal::chaos
