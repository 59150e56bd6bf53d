#include "node/containerd/mounts/share_child.h"

#include "node/base/wire.h"
#include "node/containerd/mounts/share_content.h"
#include "node/job/shares.h"
#include "node/platform/sys/files.h"

#include <array>
#include <cerrno>
#include <filesystem>
#include <iostream>
#include <iterator>
#include <map>
#include <netdb.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <system_error>
#include <unistd.h>

namespace shoal::host::ctrd {
namespace {

// Prefers IPv4, as Docker does.
Result<std::string> resolve_share_server(const std::string& server) {
    addrinfo* found = nullptr;
    std::array<char, NI_MAXHOST> address{};
    int error = ::getaddrinfo(server.c_str(), nullptr, nullptr, &found);
    if (error == 0) {
        const addrinfo* chosen = found;
        while (chosen->ai_family != AF_INET && chosen->ai_next != nullptr) {
            chosen = chosen->ai_next;
        }
        error = ::getnameinfo(chosen->ai_addr, chosen->ai_addrlen, address.data(), address.size(),
                              nullptr, 0, NI_NUMERICHOST);
        ::freeaddrinfo(found);
    }
    if (error != 0) return fail(Errc::Io, "resolving " + server + ": " + ::gai_strerror(error));
    return std::string{address.data()};
}

// The pin is a tmpfs with the share below it. Detaching the pin takes the share along without
// looking up any path on the server.
Result<void> make_share_pin(const std::string& directory) {
    const auto pin = std::filesystem::path{directory}.parent_path();
    std::error_code error;
    std::filesystem::create_directories(pin, error);
    if (error) return fail(Errc::Io, "creating " + pin.string() + ": " + error.message());
    if (::mount("shoal", pin.c_str(), "tmpfs", MS_NOSUID | MS_NODEV, "mode=0700,size=4k") != 0 ||
        ::mkdir(directory.c_str(), 0700) != 0) {
        return fail(io_error("creating", directory));
    }
    return {};
}

std::string mount_error_text(int error, const std::string& type) {
    const auto text = std::generic_category().message(error);
    if (error == ENODEV) return text + "; this node's kernel does not support " + type;
    return text +
           "; check the server, the device and the options ('dmesg' on the node may say more)";
}

// Returns a warning, or an empty string.
Result<std::string> mount_and_fill(const ShareTask& task) {
    const job::Mount& share = task.share;
    if (auto fault = job::share_fault(share); !fault.empty()) {
        return fail(Errc::Malformed, std::move(fault));
    }
    const auto address = resolve_share_server(job::share_server(share));
    if (!address) return fail(address.error());
    if (const auto made = make_share_pin(task.directory); !made) return fail(made.error());
    const auto options = kernel_options(share, *address);
    const auto source = job::share_location(share);
    if (::mount(source.c_str(), task.directory.c_str(), share.fs_type.c_str(), options.flags,
                options.data.c_str()) != 0) {
        return fail(Errc::Io, mount_error_text(errno, share.fs_type));
    }
    if (!share.copy || !job::is_writable_share(share)) return std::string{};
    return fill_share({.layers = task.layers,
                       .path = share.target,
                       .directory = task.directory,
                       .on_progress = [] { ::alarm(kShareTimeoutSeconds); }});
}

}  // namespace

KernelOptions kernel_options(const job::Mount& share, const std::string& address) {
    static const std::map<std::string, unsigned long> kFlags{{"sync", MS_SYNCHRONOUS},
                                                             {"noatime", MS_NOATIME},
                                                             {"nodiratime", MS_NODIRATIME},
                                                             {"noexec", MS_NOEXEC},
                                                             {"relatime", 0},
                                                             {"ro", 0},
                                                             {"rw", 0},
                                                             {"async", 0},
                                                             {"exec", 0},
                                                             {"nosuid", 0},
                                                             {"nodev", 0}};
    KernelOptions out{MS_NOSUID | MS_NODEV, "addr=" + address};
    if (!job::is_writable_share(share)) out.flags |= MS_RDONLY;
    for (const auto& option : job::split_share_options(share.options)) {
        if (const auto flag = kFlags.find(option); flag != kFlags.end()) {
            out.flags |= flag->second;
        } else if (!option.starts_with("addr=")) {
            out.data.append(",").append(option);
        }
    }
    return out;
}

int share_child_main() {
    ::alarm(kShareTimeoutSeconds);
    const Bytes input(std::istreambuf_iterator<char>{std::cin}, {});
    const auto done = wire::decode<ShareTask>(input).and_then(mount_and_fill);
    std::cout << (done ? *done : done.error().detail);
    return done ? 0 : 1;
}

}  // namespace shoal::host::ctrd
