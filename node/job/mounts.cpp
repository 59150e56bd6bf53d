#include "node/job/mounts.h"

#include "node/job/docker_socket.h"
#include "node/job/shares.h"

#include <algorithm>
#include <set>
#include <utility>

namespace shoal::job {
namespace {

constexpr std::size_t kVolumeNameMax = 128;
constexpr std::uint32_t kModeMax = 07777;

bool is_alphanumeric(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
}

std::string subpath_fault(const Mount& mount) {
    if (mount.subpath.empty()) return {};
    if (mount.kind == MountKind::Tmpfs) return "a tmpfs mount takes no subpath";
    if (!mount.subpath.starts_with('/') && is_plain_path("/" + mount.subpath)) return {};
    return "the subpath must be a relative path, without '.' and '..'";
}

std::string scratch_fault(const Mount& mount) {
    if (mount.kind != MountKind::Scratch) {
        return mount.in_memory ? "in_memory requires the type 'scratch'" : "";
    }
    if (mount.shared || mount.external || mount.mode != 0) {
        return "a scratch volume takes no shared, external or mode";
    }
    return mount.size_bytes != 0 && !mount.in_memory ? "a size requires in_memory" : "";
}

bool contradict(const Mount& one, const Mount& other) {
    return one.kind == MountKind::Scratch && other.kind == MountKind::Scratch &&
           one.source == other.source &&
           (one.in_memory != other.in_memory || one.size_bytes != other.size_bytes);
}

std::string misplaced_field(const Mount& mount) {
    if (is_share(mount)) {
        const bool has_other =
            mount.shared || mount.external || mount.size_bytes != 0 || mount.mode != 0;
        return has_other ? "a share takes no shared, external, size or mode" : "";
    }
    const bool has_none = mount.fs_type.empty() && mount.device.empty() && mount.options.empty();
    return has_none ? "" : "fs_type, device and options require the type 'share'";
}

std::string fault_of(const Mount& mount) {
    const auto where = "mounts: '" + mount.target.substr(0, 64) + "': ";
    if (!is_plain_path(mount.target) || mount.target == "/") {
        return where + "the target must be an absolute path below /, without '.' and '..'";
    }
    for (const auto check : {misplaced_field, subpath_fault, scratch_fault}) {
        if (auto fault = check(mount); !fault.empty()) return where + fault;
    }
    switch (mount.kind) {
        case MountKind::Volume:
        case MountKind::Scratch:
            if (is_volume_name(mount.source)) return {};
            return where +
                   "the source of a volume must be its name: 1 to 128 letters, digits, '_', " +
                   "'.' and '-', beginning with a letter or digit";
        case MountKind::Bind:
            if (is_plain_path(mount.source)) return {};
            return where +
                   "the source of a bind mount must be an absolute path, without '.' and '..'";
        case MountKind::Tmpfs:
            if (!mount.source.empty()) return where + "a tmpfs mount takes no source";
            return mount.mode <= kModeMax ? std::string{}
                                          : where + "the mode must be 0 to 7777, in octal";
        case MountKind::Share:
            if (auto fault = share_fault(mount); !fault.empty()) return where + fault;
            if (mount.source.empty() || is_volume_name(mount.source)) return {};
            return where + "the source of a share must be empty or a name, such as media";
        case MountKind::DockerSocket:
            if (auto fault = docker_socket_fault(mount); !fault.empty()) return where + fault;
            return {};
    }
    return {};
}

// The node's time of day: read by many, the same on all nodes, and no secret.
bool is_of_every_node(const Mount& mount) {
    return mount.read_only &&
           (mount.source == "/etc/localtime" || mount.source == "/etc/timezone" ||
            mount.source == "/usr/share/zoneinfo");
}

}  // namespace

bool is_plain_path(std::string_view path) {
    if (!path.starts_with('/') || path.size() > kMountPathMax) return false;
    if (path.find('\0') != std::string_view::npos) return false;
    while (!path.empty()) {
        path.remove_prefix(1);
        const auto part = path.substr(0, path.find('/'));
        if (part == "." || part == "..") return false;
        path.remove_prefix(part.size());
    }
    return true;
}

std::string fault_of(const std::vector<Mount>& mounts) {
    if (mounts.size() > kMountsMax) return "mounts: more than 64 entries";
    std::set<std::pair<std::string, std::string>> targets;
    for (const Mount& mount : mounts) {
        auto fault = fault_of(mount);
        if (!fault.empty()) return fault;
        if (!targets.emplace(mount.container, mount.target).second) {
            return "mounts: '" + mount.target + "' is the target of two mounts";
        }
        if (std::ranges::any_of(mounts, [&](const Mount& one) { return contradict(mount, one); })) {
            return "mounts: all mounts of the scratch volume '" + mount.source +
                   "' must have the same in_memory and size";
        }
    }
    return {};
}

std::size_t text_size(const std::vector<Mount>& mounts) {
    std::size_t out = 0;
    for (const Mount& mount : mounts) {
        out += mount.source.size() + mount.target.size() + mount.device.size() +
               mount.options.size() + mount.subpath.size() + mount.container.size();
    }
    return out;
}

std::string forbidden_bind(const std::vector<Mount>& mounts,
                           const std::vector<std::string>& allowed) {
    for (const Mount& mount : mounts) {
        if (mount.kind != MountKind::Bind || is_of_every_node(mount)) continue;
        const bool good = std::any_of(allowed.begin(), allowed.end(), [&](const auto& folder) {
            return folder == "/" || mount.source == folder ||
                   mount.source.starts_with(folder + "/");
        });
        if (!good) return mount.source;
    }
    return {};
}

bool is_volume_name(std::string_view name) {
    if (name.empty() || name.size() > kVolumeNameMax || !is_alphanumeric(name.front()))
        return false;
    return std::all_of(name.begin(), name.end(), [](char c) {
        return is_alphanumeric(c) || c == '_' || c == '.' || c == '-';
    });
}

std::string to_string(const VolumeId& id) {
    return id.name + "." + std::to_string(id.index);
}

std::vector<VolumeId> volumes_of(const std::vector<Mount>& mounts, std::uint32_t index) {
    std::set<VolumeId> out;
    for (const Mount& mount : mounts) {
        if (mount.kind == MountKind::Volume) out.insert({mount.source, mount.shared ? 0 : index});
    }
    return {out.begin(), out.end()};
}

}  // namespace shoal::job
