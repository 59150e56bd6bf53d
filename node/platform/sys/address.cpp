#include "node/platform/sys/address.h"

#include "node/base/ascii.h"

#include <asio/ip/network_v6.hpp>

#include <algorithm>

namespace shoal::host {
namespace {

Result<std::uint16_t> parse_port(std::string_view text, std::string_view whole) {
    const auto port = parse_number<std::uint16_t>(text);
    if (!port || *port == 0) {
        return fail(Errc::Malformed,
                    "\"" + std::string{whole} + "\": the port must be between 1 and 65535");
    }
    return *port;
}

}  // namespace

Result<asio::ip::address> to_address(const std::string& ip) {
    asio::error_code error;
    auto out = asio::ip::make_address(ip, error);
    if (error) {
        return fail(Errc::Malformed, "\"" + ip + "\" is not an IPv4 or IPv6 address");
    }
    return out;
}

Endpoint to_endpoint(const asio::ip::address& address, std::uint16_t port) {
    if (address.is_v6() && address.to_v6().is_v4_mapped()) {
        return {asio::ip::make_address_v4(asio::ip::v4_mapped, address.to_v6()).to_string(), port};
    }
    return {address.to_string(), port};
}

std::string network_of(const Endpoint& endpoint) {
    const auto address = to_address(endpoint.ip);
    if (!address || !address->is_v6()) return endpoint.ip;
    return asio::ip::make_network_v6(address->to_v6(), 64).canonical().to_string();
}

Result<Endpoint> parse_endpoint(std::string_view text, std::uint16_t default_port) {
    std::string_view ip = text;
    std::string_view port;
    if (text.starts_with('[')) {
        const auto close = text.find(']');
        const bool fits =
            close != std::string_view::npos && (close + 1 == text.size() || text[close + 1] == ':');
        if (!fits) {
            return fail(Errc::Malformed, "\"" + std::string{text} + "\": expected [IPV6]:PORT");
        }
        ip = text.substr(1, close - 1);
        port = text.substr(std::min(text.size(), close + 2));
    } else if (const auto colon = text.find(':');
               colon != std::string_view::npos &&
               text.find(':', colon + 1) == std::string_view::npos) {
        ip = text.substr(0, colon);
        port = text.substr(colon + 1);
        if (port.empty()) return fail(Errc::Malformed, "\"" + std::string{text} + "\": no port");
    }
    const auto address = to_address(std::string{ip});
    if (!address) return fail(address.error());
    std::uint16_t number = default_port;
    if (!port.empty()) {
        const auto parsed = parse_port(port, text);
        if (!parsed) return fail(parsed.error());
        number = *parsed;
    }
    return Endpoint{address->to_string(), number};
}

AddressScope scope_of(const std::string& ip) {
    const auto parsed = to_address(ip.substr(0, ip.find('%')));
    if (!parsed) return AddressScope::Other;
    auto address = *parsed;
    if (address.is_v6() && address.to_v6().is_v4_mapped()) {
        address = asio::ip::make_address_v4(asio::ip::v4_mapped, address.to_v6());
    }
    // A connection to the unspecified address goes to loopback.
    if (address.is_loopback() || address.is_unspecified()) return AddressScope::Loopback;
    constexpr std::uint32_t kLinkLocal = 0xA9FE;  // 169.254.0.0/16
    // Amazon's metadata service has an IPv6 address that is not link-local.
    const bool is_link_local =
        address.is_v4() ? address.to_v4().to_uint() >> 16U == kLinkLocal
                        : address.to_v6().is_link_local() || address.to_string() == "fd00:ec2::254";
    return is_link_local ? AddressScope::LinkLocal : AddressScope::Other;
}

bool is_private(asio::ip::address address) {
    if (address.is_v6() && address.to_v6().is_v4_mapped()) {
        address = asio::ip::make_address_v4(asio::ip::v4_mapped, address.to_v6());
    }
    if (address.is_loopback()) return true;
    if (address.is_v6()) {
        return address.to_v6().is_link_local() || (address.to_v6().to_bytes()[0] & 0xFEU) == 0xFCU;
    }
    const std::uint32_t value = address.to_v4().to_uint();
    const auto is_in = [value](std::uint32_t base, unsigned prefix) {
        return (value ^ base) >> (32U - prefix) == 0;
    };
    return is_in(0x0A000000, 8) || is_in(0xAC100000, 12) || is_in(0xC0A80000, 16) ||
           is_in(0x64400000, 10) || is_in(0xA9FE0000, 16);
}

std::string host_of_url(const std::string& url) {
    if (url.find("://") == std::string::npos) return {};
    auto host = lower(url.substr(url.find("://") + 3));
    host.resize(std::min(host.find_first_of("/?#"), host.size()));
    if (const auto at = host.rfind('@'); at != std::string::npos) host.erase(0, at + 1);
    if (host.starts_with('[')) return host.substr(1, host.find(']') - 1);
    host.resize(std::min(host.find(':'), host.size()));
    return host == "localhost" ? "127.0.0.1" : host;
}

}  // namespace shoal::host
