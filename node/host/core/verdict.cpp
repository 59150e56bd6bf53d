#include "node/host/core/verdict.h"

#include "membership/witnesses.h"
#include "node/host/core/node_names.h"

#include <algorithm>
#include <array>

namespace shoal::host {
namespace {

using membership::Reach;

// "n1", "n1 and n2", "n1, n2 and n3"
std::string listed(const std::vector<std::string>& names) {
    std::string out;
    for (std::size_t i = 0; i < names.size(); ++i) {
        if (i > 0) out += i + 1 == names.size() ? " and " : ", ";
        out += names[i];
    }
    return out;
}

std::string found_by(const Verdict& verdict, Reach reach) {
    std::vector<std::string> names;
    for (const auto& vote : verdict.votes) {
        if (vote.found == reach) names.push_back(vote.witness);
    }
    return listed(names);
}

std::string missing_votes(const Jury& jury) {
    if (jury.needed == 0) return "there are no other nodes to ask";
    const auto count = std::to_string(jury.needed);
    auto out = jury.witnesses.size() == 1
                   ? jury.witnesses.front() + " must confirm it"
                   : count + " of " + listed(jury.witnesses) + " must confirm it";
    if (!jury.away.empty()) out += ", and " + listed(jury.away) + " cannot be reached";
    return out;
}

// The witnesses who would have to agree that the member is gone, as membership chooses them.
Jury jury_of(const Sight& sight, const membership::Member& member) {
    const auto members = sight.cluster.membership().members();
    membership::Roster roster{members.size()};
    for (const auto& one : members) {
        if (one.claim.about != sight.cluster.self()) (void)roster.merge(one.claim, one.since);
    }
    const auto& all = roster.entries();
    const auto others = std::count_if(all.begin(), all.end(), [&](const membership::Entry& entry) {
        return membership::counts(entry, sight.now);
    });
    const auto quorum = membership::quorum_of(static_cast<std::size_t>(others) + 1);
    Jury out{.needed = quorum.needed};
    if (quorum.needed == 0) return out;
    for (const auto& witness : membership::witnesses_of(member.claim, roster, quorum, sight.now)) {
        if (!witness.elected) continue;
        out.witnesses.push_back(display_name(sight.cluster, witness.node));
        if (present(standing_of(sight.cluster, witness.node))) continue;
        out.away.push_back(out.witnesses.back());
    }
    return out;
}

}  // namespace

std::string to_sentence(const Verdict& verdict) {
    std::string out = "reported by " + verdict.accuser;
    const std::array<std::pair<Reach, const char*>, 3> findings{
        {{Reach::Silent, "; no response to "},
         {Reach::Refused, "; connection refused for "},
         {Reach::Answered, "; responded to "}}};
    for (const auto& [reach, words] : findings) {
        const auto names = found_by(verdict, reach);
        if (!names.empty()) out += words + names;
    }
    return out;
}

std::string detail_of(Standing standing, const std::optional<Verdict>& verdict,
                      const std::optional<Jury>& jury) {
    const bool voted = verdict && !verdict->votes.empty();
    switch (standing) {
        case Standing::Suspect:
            return (verdict ? to_sentence(*verdict) : "reported as unresponsive") +
                   "; not confirmed yet";
        case Standing::AgentDown:
            return voted ? to_sentence(*verdict) : "its host refuses the connection";
        case Standing::Unreachable:
            return "no response to this node, which other nodes have not confirmed" +
                   (jury ? ": " + missing_votes(*jury) : "");
        case Standing::Dead:
            return voted ? to_sentence(*verdict) : "confirmed by other nodes";
        case Standing::Alive:
        case Standing::Left:
            break;
    }
    return {};
}

std::optional<Verdict> verdict_of(const Sight& sight, const membership::Member& member) {
    const auto& accusation = member.claim.accusation;
    if (!accusation) return std::nullopt;
    Verdict out{display_name(sight.cluster, accusation->accuser), {}};
    for (const auto& vote : accusation->votes) {
        const NodeId witness = sight.signer.id_of(vote.witness);
        if (witness == accusation->accuser) continue;  // It is its own witness to nobody.
        out.votes.push_back({display_name(sight.cluster, witness), vote.reach});
    }
    return out;
}

std::string exclusion_detail(const Sight& sight, const membership::Member& member) {
    if (member.exclusion == Exclusion::None || member.standing == Standing::Left) return {};
    if (member.exclusion == Exclusion::Revoked) return "it was revoked";
    return sight.cluster.trust().is_excluded() ? "this node is not on the member list"
                                               : "it is not on the member list";
}

std::string detail_of(const Sight& sight, const membership::Member& member) {
    if (auto excluded = exclusion_detail(sight, member); !excluded.empty()) return excluded;
    if (member.stalled &&
        (member.standing == Standing::Suspect || member.standing == Standing::AgentDown)) {
        return "its host accepts connections, but its agent does not respond";
    }
    std::optional<Jury> jury;
    if (member.standing == Standing::Unreachable) jury = jury_of(sight, member);
    return detail_of(member.standing, verdict_of(sight, member), jury);
}

}  // namespace shoal::host
