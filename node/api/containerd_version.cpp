#include "node/api/containerd_version.h"

namespace shoal::api {

ContainerdVerdict judge_containerd(std::string_view version) {
    const auto number = version.starts_with('v') ? version.substr(1) : version;
    const auto named = "containerd " + std::string{version};
    if (number.starts_with("1.6.")) return {.usable = true};
    if (number.starts_with("1.7.") || number.starts_with("2.")) {
        return {.usable = true,
                .remark = named + " is treated like 1.6, which is the tested version"};
    }
    // Nobody knows what those do, and what runs as root is not the place to find out.
    return {.remark = named + " is not supported; supported versions are 1.6, 1.7 and 2.x"};
}

}  // namespace shoal::api
