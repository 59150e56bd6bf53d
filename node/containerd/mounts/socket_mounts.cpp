#include "node/containerd/mounts/socket_mounts.h"

#include "node/base/ascii.h"
#include "node/os/descriptor.h"
#include "node/platform/sys/files.h"
#include "node/runtime/docker_id.h"
#include "node/runtime/docker_socket_path.h"

#include <spdlog/spdlog.h>

#include <array>
#include <cerrno>
#include <fcntl.h>
#include <filesystem>
#include <linux/openat2.h>
#include <sched.h>
#include <string_view>
#include <sys/mount.h>
#include <sys/syscall.h>
#include <thread>
#include <unistd.h>
#include <vector>

namespace shoal::host::ctrd {
namespace {

using os::Descriptor;

// The thread that enters the container has the container's root. It does not format the error,
// because the C library might load a file for that.
struct FailedCall {
    const char* name = nullptr;
    int error = errno;
};

// The kernel writes a blank as \040, and likewise tabs, newlines and backslashes.
std::string unescape_mount_point(std::string_view text) {
    std::string out;
    while (!text.empty()) {
        const auto code =
            text.front() == '\\' ? parse_number<unsigned>(text.substr(1, 3), 8) : std::nullopt;
        out += code ? static_cast<char>(*code) : text.front();
        text.remove_prefix(code ? 4 : 1);
    }
    return out;
}

// The mount points of a deleted file with the name of `socket`. They contain no symbolic link.
std::vector<std::string> stale_mount_points(const Descriptor& mountinfo,
                                            const std::string& socket) {
    std::string table;
    std::array<char, 4096> buffer{};
    for (ssize_t size = 0; (size = ::read(mountinfo.get(), buffer.data(), buffer.size())) > 0;) {
        table.append(buffer.data(), static_cast<std::size_t>(size));
    }
    const auto deleted = socket.substr(socket.rfind('/')) + "//deleted";
    std::vector<std::string> out;
    for (const auto line : split(table, '\n')) {
        const auto columns = split(line, ' ');
        if (columns.size() > 4 && columns[3].ends_with(deleted)) {
            out.push_back(unescape_mount_point(columns[4]));
        }
    }
    return out;
}

// The container may rename its directories meanwhile, so no symbolic link is followed.
FailedCall replace_mount(const std::string& target, const Descriptor& fresh) {
    const auto name = target.substr(target.rfind('/') + 1);
    const auto parent = target.substr(0, target.size() - name.size());
    open_how how{};
    how.flags = O_PATH | O_DIRECTORY | O_CLOEXEC;
    how.resolve = RESOLVE_NO_SYMLINKS;
    const Descriptor directory{
        static_cast<int>(::syscall(SYS_openat2, AT_FDCWD, parent.c_str(), &how, sizeof how))};
    if (!directory.open() || ::fchdir(directory.get()) != 0) return {"opening its directory"};
    if (::umount2(name.c_str(), MNT_DETACH | UMOUNT_NOFOLLOW) != 0) return {"umount2"};
    if (::move_mount(fresh.get(), "", AT_FDCWD, name.c_str(), MOVE_MOUNT_F_EMPTY_PATH) != 0) {
        return {"move_mount"};
    }
    return {};
}

// Changes the mount namespace of the calling thread for good.
FailedCall remount_socket(const std::string& socket, std::uint32_t pid) {
    const auto path = "/proc/" + std::to_string(pid) + "/ns/mnt";
    const Descriptor inside{::open(path.c_str(), O_RDONLY | O_CLOEXEC)};
    const Descriptor self{::open("/proc/thread-self", O_PATH | O_CLOEXEC)};
    const Descriptor outside{::openat(self.get(), "ns/mnt", O_RDONLY | O_CLOEXEC)};
    if (!inside.open() || !outside.open()) return {"opening the mount namespace"};
    if (::unshare(CLONE_FS) != 0 || ::setns(inside.get(), CLONE_NEWNS) != 0) return {"setns"};
    const Descriptor mountinfo{::openat(self.get(), "mountinfo", O_RDONLY | O_CLOEXEC)};
    if (!mountinfo.open()) return {"reading mountinfo"};
    for (const auto& target : stale_mount_points(mountinfo, socket)) {
        if (::setns(outside.get(), CLONE_NEWNS) != 0) return {"setns"};
        const Descriptor fresh{
            ::open_tree(AT_FDCWD, socket.c_str(), OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC)};
        if (!fresh.open()) return {"open_tree"};
        if (::setns(inside.get(), CLONE_NEWNS) != 0) return {"setns"};
        if (const auto failed = replace_mount(target, fresh); failed.name != nullptr) return failed;
    }
    return {};
}

}  // namespace

void repair_docker_socket(Disks& disks, const std::string& run_directory,
                          const RunningContainer& container) {
    const auto socket = docker_socket_path(run_directory, container.node, container.id);
    if (!exists(socket)) return;
    const auto remount = [socket, pid = container.pid]() -> Result<void> {
        FailedCall failed;
        std::thread{[&] { failed = remount_socket(socket, pid); }}.join();
        if (failed.name == nullptr) return {};
        errno = failed.error;
        return fail(io_error(failed.name, "for " + socket));
    };
    const auto replica = to_string(container.id.slot);
    disks.run({"mounts of " + replica, "repairing a Docker socket"}, remount,
              [replica](const Result<void>& done) {
                  if (done) return;
                  spdlog::warn("{} has no Docker socket until it is restarted: {}", replica,
                               done.error().detail);
              });
}

std::string hosts_file_with_id(const std::string& hosts_file, const placement::ContainerId& id) {
    namespace fs = std::filesystem;
    const auto link = fs::path{hosts_file}.parent_path() / "containers" / docker_id(id) / "hosts";
    std::error_code ignored;
    fs::create_directories(link.parent_path(), ignored);
    fs::create_hard_link(hosts_file, link, ignored);
    return fs::equivalent(hosts_file, link, ignored) ? link.string() : hosts_file;
}

}  // namespace shoal::host::ctrd
