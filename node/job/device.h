// A device of the host that a container may use: "/dev/ttyUSB0", "/dev/sda:/dev/disk:r".
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace shoal::job {

struct DeviceWish {
    std::string host{};    // a device, or a folder of them
    std::string inside{};  // where the container has it
    std::string access{};  // of 'r', 'w' and 'm' (make such a file)
};

[[nodiscard]] std::optional<DeviceWish> parse_device(std::string_view text);

// "nvidia.com/gpu=all": a device that its vendor describes on each node that has it.
struct VendorDevice {
    std::string kind{};
    std::string device{};
};

[[nodiscard]] std::optional<VendorDevice> parse_vendor_device(std::string_view text);

inline constexpr std::string_view kDeviceForm =
    "/dev/NAME[:INSIDE[:rwm]], or VENDOR/CLASS=NAME such as nvidia.com/gpu=all";

}  // namespace shoal::job
