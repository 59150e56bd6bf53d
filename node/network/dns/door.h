// Where a name server is asked, by UDP and TCP: at an address of the host, or inside of one
// container. Used on the server's thread alone.
#pragma once

#include "node/network/dns/answer_cache.h"
#include "node/network/dns/relay.h"

#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>
#include <asio/ip/udp.hpp>
#include <asio/steady_timer.hpp>

#include <cstdint>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

namespace shoal::host::dns {

// What all doors of one server share, which it outlives.
struct Desk {
    Known known{};
    std::uint64_t draw = 0;
    AnswerCache cache{};
};

class Door : public std::enable_shared_from_this<Door> {
public:
    struct Sockets {
        asio::ip::udp::socket udp;
        asio::ip::tcp::acceptor tcp;
    };

    // `upstream` is asked for what is not ours.
    Door(asio::io_context& loop, Desk& desk, Sockets sockets,
         std::vector<asio::ip::udp::endpoint> upstream);

    void open();
    void close();

    void know(std::shared_ptr<const Near> near) { near_ = std::move(near); }

    // From now on, only clients with private addresses get answers from the upstream servers.
    void restrict_forwarding() { restricts_forwarding_ = true; }

    using Done = std::function<void(Bytes)>;  // empty: no answer
    void answer(ByteView question, bool by_tcp, const asio::ip::address& client, const Done& done);

private:
    void receive();
    void answer_datagram(std::size_t size);
    void accept();

    asio::io_context& loop_;
    Desk& desk_;
    Sockets sockets_;
    Relay relay_;
    std::shared_ptr<void> callers_ = std::make_shared<int>();  // held once by each that came by TCP
    asio::steady_timer pause_;
    std::shared_ptr<const Near> near_{};
    asio::ip::udp::endpoint from_{};
    Bytes question_{};
    bool restricts_forwarding_ = false;
};

}  // namespace shoal::host::dns
