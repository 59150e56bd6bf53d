// The routes of the API, one row for each method and path. The features contribute the rows.
//
// The table decides who gets an answer (routes.cpp), and `GET /v1/openapi.json` and the table in
// docs/reference/api.md are generated from it. tests/process/test_routes.py tries each row.
#pragma once

#include "node/host/router/call.h"

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::host {

// Whom a route answers, and where.
enum class Who : std::uint8_t {
    Everybody,  // also by a node that is in no cluster
    Member,     // by a node in a cluster
    Holder,     // by a node in a cluster that runs containers, and so holds images
    NoNode,     // also by a node that is in no cluster, but no other node
    Socket,     // on the UNIX socket alone
    Peer,       // by a node in a cluster, and only to the agent of another one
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
    bool is_heartbeat = false;  // if so, it is logged at debug level unless it changes something
};

// A name for members that several routes have, or that stand within others.
struct Shape {
    const char* name;
    const char* members;
};

// The query parameters of a write to the cluster state, and of one that may create its object.
inline constexpr const char* kOfWrite = "acks:number submission:text";
inline constexpr const char* kOfNewWrite = "acks:number submission:text if_absent:number";

struct FoundRoute {
    const Route* route = nullptr;  // null: nothing has that path
    bool has_method = false;       // false: only other methods are possible on it
    std::string name{};
};

class RouteTable {
public:
    // Starts with the shapes that all features share.
    RouteTable();

    void add(std::span<const Route> routes, std::span<const Shape> shapes);

    [[nodiscard]] const std::vector<Route>& routes() const { return routes_; }

    [[nodiscard]] const std::vector<Shape>& shapes() const { return shapes_; }

    // The first row that fits counts.
    [[nodiscard]] FoundRoute find(std::string_view method, std::string_view path) const;

private:
    std::vector<Route> routes_;
    std::vector<Shape> shapes_;
};

}  // namespace shoal::host
