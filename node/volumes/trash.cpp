#include "node/volumes/trash.h"

#include "node/base/ascii.h"
#include "node/platform/sys/files.h"
#include "node/volumes/directories.h"
#include "node/volumes/identity.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <map>
#include <sstream>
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

// A damaged file only makes the entries stay longer.
std::map<std::string, std::int64_t> read_trash_ages(const std::string& path) {
    constexpr std::size_t kFileMax = 64U << 20U;
    const auto file = read_small_file(path, kFileMax);
    std::istringstream lines{file ? file->text : ""};
    std::map<std::string, std::int64_t> out;
    std::string name;
    for (std::int64_t age = 0; lines >> name >> age;) {
        out[name] = std::clamp<std::int64_t>(age, 0, kTrashKeptMs);
    }
    return out;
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

bool TrashEntry::is_due(WallTime now, std::int64_t kept_ms, double free_fraction) const {
    if (free_fraction >= kTrashFreeFraction) return kept_ms >= kTrashKeptMs;
    // A full disk may have no room to record the age.
    return std::max(kept_ms, now.ms - deleted.ms) >= kTrashKeptAtLeastMs;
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

std::int64_t time_left_in_trash(const std::string& root, const TrashEntry& entry, WallTime now) {
    const auto kept =
        free_fraction_of(root) >= kTrashFreeFraction ? kTrashKeptMs : kTrashKeptAtLeastMs;
    return std::clamp<std::int64_t>(entry.deleted.ms + kept - now.ms, 1, kept);
}

std::vector<TrashEntry> prune_trash(const std::string& root, WallTime now, Duration elapsed) {
    const auto ages_path = trash_path(root) + "-ages";
    const auto ages = read_trash_ages(ages_path);
    const auto elapsed_ms = std::chrono::duration_cast<std::chrono::milliseconds>(elapsed).count();
    std::string lines;
    std::vector<TrashEntry> pruned;
    for (const auto& entry : list_trash(root)) {
        const auto name = entry.name();
        const auto age = ages.contains(name) ? ages.at(name) + elapsed_ms : 0;
        if (entry.is_due(now, age, free_fraction_of(root)) && discard(root, entry.path(root))) {
            pruned.push_back(entry);
            empty(root);
        } else {
            lines.append(name).append(" ").append(std::to_string(age)).append("\n");
        }
    }
    if (lines.empty()) {
        (void)std::remove(ages_path.c_str());
    } else {
        (void)write_private_file(ages_path, to_bytes(lines));
    }
    return pruned;
}

}  // namespace shoal::host::volumes
