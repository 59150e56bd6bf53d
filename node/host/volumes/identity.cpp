#include "node/host/volumes/identity.h"

#include "node/base/trace.h"
#include "node/host/sys/files.h"
#include "node/host/volumes/directories.h"

#include <algorithm>
#include <fcntl.h>
#include <filesystem>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/vfs.h>

namespace shoal::host::volumes {
namespace {

constexpr std::size_t kStoredRecordMax = 1U << 20U;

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
    if (!S_ISDIR(facts.stx_mode)) return {1, true, is_in_memory};
    // The number of the device is left out, because it can change at a reboot.
    TraceHash hash;
    hash.add_word(facts.stx_ino);
    if ((facts.stx_mask & STATX_BTIME) != 0) {
        hash.add_word(static_cast<std::uint64_t>(facts.stx_btime.tv_sec));
        hash.add_word(facts.stx_btime.tv_nsec);
    }
    const std::uint64_t fingerprint = hash.value() | 2U;
    const bool had_content = fingerprint == known.fingerprint && known.has_content;
    return {fingerprint, had_content || has_content(path), is_in_memory};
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
