#include "node/host/containerd/mounts/own_files.h"

#include "node/host/sys/files.h"

#include <filesystem>
#include <fstream>
#include <sys/mount.h>
#include <sys/stat.h>
#include <system_error>

namespace shoal::host::ctrd {
namespace {

namespace fs = std::filesystem;

bool has_own_memory(const std::string& folder) {
    struct stat here {};

    struct stat above {};

    return ::stat(folder.c_str(), &here) == 0 && ::stat((folder + "/..").c_str(), &above) == 0 &&
           here.st_dev != above.st_dev;
}

Result<void> mount_own_memory(const std::string& folder, const char* options) {
    std::error_code error;
    fs::create_directories(folder, error);
    if (error) return fail(Errc::Io, "creating " + folder + ": " + error.message());
    if (has_own_memory(folder)) return {};
    if (::mount("shoal", folder.c_str(), "tmpfs", MS_NOSUID | MS_NODEV | MS_NOEXEC, options) != 0) {
        return fail(io_error("mounting a tmpfs on", folder));
    }
    return {};
}

}  // namespace

Result<void> make_own_files(const std::string& folder) {
    return mount_own_memory(folder, "mode=0755,size=1m,nr_inodes=16");
}

Result<std::string> make_shared_memory(const std::string& hosts_file) {
    const auto folder = (fs::path{hosts_file}.parent_path() / "shm").string();
    return mount_own_memory(folder, "mode=1777,size=64m").map([&] { return std::string{folder}; });
}

void remove_own_files(const std::string& folder) {
    if (has_own_memory(folder)) (void)::umount2(folder.c_str(), MNT_DETACH | UMOUNT_NOFOLLOW);
    std::error_code ignored;
    fs::remove_all(folder, ignored);
}

Result<std::string> write_hostname(const std::string& hosts_file, const std::string& name) {
    auto path = (fs::path{hosts_file}.parent_path() / "hostname").string();
    // Another container of the pod may be reading it.
    if (std::string present; std::ifstream{path} >> present && present == name) return path;
    std::ofstream file{path, std::ios::trunc | std::ios::binary};
    file << name << "\n";
    file.close();
    if (!file) return fail(Errc::Io, "cannot write " + path);
    return path;
}

}  // namespace shoal::host::ctrd
