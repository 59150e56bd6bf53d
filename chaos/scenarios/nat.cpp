// One to four members are behind NAT, beside one to three that can be reached. It checks N1 to N3.
#include "chaos/scenarios/scenario_run.h"
#include "chaos/scenarios/scenarios.h"

#include <chrono>
#include <string>

namespace shoal::chaos {
namespace {

using std::chrono::seconds;

class NatRun final : public ScenarioRun {
public:
    NatRun(Host reachable, Host hidden, const ScenarioOptions& options)
        : ScenarioRun{reachable + hidden, options},
          reachable_{reachable},
          nodes_{reachable + hidden} {}

    std::optional<Violation> run() {
        // The members either join from behind NAT, or get there later.
        const bool joins_first = random().below(2) == 0;
        if (joins_first) start(seconds{5});
        for (Host host = reachable_; host < nodes_; ++host) {
            cluster().network().hide_behind_nat(host);
        }
        if (!joins_first) start(seconds{5});
        cluster().run_for(seconds{30});
        for (int number = 0; number < 6; ++number) {
            place("job" + std::to_string(number));
        }
        if (cluster().run_until([&] { return !all_count(reachable_); }, seconds{30}, kLookEvery)) {
            oracles().fail("N2", "the present members are not those that can be reached");
        }
        cluster().network().heal();
        expect(
            "N3", "a member stays absent", [&] { return all_count(nodes_); }, seconds{15});
        return finish();
    }

private:
    static constexpr std::chrono::milliseconds kLookEvery{50};

    // No stand-in places a job that runs only once, so this also needs the right coordinator.
    void place(const std::string& name) {
        job::Spec spec{.name = name, .replicas = 1};
        spec.container.image = "web";
        spec.restart = job::RestartPolicy::Never;
        workload().submit(0, spec);
        expect(
            "N1", name + " is not placed", [&] { return !replicas(name).empty(); }, seconds{5});
    }

    [[nodiscard]] bool all_count(Host present) const {
        for (Host host = 0; host < reachable_; ++host) {
            if (view_of(host).present_peers + 1 != present) return false;
        }
        return true;
    }

    Host reachable_;
    Host nodes_;
};

}  // namespace

std::optional<Violation> run_nat(const ScenarioOptions& options) {
    const auto seed = static_cast<Host>(options.seed % 12);
    return NatRun{1 + seed % 3, 1 + seed % 4, options}.run();
}

}  // namespace shoal::chaos
