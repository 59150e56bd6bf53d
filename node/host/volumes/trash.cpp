#include "node/host/volumes/trash.h"

#include "node/base/ascii.h"
#include "node/host/sys/files.h"
#include "node/host/volumes/directories.h"
#include "node/host/volumes/identity.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <sys/stat.h>
#include <sys/statvfs.h>

namespace shoal::host::volumes {
namespace {

constexpr std::int64_t kTrashKeptAtLeastMs = 3'600'000;
constexpr std::int64_t kDeletionTimeMax = std::int64_t{1} << 46U;
constexpr double kTrashFreeFraction = 0.2;

std::string trash_path(const std::string& root) {
    return root + "/.trash";
}

double free_fraction_of(const std::string& root) {
    struct statvfs disk = {};
    if (::statvfs(root.c_str(), &disk) != 0) return 1;
    const auto usable = disk.f_blocks - disk.f_bfree + disk.f_bavail;
    return usable == 0 ? 1 : static_cast<double>(disk.f_bavail) / static_cast<double>(usable);
}

}  // namespace

std::string TrashEntry::name() const {
    return to_string(volume) + "@" + std::to_string(deleted.ms);
}

std::string TrashEntry::path(const std::string& root) const {
    return trash_path(root) + "/" + name();
}

std::optional<TrashEntry> TrashEntry::parse(std::string_view name) {
    const auto at = name.rfind('@');
    const auto dot = name.rfind('.', at);
    if (at == std::string_view::npos || dot == std::string_view::npos) return std::nullopt;
    const auto index = parse_number<std::uint32_t>(name.substr(dot + 1, at - dot - 1));
    const auto time = parse_number<std::int64_t>(name.substr(at + 1)).value_or(0);
    TrashEntry entry{{std::string{name.substr(0, dot)}, index.value_or(0)},
                     {std::clamp<std::int64_t>(time, 0, kDeletionTimeMax)}};
    if (!job::is_volume_name(entry.volume.name) || entry.name() != name) return std::nullopt;
    return entry;
}

bool TrashEntry::is_due(WallTime now, double free_fraction) const {
    return now.ms - deleted.ms >=
           (free_fraction < kTrashFreeFraction ? kTrashKeptAtLeastMs : kTrashKeptMs);
}

std::vector<TrashEntry> list_trash(const std::string& root) {
    std::vector<TrashEntry> out;
    for (const auto& name : names_in(trash_path(root))) {
        if (auto entry = TrashEntry::parse(name)) out.push_back(std::move(*entry));
    }
    std::ranges::sort(out, {}, &TrashEntry::deleted);
    return out;
}

Result<void> move_to_trash(const std::string& root, const TrashEntry& entry) {
    const auto directory = path_of(root, entry.volume);
    if (directory_state(directory).has_content) {
        if (::mkdir(trash_path(root).c_str(), S_IRWXU) != 0 && errno != EEXIST)
            return fail(io_error("creating", trash_path(root)));
        if (::rename(directory.c_str(), entry.path(root).c_str()) != 0)
            return fail(io_error("removing", directory));
        if (auto synced = sync_directory(trash_path(root)); !synced) return synced;
    }
    return remove(root, entry.volume);
}

std::vector<TrashEntry> prune_trash(const std::string& root, WallTime now) {
    std::vector<TrashEntry> pruned;
    for (const auto& entry : list_trash(root)) {
        if (!entry.is_due(now, free_fraction_of(root))) break;
        if (discard(root, entry.path(root))) pruned.push_back(entry);
        empty(root);
    }
    return pruned;
}

}  // namespace shoal::host::volumes
