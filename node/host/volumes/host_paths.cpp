#include "node/host/volumes/host_paths.h"

#include "node/host/sys/files.h"

#include <algorithm>
#include <fcntl.h>
#include <filesystem>
#include <linux/openat2.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <system_error>
#include <unistd.h>

namespace shoal::host::volumes {
namespace {

namespace fs = std::filesystem;

bool is_within(const std::string& path, const std::string& folder) {
    return folder == "/" || path == folder || path.starts_with(folder + "/");
}

// Unless a tree is private, unmounting it also unmounts the mounts that it was copied from.
bool make_private(const std::string& tree) {
    return ::mount(nullptr, tree.c_str(), nullptr, MS_REC | MS_PRIVATE, nullptr) == 0;
}

Result<void> mount_descriptor(int descriptor, const std::string& pin) {
    const auto source = "/proc/self/fd/" + std::to_string(descriptor);
    const auto folder = fs::path{pin}.parent_path();
    std::error_code error;
    fs::create_directories(folder, error);
    if (!error) fs::permissions(folder, fs::perms::owner_all, error);
    if (error) return fail(Errc::Io, "creating " + folder.string() + ": " + error.message());
    const int made = fs::is_directory(source, error) ? ::mkdir(pin.c_str(), 0700)
                                                     : ::mknod(pin.c_str(), S_IFREG | 0600, 0);
    if (made != 0) return fail(io_error("creating", pin));
    if (::mount(source.c_str(), pin.c_str(), nullptr, MS_BIND | MS_REC, nullptr) != 0 ||
        !make_private(pin)) {
        return fail(io_error("mounting on", pin));
    }
    return {};
}

}  // namespace

bool needs_confinement(const std::string& path, const std::vector<std::string>& allowed) {
    const auto is_whole = [&](const auto& folder) { return folder == "/" || folder == path; };
    const auto contains = [&](const auto& folder) { return is_within(path, folder); };
    return std::none_of(allowed.begin(), allowed.end(), is_whole) &&
           std::any_of(allowed.begin(), allowed.end(), contains);
}

Result<std::string> resolve_allowed(const std::string& path,
                                    const std::vector<std::string>& allowed) {
    std::error_code error;
    auto real = fs::weakly_canonical(path, error).string();
    if (error) return fail(Errc::Io, "resolving " + path + ": " + error.message());
    for (const auto& folder : allowed) {
        const auto root = fs::weakly_canonical(folder, error).string();
        if (!error && is_within(real, root)) return real;
    }
    return fail(Errc::Denied, path + " leads to " + real +
                                  " by a symbolic link, and this node does not allow that path; "
                                  "its agent would need --allow-bind " +
                                  real);
}

Result<void> pin_allowed(const std::string& path, const std::vector<std::string>& allowed,
                         const std::string& pin) {
    const auto real = resolve_allowed(path, allowed);
    if (!real) return fail(real.error());
    // Fails if a part of the path has become a link since it was resolved.
    const open_how how{.flags = O_PATH | O_CLOEXEC, .mode = 0, .resolve = RESOLVE_NO_SYMLINKS};
    const auto descriptor =
        static_cast<int>(::syscall(SYS_openat2, AT_FDCWD, real->c_str(), &how, sizeof how));
    if (descriptor < 0) return fail(io_error("opening", *real));
    auto mounted = mount_descriptor(descriptor, pin);
    ::close(descriptor);
    return mounted;
}

void remove_pins(const std::string& folder) {
    std::error_code error;
    for (fs::directory_iterator at{folder, error}, end; !error && at != end; at.increment(error)) {
        const auto pin = at->path().string();
        if (make_private(pin)) (void)::umount2(pin.c_str(), MNT_DETACH);
        std::error_code ignored;
        fs::remove(pin, ignored);
    }
    fs::remove(folder, error);
}

}  // namespace shoal::host::volumes
