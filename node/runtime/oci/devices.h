// Devices of the host, for containers that may use some or all of them.
#pragma once

#include "node/base/result.h"

#include <cstdint>
#include <string>
#include <vector>

namespace shoal::host::oci {

struct Device {
    std::string path{};  // "/dev/net/tun", as it is inside too
    bool block = false;
    std::uint32_t major = 0;
    std::uint32_t minor = 0;
    std::uint32_t mode = 0;
    std::uint32_t uid = 0;
    std::uint32_t gid = 0;
    std::string access = "rwm";
};

// All below `root` but terminals and queues, of which a container has its own.
[[nodiscard]] std::vector<Device> host_devices(const std::string& root = "/dev");

// All names below `root` that a job could ask for: devices, folders of them, and links.
[[nodiscard]] std::vector<std::string> device_names(const std::string& root = "/dev");

// What a job asks for by its file (node/job/device.h), of a folder all in it. Fails for what this
// host has not.
[[nodiscard]] Result<std::vector<Device>> devices_named(const std::vector<std::string>& wishes);

// Looks up the disks of I/O limits. Fails for a path that is not a whole block device.
[[nodiscard]] Result<std::vector<Device>> disks_named(const std::vector<std::string>& paths);

}  // namespace shoal::host::oci
