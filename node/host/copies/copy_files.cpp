#include "node/host/copies/copy_files.h"

#include "node/base/ascii.h"
#include "node/host/copies/originals.h"
#include "node/platform/sys/files.h"
#include "node/volumes/copier/copier.h"
#include "node/volumes/directories.h"
#include "placement/model/copy_records.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <sys/stat.h>
#include <unistd.h>

namespace shoal::host::copies {
namespace {

namespace fs = std::filesystem;

constexpr const char* kDisplacedMarker = "displaced";
constexpr const char* kLocalCopyLink = "copy";

// Does not follow a link. A path that cannot be examined counts as occupied.
bool is_occupied(const fs::path& path) {
    std::error_code ignored;
    return fs::symlink_status(path, ignored).type() != fs::file_type::not_found;
}

std::vector<fs::path> entries_of(const fs::path& directory) {
    std::vector<fs::path> out;
    std::error_code error;
    for (fs::directory_iterator at{directory, error}, end; !error && at != end;
         at.increment(error)) {
        out.push_back(at->path());
    }
    return out;
}

Result<void> make_durably(const fs::path& directory) {
    return make_directories(directory, S_IRWXU);
}

Result<void> rename_durably(const fs::path& from, const fs::path& to) {
    if (auto made = make_durably(to.parent_path()); !made) return made;
    if (::rename(from.c_str(), to.c_str()) != 0) {
        return fail(io_error("renaming " + from.string() + " to", to));
    }
    if (auto synced = sync_directory(to.parent_path()); !synced) return synced;
    return sync_directory(from.parent_path());
}

// Frees the place of a volume without deleting data.
Result<void> displace(const std::string& root, const job::VolumeId& id, CopyId spare) {
    const auto place = volumes::path_of(root, id);
    if (!is_occupied(place) || ::rmdir(place.c_str()) == 0) return {};
    return keep_as_copy(root, place, spare, id);
}

fs::path indexes_path(const std::string& root) {
    return copies_path(root) + "/indexes";
}

std::string marker_of(const job::VolumeId& id) {
    return "volume-" + to_string(id);
}

}  // namespace

std::string absolute_root(const std::string& root) {
    return root.empty() ? root : fs::absolute(root).string();
}

std::string copies_path(const std::string& root) {
    return root + "/.copies";
}

std::string copy_path(const std::string& root, CopyId copy) {
    return copies_path(root) + "/" + placement::show_copy_id(copy);
}

std::string copy_path(const std::string& root, CopyId copy, const job::VolumeId& volume) {
    return copy_path(root, copy) + "/volumes/" + to_string(volume);
}

Result<void> make_copies_directory(const std::string& root) {
    const auto path = copies_path(root);
    if (auto made = make_durably(path); !made) return made;
    if (::chmod(path.c_str(), S_IRWXU) != 0) return fail(io_error("protecting", path));
    return {};
}

Result<void> make_empty_copy(const std::string& root, CopyId copy, const Volumes& ids) {
    for (const auto& id : ids) {
        const auto path = copy_path(root, copy, id);
        if (auto made = make_durably(path); !made) return made;
        if (::chmod(path.c_str(), 0755) != 0) return fail(io_error("creating", path));
    }
    return {};
}

Result<void> keep_as_copy(const std::string& root, const std::string& directory, CopyId copy,
                          const job::VolumeId& id) {
    auto marked = make_durably(fs::path{copy_path(root, copy)} / kDisplacedMarker);
    return marked ? rename_durably(directory, copy_path(root, copy, id)) : marked;
}

Result<void> set_aside(const std::string& root, CopyId copy, const Volumes& ids, CopyId spare) {
    if (auto made = make_durably(copy_path(root, copy) + "/volumes"); !made) return made;
    for (const auto& id : ids) {
        const fs::path from = volumes::path_of(root, id);
        const auto to = copy_path(root, copy, id);
        ::unlink(volumes::record_path_of(root, id).c_str());
        if (!is_occupied(from)) continue;
        record_original(root, id);
        auto moved = is_occupied(to) ? displace(root, id, spare) : rename_durably(from, to);
        if (!moved) return moved;
    }
    return {};
}

Result<void> install(const std::string& root, CopyId copy, const Volumes& ids, CopyId spare) {
    const auto missing = std::find_if(ids.begin(), ids.end(), [&](const auto& id) {
        return !is_occupied(copy_path(root, copy, id)) && !volumes::is_there(root, id);
    });
    if (missing != ids.end()) {
        return fail(Errc::NotFound, copy_path(root, copy, *missing) + " is missing");
    }
    for (const auto& id : ids) {
        const auto from = copy_path(root, copy, id);
        const fs::path to = volumes::path_of(root, id);
        // An earlier attempt may have been killed between its rename and its sync.
        auto moved =
            is_occupied(from)
                ? displace(root, id, spare).and_then([&] { return rename_durably(from, to); })
                : sync_directory(to.parent_path());
        if (!moved) return moved;
    }
    return copier::remove_copy(copy_path(root, copy));
}

bool is_empty_copy(const std::string& root, CopyId copy) {
    std::error_code error;
    return fs::is_empty(copy_path(root, copy) + "/volumes", error) && !error;
}

std::vector<FoundCopy> list_copies(const std::string& root) {
    std::vector<FoundCopy> out;
    for (const auto& directory : entries_of(copies_path(root))) {
        const auto id = placement::parse_copy_id(directory.filename().string());
        if (!id) continue;
        FoundCopy found{.id = *id, .displaced = is_occupied(directory / kDisplacedMarker)};
        for (const auto& entry : entries_of(directory / "volumes")) {
            if (!entry.has_extension()) continue;
            const auto index = parse_number<std::uint32_t>(entry.extension().string().substr(1));
            if (index) found.volumes.push_back({entry.stem().string(), *index});
        }
        std::sort(found.volumes.begin(), found.volumes.end());
        if (!found.volumes.empty()) out.push_back(std::move(found));
    }
    return out;
}

std::string index_path(const std::string& root, const std::string& name) {
    return indexes_path(root) / name;
}

Result<std::string> make_index(const std::string& root, const std::string& name, const Volumes& ids,
                               const std::string& local_copy) {
    const fs::path directory = index_path(root, name);
    for (const auto& id : ids) {
        if (auto made = make_durably(directory / marker_of(id)); !made) return fail(made.error());
    }
    std::error_code ignored;
    if (!local_copy.empty()) {
        fs::create_symlink(fs::absolute(local_copy), directory / kLocalCopyLink, ignored);
    }
    return directory.string();
}

Result<void> remove_indexes_of(const std::string& root, const job::VolumeId& volume) {
    for (const auto& directory : entries_of(indexes_path(root))) {
        if (!is_occupied(directory / marker_of(volume))) continue;
        // The index goes before the marker by which a second attempt finds it.
        std::error_code error;
        fs::remove(directory / "index", error);
        if (!error) fs::remove_all(directory, error);
        if (error) return fail(Errc::Io, directory.string().append(": ").append(error.message()));
    }
    return {};
}

bool prune_indexes(const std::string& root, const std::set<std::string>& wanted) {
    for (const auto& directory : entries_of(indexes_path(root))) {
        std::error_code ignored;
        if (wanted.contains(directory.filename())) continue;
        if (!fs::exists(directory / kLocalCopyLink, ignored)) fs::remove_all(directory, ignored);
    }
    return !entries_of(indexes_path(root)).empty();
}

}  // namespace shoal::host::copies
