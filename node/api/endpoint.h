// The declaration of one endpoint of the HTTP API. The router, the access policy, OpenAPI and the
// calls of the command line follow from it. The declarations are in endpoints/.
#pragma once

#include "node/api/fields/table.h"
#include "node/base/permission.h"

namespace shoal::api {

// Which nodes answer an endpoint, and to which callers.
enum class Who : std::uint8_t {
    Everybody,  // also a node that is in no cluster
    Member,     // a node in a cluster
    Holder,     // a node in a cluster that runs containers, and so holds images
    NoNode,     // also a node that is in no cluster, but not to another node
    Socket,     // on the UNIX socket alone
    Peer,       // a node in a cluster, and only to the agent of another node
};

struct EndpointOptions {
    Who who = Who::Member;
    bool is_heartbeat = false;    // it is logged at debug level unless it changes something
    std::string_view protocol{};  // the protocol to which the connection switches, if any
};

// The part of an endpoint that does not depend on its types.
struct Operation {
    constexpr Operation(const char* http_method, const char* pattern, Permission required,
                        const char* help, EndpointOptions more = {})
        : method(http_method), path(pattern), permission(required), summary(help), options(more) {}

    // Returns the path with `name` in the place of its parameter. Nothing is escaped.
    [[nodiscard]] std::string path_for(std::string_view name) const {
        std::string out = path;
        const auto open = out.find('{');
        return open == std::string::npos ? out : out.replace(open, out.find('}') + 1 - open, name);
    }

    const char* method;
    const char* path;  // it may have one parameter, such as {name}, which can contain slashes
    Permission permission;
    const char* summary;
    EndpointOptions options;
};

// The endpoint has no body, no query parameters or no response in JSON.
struct None {};

// A JSON object without declared fields.
struct Empty {};

// A body or a response that is not JSON.
struct Octets {};

// A response whose type depends on the query.
template <class First, class Second>
struct OneOf {};

template <>
inline Table table_of(None& /*value*/) {
    return {};
}

template <>
inline Table table_of(Empty& /*value*/) {
    return {};
}

// Each type is one of the above or a struct with a table. A response may also be a std::vector.
template <class ResponseType, class BodyType = None, class QueryType = None>
struct Endpoint : Operation {
    using Response = ResponseType;
    using Body = BodyType;
    using Query = QueryType;
    using Operation::Operation;
};

}  // namespace shoal::api
