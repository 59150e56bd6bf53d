// A published host port belongs to one project, or to one job without a project.
#pragma once

#include "placement/model/view.h"

#include <cstdint>
#include <optional>
#include <string>

namespace shoal::placement {

// Whether the job has run to its end, so that only a new request starts it again.
[[nodiscard]] bool has_finished(const View& view, const job::Spec& spec);

struct PortRival {
    std::string job{};
    std::uint16_t port = 0;
};

// Returns a running job of another owner that publishes one of the job's ports on a node that both
// can use.
[[nodiscard]] std::optional<PortRival> port_rival(const View& view, const job::Spec& spec);

// The same for a write of the job, without the ports that the stored job already contests.
[[nodiscard]] std::optional<PortRival> new_port_rival(const View& view, const job::Spec& spec);

}  // namespace shoal::placement
