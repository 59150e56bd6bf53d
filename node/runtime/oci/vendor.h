// Devices that are more than a file: a GPU needs libraries, variables and a hook beside
// /dev/nvidia0.
//
// Their vendor's tool describes them in files of the host, in the form of the Container Device
// Interface, which docker, podman and containerd read, too. Jobs name them as "nvidia.com/gpu=all".
#pragma once

#include "node/base/result.h"
#include "node/runtime/oci/devices.h"

#include <string>
#include <vector>

namespace shoal::host::oci {

struct VendorMount {
    std::string source{};
    std::string target{};
    std::vector<std::string> options{};
};

// A program of the host that the runtime runs, at "createContainer" and its like.
struct VendorHook {
    std::string when{};
    std::string path{};
    std::vector<std::string> arguments{};  // the first is its name
    std::vector<std::string> environment{};
};

struct VendorDevices {
    std::vector<Device> devices{};
    std::vector<std::string> environment{};  // NAME=value
    std::vector<VendorMount> mounts{};
    std::vector<VendorHook> hooks{};
};

// Where descriptions are; of the same name the last counts.
[[nodiscard]] std::vector<std::string> vendor_folders();

// "nvidia.com/gpu=0" for each device that is described on this host.
[[nodiscard]] std::vector<std::string> vendor_names(
    const std::vector<std::string>& folders = vendor_folders());

// What the names among a job's devices stand for on this host; files of /dev are left to
// devices_named(). Fails for what no file describes.
[[nodiscard]] Result<VendorDevices> vendor_devices(
    const std::vector<std::string>& wishes,
    const std::vector<std::string>& folders = vendor_folders());

}  // namespace shoal::host::oci
