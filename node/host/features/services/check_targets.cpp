#include "node/host/features/services/check_targets.h"

#include "node/api/quantities.h"
#include "node/base/ascii.h"
#include "node/platform/http/text.h"
#include "node/platform/sys/address.h"

#include <algorithm>
#include <cstdint>
#include <string_view>

namespace shoal::host {
namespace {

// Empty if the check has no host.
std::string written_host(const catalog::Check& check) {
    return host_of_url(url_of(check).value_or(""));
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
