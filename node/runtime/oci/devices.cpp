#include "node/runtime/oci/devices.h"

#include "node/job/device.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <optional>
#include <string_view>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <system_error>
#include <utility>

namespace shoal::host::oci {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kDevicesMax = 4096;
constexpr auto kOwn = std::to_array<std::string_view>({"console", "mqueue", "pts", "shm"});

bool is_containers_own(const fs::path& path) {
    const auto name = path.filename().string();
    return std::find(kOwn.begin(), kOwn.end(), name) != kOwn.end();
}

std::optional<Device> device_at(const std::string& path) {
    struct stat about {};

    if (::lstat(path.c_str(), &about) != 0) return std::nullopt;
    if (!S_ISCHR(about.st_mode) && !S_ISBLK(about.st_mode)) return std::nullopt;
    return Device{.path = path,
                  .block = S_ISBLK(about.st_mode),
                  .major = major(about.st_rdev),
                  .minor = minor(about.st_rdev),
                  .mode = about.st_mode & 07777U,
                  .uid = about.st_uid,
                  .gid = about.st_gid};
}

}  // namespace

std::vector<std::string> device_names(const std::string& root) {
    std::vector<std::string> out;
    std::error_code error;
    fs::recursive_directory_iterator at{root, fs::directory_options::skip_permission_denied, error};
    for (; !error && at != fs::recursive_directory_iterator{} && out.size() < kDevicesMax;
         at.increment(error)) {
        if (at.depth() == 0 && is_containers_own(at->path())) {
            at.disable_recursion_pending();
            continue;
        }
        out.push_back(at->path().string());
    }
    return out;
}

std::vector<Device> host_devices(const std::string& root) {
    std::vector<Device> out;
    for (const auto& name : device_names(root)) {
        if (auto device = device_at(name)) out.push_back(std::move(*device));
    }
    std::sort(out.begin(), out.end(),
              [](const Device& a, const Device& b) { return a.path < b.path; });
    return out;
}

Result<std::vector<Device>> devices_named(const std::vector<std::string>& wishes) {
    std::vector<Device> out;
    for (const auto& text : wishes) {
        if (job::parse_vendor_device(text)) continue;
        const auto wish = job::parse_device(text);
        if (!wish) return fail(Errc::Malformed, "'" + text + "' is not a valid device");
        std::error_code error;
        // Names below /dev/serial and /dev/disk are links to the device itself.
        const auto real = fs::canonical(wish->host, error).string();
        if (error) return fail(Errc::NotFound, "this node has no " + wish->host);
        auto found = host_devices(real);
        if (auto one = device_at(real)) found.push_back(std::move(*one));
        if (found.empty())
            return fail(Errc::NotFound, wish->host + " on this node is not a device");
        for (auto& device : found) {
            device.path = wish->inside + device.path.substr(real.size());
            device.access = wish->access;
            out.push_back(std::move(device));
        }
    }
    return out;
}

Result<std::vector<Device>> disks_named(const std::vector<std::string>& paths) {
    std::vector<Device> out;
    for (const auto& path : paths) {
        std::error_code error;
        auto disk = device_at(fs::canonical(path, error).string());
        if (!disk || !disk->block) {
            return fail(Errc::NotFound, path + " on this node is not a block device");
        }
        const auto number = std::to_string(disk->major) + ":" + std::to_string(disk->minor);
        if (fs::exists("/sys/dev/block/" + number + "/partition", error)) {
            return fail(Errc::Malformed, path + " is a partition; I/O limits need the whole disk");
        }
        disk->path = path;
        out.push_back(std::move(*disk));
    }
    return out;
}

}  // namespace shoal::host::oci
