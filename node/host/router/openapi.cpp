#include "node/host/router/openapi.h"

#include "node/base/ascii.h"
#include "node/base/version.h"
#include "node/host/router/job_schema.h"

#include <string>
#include <string_view>
#include <utility>

namespace shoal::host {
namespace {

using api::Who;
using nlohmann::json;

const char* describe_who(Who who) {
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

// "get_v1_jobs_name_explain"
std::string operation_id(const std::string& method, std::string_view path) {
    std::string out = method;
    for (const char c : path) {
        if (c == '/') out += '_';
        if (c >= 'a' && c <= 'z') out += c;
        if (c >= '0' && c <= '9') out += c;
    }
    return out;
}

json parameters_of(const Route& route) {
    json out = json::array();
    const std::string_view path = route.operation->path;
    if (const auto open = path.find('{'); open != std::string_view::npos) {
        out.push_back({{"name", path.substr(open + 1, path.find('}') - open - 1)},
                       {"in", "path"},
                       {"required", true},
                       {"schema", {{"type", "string"}}}});
    }
    for (const auto& asked : route.query()) {
        json one{{"name", asked.name}, {"in", "query"}, {"schema", asked.schema}};
        if (asked.is_for_nodes) one["description"] = "only for other nodes of the cluster";
        out.push_back(std::move(one));
    }
    const Who who = route.operation->options.who;
    const bool relayed = who != Who::NoNode && who != Who::Socket && who != Who::Peer;
    if (relayed) out.push_back({{"$ref", "#/components/parameters/node"}});
    return out;
}

json content_of(Describe describe, json& named) {
    auto schema = describe(named);
    const bool is_binary = schema.value("format", "") == "binary";
    const char* type = is_binary ? "application/octet-stream" : "application/json";
    return {{type, {{"schema", std::move(schema)}}}};
}

json responses_of(const Route& route, json& named) {
    json out;
    out["default"] = {{"description", "an error"},
                      {"content", content_of(SchemaOf<api::ErrorResponse>::describe, named)}};
    if (const auto protocol = route.operation->options.protocol; !protocol.empty()) {
        out["101"] = {{"description", "the connection switches to " + std::string{protocol}}};
    } else {
        out["2XX"] = {{"description", "the request has succeeded or was accepted"},
                      {"content", content_of(route.response, named)}};
    }
    return out;
}

json describe_route(const Route& route, const std::string& method, json& named) {
    const api::Operation& operation = *route.operation;
    json out{{"operationId", operation_id(method, operation.path)},
             {"summary", operation.summary},
             {"tags", json::array({split(operation.path, '/').at(2)})},
             {"x-who", describe_who(operation.options.who)},
             {"parameters", parameters_of(route)},
             {"responses", responses_of(route, named)}};
    if (route.body != nullptr) {
        out["requestBody"] = {{"required", true}, {"content", content_of(route.body, named)}};
    }
    return out;
}

}  // namespace

json view_openapi(const RouteTable& table) {
    json named = job_schemas();
    json paths = json::object();
    for (const auto& route : table.routes()) {
        const auto method = lower(route.operation->method);
        paths[route.operation->path][method] = describe_route(route, method, named);
    }
    const json node{{"name", "node"},
                    {"in", "query"},
                    {"description", "the node to which the request is relayed"},
                    {"schema", {{"type", "string"}}}};
    return {{"openapi", "3.0.3"},
            {"info", {{"title", "shoal"}, {"version", build_version()}}},
            {"paths", std::move(paths)},
            {"components", {{"parameters", {{"node", node}}}, {"schemas", std::move(named)}}}};
}

}  // namespace shoal::host
