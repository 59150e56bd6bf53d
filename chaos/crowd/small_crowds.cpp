// One to five nodes, every single and every double failure: what those who are left must believe.
#include "chaos/crowd/scenario.h"

#include <optional>
#include <string>
#include <vector>

namespace shoal::chaos {
namespace {

using std::chrono::seconds;

enum class Failure : std::uint8_t { AgentKilled, HostSilent, Stopped, CutOff };

constexpr Failure kFailures[] = {Failure::AgentKilled, Failure::HostSilent, Failure::Stopped,
                                 Failure::CutOff};

struct Fault {
    Host host = 0;
    Failure failure = Failure::AgentKilled;
};

std::string describe(const Fault& fault) {
    static constexpr const char* kWhat[] = {"'s agent killed", "'s host silent", " stopped",
                                            " cut off"};
    return "n" + std::to_string(fault.host) + kWhat[static_cast<int>(fault.failure)];
}

void strike(Crowd& crowd, const Fault& fault) {
    switch (fault.failure) {
        case Failure::AgentKilled:
            return crowd.kill_agent(fault.host);
        case Failure::HostSilent:
            return crowd.kill_host(fault.host);
        case Failure::Stopped:
            return crowd.pause(fault.host);
        case Failure::CutOff:
            return crowd.trouble(fault.host, {kAll, kAll});
    }
}

void mend(Crowd& crowd, const Fault& fault) {
    crowd.resume(fault.host);
    crowd.boot(fault.host);
    crowd.trouble(fault.host, {});
}

// In a cluster of N < 10 the N - 2 others are the witnesses, of whom 60 % must agree. Whoever
// failed does not vote.
bool certifies(Host nodes, Host failed) {
    if (nodes < 3) return false;
    const Host witnesses = nodes - 2;
    const Host needed = (witnesses * 6 + 9) / 10;
    return nodes - failed - 1 >= needed;
}

bool right(Standing seen, Failure failure, Host nodes, Host failed) {
    const bool refuses = failure == Failure::AgentKilled;
    if (certifies(nodes, failed)) return seen == (refuses ? Standing::AgentDown : Standing::Dead);
    if (refuses && seen == Standing::AgentDown) return true;  // Direct evidence.
    return seen == Standing::Unreachable && !(refuses && nodes == 2);
}

void suffer(Stage& stage, Host nodes, const std::vector<Fault>& faults) {
    Crowd& crowd = stage.gathered_of(nodes);
    std::vector<std::optional<Failure>> failed(nodes);
    std::string story = std::to_string(nodes) + " nodes";
    for (const Fault& fault : faults) {
        strike(crowd, fault);
        failed[fault.host] = fault.failure;
        story += ", " + describe(fault);
    }
    crowd.run_for(seconds{15});
    for (Host who = 0; who < nodes; ++who) {
        if (failed[who]) continue;
        for (Host whom = 0; whom < nodes; ++whom) {
            const auto seen = crowd.views().of(who, whom).value_or(Standing::Left);
            const bool ok =
                failed[whom] ? right(seen, *failed[whom], nodes, static_cast<Host>(faults.size()))
                             : seen == Standing::Alive;
            stage.expect(ok, story + ": n" + std::to_string(who) + " sees n" +
                                 std::to_string(whom) + " as " + std::string{to_string(seen)});
        }
    }
    for (const Fault& fault : faults) {
        mend(crowd, fault);
    }
    stage.settles(seconds{10});
}

void every_failure(Stage& stage) {
    for (Host nodes = 1; nodes <= stage.nodes(); ++nodes) {
        for (Host one = 0; one < nodes; ++one) {
            for (const Failure first : kFailures) {
                suffer(stage, nodes, {{one, first}});
                for (Host two = one + 1; two < nodes; ++two) {
                    for (const Failure second : kFailures) {
                        suffer(stage, nodes, {{one, first}, {two, second}});
                    }
                }
            }
        }
    }
}

}  // namespace

std::vector<Scenario> small_crowds() {
    return {{"one-to-five", "every single and double failure of 1 to 5 nodes", "as 4.1 says", 5, 3,
             4, every_failure, nothing_false}};
}

}  // namespace shoal::chaos
