#include "cli/client/tls_bridge.h"

#include <array>
#include <cerrno>
#include <csignal>
#include <cstddef>
#include <cstring>
#include <poll.h>
#include <pthread.h>
#include <string>
#include <sys/socket.h>
#include <system_error>
#include <utility>

namespace shoal::cli {
namespace {

// Copies bytes in both directions. Neither direction waits for the other one.
class TlsCopier {
public:
    TlsCopier(CURL* handle, int remote, int local)
        : handle_(handle), remote_(remote), local_(local) {}

    void run() {
        while (copy_down() && copy_up()) {
            // TLS may hold bytes that poll() cannot see, so only a pass without progress waits.
            if (!std::exchange(has_progressed_, false) && !wait()) break;
        }
        ::shutdown(local_, SHUT_RDWR);
    }

private:
    // These three return false when the connection has ended.
    bool copy_down() {
        if (down_.empty()) {
            std::size_t size = 0;
            const auto code = curl_easy_recv(handle_, buffer_.data(), buffer_.size(), &size);
            if (code == CURLE_AGAIN) return true;
            if (code != CURLE_OK || size == 0) return false;
            down_.assign(buffer_.data(), size);
        }
        const auto sent = ::send(local_, down_.data(), down_.size(), MSG_NOSIGNAL);
        if (sent < 0) return errno == EAGAIN;
        down_.erase(0, static_cast<std::size_t>(sent));
        has_progressed_ = true;
        return true;
    }

    bool copy_up() {
        if (up_.empty()) {
            const auto size = ::recv(local_, buffer_.data(), buffer_.size(), 0);
            if (size <= 0) return size < 0 && errno == EAGAIN;
            up_.assign(buffer_.data(), static_cast<std::size_t>(size));
        }
        std::size_t sent = 0;
        const auto code = curl_easy_send(handle_, up_.data(), up_.size(), &sent);
        if (code == CURLE_AGAIN) return true;
        // After an error, the bytes that the server has sent before are still to be read.
        up_.erase(0, code == CURLE_OK ? sent : up_.size());
        has_progressed_ = true;
        return true;
    }

    [[nodiscard]] bool wait() const {
        const auto events = [](bool reads, bool writes) {
            return static_cast<short>((reads ? POLLIN : 0) | (writes ? POLLOUT : 0));
        };
        const short remote = events(down_.empty(), !up_.empty());
        std::array<pollfd, 2> watched{pollfd{remote == 0 ? -1 : remote_, remote, 0},
                                      pollfd{local_, events(up_.empty(), !down_.empty()), 0}};
        if (::poll(watched.data(), watched.size(), -1) < 0) return errno == EINTR;
        return (watched[1].revents & POLLHUP) == 0;
    }

    CURL* handle_;
    int remote_;
    int local_;
    std::array<char, 16384> buffer_{};
    std::string down_;  // from the server
    std::string up_;    // to the server
    bool has_progressed_ = false;
};

}  // namespace

Result<std::unique_ptr<TlsBridge>> TlsBridge::start(CURL* handle, int remote) {
    std::array<int, 2> ends{};
    if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0, ends.data()) != 0) {
        return fail(Errc::Io, std::strerror(errno));
    }
    auto bridge = std::make_unique<TlsBridge>();
    bridge->outer_ = os::Descriptor{ends[0]};
    bridge->inner_ = os::Descriptor{ends[1]};
    // The thread inherits this mask, so that signals reach the thread that forwards them.
    sigset_t all{};
    sigset_t before{};
    sigfillset(&all);
    ::pthread_sigmask(SIG_BLOCK, &all, &before);
    std::string problem;
    try {
        bridge->thread_ = std::thread{[handle, remote, local = ends[1]] {
            TlsCopier{handle, remote, local}.run();
        }};
    } catch (const std::system_error& refused) {
        problem = refused.what();
    }
    ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
    if (!problem.empty()) return fail(Errc::Io, "cannot create a thread: " + problem);
    return bridge;
}

TlsBridge::~TlsBridge() {
    if (!thread_.joinable()) return;
    ::shutdown(outer_.get(), SHUT_RDWR);
    thread_.join();
}

}  // namespace shoal::cli
