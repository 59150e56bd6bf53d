#include "node/daemon/ready.h"

#include "node/api/quantities.h"
#include "node/base/ascii.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <string>
#include <string_view>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

namespace shoal::host {
namespace {

constexpr std::string_view kReady = "READY=1\n";
constexpr std::string_view kAlive = "WATCHDOG=1\n";

// Takes a variable out of the environment: a process that this one starts must not speak to systemd
// in its place.
std::string take(const char* name) {
    const char* found = std::getenv(name);
    std::string out = found == nullptr ? "" : found;
    (void)::unsetenv(name);
    return out;
}

// Sent at once and never waited for; whether anybody reads it is theirs to know.
bool send_to(const std::string& path, std::string_view text) {
    sockaddr_un to{};
    if (path.size() >= sizeof to.sun_path) {
        errno = ENAMETOOLONG;
        return false;
    }
    to.sun_family = AF_UNIX;
    std::copy(path.begin(), path.end(), &to.sun_path[0]);
    if (path.front() == '@') to.sun_path[0] = '\0';  // A name that is no file.
    const int from = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (from < 0) return false;
    const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + path.size());
    const auto sent = ::sendto(from, text.data(), text.size(), MSG_NOSIGNAL,
                               reinterpret_cast<const sockaddr*>(&to), size);
    const int why = errno;
    (void)::close(from);
    errno = why;
    return sent == static_cast<ssize_t>(text.size());
}

}  // namespace

Starter::Starter(asio::io_context& loop) : alarm_(loop) {
    path_ = take("NOTIFY_SOCKET");
    const auto patience = parse_number<std::uint32_t>(take("WATCHDOG_USEC"));
    const auto whom = take("WATCHDOG_PID");
    const bool us = whom.empty() || whom == std::to_string(::getpid());
    if (us && patience.value_or(0) > 0) patience_ = std::chrono::microseconds{*patience};
}

void Starter::tell_ready() {
    if (path_.empty()) return;
    if (!send_to(path_, kReady)) {
        spdlog::warn("NOTIFY_SOCKET {}: {}", path_, std::strerror(errno));
    }
    feed();
}

void Starter::feed() {
    if (!patience_) return;
    (void)send_to(path_, kAlive);
    alarm_.set_in(*patience_ / 3, [this] { feed(); });
}

}  // namespace shoal::host
