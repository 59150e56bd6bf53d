#include "node/volumes/host_paths.h"

#include "node/base/ascii.h"
#include "node/os/descriptor.h"
#include "node/platform/sys/files.h"

#include <algorithm>
#include <cerrno>
#include <fcntl.h>
#include <filesystem>
#include <fstream>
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

os::Descriptor open_beneath(int root, const std::string& path, std::uint64_t flags) {
    constexpr int kAttempts = 32;  // The kernel gives up on ".." during any rename on the host.
    const open_how how{
        .flags = flags | O_CLOEXEC, .mode = 0, .resolve = RESOLVE_BENEATH | RESOLVE_NO_MAGICLINKS};
    for (int attempt = 1;; ++attempt) {
        os::Descriptor out{
            static_cast<int>(::syscall(SYS_openat2, root, path.c_str(), &how, sizeof how))};
        if (out.open() || errno != EAGAIN || attempt == kAttempts) return out;
    }
}

bool copy_owner_and_mode(int parent, const std::string& name, const struct stat& model) {
    const auto made = open_beneath(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW);
    if (!made.open()) return false;
    // The server of a share may refuse these changes.
    const bool changed = ::fchown(made.get(), model.st_uid, model.st_gid) == 0;
    return ::fchmod(made.get(), model.st_mode & 07777U) == 0 || !changed;
}

// Returns false and sets errno if a directory cannot be created.
bool create_beneath(int root, const std::string& subpath) {
    struct stat model {};

    if (::fstat(root, &model) != 0) return false;
    std::string path = ".";
    for (const auto part : split(subpath, '/')) {
        const auto parent = open_beneath(root, path, O_PATH | O_DIRECTORY);
        if (!parent.open()) return false;
        const std::string name{part.empty() ? "." : part};
        path.append("/").append(name);
        if (::mkdirat(parent.get(), name.c_str(), model.st_mode & 0777U) != 0) {
            if (errno == EEXIST) continue;
            return false;
        }
        if (!copy_owner_and_mode(parent.get(), name, model)) return false;
    }
    return true;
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

Result<void> pin_subpath(const std::string& root, const std::string& subpath, bool create,
                         const std::string& pin) {
    const os::Descriptor top{::open(root.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC)};
    if (!top.open()) return fail(io_error("opening", root));
    auto found = open_beneath(top.get(), subpath, O_PATH);
    if (!found.open() && errno == ENOENT && create && create_beneath(top.get(), subpath)) {
        found = open_beneath(top.get(), subpath, O_PATH);
    }
    if (found.open()) return mount_descriptor(found.get(), pin);
    if (errno != EXDEV) return fail(io_error("opening the subpath", subpath));
    return fail(Errc::Denied, "the subpath " + subpath +
                                  " has a symbolic link that is absolute or leaves the volume");
}

bool write_zone_name(const std::string& pin) {
    constexpr std::string_view kZones = "zoneinfo/";
    std::error_code error;
    auto link = fs::read_symlink("/etc/localtime", error).string();
    if (error == std::errc::no_such_file_or_directory) link = "zoneinfo/Etc/UTC";
    const auto at = link.rfind(kZones);
    fs::create_directories(fs::path{pin}.parent_path(), error);
    std::ofstream file{pin};
    if (at != std::string::npos) file << link.substr(at + kZones.size()) << '\n';
    file.close();
    return file && ::chmod(pin.c_str(), 0644) == 0;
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
