// The routes of the API: each joins an endpoint of node/api/endpoints to its handler. The features
// contribute them. `GET /v1/openapi.json` is generated from the table.
#pragma once

#include "node/api/fields/schema.h"
#include "node/host/router/typed_call.h"

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::host {

// Returns a schema, and adds the named schemas that it refers to to `named`.
using Describe = nlohmann::json (*)(nlohmann::json& named);

[[nodiscard]] nlohmann::json list_schema(nlohmann::json item);
[[nodiscard]] nlohmann::json either_schema(nlohmann::json first, nlohmann::json second);

template <class T>
struct SchemaOf {
    static nlohmann::json describe(nlohmann::json& named) {
        T sample;
        return api::schema_of(api::table_of(sample), named);
    }
};

template <class T>
struct SchemaOf<std::vector<T>> {
    static nlohmann::json describe(nlohmann::json& named) {
        return list_schema(SchemaOf<T>::describe(named));
    }
};

template <class First, class Second>
struct SchemaOf<api::OneOf<First, Second>> {
    static nlohmann::json describe(nlohmann::json& named) {
        return either_schema(SchemaOf<First>::describe(named), SchemaOf<Second>::describe(named));
    }
};

template <>
struct SchemaOf<api::Octets> {
    static nlohmann::json describe(nlohmann::json& named);
};

struct QueryParameter {
    std::string_view name{};
    bool is_for_nodes = false;
    nlohmann::json schema{};
};

[[nodiscard]] std::vector<QueryParameter> describe_query(const api::Table& table);

template <class Query>
[[nodiscard]] const std::vector<QueryParameter>& query_parameters() {
    Query sample;
    static const auto kParameters = describe_query(api::table_of(sample));
    return kParameters;
}

struct Route {
    const api::Operation* operation;
    const std::vector<QueryParameter>& (*query)();
    Describe body;  // null if the endpoint ignores a body
    Describe response;
    bool takes_json;
    void (*handle)(Call&& call);
};

// `kHandler` takes a `const CallOf<kEndpoint>&`.
template <const auto& kEndpoint, auto kHandler>
constexpr Route route() {
    using Declared = std::remove_cvref_t<decltype(kEndpoint)>;
    using Body = typename Declared::Body;
    constexpr bool kHasBody = !std::is_same_v<Body, api::None>;
    return {.operation = &kEndpoint,
            .query = query_parameters<typename Declared::Query>,
            .body = kHasBody ? SchemaOf<Body>::describe : nullptr,
            .response = SchemaOf<typename Declared::Response>::describe,
            .takes_json = kHasBody && !std::is_same_v<Body, api::Octets>,
            .handle = [](Call&& call) { kHandler(TypedCall<Declared>{std::move(call)}); }};
}

struct FoundRoute {
    const Route* route = nullptr;  // null: nothing has that path
    bool has_method = false;       // false: only other methods are possible on it
    std::string name{};
};

class RouteTable {
public:
    void add(std::span<const Route> routes);

    [[nodiscard]] const std::vector<Route>& routes() const { return routes_; }

    // The first row that fits counts.
    [[nodiscard]] FoundRoute find(std::string_view method, std::string_view path) const;

private:
    std::vector<Route> routes_;
};

}  // namespace shoal::host
