#include "node/volumes/scratch.h"

#include "node/base/ascii.h"
#include "node/platform/sys/files.h"

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <sys/mount.h>
#include <sys/stat.h>
#include <system_error>

namespace shoal::host::volumes {
namespace {

namespace fs = std::filesystem;

Result<void> make_directory(const std::string& path, mode_t mode) {
    if ((::mkdir(path.c_str(), mode) != 0 && errno != EEXIST) || ::chmod(path.c_str(), mode) != 0) {
        return fail(io_error("creating", path));
    }
    return {};
}

// After a reboot the directory exists without its tmpfs.
Result<void> mount_scratch_memory(const std::string& path, std::uint64_t size) {
    using Status = struct stat;
    Status own{};
    Status parent{};
    if (::stat(path.c_str(), &own) != 0 || ::stat((path + "/..").c_str(), &parent) != 0) {
        return fail(io_error("checking", path));
    }
    if (own.st_dev != parent.st_dev) return {};
    const auto options = "mode=0777" + (size == 0 ? "" : ",size=" + std::to_string(size));
    if (::mount("shoal", path.c_str(), "tmpfs", MS_NOSUID | MS_NODEV, options.c_str()) != 0) {
        return fail(io_error("mounting a tmpfs on", path));
    }
    return {};
}

}  // namespace

std::string scratch_directory(const std::string& root, const placement::ContainerId& id) {
    auto job = id.slot.job;
    std::ranges::replace(job, '/', '.');
    return root + "/" + job + "@" + std::to_string(id.slot.index) + "@" + std::to_string(id.epoch);
}

Result<void> make_scratch(const std::string& directory, const job::Mount& mount) {
    const auto path = directory + "/" + mount.source;
    if (!exists(path)) {
        // The rename keeps a crash from leaving a volume with the wrong mode.
        const auto unfinished = directory + "/.new";
        auto made = make_directory(fs::path{directory}.parent_path(), 0700);
        if (made) made = make_directory(directory, 0700);
        if (made) made = make_directory(unfinished, 0777);
        if (!made) return made;
        std::error_code error;
        fs::rename(unfinished, path, error);
        if (error) return fail(Errc::Io, "creating " + path + ": " + error.message());
    }
    return mount.in_memory ? mount_scratch_memory(path, mount.size_bytes) : Result<void>{};
}

std::vector<placement::ContainerId> list_scratch(const std::string& root) {
    std::vector<placement::ContainerId> out;
    std::error_code error;
    for (fs::directory_iterator at{root, error}, end; !error && at != end; at.increment(error)) {
        auto name = at->path().filename().string();
        std::ranges::replace(name, '.', '/');
        const auto parts = split(name, '@');
        if (parts.size() != 3) continue;
        const auto index = parse_number<std::uint32_t>(parts[1]);
        const auto epoch = parse_number<placement::Epoch>(parts[2]);
        if (index && epoch) out.push_back({{std::string{parts[0]}, *index}, *epoch});
    }
    return out;
}

Result<void> remove_scratch(const std::string& directory) {
    std::error_code error;
    for (fs::directory_iterator at{directory, error}, end; !error && at != end;
         at.increment(error)) {
        (void)::umount2(at->path().c_str(), MNT_DETACH | UMOUNT_NOFOLLOW);
    }
    fs::remove_all(directory, error);
    if (error) return fail(Errc::Io, "deleting " + directory + ": " + error.message());
    return {};
}

}  // namespace shoal::host::volumes
