// What nodes publish about groups of volumes, their copies and their backups. Each record has one
// writer, and the first two are also in that node's ledger.
#pragma once

#include "node/base/cause_fwd.h"
#include "node/base/time.h"
#include "node/job/data_protection.h"
#include "placement/model/copy_types.h"
#include "placement/model/volume.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace shoal::placement {

inline constexpr std::size_t kGroupVolumesMax = 64;

inline constexpr std::string_view kGroupPrefix = "group/";    // and the history in hexadecimal
inline constexpr std::string_view kCopyPrefix = "copy/";      // and the copy in hexadecimal
inline constexpr std::string_view kBackupPrefix = "backup/";  // and NAME/INDEX

enum class GroupPhase : std::uint8_t {
    Open = 0,
    Sealed = 1,       // the replicas stop for the last round of a move
    Transferred = 2,  // the target has the last round; only a user can reopen the group here
    Replaced = 3,     // the volumes are in other groups now, whose standbys are not ready yet
    Ended = 4,        // the standbys delete their copies
};

[[nodiscard]] constexpr bool valid(GroupPhase phase) {
    return phase <= GroupPhase::Ended;
}

// The holder cancels a move for which no reason remains, unless a user has requested it.
enum class MoveReason : std::uint8_t {
    Requested = 0,
    Stranded = 1,  // Its service has no room on the holder.
    Drain = 2,
    Shutdown = 3,
    Leave = 4,
};

[[nodiscard]] constexpr bool valid(MoveReason reason) {
    return reason <= MoveReason::Leave;
}

[[nodiscard]] constexpr MoveReason if_unknown(MoveReason /*reason*/) {
    return MoveReason::Requested;
}

// The current or the most recent move of a group.
struct GroupMove {
    static constexpr std::size_t kReleasedFields = 6;  // see fields_in_use()
    NodeId from{};
    NodeId to{};
    std::uint64_t first_round = 0;  // identifies the move
    bool active = false;
    WallTime sealed{};    // when the replicas were told to stop
    std::string error{};  // why it failed
    Cause cause{};
    MoveReason reason = MoveReason::Requested;
    friend bool operator==(const GroupMove&, const GroupMove&) = default;
};

auto fields(Is<GroupMove> auto& v) {
    return std::tie(v.from, v.to, v.first_round, v.active, v.sealed, v.error, v.cause, v.reason);
}

// The holder's record of volumes that are copied together. It exists only while the group wants a
// standby or is moved, and for a while after a move. The set of volumes never changes.
struct GroupRecord {
    HistoryId history = 0;
    std::vector<GroupVolume> volumes{};  // sorted
    GroupPhase phase = GroupPhase::Open;
    std::uint32_t moves = 0;  // of two records of one history, the one with more moves counts
    std::uint64_t round = 0;  // the latest that was offered
    std::vector<NodeId> standbys{};
    job::StandbyOptions options{};  // merged from all jobs that mount the volumes
    GroupMove move{};
    std::string shortage{};  // why there are fewer standbys than wanted
    WallTime since{};
    friend bool operator==(const GroupRecord&, const GroupRecord&) = default;
};

auto fields(Is<GroupRecord> auto& v) {
    return std::tie(v.history, v.volumes, v.phase, v.moves, v.round, v.standbys, v.options, v.move,
                    v.shortage, v.since);
}

enum class CopyState : std::uint8_t {
    Standby = 0,       // follows the rounds of its history
    Kept = 1,          // may hold the only copy of a write, so only a user deletes it
    SettingAside = 2,  // this node's volumes become the copy once their replicas have stopped
    Installing = 3,    // the copy becomes this node's volumes
    Deleting = 4,
};

[[nodiscard]] constexpr bool valid(CopyState state) {
    return state <= CopyState::Deleting;
}

// A copy of a whole group, which no replica mounts.
struct CopyRecord {
    static constexpr std::size_t kReleasedFields = 15;  // see fields_in_use()
    CopyId id = 0;
    CopyState state = CopyState::Standby;
    std::vector<GroupVolume> volumes{};
    HistoryId history = 0;      // 0: it follows none
    NodeId holder{};            // from which its last round came
    std::uint64_t round = 0;    // the last complete one; 0: a standby's first copy is under way
    std::uint64_t attempt = 0;  // the round that was begun last
    std::string error{};        // of the last task
    WallTime as_of{};           // it has all writes from before this time, by this node's clock
    std::uint32_t pause_ms = 0;
    std::uint32_t took_ms = 0;
    std::uint64_t size = 0;
    bool linked = false;  // it has links to host directories, which no round may overwrite
    std::string takeover_obstacle{};         // why it does not take over from a lost holder
    std::optional<GroupRecord> successor{};  // Installing after a move: the group's next record
    bool damaged = false;      // It has failed its last verification, and no round has repaired it.
    bool lacks_space = false;  // Its last round has failed because this node's disk is too full.
    std::uint64_t granted = 0;  // the first round of the move for whose replicas this node has room
    friend bool operator==(const CopyRecord&, const CopyRecord&) = default;
};

auto fields(Is<CopyRecord> auto& v) {
    return std::tie(v.id, v.state, v.volumes, v.history, v.holder, v.round, v.attempt, v.error,
                    v.as_of, v.pause_ms, v.took_ms, v.size, v.linked, v.takeover_obstacle,
                    v.successor, v.damaged, v.lacks_space, v.granted);
}

// The reserved secret with the backup target. Its project is the ID of the target, because
// placement sees only the scope of a secret.
inline constexpr const char* kBackupTargetSecret = "shoal/backup";

// The last backup of a volume, published by the host of the node that made it.
struct BackupRecord {
    std::string snapshot{};  // empty: none has succeeded
    WallTime time{};
    WallTime tried{};      // the last successful test restore
    WallTime attempted{};  // of several records of a volume, the latest counts
    std::string error{};   // of that attempt; every role may read it
    std::string target{};  // its ID; the record counts only while the cluster has that target
    friend bool operator==(const BackupRecord&, const BackupRecord&) = default;
};

auto fields(Is<BackupRecord> auto& v) {
    return std::tie(v.snapshot, v.time, v.tried, v.attempted, v.error, v.target);
}

// A copy's or a history's ID as 16 hexadecimal digits.
[[nodiscard]] std::string show_copy_id(std::uint64_t id);
[[nodiscard]] std::optional<std::uint64_t> parse_copy_id(std::string_view text);

[[nodiscard]] std::string group_key(HistoryId history);
[[nodiscard]] std::string copy_key(CopyId copy);
[[nodiscard]] std::string backup_key(const VolumeId& volume);
[[nodiscard]] bool is_copy_fact(std::string_view key);

[[nodiscard]] Bytes encode_group(const GroupRecord& record);
[[nodiscard]] Bytes encode_copy(const CopyRecord& record);
[[nodiscard]] Bytes encode_backup(const BackupRecord& record);
// The first two also refuse a record whose volumes are invalid, unsorted or too many.
[[nodiscard]] Result<GroupRecord> decode_group(ByteView bytes);
[[nodiscard]] Result<CopyRecord> decode_copy(ByteView bytes);
[[nodiscard]] Result<BackupRecord> decode_backup(ByteView bytes);

[[nodiscard]] std::vector<VolumeId> ids_of(const std::vector<GroupVolume>& volumes);
[[nodiscard]] bool is_valid_group(const std::vector<VolumeId>& volumes);
// "shop_data.0, shop_log.0"
[[nodiscard]] std::string show_volumes(const std::vector<VolumeId>& volumes);

}  // namespace shoal::placement
