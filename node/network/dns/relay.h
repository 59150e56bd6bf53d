// Passes questions on to the name servers of the host, as bytes and by the way they came.
#pragma once

#include "node/base/bytes.h"

#include <asio/io_context.hpp>
#include <asio/ip/udp.hpp>

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <vector>

namespace shoal::host::dns {

class Relay {
public:
    using Done = std::function<void(Bytes answer)>;  // empty: nobody answered

    struct Request {
        Bytes question{};
        bool by_tcp = false;
        std::chrono::milliseconds patience{};  // with each server
    };

    // `servers` are asked in their order, until one neither fails nor refuses.
    Relay(asio::io_context& loop, std::vector<asio::ip::udp::endpoint> servers);

    [[nodiscard]] bool has_servers() const { return !servers_.empty(); }

    void ask(Request request, Done done);

private:
    static constexpr std::size_t kUnderWayMax = 256;

    asio::io_context& loop_;
    std::vector<asio::ip::udp::endpoint> servers_;
    std::shared_ptr<std::size_t> under_way_ = std::make_shared<std::size_t>(0);
};

}  // namespace shoal::host::dns
