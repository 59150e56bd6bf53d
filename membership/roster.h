// What one node believes of all the others (never of itself): the strongest claim heard of each,
// and what was found out first-hand.
//
// `merge` is a join: claims may arrive in any order and any number of times. First-hand findings
// (Refused, Silent) are local, tied to the incarnation they were made about, and never travel.
// Thousands of rosters must fit a simulation: claims are shared by all who hold them, and what is
// our own of a member fits 16 bytes.
#pragma once

#include "membership/claim.h"
#include "node/base/id.h"
#include "node/base/standing.h"
#include "node/base/time.h"

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

namespace shoal::membership {

// OneWay: the member speaks, but never answers. Only an answer or a new process ends that.
enum class Finding : std::uint8_t { None, Refused, Silent, OneWay };

// An Instant to a sixteenth of a second, in half the space: good for eight years of uptime.
class Moment {
public:
    constexpr Moment() = default;

    constexpr explicit Moment(Instant at)
        : ticks_(static_cast<std::uint32_t>(at.time_since_epoch() / kTick) + 1) {}

    [[nodiscard]] constexpr bool is_never() const { return ticks_ == 0; }

    // At or up to a tick before the instant it was made of; the epoch for never.
    [[nodiscard]] constexpr Instant instant() const {
        return is_never() ? Instant{} : Instant{kTick * static_cast<Duration::rep>(ticks_ - 1)};
    }

    friend constexpr bool operator==(const Moment&, const Moment&) = default;

private:
    static constexpr Duration kTick = std::chrono::microseconds{62'500};

    std::uint32_t ticks_ = 0;
};

struct Entry {
    Shared<Claim> claim{};
    Moment since{};         // when its standing last changed
    Moment heard{};         // when it last spoke to us itself
    std::uint16_t rtt = 0;  // smoothed round trip in tenths of a millisecond; 0 = not measured
    Finding finding = Finding::None;
    Reach link = Reach::Answered;  // how our last probe of it ended
    std::uint8_t health = 0;       // its own local health, as it last told us
    std::uint8_t ping_only = 0;    // connections in a row that failed where a ping did not
    std::uint8_t stream_only = 0;  // probes in a row that only the stream answered, all alike:
    bool heard_us : 1 = false;     // ... the peer had heard our datagrams
    bool datagrams_blocked : 1 = false;  // people were told so, and not yet that it is over
    bool streams_blocked : 1 = false;    // the same for connections from here to it
    bool announced : 1 = false;          // it said it would restart, in this incarnation
    bool unwritten : 1 = false;          // the journal does not hold what is known
    bool excluded : 1 = false;           // the member list does not include it
    bool revoked : 1 = false;            // ... because it was revoked

    [[nodiscard]] Exclusion exclusion() const {
        if (!excluded) return Exclusion::None;
        return revoked ? Exclusion::Revoked : Exclusion::LeftOut;
    }

    [[nodiscard]] Duration round_trip() const { return std::chrono::microseconds{rtt * 100}; }
};

[[nodiscard]] Standing standing_of(const Entry& entry);

// True if another node declared the member gone for good: a LEFT without the member's own
// signature.
[[nodiscard]] inline bool is_given_up(const Claim& claim) {
    return claim.health == Health::Left && !claim.word;
}

// True if others say something of the member that it would refute if it lives.
[[nodiscard]] inline bool is_accused(const Claim& claim) {
    return claim.health != Health::Alive && (claim.health != Health::Left || is_given_up(claim));
}

[[nodiscard]] inline bool is_present(const Entry& entry) {
    return present(standing_of(entry));
}

class Roster {
public:
    explicit Roster(std::size_t members_max) : members_max_(members_max) {}

    enum class Merged : std::uint8_t { Nothing, Added, Changed };

    // Takes the claim if it outranks what is known. A higher incarnation ends most findings.
    Merged merge(const Shared<Claim>& claim, Instant now);

    struct ExclusionChange {
        const Entry* entry = nullptr;
        Standing before = Standing::Alive;
    };

    // Applies a member list, also to later entries. Both vectors are sorted. Returns the entries
    // whose exclusion has changed, except those that have left.
    std::vector<ExclusionChange> restrict_to(const std::vector<NodeId>& members,
                                             const std::vector<NodeId>& revoked, Instant now);

    [[nodiscard]] bool excludes(const NodeId& node) const;

    // Takes a newcomer only in place of somebody who has left.
    [[nodiscard]] bool is_full() const { return entries_.size() >= members_max_; }

    // Forgets the member that left longest ago; nothing if none has left.
    std::optional<NodeId> forget_a_leaver();

    // Valid until somebody is added or forgotten.
    [[nodiscard]] Entry* find(const NodeId& node);
    [[nodiscard]] const Entry* find(const NodeId& node) const;

    // In the order in which they came. When one is forgotten, the last takes its place.
    [[nodiscard]] const std::vector<Entry>& entries() const { return entries_; }

    // Calls `write` once for each claim that is not in the journal yet.
    template <class Write>
    void each_unwritten(const Write& write) {
        for (Entry& entry : entries_) {
            if (!entry.unwritten) continue;
            entry.unwritten = false;
            write(*entry.claim);
        }
    }

    // The journal has refused some claims: all are written again.
    void forget_what_is_written() {
        for (Entry& entry : entries_) {
            entry.unwritten = true;
        }
    }

    // Equal for equal rosters, in whatever order they grew. Members that left do not count.
    [[nodiscard]] std::uint64_t fingerprint() const { return fingerprint_; }

    // How many members have not left.
    [[nodiscard]] std::size_t staying() const { return staying_; }

    // How many members others declared gone for good. They may live after all, so they are pinged
    // now and then.
    [[nodiscard]] std::size_t given_up() const { return given_up_; }

    // How many members that have not left are in that zone.
    [[nodiscard]] std::size_t staying_in(Zone zone) const;

private:
    [[nodiscard]] std::size_t place_of(
        const NodeId& node) const;  // in index_: its own or a free one
    void index_anew(std::size_t places);
    void count(const Claim& claim, bool comes);
    void mark_exclusion(Entry& entry) const;

    std::vector<Entry> entries_;
    std::vector<std::uint32_t> index_;  // open addressing: places in entries_, from 1; 0 = free
    std::map<Zone, std::size_t> zones_;
    std::size_t members_max_;
    std::size_t staying_ = 0;
    std::size_t given_up_ = 0;
    std::uint64_t fingerprint_ = 0;
    std::optional<std::vector<NodeId>> members_;  // nothing: there is no member list
    std::vector<NodeId> revoked_;
};

// The name of a claim where tables are compared.
[[nodiscard]] std::uint64_t fingerprint_of(const Claim& claim);
// Its share of a table's fingerprint.
[[nodiscard]] std::uint64_t share_of(const Claim& claim);

}  // namespace shoal::membership
