#include "node/host/router/route_table.h"

#include "node/access/policy.h"

#include <utility>

namespace shoal::host {

using nlohmann::json;

json list_schema(json item) {
    return {{"type", "array"}, {"items", std::move(item)}};
}

json either_schema(json first, json second) {
    return {{"anyOf", json::array({std::move(first), std::move(second)})}};
}

json SchemaOf<api::Octets>::describe(json& /*named*/) {
    return {{"type", "string"}, {"format", "binary"}};
}

std::vector<QueryParameter> describe_query(const api::Table& table) {
    std::vector<QueryParameter> out;
    json named;
    for (const api::Row& row : api::flat_rows(table)) {
        if (!row.description.is_described) continue;
        out.push_back({row.name, row.description.is_for_nodes, api::schema_of(row, named)});
    }
    return out;
}

void RouteTable::add(std::span<const Route> routes) {
    routes_.insert(routes_.end(), routes.begin(), routes.end());
}

FoundRoute RouteTable::find(std::string_view method, std::string_view path) const {
    FoundRoute out;
    for (const auto& route : routes_) {
        auto name = access::match_path(path, route.operation->path);
        if (!name) continue;
        if (route.operation->method == method) return {&route, true, std::move(*name)};
        if (out.route == nullptr) out.route = &route;
    }
    return out;
}

}  // namespace shoal::host
