// A service that a release removes runs until the release has succeeded, unless another job of the
// release needs its volume, its port or its room. Then it ends first, and the other one waits.
#pragma once

#include "placement/model/gateway_ports.h"
#include "placement/model/view.h"

namespace shoal::placement {

// Sets `deferred`, `rivals` and `reverts` for the handovers among these jobs, which have marks and
// are not in the view yet.
void plan_handovers(const View& view, const GatewayPorts& gateway, std::vector<job::Spec>& members,
                    bool rolls_back);

// Says which of its rivals still has a replica that must end before the job is placed.
[[nodiscard]] std::optional<std::string> waits_for_handover(const View& view,
                                                            const job::Spec& spec);

// Whether two concurrent releases have given the place of one service to both of these jobs. The
// one that starts first then has their volume to itself.
[[nodiscard]] bool are_competing_successors(const View& view, const std::string& a,
                                            const std::string& b);

}  // namespace shoal::placement
