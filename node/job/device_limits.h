// Block I/O limits and device cgroup rules, in the notation of Docker's flags.
#pragma once

#include "node/job/process.h"

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::job {

// "c 188:* rmw". A missing number matches every device.
struct DeviceRule {
    char type = 'a';
    std::optional<std::uint32_t> major{};
    std::optional<std::uint32_t> minor{};
    std::string access{};
};

inline constexpr std::string_view kDeviceRuleForm =
    "'TYPE MAJOR:MINOR ACCESS' with the type b or c, such as 'c 188:* rmw', or 'a *:* rwm'";

[[nodiscard]] std::optional<DeviceRule> parse_device_rule(std::string_view text);

inline constexpr std::uint32_t kIoWeightMin = 10;
inline constexpr std::uint32_t kIoWeightMax = 1000;

// One of the lists of "PATH:NUMBER", with its names in a job and in the OCI specification.
struct DiskSetting {
    std::string_view name;
    std::vector<std::string> ProcessWish::*list;
    const char* oci_name;
    const char* number_name;  // in Compose files and in the OCI specification
    std::uint64_t min;
    std::uint64_t max;
};

// The kernel takes no rate below 2.
// clang-format off
inline constexpr auto kDiskSettings = std::to_array<DiskSetting>({
    {"blkio_weight_device", &ProcessWish::blkio_weight_device, "weightDevice", "weight", kIoWeightMin, kIoWeightMax},
    {"device_read_bps", &ProcessWish::device_read_bps, "throttleReadBpsDevice", "rate", 2, INT64_MAX},
    {"device_write_bps", &ProcessWish::device_write_bps, "throttleWriteBpsDevice", "rate", 2, INT64_MAX},
    {"device_read_iops", &ProcessWish::device_read_iops, "throttleReadIOPSDevice", "rate", 2, INT32_MAX},
    {"device_write_iops", &ProcessWish::device_write_iops, "throttleWriteIOPSDevice", "rate", 2, INT32_MAX},
});

// clang-format on

struct DiskLimit {
    std::string path{};
    std::uint64_t number = 0;
};

[[nodiscard]] std::optional<DiskLimit> parse_disk_limit(const DiskSetting& setting,
                                                        std::string_view text);

// The paths of the disks that have a limit or a weight. A path may occur several times.
[[nodiscard]] std::vector<std::string> limited_disks(const ProcessWish& wish);

}  // namespace shoal::job
