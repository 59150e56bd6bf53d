#include "node/volumes/directories.h"

#include "node/api/quantities.h"
#include "node/base/ascii.h"
#include "node/platform/sys/files.h"

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <string_view>
#include <sys/stat.h>
#include <system_error>
#include <unistd.h>
#include <utility>

namespace shoal::host::volumes {
namespace {

namespace fs = std::filesystem;
using job::VolumeId;

constexpr const char* kHalf = ".new-";
constexpr const char* kGone = ".gone-";
constexpr mode_t kMode = 0755;
constexpr std::size_t kFilesMeasured = 20'000;
constexpr std::uint64_t kStatBlock = 512;  // of stat, whatever the file system has

std::string folder_of(const std::string& root, const VolumeId& id) {
    return root + "/" + id.name;
}

std::string half_of(const std::string& root, const VolumeId& id) {
    return folder_of(root, id) + "/" + kHalf + std::to_string(id.index);
}

std::string aside(const std::string& root) {
    static std::atomic<std::uint64_t> count{0};
    return root + "/" + kGone + std::to_string(::getpid()) + "-" + std::to_string(++count);
}

Error failure(const std::string& doing, const std::string& path, const std::error_code& error) {
    const bool full = error == std::errc::no_space_on_device;
    return {full ? Errc::Full : Errc::Io, doing + " " + path + ": " + error.message()};
}

}  // namespace

std::string path_of(const std::string& root, const VolumeId& id) {
    return folder_of(root, id) + "/" + std::to_string(id.index);
}

std::vector<std::string> names_in(const std::string& folder) {
    std::vector<std::string> out;
    std::error_code error;
    for (fs::directory_iterator at{folder, error}, end; !error && at != end; at.increment(error)) {
        out.push_back(at->path().filename().string());
    }
    return out;
}

std::string record_path_of(const std::string& root, const VolumeId& id) {
    return folder_of(root, id) + "/.record-" + std::to_string(id.index);
}

std::string place_of(const VolumeId& id) {
    return "volume " + id.name;  // Its copies share a folder.
}

bool is_there(const std::string& root, const VolumeId& id) {
    std::error_code ignored;
    // A file of the host that has moved to this node is a regular file.
    const auto status = fs::status(path_of(root, id), ignored);
    return fs::is_directory(status) || fs::is_regular_file(status) || !linked_to(root, id).empty();
}

std::string linked_to(const std::string& root, const VolumeId& id) {
    std::error_code ignored;
    return fs::read_symlink(path_of(root, id), ignored).string();
}

bool is_untouched(const std::string& root, const VolumeId& id) {
    const auto path = path_of(root, id);

    struct stat facts {};

    std::error_code error;
    return ::stat(path.c_str(), &facts) == 0 && S_ISDIR(facts.st_mode) && facts.st_uid == 0 &&
           facts.st_gid == 0 && (facts.st_mode & 07777U) == kMode && fs::is_empty(path, error) &&
           !error;
}

std::vector<VolumeId> list(const std::string& root) {
    std::vector<VolumeId> out;
    for (const auto& name : names_in(root)) {
        if (!job::is_volume_name(name)) continue;
        const auto folder = root + "/" + name;
        for (const auto& index : names_in(folder)) {
            std::error_code ignored;
            if (index.starts_with(kHalf)) fs::rename(folder + "/" + index, aside(root), ignored);
            const auto number = parse_number<std::uint32_t>(index);
            const VolumeId id{name, number.value_or(0)};
            if (number && std::to_string(*number) == index && is_there(root, id)) out.push_back(id);
        }
    }
    std::sort(out.begin(), out.end());
    return out;
}

Result<void> make(const std::string& root, const VolumeId& id, const Fill& fill) {
    if (is_there(root, id)) return {};
    const auto half = half_of(root, id);
    std::error_code error;
    fs::remove_all(half, error);
    if (auto made = make_directories(folder_of(root, id), kMode); !made) return made;
    // Whatever the umask: the container's users have to get in.
    if (::mkdir(half.c_str(), kMode) != 0 || ::chmod(half.c_str(), kMode) != 0) {
        return fail(io_error("creating", half));
    }
    if (fill) {
        if (auto filled = fill(half); !filled) return filled;
    }
    // Once it has its name, it is never filled again.
    const bool is_empty = fs::is_empty(half, error);
    if (auto synced = is_empty ? sync_directory(half) : sync_file_system(half); !synced) {
        return synced;
    }
    fs::rename(half, path_of(root, id), error);
    if (error) return fail(failure("creating", path_of(root, id), error));
    return sync_directory(folder_of(root, id));
}

Result<void> link(const std::string& root, const VolumeId& id, const std::string& path) {
    const auto place = path_of(root, id);
    const bool is_linked = linked_to(root, id) == path;
    if (!is_linked && is_there(root, id))
        return fail(Errc::Conflict, to_string(id) + " already refers to a different directory");
    if (auto made = make_directories(path, kMode); !made || is_linked) return made;
    if (auto made = make_directories(folder_of(root, id), kMode); !made) return made;
    std::error_code error;
    fs::create_symlink(path, place, error);
    if (error) return fail(failure("creating", place, error));
    return sync_directory(folder_of(root, id));
}

Result<void> discard(const std::string& root, const std::string& path) {
    std::error_code error;
    fs::rename(path, aside(root), error);
    if (error) return fail(failure("removing", path, error));
    return {};
}

Result<void> remove(const std::string& root, const VolumeId& id) {
    if (is_there(root, id)) {
        if (auto gone = discard(root, path_of(root, id)); !gone) return gone;
        // After a power cut, a directory without a record would count as a volume that was found.
        if (auto synced = sync_directory(folder_of(root, id)); !synced) return synced;
    }
    std::error_code ignored;
    fs::remove(record_path_of(root, id), ignored);
    fs::remove(folder_of(root, id), ignored);  // If that was the last one in it.
    return {};
}

void empty(const std::string& root) {
    std::error_code ignored;
    for (const auto& name : names_in(root)) {
        if (name.starts_with(kGone)) fs::remove_all(root + "/" + name, ignored);
    }
}

Size size_of(const std::string& root, const VolumeId& id) {
    return size_of(path_of(root, id));
}

Size size_of(const std::string& directory) {
    Size out;
    std::size_t files = 0;
    std::error_code error;
    fs::recursive_directory_iterator at{directory, fs::directory_options::skip_permission_denied,
                                        error};
    for (const fs::recursive_directory_iterator end; !error && at != end; at.increment(error)) {
        if (++files > kFilesMeasured) {
            out.whole = false;
            break;
        }

        struct stat facts {};

        if (::lstat(at->path().c_str(), &facts) != 0) continue;
        out.bytes += static_cast<std::uint64_t>(facts.st_blocks) * kStatBlock;
    }
    return out;
}

}  // namespace shoal::host::volumes
