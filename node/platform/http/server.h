// The HTTP/1.1 server of the API: on a UNIX socket, on a TCP port, and over relays from other
// nodes.
//
// Runs wholly on the thread of the io_context. What reaches the handler is a whole request of a
// caller who may ask; everything else is answered here, with the error body of
// docs/reference/api.md. The handler gets a function to answer with, which may be called later, on
// the loop's thread; a second call does nothing, and dropping it unused answers 503.
//
// Everything a caller can make grow is bounded by HttpLimits. Destroying it closes everything and
// calls nothing.
#pragma once

#include "node/base/endpoint.h"
#include "node/base/result.h"
#include "node/platform/http/connection.h"
#include "node/platform/sys/pipe.h"

#include <asio/io_context.hpp>

#include <memory>
#include <string>
#include <string_view>

namespace shoal::host::http {

class HttpServer {
public:
    HttpServer(asio::io_context& loop, const HttpLimits& limits, Handler handler);
    ~HttpServer();
    HttpServer(const HttpServer&) = delete;
    HttpServer& operator=(const HttpServer&) = delete;

    // Mode 0660, group `shoal` if there is one. Conflict: another process listens there.
    [[nodiscard]] Result<void> listen_unix(const std::string& path);

    // For the gateway, which names each client in the header X-Real-IP. Only access tokens are
    // accepted here.
    [[nodiscard]] Result<void> listen_proxied(const std::string& path);

    // Returns where it listens, with the real port. Refused: an empty token; Malformed: an address
    // that is not a literal one; Conflict: the port is in use.
    [[nodiscard]] Result<Endpoint> listen_tcp(const Endpoint& at, std::string_view bearer_token);

    // From now on listen_tcp() accepts only this token, also on connections that are open.
    void replace_token(std::string_view bearer_token);

    // Makes listen_tcp() also accept these tokens. The handler must apply their rights.
    void accept_access_tokens(TokenCheck check);

    // To everybody who can connect. Where it listens; Conflict: the port is in use.
    [[nodiscard]] Result<Endpoint> listen_open(const Endpoint& at);

    // The same over a pipe another node has opened; `from` as the transport has proved it.
    void serve(std::shared_ptr<Pipe> pipe, const NodeId& from);

    // Serves a browser's connection, which `shoal ui` has passed on. Only access tokens are
    // accepted.
    void serve_browser(std::shared_ptr<Pipe> pipe);

    // The observer is told of each request that is refused because of its headers.
    void on_refusal(RefusalObserver observer);

    // Open ones, with those being turned away.
    [[nodiscard]] std::size_t connections() const;

    [[nodiscard]] const HttpCounters& counters() const;

private:
    class Impl;
    std::shared_ptr<Impl> impl_;
};

}  // namespace shoal::host::http
