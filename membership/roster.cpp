#include "membership/roster.h"

#include "node/base/hash.h"
#include "node/base/mutant.h"

#include <algorithm>

namespace shoal::membership {
namespace {

// Only the presence of an excluded node counts. Its health may differ between rosters for ever,
// because a node that rejects a certificate about it cannot probe it and make a new one.
std::uint64_t share_of_entry(const Entry& entry) {
    if (!entry.excluded || entry.claim->health == Health::Left) return share_of(*entry.claim);
    return share_of(Claim{.about = entry.claim->about});
}

}  // namespace

Standing standing_of(const Entry& entry) {
    if (entry.excluded && entry.claim->health != Health::Left) {
        return entry.revoked || SHOAL_MUTANT(LeftOutIsDead) ? Standing::Dead
                                                            : Standing::Unreachable;
    }
    switch (entry.claim->health) {
        case Health::Left:
            return Standing::Left;
        case Health::Dead:
            return Standing::Dead;
        case Health::AgentDown:
            return Standing::AgentDown;
        case Health::Suspect:
        case Health::Alive:
            break;
    }
    if (entry.finding == Finding::Refused) return Standing::AgentDown;
    if (entry.finding != Finding::None) return Standing::Unreachable;
    return entry.claim->health == Health::Suspect ? Standing::Suspect : Standing::Alive;
}

std::uint64_t fingerprint_of(const Claim& claim) {
    const auto words = mix(claim.about.high) ^ mix(claim.about.low + 1);
    return mix(words + mix(claim.incarnation * 8 + static_cast<std::uint64_t>(claim.health)));
}

std::uint64_t share_of(const Claim& claim) {
    return claim.health == Health::Left ? 0 : fingerprint_of(claim);
}

std::size_t Roster::place_of(const NodeId& node) const {
    const std::size_t mask = index_.size() - 1;
    auto place = static_cast<std::size_t>(mix(node.high ^ mix(node.low))) & mask;
    while (index_[place] != 0 && entries_[index_[place] - 1].claim->about != node) {
        place = (place + 1) & mask;
    }
    return place;
}

void Roster::index_anew(std::size_t places) {
    index_.assign(places, 0);
    for (std::size_t i = 0; i < entries_.size(); ++i) {
        index_[place_of(entries_[i].claim->about)] = static_cast<std::uint32_t>(i + 1);
    }
}

void Roster::count(const Claim& claim, bool comes) {
    if (is_given_up(claim)) {
        if (comes) {
            ++given_up_;
        } else {
            --given_up_;
        }
    }
    if (claim.health == Health::Left) return;
    std::size_t& in_zone = zones_[claim.zone];
    if (comes) {
        ++staying_;
        ++in_zone;
        return;
    }
    --staying_;
    if (--in_zone == 0) zones_.erase(claim.zone);
}

std::size_t Roster::staying_in(Zone zone) const {
    const auto found = zones_.find(zone);
    return found == zones_.end() ? 0 : found->second;
}

Roster::Merged Roster::merge(const Shared<Claim>& claim, Instant now) {
    Entry* known = find(claim->about);
    if (known == nullptr) {
        if (is_full()) return Merged::Nothing;
        entries_.push_back({.claim = claim, .since = Moment{now}});
        mark_exclusion(entries_.back());
        if (entries_.size() * 3 > index_.size() * 2) {
            index_anew(std::max<std::size_t>(8, index_.size() * 2));
        } else {
            index_[place_of(claim->about)] = static_cast<std::uint32_t>(entries_.size());
        }
        fingerprint_ += share_of_entry(entries_.back());
        count(*claim, true);
        return Merged::Added;
    }
    const Claim& old = *known->claim;
    const bool stale_alive = SHOAL_MUTANT(AcceptStaleAlive) && claim->health == Health::Alive &&
                             claim->incarnation < old.incarnation;
    if (!outranks(*claim, old) && !stale_alive) return Merged::Nothing;
    const Standing before = standing_of(*known);
    fingerprint_ -= share_of_entry(*known);
    count(old, false);
    count(*claim, true);
    if (claim->incarnation != old.incarnation || claim->boot != old.boot) {
        // A refutation does not show that the member can be reached.
        const bool stays = known->finding == Finding::OneWay && claim->boot == old.boot;
        if (!stays) known->finding = Finding::None;
        known->announced = false;
    }
    known->claim = claim;
    fingerprint_ += share_of_entry(*known);
    if (standing_of(*known) != before) known->since = Moment{now};
    return Merged::Changed;
}

bool Roster::excludes(const NodeId& node) const {
    return members_ && !std::binary_search(members_->begin(), members_->end(), node);
}

void Roster::mark_exclusion(Entry& entry) const {
    entry.excluded = excludes(entry.claim->about);
    entry.revoked = std::binary_search(revoked_.begin(), revoked_.end(), entry.claim->about);
}

std::vector<Roster::ExclusionChange> Roster::restrict_to(const std::vector<NodeId>& members,
                                                         const std::vector<NodeId>& revoked,
                                                         Instant now) {
    members_ = members;
    revoked_ = revoked;
    std::vector<ExclusionChange> out;
    for (Entry& entry : entries_) {
        const Standing before = standing_of(entry);
        const Exclusion was = entry.exclusion();
        fingerprint_ -= share_of_entry(entry);
        mark_exclusion(entry);
        fingerprint_ += share_of_entry(entry);
        if (entry.exclusion() == was || before == Standing::Left) continue;
        if (standing_of(entry) != before) entry.since = Moment{now};
        out.push_back({&entry, before});
    }
    return out;
}

std::optional<NodeId> Roster::forget_a_leaver() {
    Entry* first = nullptr;
    for (Entry& entry : entries_) {
        if (entry.claim->health != Health::Left) continue;
        if (first == nullptr || entry.since.instant() < first->since.instant()) first = &entry;
    }
    if (first == nullptr) return std::nullopt;
    const NodeId gone = first->claim->about;
    count(*first->claim, false);
    *first = entries_.back();
    entries_.pop_back();
    index_anew(index_.size());
    return gone;
}

const Entry* Roster::find(const NodeId& node) const {
    if (index_.empty()) return nullptr;
    const std::uint32_t place = index_[place_of(node)];
    return place == 0 ? nullptr : &entries_[place - 1];
}

Entry* Roster::find(const NodeId& node) {
    return const_cast<Entry*>(std::as_const(*this).find(node));
}

}  // namespace shoal::membership
