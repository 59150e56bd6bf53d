#include "cli/nodes/browser_relay.h"

#include "cli/jobs/exec_door.h"
#include "node/api/endpoints/ui.h"

#include <arpa/inet.h>
#include <array>
#include <atomic>
#include <cstring>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <thread>

namespace shoal::cli {
namespace {

// Other users of this machine can connect too.
constexpr int kBrowserConnectionsMax = 64;
std::atomic<int> browser_connections = 0;

bool send_whole(int socket, std::string_view bytes) {
    while (!bytes.empty()) {
        pollfd writable{socket, POLLOUT, 0};
        if (::poll(&writable, 1, 60'000) == 0) return false;
        const auto sent = ::send(socket, bytes.data(), bytes.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
        if (sent < 0 && errno != EAGAIN && errno != EINTR) return false;
        bytes.remove_prefix(static_cast<std::size_t>(std::max<ssize_t>(sent, 0)));
    }
    return true;
}

// Returns false when one of the two has ended.
bool pass_bytes(int from, int to) {
    std::array<char, 65'536> buffer{};
    const auto size = ::recv(from, buffer.data(), buffer.size(), MSG_DONTWAIT);
    if (size < 0) return errno == EAGAIN || errno == EINTR;
    return size > 0 && send_whole(to, {buffer.data(), static_cast<std::size_t>(size)});
}

void relay_browser(int browser, const Client::Settings& settings) {
    const auto line = open_exec_line(settings, request_for(api::kConnectBrowser, {}));
    if (!line || !send_whole(browser, line->first)) return;
    std::array<pollfd, 2> both{{{browser, POLLIN, 0}, {line->socket, POLLIN, 0}}};
    while (pass_bytes(browser, line->socket) && pass_bytes(line->socket, browser)) {
        ::poll(both.data(), both.size(), -1);
    }
}

}  // namespace

Outcome<BrowserRelay> BrowserRelay::listen(std::uint16_t port) {
    BrowserRelay out;
    out.listener_ =
        os::Descriptor{::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0)};
    sockaddr_in address{.sin_family = AF_INET,
                        .sin_port = htons(port),
                        .sin_addr = {htonl(INADDR_LOOPBACK)},
                        .sin_zero = {}};
    auto* generic = reinterpret_cast<sockaddr*>(&address);
    socklen_t size = sizeof address;
    const int on = 1;
    ::setsockopt(out.descriptor(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
    ::setsockopt(out.descriptor(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    if (::bind(out.descriptor(), generic, size) != 0 || ::listen(out.descriptor(), 64) != 0 ||
        ::getsockname(out.descriptor(), generic, &size) != 0) {
        return failed({Exit::Failed, "listen on port " + std::to_string(port), std::strerror(errno),
                       "choose another one with --port"});
    }
    out.port_ = ntohs(address.sin_port);
    return out;
}

void BrowserRelay::accept(const Client::Settings& settings) const {
    os::Descriptor browser{::accept4(descriptor(), nullptr, nullptr, SOCK_CLOEXEC)};
    if (!browser.open() || browser_connections >= kBrowserConnectionsMax) return;
    ++browser_connections;
    std::thread{[browser = std::move(browser), settings] {
        relay_browser(browser.get(), settings);
        --browser_connections;
    }}.detach();
}

}  // namespace shoal::cli
