// Which volumes belong together, what their jobs ask for, and where those jobs could run.
#pragma once

#include "placement/model/view.h"
#include "placement/rules/occupancy.h"

#include <cstdint>
#include <string>
#include <vector>

namespace shoal::placement {

struct GroupReplica {
    const job::Spec* spec = nullptr;
    std::uint32_t index = 0;
};

// The used volumes of `holder` that replicas tie to `volume`, sorted and including it.
[[nodiscard]] std::vector<VolumeId> group_around(const View& view, const NodeId& holder,
                                                 const VolumeId& volume);

// The jobs that mount any of the volumes, each once.
[[nodiscard]] std::vector<const job::Spec*> jobs_mounting(const View& view,
                                                          const std::vector<VolumeId>& volumes);

// The wanted replicas that mount any of the volumes.
[[nodiscard]] std::vector<GroupReplica> replicas_mounting(const View& view,
                                                          const std::vector<VolumeId>& volumes);

// The most protective of the standby options of these jobs. `copies` is 0 if none wants a standby.
[[nodiscard]] job::StandbyOptions standby_options(const View& view,
                                                  const std::vector<VolumeId>& volumes);

// True if a job that mounts one of the volumes asks for an automatic takeover.
[[nodiscard]] bool wants_takeover(const View& view, const std::vector<VolumeId>& volumes);

// Why the node could never run the jobs of the volumes, as in "lacks node.zone == west". The result
// is empty if it could.
[[nodiscard]] std::string unfit_for_group(const View& view, const NodeId& node,
                                          const std::vector<VolumeId>& volumes);

// The same, but the node must also be present and open.
[[nodiscard]] std::string obstacle_besides_room(const View& view, const NodeId& node,
                                                const std::vector<VolumeId>& volumes);

// The same, but the node must also have room for the replicas.
[[nodiscard]] std::string obstacle_for_group(const View& view, const NodeId& node,
                                             const std::vector<VolumeId>& volumes,
                                             Headroom room = Headroom::Eventual);

// Why the replicas do not fit on the node together. It leaves `occupancy` as it was.
[[nodiscard]] std::string room_obstacle(Occupancy& occupancy, const NodeId& node,
                                        const std::vector<GroupReplica>& replicas, Headroom room);

}  // namespace shoal::placement
