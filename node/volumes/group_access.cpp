#include "node/volumes/group_access.h"

#include "node/os/descriptor.h"
#include "node/platform/sys/files.h"

#include <cerrno>
#include <fcntl.h>
#include <filesystem>
#include <linux/openat2.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <system_error>
#include <unistd.h>

namespace shoal::host::volumes {
namespace {

constexpr int kGroupDepthMax = 256;  // Each level holds two descriptors.

mode_t with_group_access(mode_t mode) {
    if (S_ISDIR(mode)) return mode | S_IRWXG | S_ISGID;
    return mode | S_IRGRP | S_IWGRP | ((mode & S_IXUSR) != 0 ? S_IXGRP : 0);
}

// Unlike the entry's name, this path cannot be made to lead elsewhere.
std::string path_of_descriptor(int descriptor) {
    return "/proc/self/fd/" + std::to_string(descriptor);
}

// These two return 0 or an error number.
int grant_to_entry(int entry, gid_t group, int depth);

int grant_to_children(int directory, gid_t group, int depth) {
    if (depth > kGroupDepthMax) return ENAMETOOLONG;
    const open_how how{.flags = O_PATH | O_NOFOLLOW | O_CLOEXEC,
                       .mode = 0,
                       .resolve = RESOLVE_NO_SYMLINKS | RESOLVE_NO_XDEV};
    std::error_code error;
    for (std::filesystem::directory_iterator at{path_of_descriptor(directory), error}, end;
         !error && at != end; at.increment(error)) {
        const auto name = at->path().filename();
        const os::Descriptor child{
            static_cast<int>(::syscall(SYS_openat2, directory, name.c_str(), &how, sizeof how))};
        const int failure = child.open() ? grant_to_entry(child.get(), group, depth) : errno;
        if (failure != 0 && failure != ENOENT && failure != EXDEV) return failure;
    }
    return error.value();
}

// A directory is changed after its content, so an interrupted pass is repeated.
int grant_to_entry(int entry, gid_t group, int depth) {
    struct stat status {};

    if (::fstat(entry, &status) != 0) return errno;
    const mode_t mode = with_group_access(status.st_mode);
    const bool is_granted = status.st_gid == group && status.st_mode == mode;
    if (S_ISLNK(status.st_mode) || (is_granted && depth == 0)) return 0;
    if (S_ISDIR(status.st_mode)) {
        if (const int failure = grant_to_children(entry, group, depth + 1)) return failure;
    }
    const bool done =
        is_granted || (::fchownat(entry, "", static_cast<uid_t>(-1), group, AT_EMPTY_PATH) == 0 &&
                       ::chmod(path_of_descriptor(entry).c_str(), mode & 07777U) == 0);
    return done ? 0 : errno;
}

}  // namespace

Result<void> grant_group_access(const std::string& directory, std::uint32_t group) {
    const os::Descriptor root{::open(directory.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC)};
    const int failure = root.open() ? grant_to_entry(root.get(), group, 0) : errno;
    if (failure == 0) return {};
    errno = failure;
    return fail(io_error("fs_group: changing the group of the files in", directory));
}

}  // namespace shoal::host::volumes
