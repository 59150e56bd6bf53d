#include "membership/expected_verdict.h"

#include "membership/membership.h"
#include "membership/suspicion.h"

#include <algorithm>

namespace shoal::membership {

ExpectedVerdict expected_verdict(const std::vector<Member>& members, const Claim& lost,
                                 Instant now) {
    // This is the roster of the first survivor, which accuses the lost member.
    Roster roster{members.size()};
    std::size_t survivors = 0;
    std::size_t electorate = 1;
    for (const Member& member : members) {
        const bool survives = present(member.standing) && member.claim.about != lost.about;
        if (survives && ++survivors == 1) continue;
        roster.merge(member.claim, member.since);
        Entry* entry = roster.find(member.claim.about);
        if (entry == nullptr) continue;
        entry->excluded = member.exclusion != Exclusion::None;
        entry->finding = survives ? Finding::None : Finding::Silent;
        if (counts(*entry, now)) ++electorate;
    }
    const Quorum quorum = quorum_of(electorate);
    auto voters = witnesses_of(lost, roster, quorum, now);
    std::erase_if(voters, [&](const Witness& one) {
        const Entry* entry = roster.find(one.node);
        return !one.elected || entry == nullptr || !is_present(*entry);
    });
    const Config config;
    const Duration probing = 2 * config.period;
    if (quorum.needed != 0 && voters.size() >= quorum.needed) return {Standing::Dead, probing};
    const Duration shortest = suspicion_time(config.suspicion_factor, electorate, config.period);
    return {Standing::Unreachable, probing + shrunk(shortest, survivors, electorate)};
}

}  // namespace shoal::membership
