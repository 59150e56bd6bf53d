// Invariants of restraint: S22, S23 and S24.
#include "chaos/oracles.h"
#include "node/base/cause.h"

#include <algorithm>

namespace shoal::chaos {
namespace {

using std::chrono::seconds;

constexpr std::uint32_t kUnwell = 3;
constexpr seconds kTurn{60};
constexpr seconds kSkew{5};  // between nodes that saw the same losses

bool is_doubted(const placement::Placement& placement, Instant now, const NodeId& node) {
    const auto& peers = placement.view().peers;
    const auto peer = peers.find(node);
    // What is heard within a step may come after what is done in it.
    if (peer == peers.end() || peer->second.since == now) return false;
    return peer->second.standing == Standing::Suspect || placement.flaps().damped(now, node);
}

// Such a bid is not for every slot of its round, because not all of them may preempt.
bool has_to_preempt(const placement::Verdict& bid) {
    return std::ranges::count(bid.reasons, Cause::Preempted, &placement::Reason::cause) != 0;
}

// Such a node bids for the successors of its own replicas only.
bool is_cordoned(const placement::View& view, const NodeId& node) {
    const auto facts = view.facts.find(node);
    return facts != view.facts.end() && !facts->second.availability.is_open();
}

// Whether two nodes saw many lost at one time: their turns then begin together.
bool keep_time(const placement::Brake& one, const placement::Brake& other, Instant now) {
    if (!one.holds(now) || !other.holds(now)) return false;
    const auto apart = std::chrono::abs(one.next_turn(now) - other.next_turn(now));
    return apart < kSkew || apart > kTurn - kSkew;
}

}  // namespace

// S22: while the brake holds, no more of what silent nodes had is replaced than its rate allows, by
// all nodes together that reach one another and saw the losses together.
void Oracles::check_brake(const Machine& m, const agent::SlotDecided& e) {
    const auto& placement = m.agent->placement();
    const auto& brake = placement.brake();
    const Instant now = cluster_.now();
    if (e.what != agent::SlotDecided::What::Replacing || !brake.holds(now)) return;
    const auto is_lost = [&](const placement::SlotId& slot) {
        const auto claims = placement.view().claims_of(slot);
        const auto newest = std::max_element(claims.begin(), claims.end(), [](auto& a, auto& b) {
            return a.claim.epoch < b.claim.epoch;
        });
        return newest != claims.end() && brake.is_lost(newest->node);
    };
    if (!is_lost(e.slot)) return;
    slowed_.push_back({now, m.host, e.slot});

    std::set<placement::SlotId> lately;
    for (const auto& one : slowed_) {
        const Machine& by = cluster_.machine(one.by);
        const auto& network = cluster_.network();
        if (now - one.at < kTurn - kSkew && by.runs() && network.reaches(one.by, m.host) &&
            network.reaches(m.host, one.by) &&
            keep_time(brake, by.agent->placement().brake(), now)) {
            lately.insert(one.slot);
        }
    }
    const auto& all = placement.view().claims;
    const auto lost =
        static_cast<std::size_t>(std::count_if(all.begin(), all.end(), [&](const auto& of) {
            return std::any_of(of.second.begin(), of.second.end(), [&](const auto& claim) {
                return is_live(claim.second.state) && brake.is_lost(claim.first.first);
            });
        }));
    // Almost a minute touches two turns at most.
    if (lately.size() > 2 * placement::Brake::each_turn(lost)) {
        fail("S22", m.facts.name + " replaces " + to_string(e.slot) + " as number " +
                        std::to_string(lately.size()) + " of " + std::to_string(lost) +
                        " lost within a minute: " + brake.why(lost));
    }
}

// S23: nobody awards a slot to a node that is suspected, or that comes and goes, while another bids
// for it that is neither, and that has not as many of them as the job allows, as far as is known.
void Oracles::check_takers(const Machine& m, const agent::Effects& effects) {
    const auto& placement = m.agent->placement();
    auto& asked = process(m).asked;
    const auto& awards = process(m).awards;
    std::map<std::string, std::set<NodeId>> takers;
    for (const auto& effect : effects) {
        const auto* e = std::get_if<agent::SlotDecided>(&effect);
        if (e != nullptr && is_award(*e)) {
            takers[e->slot.job].insert(e->node);
        }
    }
    for (const auto& effect : effects) {
        const auto* e = std::get_if<agent::SlotDecided>(&effect);
        if (e == nullptr || e->node == NodeId{} || !is_award(*e)) continue;
        if (!is_doubted(placement, cluster_.now(), e->node)) continue;
        const auto* spec = placement.view().spec(e->slot.job);
        // A slot of a global job, or one with volumes, has one node that can take it, doubtful or
        // not.
        if (spec == nullptr || spec->global || !spec->container.mounts.empty()) continue;
        const auto claims = placement.view().claims_of(e->slot);
        if (std::any_of(claims.begin(), claims.end(),
                        [&](const placement::Held& held) { return held.node == e->node; })) {
            continue;  // In place of what is there.
        }
        for (const auto& verdict : placement.verdicts(e->slot.job)) {
            const NodeId& other = verdict.node;
            if (!verdict.bids || !asked[e->slot.job].second.contains(other)) continue;
            if (takers[e->slot.job].contains(other) || has_to_preempt(verdict)) continue;
            if (!placement.view().is_present(other)) continue;
            if (is_cordoned(placement.view(), other)) continue;
            if (is_doubted(placement, cluster_.now(), other)) continue;
            if (awards.is_at_limit(cluster_.now(), placement.view(), *spec, other)) continue;
            fail("S23", m.facts.name + " awards " + to_string(e->slot) + " to " +
                            placement.view().name_of(e->node) + ", which is in doubt, and " +
                            placement.view().name_of(other) + " would take it");
        }
    }
}

void Oracles::note_asked(const Machine& m, NodeId to, const placement::BidRequest& request) {
    auto& [number, nodes] = process(m).asked[request.job];
    if (std::exchange(number, request.request) != request.request) nodes.clear();
    nodes.insert(to);
}

// S24: a node that hears the others badly offers nothing while there are others.
void Oracles::check_wellness(const Machine& m) {
    const bool unwell = m.agent->membership().local_health() >= kUnwell;
    if (unwell && !m.agent->placement().view().is_alone()) {
        fail("S24", m.facts.name + " bids while it hears the others badly");
    }
}

}  // namespace shoal::chaos
