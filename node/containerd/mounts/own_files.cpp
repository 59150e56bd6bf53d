#include "node/containerd/mounts/own_files.h"

#include "node/base/ascii.h"
#include "node/platform/sys/files.h"

#include <algorithm>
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

std::string loopback_hosts(const job::ProcessWish& process, const std::string& hostname) {
    std::string out = "127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost ip6-loopback\n";
    out.append("127.0.1.1\t").append(hostname).append("\n");
    for (const std::string& entry : process.extra_hosts) {
        const auto equals = entry.find('=');
        const auto address = entry.substr(equals + 1);
        if (address == "host-gateway") continue;  // The container has no gateway.
        out.append(address).append("\t").append(entry, 0, equals).append("\n");
    }
    return out;
}

std::string loopback_resolver(const job::ProcessWish& process) {
    std::string out;
    for (const std::string& server : process.dns) {
        out.append("nameserver ").append(server).append("\n");
    }
    if (!process.dns_search.empty()) out += "search " + join(process.dns_search, " ") + "\n";
    if (!process.dns_opt.empty()) out += "options " + join(process.dns_opt, " ") + "\n";
    return out;
}

}  // namespace

void add_loopback_files(job::Template& container, const std::string& hostname) {
    const auto add = [&](const std::string& target, const std::string& content) {
        if (std::ranges::count(container.files, target, &job::File::target) != 0 ||
            std::ranges::count(container.mounts, target, &job::Mount::target) != 0) {
            return;
        }
        container.files.push_back({.target = target, .content = to_blob(content)});
    };
    add("/etc/hosts", loopback_hosts(container.process, hostname));
    add("/etc/hostname", hostname + "\n");
    add("/etc/resolv.conf", loopback_resolver(container.process));
}

Result<void> make_own_files(const std::string& folder) {
    return mount_own_memory(folder, "mode=0755,size=1m,nr_inodes=16");
}

Result<std::string> make_shared_memory(const std::string& hosts_file) {
    const auto folder = (fs::path{hosts_file}.parent_path() / "shm").string();
    return mount_own_memory(folder, "mode=1777,size=64m").transform([&] {
        return std::string{folder};
    });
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
