// An input: the TCP ports at which the gateway of this node serves routes.
#pragma once

#include "node/base/fields.h"
#include "node/job/port_range.h"

#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

namespace shoal::placement {

struct GatewayPorts {
    std::vector<std::uint16_t> ports{};  // none if the gateway is off or has no routes
    std::string address{};               // empty: all addresses of the host
    // The ports also before the first route, of which this node may learn late. A range that offers
    // one takes it last.
    std::vector<std::uint16_t> configured{};
    friend bool operator==(const GatewayPorts&, const GatewayPorts&) = default;

    // Returns one of the ports that the wish names too, or 0.
    [[nodiscard]] std::uint16_t named_by(const job::PortWish& wish) const {
        for (const auto port : ports) {
            if (job::want_same_host_port(wish, {address, port})) return port;
        }
        return 0;
    }
};

auto fields(Is<GatewayPorts> auto& v) {
    return std::tie(v.ports, v.address, v.configured);
}

}  // namespace shoal::placement
