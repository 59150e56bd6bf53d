// Invariants of membership's verdicts: S26 and S27.
#include "chaos/oracles.h"
#include "membership/proofs.h"

#include <algorithm>

namespace shoal::chaos {
namespace {

using std::chrono::seconds;

// Longer than a witness looks, and than its vote travels.
constexpr Duration kVoteTime = seconds{3};
// Up to so many members only a majority of them certifies a death.
constexpr std::size_t kMajorityUpTo = 11;
// A member that has been dead for longer is left out of that majority.
constexpr Duration kDeadCountFor = std::chrono::minutes{10};

}  // namespace

// True if, seen from outside, the witness would have got an answer during all the time in which it
// may have looked.
bool Oracles::could_reach(const NodeId& witness, const Machine& target) const {
    const auto& network = cluster_.network();
    const Instant looked = cluster_.now() - kVoteTime;
    const auto steady = [&](const Machine& m) {
        return m.runs() && !m.paused && m.steady_since < looked;
    };
    const auto& all = cluster_.machines();
    const auto found =
        std::find_if(all.begin(), all.end(), [&](const auto& m) { return m->id == witness; });
    return found != all.end() && steady(**found) && steady(target) && network_changed_ < looked &&
           trust_each_other(**found, target) && network.weather().loss_per_million == 0 &&
           !network.is_behind_nat(target.host) && network.reaches((*found)->host, target.host) &&
           network.reaches(target.host, (*found)->host);
}

// S27: nobody believes of a member what it never said of itself.
// S26: whoever takes a member for dead has the votes of enough different witnesses on one question,
// and each of them found what it says.
void Oracles::check_verdict(const Machine& m, const agent::MemberChanged& e) {
    const auto of = std::find_if(cluster_.machines().begin(), cluster_.machines().end(),
                                 [&](const auto& one) { return one->id == e.node; });
    if (of == cluster_.machines().end()) return;
    const Machine& target = **of;
    if (e.incarnation > said_[e.node]) {
        fail("S27", m.facts.name + " believes in incarnation " + std::to_string(e.incarnation) +
                        " of " + target.facts.name + ", which never had it");
    }
    const auto member = m.agent->membership().find(e.node);
    if (!member || !membership::is_verdict(member->claim.health)) return;
    const auto& claim = member->claim;
    const auto wrong = [&](const std::string& what) {
        fail("S26", m.facts.name + " takes " + target.facts.name + " for dead, but " + what);
    };
    if (!claim.accusation) return wrong("nobody accused it");
    const auto& [accuser, question, votes] = *claim.accusation;
    // Only a verdict that this node has just made can be held against the truth. For one that it
    // hears of later, or made before its last start, the truth of that time is gone.
    const auto& questions = process(m).questions;
    const auto asked = questions.find(question);
    // A change of the member list reports earlier verdicts again.
    const bool is_earlier = (asked != questions.end() && asked->second != m.instance) ||
                            process(m).list_changed == cluster_.now();
    const bool fresh =
        accuser == m.id && !is_earlier && m.steady_since + kVoteTime < cluster_.now();
    std::set<NodeId> against;
    for (const auto& vote : votes) {
        const NodeId witness = m.signer.id_of(vote.witness);
        if (!membership::is_signed({accuser, question, e.node, claim.incarnation}, vote,
                                   m.signer) ||
            !against.insert(witness).second || witness == e.node) {
            return wrong("a vote is none");
        }
        if (fresh && could_reach(witness, target)) {
            return wrong("a witness reached it");
        }
    }
    if (!against.contains(accuser)) return wrong("its accuser has not signed");
    if (against.size() == 1) return wrong("no witness has signed");
    const auto members = m.agent->membership().members();
    const auto count = static_cast<std::size_t>(
        std::count_if(members.begin(), members.end(), [&](const membership::Member& one) {
            const bool is_long_dead =
                one.standing == Standing::Dead && cluster_.now() - one.since > kDeadCountFor;
            return !is_long_dead && one.standing != Standing::Left &&
                   one.exclusion == Exclusion::None && one.since + kVoteTime < cluster_.now();
        }));
    if (fresh && count <= kMajorityUpTo && against.size() * 2 <= count) {
        wrong("only " + std::to_string(against.size()) + " of " + std::to_string(count) +
              " say so");
    }
}

}  // namespace shoal::chaos
