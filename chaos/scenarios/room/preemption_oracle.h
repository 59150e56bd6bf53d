// The invariants of preemption: S123 to S126, and L67 at rest. They judge promises and containers,
// and use none of the rules that choose victims.
#pragma once

#include "chaos/oracles.h"

#include <cstdint>
#include <map>
#include <set>
#include <string>

namespace shoal::chaos {

class PreemptionOracle final : public Observer {
public:
    PreemptionOracle(Cluster& cluster, Oracles& oracles) : cluster_(cluster), oracles_(oracles) {}

    void stepped(Instant now, const Machine& m, const agent::Input& input,
                 const agent::Effects& effects) override;

    // L67. Returns what has yet to happen, or nothing. All agents must run.
    [[nodiscard]] std::string unrest() const;

    [[nodiscard]] std::size_t preemptions() const { return judged_.size(); }

private:
    void check_victims(const Machine& m, const placement::Promise& promise);
    void check_is_no_duplicate(const Machine& m, const placement::Promise& promise);
    void check_retries(const Machine& m, const agent::FactChanged& fact);
    [[nodiscard]] std::map<placement::SlotId, std::uint32_t> running_slots() const;

    Cluster& cluster_;
    Oracles& oracles_;
    std::set<std::uint64_t> judged_;  // the tokens of the promises with victims
    std::set<NodeId> declared_dead_;  // at any time, by any node
};

}  // namespace shoal::chaos
