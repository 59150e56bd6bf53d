// How a node's volumes become a copy, and how a copy becomes its volumes. Each swap is recorded
// before any directory is renamed, so that a restarted agent finishes it.
#pragma once

#include "placement/copies/copy_ledger.h"

#include <set>
#include <vector>

namespace shoal::placement {

// The volumes become a standby of `moved`, or a kept copy if that is null. Their groups are erased.
void begin_set_aside(CopyStep& step, const std::vector<VolumeId>& volumes,
                     const GroupRecord* moved);
void finish_set_aside(CopyStep& step, CopyRecord copy);

// `moved` is the group that was transferred to this node, or null for a takeover.
void begin_install(CopyStep& step, CopyRecord copy, const GroupRecord* moved, bool automatic);
void finish_install(CopyStep& step, const CopyRecord& copy);

// Takes over with this node's own directories of a group that it has transferred.
void reclaim_transferred(CopyStep& step, const GroupRecord& group);

// Takes over with this node's stale directories. The holder then sets its own ones aside.
void promote_stale(CopyStep& step, std::vector<GroupVolume> volumes);

// True if this node has used the volume, and a promoted one on another node outranks it.
[[nodiscard]] bool is_outranked(const View& view, const VolumeId& volume);

// Sets aside the first of these outranked volumes that were promoted together.
void yield_outranked(CopyStep& step, const std::set<VolumeId>& volumes);

}  // namespace shoal::placement
