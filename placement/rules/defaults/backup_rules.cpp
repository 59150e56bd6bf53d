#include "placement/rules/defaults/backup_rules.h"

#include "node/job/one_off.h"
#include "node/job/protection_rules.h"
#include "placement/rules/implied.h"

#include <algorithm>
#include <array>

namespace shoal::placement {
namespace {

bool follows_default(const job::Spec& spec) {
    const bool is_temporary = spec.ttl_ms != 0 || spec.remove_after_ms != 0 || job::is_hook(spec) ||
                              job::is_one_off(spec.name);
    return !spec.backup.disabled && !is_temporary;
}

bool is_below_any(const std::string& path, const auto& directories) {
    return std::ranges::any_of(directories,
                               [&](const char* top) { return (path + "/").starts_with(top); });
}

// Services mount these to observe or to control their node. Removable disks are under /run/media.
bool belongs_to_system(const std::string& path, bool is_read_only) {
    constexpr std::array kVolatile{"/proc/", "/sys/", "/dev/", "/run/", "/var/run/"};
    constexpr std::array kObserved{"/etc/",
                                   "/usr/",
                                   "/lib/",
                                   "/boot/",
                                   "/var/log/",
                                   "/var/lib/docker/",
                                   "/var/lib/containerd/",
                                   "/var/lib/shoal/"};
    if (path.starts_with("/run/media/")) return false;
    return path == "/" || is_below_any(path, kVolatile) ||
           (is_read_only && is_below_any(path, kObserved));
}

}  // namespace

bool has_backups(const View& view, const job::Spec& spec) {
    return spec.backup.enabled || (view.backs_up_by_default && follows_default(spec));
}

bool is_saved_by_default(const View& view, const job::Spec& spec, const VolumeId& id) {
    const auto holder = view.holder(id);
    if (!holder || !follows_default(spec) || std::ranges::contains(spec.backup.exclude, id.name))
        return false;
    const VolumeRecord& record = view.volumes.at(id).at(*holder);
    if (record.directory.is_in_memory && !record.path.empty()) return false;
    return std::ranges::any_of(spec.container.mounts, [&](const Mount& mount) {
        return mount.kind == MountKind::Volume && mount.source == id.name &&
               !(mount.implied && starts_afresh(spec)) &&
               !belongs_to_system(record.path, mount.read_only);
    });
}

bool wants_backup(const View& view, const job::Spec& spec, const VolumeId& id) {
    return job::asks_for_backup(spec, id.name) ||
           (view.backs_up_by_default && is_saved_by_default(view, spec, id));
}

}  // namespace shoal::placement
