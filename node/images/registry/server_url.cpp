#include "node/images/registry/server_url.h"

#include "node/api/values.h"
#include "node/base/ascii.h"
#include "node/platform/http/text.h"

#include <algorithm>
#include <utility>

namespace shoal::host::registry {
namespace {

constexpr std::string_view kLettersAndDigits =
    "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";

bool only(std::string_view text, std::string_view marks) {
    return std::all_of(text.begin(), text.end(), [&](char c) {
        return kLettersAndDigits.find(c) != std::string_view::npos ||
               marks.find(c) != std::string_view::npos;
    });
}

// Without "" and "." between its slashes.
std::string clean(std::string_view path) {
    std::string out;
    while (!path.empty()) {
        const auto part = path.substr(0, path.find('/'));
        path.remove_prefix(std::min(part.size() + 1, path.size()));
        if (!part.empty() && part != ".") out += "/" + std::string{part};
    }
    return out;
}

}  // namespace

Result<Endpoint> parse_server(std::string_view text, bool as_it_is) {
    Endpoint out;
    auto rest = text;
    if (const auto scheme = text.find("://"); scheme != std::string_view::npos) {
        out.scheme = lower(text.substr(0, scheme));
        rest = text.substr(scheme + 3);
    }
    const auto slash = std::min(rest.find('/'), rest.size());
    const auto path = rest.substr(slash);
    out.host = rest.substr(0, slash);
    if ((out.scheme != "https" && out.scheme != "http") || !is_host(out.host) ||
        !only(path, "/._-~%+:@") || path.find("..") != std::string_view::npos) {
        return fail(Errc::Malformed,
                    "'" + std::string{text} +
                        "' is not a valid registry address; expected https://HOST[:PORT][/PATH]");
    }
    out.path = clean(path);
    if (!as_it_is && !out.path.ends_with("/v2")) out.path += "/v2";
    return out;
}

std::optional<std::chrono::milliseconds> parse_duration(std::string_view text) {
    const auto duration = api::parse_duration(text);
    return duration && *duration <= std::chrono::hours{24} ? duration : std::nullopt;
}

bool is_host(std::string_view text) {
    constexpr std::size_t kLongest = 255;
    return !text.empty() && text.size() <= kLongest && text.front() != '.' && text.front() != '-' &&
           only(text, ".-_:[]");
}

std::string_view port_of(std::string_view host) {
    const auto colon = host.rfind(':');
    if (colon == std::string_view::npos || host.find(']', colon) != std::string_view::npos)
        return {};
    return host.substr(colon + 1);
}

bool is_loopback(std::string_view host) {
    const auto port = port_of(host);
    if (!port.empty()) host.remove_suffix(port.size() + 1);
    return host == "localhost" || host == "[::1]" ||
           (host.starts_with("127.") &&
            host.find_first_not_of("0123456789.") == std::string_view::npos);
}

}  // namespace shoal::host::registry
