// One node receives no datagrams while the agent of another node restarts, so it misses all gossip
// about the new incarnation. Only a comparison of member tables can repair that. It checks L56.
#include "chaos/scenarios/scenario_run.h"
#include "chaos/scenarios/scenarios.h"

#include <algorithm>
#include <chrono>

namespace shoal::chaos {
namespace {

class MissedNewsRun final : public ScenarioRun {
public:
    explicit MissedNewsRun(const ScenarioOptions& options) : ScenarioRun{kNodes, options} {}

    std::optional<Violation> run() {
        start(std::chrono::seconds{15});
        const Host isolated = any_host();
        const Host restarted = (isolated + 1) % kNodes;
        cluster().network().trouble(isolated, {.in = 1'000'000});
        crash_agent(restarted);
        cluster().run_for(kGossipEnds);
        cluster().network().heal();
        expect(
            "L56", "a node keeps an old incarnation of the restarted member",
            [&] { return all_know_incarnation_of(restarted); }, std::chrono::seconds{15});
        return finish();
    }

private:
    static constexpr Host kNodes = 5;
    static constexpr Duration kGossipEnds = std::chrono::seconds{3};

    [[nodiscard]] bool all_know_incarnation_of(Host host) {
        const Machine& member = cluster().machine(host);
        return std::ranges::all_of(cluster().machines(), [&](const auto& machine) {
            const auto seen = machine->agent->membership().find(member.id);
            return seen && seen->claim.incarnation == member.agent->membership().incarnation();
        });
    }
};

}  // namespace

std::optional<Violation> run_missed_news(const ScenarioOptions& options) {
    return MissedNewsRun{options}.run();
}

}  // namespace shoal::chaos
