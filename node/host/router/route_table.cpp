#include "node/host/router/route_table.h"

#include "node/access/policy.h"
#include "node/api/responses/codec.h"

#include <array>

namespace shoal::host {
namespace {

// clang-format off

constexpr auto kCommonShapes = std::to_array<Shape>({
    {"Error", "error:Trouble"},
    {"Trouble", "code:text message:text hint?:text cause?:text field?:text"},
    {"Written", "generation:number acked:number wanted:number missing:[text] submission:text"},
});

// clang-format on

}  // namespace

const char* to_string(Who who) {
    switch (who) {
        case Who::Everybody:
            return "everybody";
        case Who::Member:
            return "in a cluster";
        case Who::Holder:
            return "in a cluster, where containers run";
        case Who::Peer:
            return "nodes only";
        case Who::NoNode:
            return "not from another node";
        case Who::Socket:
            return "on the UNIX socket alone";
    }
    return "";
}

RouteTable::RouteTable() {
    add({}, kCommonShapes);
    for (const auto& [name, fields] : api::response_shapes()) {
        shapes_.push_back({name.c_str(), fields.c_str()});
    }
}

void RouteTable::add(std::span<const Route> routes, std::span<const Shape> shapes) {
    routes_.insert(routes_.end(), routes.begin(), routes.end());
    shapes_.insert(shapes_.end(), shapes.begin(), shapes.end());
}

FoundRoute RouteTable::find(std::string_view method, std::string_view path) const {
    FoundRoute out;
    for (const auto& route : routes_) {
        auto name = access::match_path(path, route.path);
        if (!name) continue;
        if (route.method == method) return {&route, true, std::move(*name)};
        if (out.route == nullptr) out.route = &route;
    }
    return out;
}

}  // namespace shoal::host
