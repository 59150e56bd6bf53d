#include "placement/model/devices.h"

#include "node/base/mutant.h"
#include "node/job/device.h"

#include <algorithm>
#include <string_view>

namespace shoal::placement {
namespace {

// "/dev/dri/" is "/dev/dri".
std::string_view without_slash(std::string_view path) {
    while (path.ends_with('/')) {
        path.remove_suffix(1);
    }
    return path;
}

}  // namespace

std::vector<std::string> lacking(const HostDevices& host, const std::vector<std::string>& wishes) {
    std::vector<std::string> out;
    if (host.names.size() >= kHostDevicesMax || SHOAL_MUTANT(BidWithoutDevice)) return out;
    for (const auto& wish : wishes) {
        const auto device = job::parse_device(wish);
        const std::string name{device ? without_slash(device->host) : std::string_view{wish}};
        if (!std::binary_search(host.names.begin(), host.names.end(), name)) out.push_back(name);
    }
    return out;
}

}  // namespace shoal::placement
