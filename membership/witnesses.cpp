#include "membership/witnesses.h"

#include "node/base/hash.h"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <utility>

namespace shoal::membership {
namespace {

constexpr std::size_t kFromOutside = 2;
// In all but one of ten million rosters of N, the scores of the first eight members are within the
// top 32/N of all possible scores (Poisson, mean 32).
constexpr std::size_t kAmongTheFirst = 32;

std::uint64_t score(const NodeId& target, const NodeId& witness) {
    return mix(mix(target.high ^ witness.high) + (target.low ^ mix(witness.low)));
}

struct Candidate {
    std::uint64_t score = 0;
    const Entry* entry = nullptr;

    friend bool operator<(const Candidate& a, const Candidate& b) {
        if (a.score != b.score) return a.score > b.score;
        return a.entry->claim->about < b.entry->claim->about;
    }
};

// Puts the first `count` in front, in order.
void order(std::vector<Candidate>& all, std::size_t count) {
    std::partial_sort(all.begin(), all.begin() + static_cast<std::ptrdiff_t>(count), all.end());
}

// Members in the target's zone may be cut off together with it. So if too few of the first
// `elected` are from outside, outsiders take the last of these places.
void bring_in_outsiders(std::vector<Candidate>& all, std::size_t elected, Zone zone) {
    const auto inside = [&](const Candidate& one) { return one.entry->claim->zone == zone; };
    const auto rest = all.begin() + static_cast<std::ptrdiff_t>(elected);
    auto insiders = static_cast<std::size_t>(std::count_if(all.begin(), rest, inside));
    for (auto place = rest; place != all.begin() && insiders + kFromOutside > elected;) {
        if (!inside(*--place)) continue;
        auto best = all.end();
        for (auto one = rest; one != all.end(); ++one) {
            if (!inside(*one) && (best == all.end() || *one < *best)) best = one;
        }
        if (best == all.end()) return;
        std::iter_swap(place, best);
        --insiders;
    }
}

bool is_first_of(std::uint64_t its_score, std::size_t members) {
    if (members <= kAmongTheFirst) return true;
    const auto most = std::numeric_limits<std::uint64_t>::max();
    return its_score >= most - most / members * kAmongTheFirst;
}

}  // namespace

bool counts(const Entry& entry, Instant now) {
    if (entry.claim->health == Health::Left || entry.excluded) return false;
    return entry.claim->health != Health::Dead || now - entry.since.instant() <= kCountsFor;
}

std::vector<Witness> witnesses_of(const Claim& target, const Roster& roster, const Quorum& quorum,
                                  Instant now) {
    std::vector<Candidate> all;
    all.reserve(roster.entries().size());
    for (const Entry& entry : roster.entries()) {
        const NodeId& node = entry.claim->about;
        if (node != target.about && counts(entry, now))
            all.push_back({score(target.about, node), &entry});
    }
    const std::size_t elected = std::min(quorum.witnesses, all.size());
    order(all, elected);
    bring_in_outsiders(all, elected, target.zone);
    std::vector<Witness> out;
    std::size_t away = 0;
    for (std::size_t i = 0; i < elected; ++i) {
        out.push_back({all[i].entry->claim->about, true});
        if (!is_present(*all[i].entry)) ++away;
    }
    all.erase(all.begin(), all.begin() + static_cast<std::ptrdiff_t>(elected));
    std::erase_if(all, [](const Candidate& one) { return !is_present(*one.entry); });
    away = std::min(away, all.size());
    order(all, away);
    for (std::size_t i = 0; i < away; ++i) {
        out.push_back({all[i].entry->claim->about, false});
    }
    return out;
}

bool may_witness(const Claim& target, const NodeId& witness, Zone its_zone, const Roster& roster,
                 std::size_t members) {
    if (witness == target.about) return false;
    const std::uint64_t its_score = score(target.about, witness);
    if (is_first_of(its_score, members)) return true;
    const std::size_t inside = std::min(members, roster.staying_in(target.zone));
    return its_zone != target.zone && is_first_of(its_score, members - inside);
}

}  // namespace shoal::membership
