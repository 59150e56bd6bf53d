#include "cli/copy/copy_files.h"

#include <cstdlib>
#include <string>
#include <system_error>
#include <vector>

namespace shoal::cli {
namespace {

namespace fs = std::filesystem;

Result<void> checked(const std::error_code& error, const fs::path& path) {
    if (error) return fail(Errc::Io, path.string() + ": " + error.message());
    return {};
}

// Entries can be moved out of a folder, or removed, only by somebody who may write to it.
Result<std::vector<fs::path>> unlocked_entries(const fs::path& folder) {
    std::error_code error;
    fs::permissions(folder, fs::perms::owner_all, fs::perm_options::add, error);
    std::vector<fs::path> out;
    for (fs::directory_iterator at{folder, error}, end; !error && at != end; at.increment(error)) {
        out.push_back(at->path());
    }
    if (error) return fail(Errc::Io, folder.string() + ": " + error.message());
    return out;
}

void unlock_tree(const fs::path& path) {
    std::error_code ignored;
    if (!fs::is_directory(fs::symlink_status(path, ignored))) return;
    for (const auto& entry : unlocked_entries(path).value_or(std::vector<fs::path>{})) {
        unlock_tree(entry);
    }
}

Result<void> merge_folder(const fs::path& from, const fs::path& to, bool exists) {
    std::error_code error;
    const auto mode = fs::status(from, error).permissions();
    if (!exists) fs::create_directory(to, error);
    if (error) return checked(error, to);
    const auto entries = unlocked_entries(from);
    if (!entries) return fail(entries.error());
    for (const auto& entry : *entries) {
        if (auto moved = move_into_place(entry, to / entry.filename()); !moved) return moved;
    }
    if (!exists) {
        fs::last_write_time(to, fs::last_write_time(from, error), error);
        fs::permissions(to, mode, error);
    }
    return checked(error, to);
}

}  // namespace

StagingFolder::StagingFolder(const fs::path& parent) {
    auto name = (parent / ".shoal-cp-XXXXXX").string();
    if (::mkdtemp(name.data()) != nullptr) path_ = name;
}

StagingFolder::~StagingFolder() {
    if (path_.empty()) return;
    unlock_tree(path_);
    std::error_code ignored;
    fs::remove_all(path_, ignored);
}

Result<void> move_into_place(const fs::path& from, const fs::path& to) {
    std::error_code error;
    const bool is_folder = fs::is_directory(fs::symlink_status(from, error));
    const auto there = fs::symlink_status(to, error);
    const bool exists = fs::exists(there);
    if (exists && is_folder != fs::is_directory(there)) {
        return fail(Errc::Conflict, to.string() + (is_folder ? " exists and is not a directory"
                                                             : " exists and is a directory"));
    }
    if (fs::is_other(there)) {
        return fail(Errc::Conflict, to.string() + " is a device, pipe or socket");
    }
    if (is_folder && exists) return merge_folder(from, to, true);
    fs::rename(from, to, error);
    // A folder that is read-only, or on another file system, cannot be renamed.
    if (error && is_folder) return merge_folder(from, to, false);
    if (error == std::errc::cross_device_link) {
        fs::remove(to, error);
        fs::copy(from, to, fs::copy_options::copy_symlinks, error);
    }
    return checked(error, to);
}

}  // namespace shoal::cli
