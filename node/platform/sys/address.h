// Endpoints as asio has them.
#pragma once

#include "node/base/endpoint.h"
#include "node/base/result.h"

#include <asio/ip/address.hpp>
#include <asio/ip/tcp.hpp>
#include <asio/ip/udp.hpp>

namespace shoal::host {

// Malformed: not a literal IPv4 or IPv6 address.
[[nodiscard]] Result<asio::ip::address> to_address(const std::string& ip);

// An IPv4 address that arrived on an IPv6 socket is given as IPv4; the scope of a link-local one is
// kept.
[[nodiscard]] Endpoint to_endpoint(const asio::ip::address& address, std::uint16_t port);

template <class AsioEndpoint>
[[nodiscard]] Endpoint to_endpoint(const AsioEndpoint& endpoint) {
    return to_endpoint(endpoint.address(), endpoint.port());
}

// The address, or of IPv6 its /64: whoever has one of these has them all.
[[nodiscard]] std::string network_of(const Endpoint& endpoint);

// "1.2.3.4:7373", "[::1]:7373"; without a port `default_port` is taken.
[[nodiscard]] Result<Endpoint> parse_endpoint(std::string_view text, std::uint16_t default_port);

enum class AddressScope : std::uint8_t { Other, Loopback, LinkLocal };

// Tells the addresses that only this host can reach. Text that is no IP address gives Other.
[[nodiscard]] AddressScope scope_of(const std::string& ip);

// Whether the address is not routed on the internet: loopback, link-local, RFC 1918, carrier-grade
// NAT or unique local.
[[nodiscard]] bool is_private(asio::ip::address address);

// The host of a URL as it is written, with "localhost" as an address; empty if it has none.
[[nodiscard]] std::string host_of_url(const std::string& url);

}  // namespace shoal::host
