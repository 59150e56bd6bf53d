// What a node's host has of the devices that jobs ask for. Only the node itself knows; others hear
// of it when they ask it for a bid.
#pragma once

#include "node/base/fields.h"

#include <cstddef>
#include <string>
#include <tuple>
#include <vector>

namespace shoal::placement {

// Sorted: "/dev/dri", "/dev/dri/card0", "nvidia.com/gpu=0".
struct HostDevices {
    std::vector<std::string> names{};
    friend bool operator==(const HostDevices&, const HostDevices&) = default;
};

auto fields(Is<HostDevices> auto& v) {
    return std::tie(v.names);
}

// More is not listed, and then nothing counts as lacking.
inline constexpr std::size_t kHostDevicesMax = 4096;

// Of a job's devices, as it writes them, those that the host does not have.
[[nodiscard]] std::vector<std::string> lacking(const HostDevices& host,
                                               const std::vector<std::string>& wishes);

}  // namespace shoal::placement
