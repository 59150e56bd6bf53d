#include "cli/client/child.h"

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstddef>
#include <cstring>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>
#include <utility>

namespace shoal::cli {
namespace {

// On failure the descriptor is not open, and errno is set.
os::Descriptor listen_on(const std::string& name) {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    // A zero in front makes the name abstract: no file, gone with the socket.
    const auto length = std::min(name.size(), sizeof address.sun_path - 1);
    name.copy(&address.sun_path[1], length);
    const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + 1 + length);
    os::Descriptor listener{::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0)};
    // The C API of sockets is one address type seen as another.
    if (listener.open() &&
        ::bind(listener.get(), reinterpret_cast<const sockaddr*>(&address), size) == 0 &&
        ::listen(listener.get(), 1) == 0) {
        return listener;
    }
    return {};
}

// Makes the first connection of `parent` the standard input and output. An abstract name has no
// permissions, so anybody may connect. This runs between fork and exec.
bool accept_from(pid_t parent, int listener) {
    for (;;) {
        const os::Descriptor peer{::accept(listener, nullptr, nullptr)};
        if (!peer.open() && errno != EINTR) return false;
        ucred who{};
        socklen_t size = sizeof who;
        const int known = ::getsockopt(peer.get(), SOL_SOCKET, SO_PEERCRED, &who, &size);
        if (known != 0 || who.pid != parent) continue;
        ::dup2(peer.get(), STDIN_FILENO);
        ::dup2(peer.get(), STDOUT_FILENO);
        return true;
    }
}

}  // namespace

Result<os::Process> start_on_socket(const std::vector<std::string>& command,
                                    const std::string& name) {
    const auto listener = listen_on(name);
    if (!listener.open()) return fail(Errc::Io, std::strerror(errno));
    const pid_t parent = ::getpid();
    auto process =
        os::Process::start_after([&] { return accept_from(parent, listener.get()); }, command);
    if (!process) return fail(Errc::Io, std::strerror(process.error()));
    return std::move(*process);
}

std::string wait_after_disconnect(os::Process& process) {
    if (!process.exits_within(std::chrono::seconds{1})) process.send_signal(SIGTERM);
    const auto status = process.wait();
    return status.code == os::kNotExecuted
               ? "could not be started, or the remote host has no shoal command"
               : os::describe(status);
}

}  // namespace shoal::cli
