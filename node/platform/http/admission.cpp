#include "node/platform/http/admission.h"

#include "node/api/access_token.h"
#include "node/api/content.h"
#include "node/api/endpoints/ui.h"
#include "node/platform/http/text.h"
#include "node/platform/sys/address.h"

#include <algorithm>
#include <array>
#include <string>
#include <variant>

namespace shoal::host::http {
namespace {

std::string_view value_of(const Fields& headers, const std::string& name) {
    const auto at = headers.find(name);
    return at == headers.end() ? std::string_view{} : std::string_view{at->second};
}

std::string_view without_port(std::string_view host) {
    const auto colon = host.rfind(':');
    if (colon == std::string_view::npos) return host;
    const auto port = host.substr(colon + 1);
    const bool digits =
        std::all_of(port.begin(), port.end(), [](char c) { return c >= '0' && c <= '9'; });
    return digits ? host.substr(0, colon) : host;
}

bool host_is_ours(std::string_view host, const asio::ip::address& served) {
    if (lower(without_port(host)) == "localhost") return true;
    const auto named = parse_endpoint(host, 80);
    if (!named) return false;
    const auto address = to_address(named->ip);
    return address && (address->is_loopback() || named->ip == to_endpoint(served, 80).ip);
}

// Returns an empty string if the header has another scheme.
std::string_view credentials_of(std::string_view authorization, std::string_view scheme) {
    if (lower(authorization.substr(0, scheme.size())) != scheme) return {};
    return trim(authorization.substr(scheme.size()));
}

std::string basic_password_of(std::string_view authorization) {
    const auto pair = api::from_base64(credentials_of(authorization, "basic ")).value_or("");
    const auto colon = pair.find(':');
    return colon == std::string::npos ? std::string{} : pair.substr(colon + 1);
}

bool token_is_right(std::string_view bearer, const Secret& token) {
    auto shown = to_bytes(bearer);
    // The length is compared first: how long a token is, is no secret.
    const bool right =
        !shown.empty() && shown.size() == token.size() && token.same_as(ByteView{shown});
    wipe(shown);
    return right;
}

// A browser cannot set a header on a WebSocket, so it offers the token as a subprotocol.
std::optional<std::string> authorization_of(const Fields& headers) {
    if (headers.contains("authorization")) return headers.at("authorization");
    for (const auto offer : split(value_of(headers, "sec-websocket-protocol"), ',')) {
        if (trim(offer).starts_with(api::kAccessTokenPrefix))
            return "Bearer " + std::string{trim(offer)};
    }
    return std::nullopt;
}

// A proxy replaces the Host. A page of another origin cannot set X-Forwarded-Host.
bool has_own_origin(const Request& head) {
    const auto origin = lower(value_of(head.headers, "origin"));
    return std::ranges::any_of(std::array{"host", "x-forwarded-host"}, [&](const char* name) {
        const auto host = lower(value_of(head.headers, name));
        return !host.empty() && (origin == "http://" + host || origin == "https://" + host);
    });
}

bool has_small_body(const Request& head) {
    return parse_number(value_of(head.headers, "content-length")).value_or(1025) <= 1024 &&
           !head.headers.contains("transfer-encoding");
}

}  // namespace

bool is_page_request(const Request& head) {
    const bool has_body =
        head.headers.contains("content-length") || head.headers.contains("transfer-encoding");
    return (head.method == "GET" || head.method == "HEAD") && !has_body &&
           (head.path == "/" || head.path == "/ui" || head.path.starts_with("/ui/"));
}

bool is_login_request(const Request& head) {
    return head.method == api::kRedeemCode.method && head.path == api::kRedeemCode.path;
}

std::optional<Refusal> admit(const Request& head, const TcpDoor& door) {
    const auto host = value_of(head.headers, "host");
    // Clients of a face also use names such as "consul", which no web site can have.
    const bool is_local_name = !door.token && host.find('.') == std::string_view::npos;
    if (!is_local_name && !host_is_ours(host, door.served)) {
        return Refusal{403, "forbidden", "the Host header does not match this host",
                       "use localhost, a loopback address or the address that the API listens on"};
    }
    if (!door.token) return check_face(head);
    if (head.headers.contains("origin") && !has_own_origin(head)) return check_face(head);
    if (is_page_request(head) || (is_login_request(head) && has_small_body(head)))
        return std::nullopt;
    const auto authorization = authorization_of(head.headers).value_or("");
    const auto bearer = credentials_of(authorization, "bearer ");
    if (token_is_right(bearer, *door.token)) return std::nullopt;
    if (door.is_access_token && door.is_access_token(bearer)) return std::nullopt;
    if (bearer.empty()) {
        return Refusal{401, "unauthorized", "the bearer token is missing",
                       "SHOAL_API_TOKEN is unset; set it to a token from "
                       "'shoal access add'"};
    }
    return Refusal{401, "unauthorized", "the bearer token is wrong or expired",
                   "set SHOAL_API_TOKEN to a token from 'shoal access add'; on a node, "
                   "'shoal access ls' shows which have expired"};
}

void take_credentials(Request& request, const Secret* api_token, bool is_compatible_api) {
    if (const auto header = authorization_of(request.headers)) {
        request.headers.erase("authorization");
        request.headers.erase("sec-websocket-protocol");
        const auto bearer = credentials_of(*header, "bearer ");
        request.has_api_token = api_token != nullptr && token_is_right(bearer, *api_token);
        request.token = request.has_api_token ? std::string{} : std::string{bearer};
        if (is_compatible_api && bearer.empty()) request.token = basic_password_of(*header);
    }
    const auto consul_token = request.headers.extract("x-consul-token");
    if (is_compatible_api && consul_token && !consul_token.mapped().empty()) {
        request.token = consul_token.mapped();
    }
    const auto caller = request.headers.extract("shoal-caller");
    if (caller && std::holds_alternative<RelayPeer>(request.peer)) request.caller = caller.mapped();
}

std::optional<Refusal> check_face(const Request& head) {
    if (!head.headers.contains("origin")) return std::nullopt;
    return Refusal{403, "forbidden", "requests from web pages are not allowed", {}};
}

std::optional<Refusal> check_content(const Request& head) {
    const auto said = value_of(head.headers, "content-type");
    const auto type = lower(trim(said.substr(0, said.find(';'))));
    if (type == "application/json" || type == "application/octet-stream") return std::nullopt;
    return Refusal{415, "unsupported", "the Content-Type of the body is not supported",
                   "send it with Content-Type: application/json, or application/octet-stream"};
}

}  // namespace shoal::host::http
