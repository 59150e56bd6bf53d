#include "node/containerd/names/ipv6_doors.h"

#include <asio/ip/tcp.hpp>
#include <asio/ip/v6_only.hpp>
#include <asio/post.hpp>
#include <asio/steady_timer.hpp>
#include <asio/write.hpp>

#include <array>
#include <chrono>

namespace shoal::host::ctrd {
namespace {

using asio::ip::tcp;

constexpr long kPassagesMax = 1024;  // of one door
constexpr std::chrono::milliseconds kAcceptAgain{100};

// One connection. It lives as long as something is awaited on it.
class Passage : public std::enable_shared_from_this<Passage> {
public:
    Passage(tcp::socket caller, std::shared_ptr<void> counted)
        : caller_{std::move(caller)},
          server_{tcp::socket{caller_.socket.get_executor()}},
          counted_(std::move(counted)) {}

    void begin(const tcp::endpoint& to) {
        server_.socket.async_connect(to, [self = shared_from_this()](std::error_code error) {
            if (error) return;
            for (Side* side : {&self->caller_, &self->server_}) {
                side->socket.set_option(tcp::no_delay{true}, error);
                side->socket.set_option(tcp::socket::keep_alive{true}, error);
            }
            self->read(self->caller_, self->server_);
            self->read(self->server_, self->caller_);
        });
    }

private:
    struct Side {
        tcp::socket socket;
        std::array<char, 16384> read{};
    };

    void read(Side& from, Side& to) {
        from.socket.async_read_some(
            asio::buffer(from.read),
            [self = shared_from_this(), &from, &to](std::error_code error, std::size_t size) {
                if (!error) return self->write(from, to, size);
                // A caller that never closes must not keep its place after the server has ended.
                if (error != asio::error::eof || &from == &self->server_) return self->end();
                to.socket.shutdown(tcp::socket::shutdown_send, error);
            });
    }

    void write(Side& from, Side& to, std::size_t size) {
        asio::async_write(
            to.socket, asio::buffer(from.read, size),
            [self = shared_from_this(), &from, &to](std::error_code error, std::size_t /*size*/) {
                if (error) return self->end();
                self->read(from, to);
            });
    }

    void end() {
        std::error_code ignored;
        caller_.socket.close(ignored);
        server_.socket.close(ignored);
    }

    Side caller_;
    Side server_;
    std::shared_ptr<void> counted_;
};

}  // namespace

class Ipv6Doors::Door : public std::enable_shared_from_this<Door> {
public:
    Door(asio::thread_pool& thread, tcp::endpoint to)
        : acceptor_(thread), pause_(thread), to_(std::move(to)) {}

    std::error_code listen() {
        std::error_code error;
        acceptor_.open(tcp::v6(), error);
        if (!error) acceptor_.set_option(asio::ip::v6_only{true}, error);
        if (!error) acceptor_.set_option(tcp::acceptor::reuse_address{true}, error);
        if (!error) acceptor_.bind({tcp::v6(), to_.port()}, error);
        if (!error) acceptor_.listen(tcp::acceptor::max_listen_connections, error);
        if (!error) accept();
        return error;
    }

    // Its connections go on.
    void close() {
        std::error_code ignored;
        acceptor_.close(ignored);
    }

private:
    void accept() {
        if (!acceptor_.is_open()) return;
        acceptor_.async_accept(
            [self = shared_from_this()](std::error_code error, tcp::socket caller) {
                if (!error && self.use_count() < kPassagesMax) {
                    std::make_shared<Passage>(std::move(caller), self)->begin(self->to_);
                    return self->accept();
                }
                self->pause_.expires_after(kAcceptAgain);
                self->pause_.async_wait([self](std::error_code /*error*/) { self->accept(); });
            });
    }

    tcp::acceptor acceptor_;
    asio::steady_timer pause_;
    tcp::endpoint to_;
};

Ipv6Doors::~Ipv6Doors() {
    if (!thread_) return;
    thread_->stop();
    thread_->join();
}

void Ipv6Doors::open(const std::set<std::uint16_t>& ports, network::Ipv4 gateway) {
    std::erase_if(doors_, [&](const auto& entry) {
        if (ports.contains(entry.first.first) && entry.first.second == gateway) return false;
        asio::post(*thread_, [door = entry.second] { door->close(); });
        return true;
    });
    for (const std::uint16_t port : ports) {
        auto& door = doors_[{port, gateway}];
        if (door) continue;
        if (!thread_) thread_.emplace(1);
        door = std::make_shared<Door>(*thread_,
                                      tcp::endpoint{asio::ip::address_v4{gateway.value}, port});
        asio::post(*thread_, [this, door, port] {
            const auto error = door->listen();
            if (error) {
                tell_("port " + std::to_string(port) +
                      " is not reachable over IPv6: " + error.message());
            }
        });
    }
}

}  // namespace shoal::host::ctrd
