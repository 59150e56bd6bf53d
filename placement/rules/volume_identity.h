// Whether a directory still is the volume that its record describes, and what waits if it is not.
#pragma once

#include "placement/model/view.h"
#include "placement/model/volume_book.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::placement {

// The records of a forgotten node are gone, so only the time orders a new volume after its one.
[[nodiscard]] std::uint64_t version_at(WallTime now);

// The version of a volume that this node creates or takes now. It is above all known copies. That
// of a first volume is provisional, and ranks below the rivals that a partition may hide.
[[nodiscard]] std::uint64_t new_volume_version(const View& view, const VolumeId& id, WallTime now);

// The version that a provisional one becomes: the time of the creation. Others stay as they are.
[[nodiscard]] std::uint64_t confirmed_version(const VolumeRecord& record);

// The record as it counts after a start. One that another identity wrote ranks as found, because
// this machine may be a clone.
[[nodiscard]] VolumeRecord inherit_record(VolumeRecord record, const NodeId& self);

// Whether a found volume may rise above the others when a replica uses it. It must not while the
// identity that wrote its record may still use the volume on another machine.
[[nodiscard]] bool may_outrank(const View& view, const VolumeId& id, const VolumeRecord& record,
                               bool is_settled);

struct ExaminingNode {
    WallTime now{};
    bool is_settled = false;  // Until then, it may not know of all copies.
    bool is_mounted = false;  // A running container may still write to a replaced directory.
};

[[nodiscard]] VolumeRecord after_examination(const View& view, VolumeRecord record,
                                             const VolumeExamined& seen, const ExaminingNode& node);

// Makes the next examination adopt the directory that it finds.
void forget_directory(VolumeRecord& record);

// True if a user has accepted other data in place of the `earlier` data.
[[nodiscard]] bool has_other_data(const VolumeRecord& record, const VolumeRecord& earlier);

// The host asks this before it starts a container, just after an examination.
[[nodiscard]] bool delays_start(const View& view, const VolumeId& id, const VolumeRecord& record);

// Whether this node has the volume of a node that it has never met. Its disk then had that
// identity: it is a clone, or it has lost its key.
[[nodiscard]] bool is_earlier_identity(const View& view, const NodeId& node, const VolumeId& id);

// Whether a replica of this node has to stop because a present node has the current copy of one of
// its volumes. It takes this node's records from `own`, because the view shows them later.
[[nodiscard]] bool mounts_stale_copy(const View& view, const VolumeBook& own, const job::Spec& spec,
                                     std::uint32_t index);

// What the job waits for if a node has left with the volume, so that a stale copy counts as its
// holder; otherwise empty.
[[nodiscard]] std::string departed_holder_reason(const View& view, const job::Spec& spec,
                                                 const VolumeId& id);

// Why these volumes must not overwrite or release a copy; empty if they may.
[[nodiscard]] std::string copying_obstacle(const std::vector<GroupVolume>& volumes);

// True if this node has synchronized with most members, or has reached them for long enough.
[[nodiscard]] bool is_in_sync_with_majority(const View& view, Instant now);

[[nodiscard]] std::string_view to_string(VolumeCondition condition);

}  // namespace shoal::placement
