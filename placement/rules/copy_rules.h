// What follows from the records of groups and copies, for the coordinator, the executor and hosts.
#pragma once

#include "placement/model/copy_index.h"
#include "placement/model/view.h"
#include "placement/model/volume_book.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace shoal::placement {

// What the holder sends in a round.
struct RoundPlan {
    std::vector<VolumeId> volumes{};
    std::vector<VolumeId> excluded{};  // of those; they are sent as empty directories
    std::uint32_t max_pause_ms = 0;
};

// The holder's host calls this when `peer` asks for a round, and sends nothing if it fails.
[[nodiscard]] Result<RoundPlan> plan_round(const View& view, const NodeId& peer, HistoryId history,
                                           std::uint64_t round);

// The host also asks this, after it has examined the volumes of the plan. The result is empty if
// they still have the data of that history. The ledger's records count, because the view lags.
[[nodiscard]] std::string round_obstacle(const View& view, const VolumeBook& own,
                                         HistoryId history);

// The complete copies of a volume that `volume use` accepts: sound ones first, among them
// standbys, and then the newest.
[[nodiscard]] std::vector<Published<CopyRecord>> usable_copies(const View& view,
                                                               const VolumeId& volume);

// True if a copy of the volume is known, so that no node may create an empty one.
[[nodiscard]] bool has_copy(const View& view, const VolumeId& volume);

// What a replica with that volume has to wait for because of a move or a copy; empty: nothing.
[[nodiscard]] std::string copy_wait_reason(const View& view, const VolumeId& volume);

// True if a move or a takeover is going to provide the volume without a user's help.
[[nodiscard]] bool is_volume_arriving(const View& view, const VolumeId& volume);

// True if the target of the group's move, which has this copy, keeps room for the replicas.
[[nodiscard]] bool is_room_granted(const View& view, const GroupRecord& group,
                                   const CopyRecord& copy);

// The time between two rounds, given the pause of the last one.
[[nodiscard]] Duration round_interval(const job::StandbyOptions& options, std::uint32_t pause_ms);

enum class StandbyHealth : std::uint8_t { Copying, Ready, Late };

// `copy` is null if the standby has not begun. A copy is late after three missed rounds.
[[nodiscard]] StandbyHealth standby_health(const GroupRecord& group, const CopyRecord* copy,
                                           WallTime now);

// How long the jobs wait for a lost holder; nothing if they wait for a user. Those that would
// otherwise start with empty volumes use the copy instead.
[[nodiscard]] std::optional<Duration> holder_patience(const View& view, const GroupRecord& group);

}  // namespace shoal::placement
