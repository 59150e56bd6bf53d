// What each door demands of a request before its body is read.
//
// A loopback port is open to every program of the host and, through its browser, to every page its
// user visits. A page cannot choose the Host of the request it makes the browser send (a name
// rebound to 127.0.0.1 shows there) nor forge the Origin, and it does not have the token.
#pragma once

#include "node/platform/http/parser.h"
#include "node/platform/sys/secret.h"

#include <asio/ip/address.hpp>

#include <functional>
#include <memory>
#include <optional>
#include <string_view>

namespace shoal::host::http {

// Returns true if the text is a valid access token.
using TokenCheck = std::function<bool(std::string_view token)>;

struct TcpDoor {
    std::shared_ptr<const Secret> token{};  // null: a face, which asks for none
    asio::ip::address served{};             // the address the caller has connected to
    TokenCheck is_access_token{};           // empty: only `token` is accepted
};

// The files of the web page, and its login, need no token.
[[nodiscard]] bool is_page_request(const Request& head);
[[nodiscard]] bool is_login_request(const Request& head);

// Host, Origin, token, in this order.
[[nodiscard]] std::optional<Refusal> admit(const Request& head, const TcpDoor& door);

// Moves the credentials from the headers into the fields of the request, whose peer must be set. A
// compatible API also takes a token from X-Consul-Token, or as the password of Basic.
void take_credentials(Request& request, const Secret* api_token, bool is_compatible_api);

// At a face, which asks nobody who he is: pages of the web are turned away where they say that they
// are one.
[[nodiscard]] std::optional<Refusal> check_face(const Request& head);

// At every other door: a body is JSON or plain bytes and says so. A page can send neither without
// asking first, and the answer to that is no.
[[nodiscard]] std::optional<Refusal> check_content(const Request& head);

}  // namespace shoal::host::http
