#include "node/volumes/identity.h"

#include "node/base/trace.h"
#include "node/platform/sys/files.h"
#include "node/volumes/directories.h"

#include <algorithm>
#include <cerrno>
#include <fcntl.h>
#include <filesystem>
#include <linux/magic.h>
#include <optional>
#include <sys/stat.h>
#include <sys/vfs.h>

namespace shoal::host::volumes {
namespace {

constexpr std::size_t kStoredRecordMax = 1U << 20U;
constexpr std::size_t kMountPointMax = 255;  // The record of a group repeats it for each volume.

// Unlike a device number, this notices a bind mount, and takes no btrfs subvolume for a mount.
// Nothing is known before Linux 5.8.
std::optional<bool> is_mount_point(const std::string& path) {
    struct statx facts = {};
    if (::statx(AT_FDCWD, path.c_str(), AT_NO_AUTOMOUNT | AT_STATX_DONT_SYNC, 0, &facts) != 0)
        return errno == ENOENT || errno == ENOTDIR ? std::optional{false} : std::nullopt;
    if ((facts.stx_attributes_mask & STATX_ATTR_MOUNT_ROOT) == 0) return std::nullopt;
    return (facts.stx_attributes & STATX_ATTR_MOUNT_ROOT) != 0;
}

std::optional<std::string> mount_point_of(const std::string& path) {
    std::error_code error;
    auto at = std::filesystem::canonical(path, error);
    if (error) return std::nullopt;
    while (at.has_relative_path() && is_mount_point(at) == false) {
        at = at.parent_path();
    }
    if (at.native().size() > kMountPointMax || is_mount_point(at) != true) return std::nullopt;
    return at.native();
}

// The recorded directory itself may appear below another mount point. Anything else gets none while
// the recorded one is unmounted.
std::string mount_point_to_report(const std::string& path, const std::string& recorded,
                                  bool is_recorded_directory) {
    if (!is_recorded_directory && !recorded.empty() && is_mount_point(recorded) == false) return {};
    return mount_point_of(path).value_or(recorded);
}

// A directory that cannot be read counts as having content.
bool has_content(const std::string& directory) {
    std::error_code error;
    for (std::filesystem::directory_iterator at{directory, error}, end; !error && at != end;
         at.increment(error)) {
        if (at->path().filename() != "lost+found") return true;
    }
    return static_cast<bool>(error);
}

Result<placement::VolumeRecord> stored_record(const std::string& root, const job::VolumeId& id) {
    const auto file = read_small_file(record_path_of(root, id), kStoredRecordMax);
    if (!file) return fail(file.error());
    return placement::decode_volume(to_bytes(file->text));
}

// A boot without the volumes' disk leaves the links of host directories below the mount point. At
// the next such boot, one may lead to a directory that a move or a restore has replaced since.
void remove_outdated_link(const std::string& root, const job::VolumeId& id,
                          const placement::VolumeRecord& record) {
    const auto target = linked_to(root, id);
    if (target.empty() || target == record.path) return;
    const auto earlier = stored_record(root, id);
    if (!earlier || earlier->path != target || earlier->version >= record.version) return;
    std::error_code ignored;
    std::filesystem::remove(path_of(root, id), ignored);
}

}  // namespace

placement::DirectoryState directory_state(const std::string& path,
                                          const placement::DirectoryState& known) {
    struct statx facts = {};
    struct statfs system = {};
    if (::statx(AT_FDCWD, path.c_str(), 0, STATX_TYPE | STATX_INO | STATX_BTIME, &facts) != 0)
        return {};
    const bool is_in_memory = ::statfs(path.c_str(), &system) == 0 && system.f_type == TMPFS_MAGIC;
    if (!S_ISDIR(facts.stx_mode))
        return {1, true, is_in_memory, mount_point_to_report(path, known.mount_point, false)};
    // The number of the device is left out, because it can change at a reboot.
    TraceHash hash;
    hash.add_word(facts.stx_ino);
    if ((facts.stx_mask & STATX_BTIME) != 0) {
        hash.add_word(static_cast<std::uint64_t>(facts.stx_btime.tv_sec));
        hash.add_word(facts.stx_btime.tv_nsec);
    }
    const std::uint64_t fingerprint = hash.value() | 2U;
    const bool is_known = fingerprint == known.fingerprint;
    return {fingerprint, (is_known && known.has_content) || has_content(path), is_in_memory,
            mount_point_to_report(path, known.mount_point, is_known)};
}

placement::VolumeExamined examine(const std::string& root, const job::VolumeId& id,
                                  const placement::VolumeRecord& record) {
    remove_outdated_link(root, id, record);
    // If either write fails, the next examination repeats it.
    if (!record.path.empty() && !is_there(root, id) &&
        directory_state(record.path).fingerprint != 0)
        (void)link(root, id, record.path);
    const auto found = directory_state(path_of(root, id), record.directory);
    const bool is_recorded =
        found.fingerprint != 0 && found.fingerprint == record.directory.fingerprint;
    if (is_recorded && stored_record(root, id) != record)
        (void)write_private_file(record_path_of(root, id), placement::encode_volume(record));
    return {
        .volume = id, .version = record.version, .directory = found, .path = linked_to(root, id)};
}

std::vector<placement::GroupVolume> stored_records(const std::string& root,
                                                   const std::vector<job::VolumeId>& ids) {
    std::vector<placement::GroupVolume> out;
    for (const auto& id : ids) {
        if (auto record = stored_record(root, id)) out.push_back({id, std::move(*record)});
    }
    return out;
}

std::vector<std::string> roots_of_other_clusters(const std::string& root) {
    const std::filesystem::path own{root};
    std::vector<std::string> out;
    for (const auto& name : names_in(own.parent_path())) {
        const std::string other = own.parent_path() / name;
        if (name == own.filename() || name.size() != own.filename().string().size()) continue;
        const auto has_data = [&](const job::VolumeId& id) {
            return linked_to(other, id).empty() && has_content(path_of(other, id));
        };
        if (std::ranges::any_of(list(other), has_data)) out.push_back(other);
    }
    return out;
}

}  // namespace shoal::host::volumes
