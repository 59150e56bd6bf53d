// Shared ports for callers that speak IPv6. Containers have IPv4 alone and the kernel translates
// nothing between the two, so TCP is copied here, on a thread of its own.
#pragma once

#include "node/network/rules/ipv4.h"

#include <asio/thread_pool.hpp>

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

namespace shoal::host::ctrd {

class Ipv6Doors {
public:
    explicit Ipv6Doors(std::function<void(const std::string&)> tell) : tell_(std::move(tell)) {}

    Ipv6Doors(const Ipv6Doors&) = delete;
    Ipv6Doors& operator=(const Ipv6Doors&) = delete;
    ~Ipv6Doors();

    // Listens at these ports and no others. Each leads to the same port at `gateway`.
    void open(const std::set<std::uint16_t>& ports, network::Ipv4 gateway);

private:
    class Door;

    std::function<void(const std::string&)> tell_;
    std::optional<asio::thread_pool> thread_;  // from the first door on
    std::map<std::pair<std::uint16_t, network::Ipv4>, std::shared_ptr<Door>> doors_;
};

}  // namespace shoal::host::ctrd
