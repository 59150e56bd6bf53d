// Decides for which of the groups of rules/room/room_holds.h this node keeps room. Nothing is
// stored: the holds follow from the records, also after a restart.
#pragma once

#include "placement/model/copy_types.h"
#include "placement/model/ledger.h"
#include "placement/model/view.h"
#include "placement/model/volume_book.h"

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

namespace shoal::placement {

struct ExpectedGroup;
struct GroupReplica;

// The room that is kept for replicas of one job.
struct Hold {
    std::uint32_t position = 0;  // see Precedence::hold
    std::uint32_t slots = 0;
    Resources need{};         // of one replica
    bool is_assured = false;  // see Waiter
};

class VolumeHolds {
public:
    // What the holds need to know of the waiting line.
    struct Line {
        // Whether a coordinator has asked for the job's room.
        std::function<bool(const std::string&)> is_asked_for;
        // The room that other waiting jobs get first, because their priority is above this one.
        std::function<Resources(std::int32_t)> kept_above;
    };

    VolumeHolds(const View& view, const Ledger& ledger, const VolumeBook& volumes)
        : view_(view), ledger_(ledger), volumes_(volumes) {}

    // Returns the holds by job. A group gets all of its room or none.
    [[nodiscard]] std::map<std::string, Hold> review(Instant now, const Line& line);

    void replica_ended(Instant now, const job::Spec& spec);

    // The first round of the move of that history, if this node has room for it now; otherwise 0.
    [[nodiscard]] std::uint64_t granted_move(HistoryId history) const;

    [[nodiscard]] bool has_moves() const { return !grants_.empty(); }

    void forget(const std::string& job) { absences_.erase(job); }

private:
    struct Candidate;

    // Of a job whose volumes are here, until it gets a promise.
    struct Absence {
        Instant last_ran{};
        Instant unused_since = kNever;  // Nothing has explained since then why it does not start.
    };

    [[nodiscard]] bool runs_all_users(const VolumeId& id) const;
    [[nodiscard]] bool is_resident(const VolumeId& id) const;
    [[nodiscard]] std::vector<ExpectedGroup> resident_groups() const;
    [[nodiscard]] Candidate candidate_of(const ExpectedGroup& group) const;
    [[nodiscard]] bool stays_expected(Instant now, const Line& line, Candidate& resident);
    [[nodiscard]] std::vector<Candidate> ranked_candidates(Instant now, const Line& line);
    [[nodiscard]] Resources room_for(const std::vector<GroupReplica>& replicas,
                                     bool awaits_tasks) const;

    const View& view_;
    const Ledger& ledger_;
    const VolumeBook& volumes_;
    std::map<std::string, Absence> absences_;
    std::map<HistoryId, std::uint64_t> grants_;  // of all moves to this node; 0: not granted
};

}  // namespace shoal::placement
