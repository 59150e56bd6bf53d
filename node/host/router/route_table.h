// All that can be asked of a node, each method and path one row.
//
// From this table follow who is answered (routes.cpp), `GET /v1/openapi.json` and the table in
// docs/reference/api.md. A new route is one row and its function; tests/process/test_routes.py then
// wants an example of it.
#pragma once

#include "node/host/router/call.h"

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace shoal::host {

// Whom a route answers, and where.
enum class Who : std::uint8_t {
    Everybody,  // also by a node that is in no cluster
    Member,     // by a node in a cluster
    Holder,     // by a node in a cluster that runs containers, and so holds images
    NoNode,     // also by a node that is in no cluster, but no other node
    Socket,     // on the UNIX socket alone
};

[[nodiscard]] const char* to_string(Who who);

// What goes in and out is written as schema.h says.
struct Route {
    const char* method;
    const char* path;  // {name} stands for any text, slashes included
    Who who;
    const char* query;   // what the query may say
    const char* body;    // empty: the body counts for nothing
    const char* answer;  // of each status below 300; or what the connection goes on as
    const char* help;
    void (*answer_it)(const Call& call);
};

// A name for members that several routes have, or that stand within others.
struct Shape {
    const char* name;
    const char* members;
};

[[nodiscard]] std::span<const Route> all_routes();
[[nodiscard]] std::span<const Shape> all_shapes();

struct FoundRoute {
    const Route* route = nullptr;  // null: nothing has that path
    bool has_method = false;       // false: only other methods are possible on it
    std::string name{};
};

// The first row that fits counts.
[[nodiscard]] FoundRoute find_route(std::string_view method, std::string_view path);

}  // namespace shoal::host
