// Room follows the volume: a node keeps room for the services whose volumes are on it, or are
// coming to it, before anybody asks. These rules list them (docs/decisions/scarce-room.md).
#pragma once

#include "placement/model/copy_records.h"
#include "placement/rules/copy_groups.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace shoal::placement {

// In the order in which groups of one priority get room.
enum class Arrival : std::uint8_t { Resident, Takeover, GrantedMove, Move };

struct ExpectedGroup {
    NodeId node{};
    Arrival arrival = Arrival::Resident;
    std::vector<VolumeId> volumes{};
    HistoryId history = 0;  // These two identify a move that waits for a grant.
    std::uint64_t first_round = 0;
};

// The groups that a takeover or a move brings to `only`, or else to any node. That includes the
// moves that a drained or departing holder has yet to begin.
[[nodiscard]] std::vector<ExpectedGroup> arriving_groups(const View& view, Instant now,
                                                         const std::optional<NodeId>& only = {});

// The replicas of services that mount the volumes, each in the version that is placed next. One
// that waits for a dependency is left out, because it could hold the room that the dependency
// needs.
[[nodiscard]] std::vector<GroupReplica> expected_replicas(const View& view,
                                                          const std::vector<VolumeId>& volumes);

}  // namespace shoal::placement
