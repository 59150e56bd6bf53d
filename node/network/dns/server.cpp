#include "node/network/dns/server.h"

#include "node/network/dns/door.h"
#include "node/platform/sys/address.h"
#include "node/platform/sys/contain.h"
#include "node/platform/sys/secret.h"

#include <asio/executor_work_guard.hpp>
#include <asio/post.hpp>

#include <algorithm>
#include <map>
#include <sstream>
#include <thread>
#include <utility>

namespace shoal::host::dns {
namespace {

using asio::ip::tcp;
using asio::ip::udp;

constexpr std::uint16_t kPort = 53;

std::vector<udp::endpoint> endpoints(const std::vector<Endpoint>& servers) {
    std::vector<udp::endpoint> out;
    for (const auto& server : servers) {
        const auto known = to_address(server.ip);
        if (known) out.emplace_back(*known, server.port);
    }
    return out;
}

}  // namespace

class Server::Impl {
public:
    Impl() : work_(asio::make_work_guard(loop_)) {
        desk_.draw = random_u64();
        thread_ = std::thread{[this] {
            while (!loop_.stopped()) {
                contain("names", [this] { loop_.run(); });
            }
        }};
    }

    ~Impl() {
        loop_.stop();
        thread_.join();
    }

    Impl(const Impl&) = delete;
    Impl& operator=(const Impl&) = delete;

    Result<Endpoint> listen(const Endpoint& at, const std::vector<Endpoint>& upstream,
                            bool restricted) {
        const auto address = to_address(at.ip);
        if (!address) return fail(address.error());
        Door::Sockets sockets{udp::socket{loop_}, tcp::acceptor{loop_}};
        asio::error_code error;
        const tcp::endpoint here{*address, at.port};
        sockets.tcp.open(here.protocol(), error);
        if (!error) sockets.tcp.set_option(tcp::acceptor::reuse_address(true), error);
        if (!error) sockets.tcp.bind(here, error);
        if (!error) sockets.tcp.listen(asio::socket_base::max_listen_connections, error);
        const auto port = error ? at.port : sockets.tcp.local_endpoint(error).port();
        const udp::endpoint there{*address, port};
        if (!error) sockets.udp.open(there.protocol(), error);
        if (!error) sockets.udp.bind(there, error);
        if (error) {
            return fail(error == asio::error::address_in_use ? Errc::Conflict : Errc::Io,
                        to_string(at) + ": " + error.message());
        }
        const Endpoint out{at.ip, port};
        begin(to_string(out), std::move(sockets), upstream, nullptr, restricted);
        return out;
    }

    void open(const std::string& name, const Inside& inside) {
        Door::Sockets sockets{udp::socket{loop_, udp::v4(), inside.udp},
                              tcp::acceptor{loop_, tcp::v4(), inside.tcp}};
        begin(name, std::move(sockets), inside.upstream,
              std::make_shared<Near>(Near{.walled_in = true}), false);
    }

    void close(const std::string& name) {
        asio::post(loop_, [this, name] {
            const auto found = doors_.find(name);
            if (found == doors_.end()) return;
            found->second->close();
            doors_.erase(found);
            desk_.cache.clear();
        });
    }

    void tell(const std::string& name, std::shared_ptr<const Near> near) {
        asio::post(loop_, [this, name, near = std::move(near)]() mutable {
            const auto found = doors_.find(name);
            if (found != doors_.end()) found->second->know(std::move(near));
            desk_.cache.clear();
        });
    }

    void show(Known known) {
        asio::post(loop_, [this, known = std::move(known)]() mutable {
            desk_.known = std::move(known);
            desk_.cache.clear();
        });
    }

    void change(Parts parts) {
        asio::post(loop_, [this, parts = std::move(parts)]() mutable {
            for (auto& [key, part] : parts) {
                desk_.known.zone.replace(key, std::move(part));
            }
            desk_.cache.clear();
        });
    }

private:
    void begin(std::string name, Door::Sockets sockets, const std::vector<Endpoint>& upstream,
               std::shared_ptr<const Near> near, bool restricted) {
        auto door = std::make_shared<Door>(loop_, desk_, std::move(sockets), endpoints(upstream));
        door->know(std::move(near));
        if (restricted) door->restrict_forwarding();
        asio::post(loop_, [this, name = std::move(name), door = std::move(door)] {
            auto& place = doors_[name];
            if (place) place->close();
            place = door;
            desk_.cache.clear();
            door->open();
        });
    }

    Desk desk_{};  // outlives all that the loop holds
    asio::io_context loop_{1};
    asio::executor_work_guard<asio::io_context::executor_type> work_;
    std::map<std::string, std::shared_ptr<Door>> doors_{};  // on its thread alone
    std::thread thread_{};
};

Server::Server() : impl_(std::make_unique<Impl>()) {}

Server::~Server() = default;

Result<Endpoint> Server::listen(const Endpoint& at, const std::vector<Endpoint>& upstream,
                                bool restricted) {
    return impl_->listen(at, upstream, restricted);
}

void Server::open(const std::string& name, const Inside& inside) {
    impl_->open(name, inside);
}

void Server::close(const std::string& name) {
    impl_->close(name);
}

void Server::tell(const std::string& name, std::shared_ptr<const Near> near) {
    impl_->tell(name, std::move(near));
}

void Server::show(Known known) {
    impl_->show(std::move(known));
}

void Server::change(Parts parts) {
    impl_->change(std::move(parts));
}

std::string without_stub(const std::string& etc, const std::string& resolved) {
    const auto is_stub = [](const Endpoint& server) {
        return server.ip == "127.0.0.53" || server.ip == "127.0.0.54";
    };
    return std::ranges::any_of(servers_in(etc, {}), is_stub) ? resolved : etc;
}

std::vector<Endpoint> servers_in(const std::string& resolv, const Endpoint& own) {
    std::vector<Endpoint> out;
    std::istringstream lines{resolv};
    for (std::string line; std::getline(lines, line);) {
        std::istringstream words{line};
        std::string word;
        std::string address;
        words >> word >> address;
        const auto server = to_address(address);
        if (word != "nameserver" || !server) continue;
        const auto here = to_address(own.ip);
        const bool is_own =
            address == own.ip || (here && here->is_unspecified() && server->is_loopback());
        if (!is_own || own.port != kPort) out.push_back({address, kPort});
    }
    return out;
}

}  // namespace shoal::host::dns
