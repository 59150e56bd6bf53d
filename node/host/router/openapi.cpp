#include "node/host/router/openapi.h"

#include "node/api/exec_frame.h"
#include "node/api/ui_protocol.h"
#include "node/base/ascii.h"
#include "node/base/version.h"
#include "node/host/router/job_schema.h"
#include "node/host/router/schema.h"
#include "node/platform/http/upgrade.h"

#include <string>
#include <string_view>
#include <utility>

namespace shoal::host {
namespace {

using nlohmann::json;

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
    const std::string_view path = route.path;
    if (const auto open = path.find('{'); open != std::string_view::npos) {
        out.push_back({{"name", path.substr(open + 1, path.find('}') - open - 1)},
                       {"in", "path"},
                       {"required", true},
                       {"schema", schema_of_type("text")}});
    }
    for (const auto& asked : parse_members(route.query)) {
        json one{{"name", asked.name}, {"in", "query"}, {"schema", schema_of_type(asked.type)}};
        if (asked.for_nodes) one["description"] = "only for other nodes of the cluster";
        out.push_back(std::move(one));
    }
    const bool relayed =
        route.who != Who::NoNode && route.who != Who::Socket && route.who != Who::Peer;
    if (relayed) out.push_back({{"$ref", "#/components/parameters/node"}});
    return out;
}

json content_of(std::string_view text) {
    const char* type = text == "bytes" ? "application/octet-stream" : "application/json";
    return {{type, {{"schema", schema_of(text)}}}};
}

json responses_of(const Route& route) {
    json out{{"default", {{"description", "an error"}, {"content", content_of("Error")}}}};
    if (const std::string_view answer = route.answer; switches_protocol(route)) {
        out["101"] = {{"description", "the connection switches to " + std::string{answer}}};
    } else {
        out["2XX"] = {{"description", "the request has succeeded or was accepted"},
                      {"content", content_of(answer)}};
    }
    return out;
}

json describe_route(const Route& route, const std::string& method) {
    json out{{"operationId", operation_id(method, route.path)},
             {"summary", route.help},
             {"tags", json::array({split(route.path, '/').at(2)})},
             {"x-who", to_string(route.who)},
             {"parameters", parameters_of(route)},
             {"responses", responses_of(route)}};
    if (*route.body != '\0') {
        out["requestBody"] = {{"required", true}, {"content", content_of(route.body)}};
    }
    return out;
}

}  // namespace

json named_schemas(const RouteTable& table) {
    json out = job_schemas();
    for (const auto& shape : table.shapes()) {
        out[shape.name] = schema_of(shape.members);
    }
    return out;
}

json view_openapi(const RouteTable& table) {
    json paths = json::object();
    for (const auto& route : table.routes()) {
        const auto method = lower(route.method);
        paths[route.path][method] = describe_route(route, method);
    }
    const json node{{"name", "node"},
                    {"in", "query"},
                    {"description", "the node to which the request is relayed"},
                    {"schema", schema_of_type("text")}};
    return {{"openapi", "3.0.3"},
            {"info", {{"title", "shoal"}, {"version", build_version()}}},
            {"paths", std::move(paths)},
            {"components", {{"parameters", {{"node", node}}}, {"schemas", named_schemas(table)}}}};
}

bool switches_protocol(const Route& route) {
    const std::string_view answer = route.answer;
    return answer == api::kExecProtocol || answer == http::kRoundProtocol ||
           answer == api::kUiProtocol;
}

}  // namespace shoal::host
