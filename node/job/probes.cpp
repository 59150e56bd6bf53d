#include "node/job/probes.h"

#include "node/base/ascii.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

namespace shoal::job {
namespace {

using CheckKind = HealthCheck::Kind;

constexpr std::size_t kProbeHeadersMax = 32;

bool is_visible(char c) {
    return c > ' ' && c < '\x7f';
}

Result<ProbeHeader> parse_probe_header(const std::string& line) {
    const auto colon = line.find(':');
    const auto is_control = [](char c) { return (c >= '\0' && c < ' ') || c == '\x7f'; };
    const auto name = line.substr(0, colon);
    if (colon == std::string::npos || name.empty() || !std::ranges::all_of(name, is_visible) ||
        std::ranges::any_of(line, is_control)) {
        return fail(Errc::Malformed, "a header must be NAME: VALUE, without control characters");
    }
    const auto value = std::min(line.find_first_not_of(' ', colon + 1), line.size());
    return ProbeHeader{name, line.substr(value)};
}

Result<ProbeRequest> with_path_and_headers(ProbeRequest request, std::string_view path,
                                           const std::vector<std::string>& test) {
    if (!std::ranges::all_of(path, is_visible)) {
        return fail(Errc::Malformed, "the path must be percent-encoded ASCII without spaces");
    }
    if (test.size() > kProbeHeadersMax + 1) return fail(Errc::TooLarge, "more than 32 headers");
    request.path = path.empty() ? "/" : path;
    for (std::size_t i = 1; i < test.size(); ++i) {
        auto header = parse_probe_header(test[i]);
        if (!header) return fail(header.error());
        request.headers.push_back(std::move(*header));
    }
    return request;
}

bool is_http_check(const HealthCheck& check) {
    return check.kind == CheckKind::Http || check.kind == CheckKind::Https;
}

// Returns the invalid field of the probe and what it expects, or an empty string.
std::string probe_fault(const Probe& probe) {
    const HealthCheck& check = probe.check;
    if (uses_network(check)) {
        const auto request = parse_probe_request(check);
        if (!request) return "test: " + request.error().detail;
    } else if (!asks(check)) {
        return "test: expected CMD, CMD-SHELL, HTTP, HTTPS, TCP or GRPC, and its arguments";
    } else if (const auto good = validate({.kind = check.kind, .test = check.test}); !good) {
        return "test: " + field_and_problem(good.error()).second;
    }
    if (check.interval_ms < kCheckEveryMin || check.interval_ms > kCheckSpanMax) {
        return "interval_ms: expected 100ms to 24h";
    }
    if (check.timeout_ms == 0 || check.timeout_ms > kCheckSpanMax) {
        return "timeout_ms: expected 1ms to 24h";
    }
    if (check.retries == 0 || check.retries > kCheckRetriesMax)
        return "retries: expected 1 to 1000";
    if (probe.delay_ms > kCheckSpanMax) return "delay_ms: expected at most 24h";
    const auto most = probe.type == ProbeType::Readiness ? kCheckRetriesMax : 1;
    if (probe.successes == 0 || probe.successes > most) {
        return "successes: expected 1 to 1000 for a readiness probe, and 1 for any other";
    }
    return {};
}

}  // namespace

Result<ProbeRequest> parse_probe_request(const HealthCheck& check) {
    const bool is_http = is_http_check(check);
    const auto target = check.test.empty() ? std::string_view{} : std::string_view{check.test[0]};
    const auto digits = is_http ? target.substr(0, target.find('/')) : target;
    const auto port = parse_number<std::uint16_t>(digits);
    if (!port || *port == 0) {
        return fail(Errc::Malformed, is_http ? "expected PORT[/PATH], such as 8080/healthz"
                                             : "expected a port from 1 to 65535");
    }
    ProbeRequest request{.port = *port};
    if (is_http) return with_path_and_headers(request, target.substr(digits.size()), check.test);
    if (check.test.size() > (check.kind == CheckKind::Grpc ? 2U : 1U)) {
        return fail(Errc::Malformed, "TCP takes only a port, and GRPC a port and a service");
    }
    if (check.test.size() > 1) request.path = check.test[1];
    return request;
}

Result<void> validate(const std::vector<Probe>& probes) {
    std::set<std::pair<std::string, ProbeType>> seen;
    for (const Probe& probe : probes) {
        const auto where = "probes[" + std::to_string(seen.size()) + "].";
        if (const auto fault = probe_fault(probe); !fault.empty()) {
            return fail(Errc::Malformed, where + fault);
        }
        if (probe.check.follow_redirects && !is_http_check(probe.check)) {
            return fail(Errc::Malformed, where + "follow_redirects: it requires HTTP or HTTPS");
        }
        if (!seen.emplace(probe.container, probe.type).second) {
            return fail(Errc::Malformed, where + "type: the container has such a probe already");
        }
    }
    return {};
}

std::size_t text_size(const std::vector<Probe>& probes) {
    std::size_t out = 0;
    for (const Probe& probe : probes) {
        out += probe.container.size() + join(probe.check.test, " ").size();
    }
    return out;
}

}  // namespace shoal::job
