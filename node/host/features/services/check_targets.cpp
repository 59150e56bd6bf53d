#include "node/host/features/services/check_targets.h"

#include "node/api/quantities.h"
#include "node/base/ascii.h"
#include "node/host/http/text.h"
#include "node/host/sys/address.h"

#include <algorithm>
#include <cstdint>
#include <string_view>

namespace shoal::host {
namespace {

enum class AddressScope : std::uint8_t { Other, Loopback, LinkLocal };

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

// The host of a check as it is written, with "localhost" as an address. Empty: it has none.
std::string written_host(const catalog::Check& check) {
    const auto url = url_of(check).value_or("");
    if (url.find("://") == std::string::npos) return {};
    auto host = lower(url.substr(url.find("://") + 3));
    host.resize(std::min(host.find_first_of("/?#"), host.size()));
    if (const auto at = host.rfind('@'); at != std::string::npos) host.erase(0, at + 1);
    if (host.starts_with('[')) return host.substr(1, host.find(']') - 1);
    host.resize(std::min(host.find(':'), host.size()));
    return host == "localhost" ? "127.0.0.1" : host;
}

}  // namespace

std::string why_forbidden(const std::string& ip, bool no_loopback) {
    const auto scope = scope_of(ip);
    if (scope == AddressScope::LinkLocal) return "checks do not connect to link-local addresses";
    if (scope == AddressScope::Loopback && no_loopback) {
        return "only a check that was registered from the node's own host connects to loopback";
    }
    return {};
}

Result<std::string> url_of(const catalog::Check& check) {
    if (check.kind == catalog::Check::Kind::Http) return check.target;
    if (check.kind != catalog::Check::Kind::Tcp) return std::string{};
    const auto& target = check.target;
    const auto colon = target.rfind(':');
    if (colon == std::string::npos || !parse_number<std::uint16_t>(target.substr(colon + 1))) {
        return fail(Errc::Malformed, "expected HOST:PORT");
    }
    // Go's programs mean their own host by ":8080".
    return (check.protocol == "tls" ? "https://" : "http://") +
           (colon == 0 ? "localhost" + target : target);
}

Result<void> validate_targets(const catalog::Registration& what) {
    for (const auto& check : what.checks()) {
        const auto url = url_of(check);
        const auto why =
            url ? why_forbidden(written_host(check), check.no_loopback) : url.error().detail;
        if (!why.empty()) return fail(Errc::Malformed, "check of '" + check.target + "': " + why);
    }
    return {};
}

bool checks_loopback(const catalog::Registration& what) {
    const auto checks = what.checks();
    return std::any_of(checks.begin(), checks.end(), [](const catalog::Check& check) {
        return scope_of(written_host(check)) == AddressScope::Loopback;
    });
}

void forbid_loopback(catalog::Check& check) {
    check.no_loopback =
        check.kind == catalog::Check::Kind::Http || check.kind == catalog::Check::Kind::Tcp;
}

void forbid_loopback(catalog::Registration& what) {
    forbid_loopback(what.check);
    for (auto& check : what.more_checks) {
        forbid_loopback(check);
    }
}

}  // namespace shoal::host
