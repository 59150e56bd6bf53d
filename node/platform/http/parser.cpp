#include "node/platform/http/parser.h"

#include "node/platform/http/text.h"

#include <utility>

namespace shoal::host::http {
namespace {

std::optional<Refusal> malformed(std::string message) {
    return Refusal{400, "malformed", std::move(message), {}};
}

const std::string* find(const Fields& fields, const std::string& name) {
    const auto at = fields.find(name);
    return at == fields.end() ? nullptr : &at->second;
}

// RFC 9112 sections 2.3, 3.2 and 6.1.
std::optional<Refusal> check_framing(const Head& head) {
    if (head.major != 1) {
        return Refusal{505, "unsupported", "this is not HTTP/1.1", {}};
    }
    const auto* host = find(head.headers, "host");
    if (host == nullptr && head.minor > 0) return malformed("there is no Host header");
    // Two of them were joined by a comma, which no name of a host holds.
    if (host != nullptr && host->find_first_of(", \t") != std::string::npos) {
        return malformed("the Host header is not a single host name");
    }
    const auto* coding = find(head.headers, "transfer-encoding");
    if (coding != nullptr && (lower(*coding) != "chunked" || head.minor == 0)) {
        return malformed("the only supported transfer coding is 'chunked', in HTTP/1.1");
    }
    return std::nullopt;
}

// Reduces "http://HOST/PATH" to its path, and returns HOST (RFC 9112 section 3.2.2). Any other
// target stays as it is.
std::string take_authority(std::string& target) {
    const auto scheme = lower(target.substr(0, 8));
    if (!scheme.starts_with("http://") && scheme != "https://") return {};
    const auto begin = target.find("//") + 2;
    const auto end = target.find_first_of("/?#", begin);
    auto authority = target.substr(begin, end - begin);
    if (authority.empty() || authority.find_first_of("@,") != std::string::npos) return {};
    target.erase(0, end);
    if (!target.starts_with('/')) target.insert(target.begin(), '/');
    return authority;
}

}  // namespace

Parsed RequestParser::next() {
    const auto parsed = message_.next();
    if (parsed == Parsed::Head) {
        if (auto refusal = check_head()) return message_.refuse(std::move(*refusal));
    }
    if (parsed == Parsed::Whole) request_.body = message_.take_body();
    return parsed;
}

Request RequestParser::take() {
    return std::exchange(request_, {});
}

std::optional<Refusal> RequestParser::check_head() {
    const auto& head = message_.head();
    if (auto refusal = check_framing(head)) return refusal;
    const auto* expect = head.minor > 0 ? find(head.headers, "expect") : nullptr;
    if (expect != nullptr && lower(*expect) != "100-continue") {
        return Refusal{417, "unsupported", "the only supported Expect value is '100-continue'", {}};
    }
    auto path = head.target;
    const auto authority = take_authority(path);
    auto target = parse_target(path, repeated_);
    if (!target) return malformed(target.error().detail);
    wants_continue_ = expect != nullptr && head.has_body();
    request_ = {head.method, std::move(target->path), std::move(target->query), head.headers, {},
                {}};
    if (!authority.empty()) request_.headers["host"] = authority;
    return std::nullopt;
}

}  // namespace shoal::host::http
