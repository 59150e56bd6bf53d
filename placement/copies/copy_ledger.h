// This node's records of groups and copies. A change takes effect and is published only once it is
// on disk, and one change is written at a time.
#pragma once

#include "node/base/random.h"
#include "placement/executor/executor.h"
#include "placement/model/copy_records.h"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace shoal::placement {

// Records that are written in one batch. An entry without a value erases its record.
struct CopyChange {
    std::map<HistoryId, std::optional<GroupRecord>> groups{};
    std::map<CopyId, std::optional<CopyRecord>> copies{};
    std::map<VolumeId, std::optional<VolumeRecord>> volumes{};
    Effects effects{};  // They wait until the records are on disk.

    [[nodiscard]] bool has_records() const {
        return !groups.empty() || !copies.empty() || !volumes.empty();
    }
};

class CopyLedger {
public:
    CopyLedger(View& view, Executor& executor, const Snapshot& rows);

    [[nodiscard]] const std::map<HistoryId, GroupRecord>& groups() const { return groups_; }

    [[nodiscard]] const std::map<CopyId, CopyRecord>& copies() const { return copies_; }

    // The group with that volume, unless it was replaced or has ended.
    [[nodiscard]] const GroupRecord* group_with(const VolumeId& volume) const;
    // True if a copy in that state has one of the volumes.
    [[nodiscard]] bool has_copy_in(CopyState state, const std::vector<VolumeId>& volumes) const;
    [[nodiscard]] bool is_swapping(const std::vector<VolumeId>& volumes) const;

    [[nodiscard]] bool is_writing() const { return pending_.has_value(); }

    [[nodiscard]] bool awaits(Token token) const { return pending_ && token == token_; }

    void publish_all(Effects& out) const;
    void commit(CopyChange change, Effects& out);
    // Writes the pending change, also after a failure.
    void write(Effects& out);
    void written(Instant now, Effects& out);

private:
    void lock_volumes();

    View& view_;
    Executor& executor_;
    std::map<HistoryId, GroupRecord> groups_;
    std::map<CopyId, CopyRecord> copies_;
    std::optional<CopyChange> pending_;
    Token token_ = 0;
};

// What the parts of the machine read in one step, and the change that they make.
struct CopyStep {
    const View& view;
    const Executor& executor;
    const CopyLedger& ledger;
    Random& random;
    Instant now{};
    WallTime wall{};
    Instant runs_end_at = kNever;  // A shutdown waits no longer for them.
    bool may_rebalance = false;    // The automatic rebalance is on, and the cluster is quiet.
    CopyChange change{};

    [[nodiscard]] std::uint64_t new_id() const { return random.next() | 1U; }

    // False while this node's records of the volumes have not reached its view yet.
    [[nodiscard]] bool is_published(const std::vector<VolumeId>& volumes) const;
    [[nodiscard]] bool may_be_mounted(const std::vector<VolumeId>& volumes) const;
    // The records of those volumes that this node has.
    [[nodiscard]] std::vector<GroupVolume> own_records(const std::vector<VolumeId>& volumes) const;

    // These do nothing if the ledger has the same record.
    void put(const GroupRecord& group);
    void put(const CopyRecord& copy);

    void log(const std::vector<VolumeId>& volumes, const std::string& text);
    void respond(const CopyRequest& request, CopyStatus status, std::string message = {});
    void accept(const CopyRequest& request, const GroupRecord& group);
};

// Measures how long a condition has held without interruption.
class ConditionTimer {
public:
    [[nodiscard]] bool has_held(bool condition, Instant now, Duration duration) {
        since_ = condition ? std::min(since_, now) : kNever;
        return condition && now - since_ >= duration;
    }

private:
    Instant since_ = kNever;
};

}  // namespace shoal::placement
