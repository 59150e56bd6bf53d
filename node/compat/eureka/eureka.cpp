#include "node/compat/eureka/eureka.h"

#include "node/base/ascii.h"
#include "node/compat/callers.h"
#include "node/compat/eureka/eureka_changes.h"
#include "node/compat/eureka/eureka_shapes.h"
#include "node/compat/eureka/eureka_writes.h"
#include "node/host/features/services/service_routes.h"
#include "node/host/router/answers.h"
#include "node/platform/http/text.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

namespace shoal::host {
namespace {

using nlohmann::json;

bool wants_json(const FaceCall& call) {
    const auto accept = call.request.headers.find("accept");
    return accept != call.request.headers.end() && accept->second.find("json") != std::string::npos;
}

http::Response shown(bool as_json, const json& document) {
    if (as_json) return {.body = document.dump(-1, ' ', false, json::error_handler_t::replace)};
    return {.content_type = "application/xml", .body = eureka::to_xml(document)};
}

// Removes the first segment from the path, and returns it.
std::string next_segment(std::string_view& path) {
    path.remove_prefix(std::min(path.find_first_not_of('/'), path.size()));
    std::string out{path.substr(0, path.find('/'))};
    path.remove_prefix(out.size());
    path.remove_prefix(std::min(path.find_first_not_of('/'), path.size()));
    return out;
}

// An instance may have several virtual addresses, separated by commas.
bool has_vip(const json& instance, const char* field, const std::string& vip) {
    auto list = "," + lower(eureka::text_field(instance, field, "")) + ",";
    std::erase(list, ' ');
    auto wanted = "," + lower(vip) + ",";
    std::erase(wanted, ' ');
    return list.find(wanted) != std::string::npos;
}

json by_vip(const Services& services, const char* field, const std::string& vip) {
    auto all = eureka::applications_of(services);
    for (auto& application : all) {
        std::erase_if(application.second,
                      [&](const json& instance) { return !has_vip(instance, field, vip); });
    }
    return eureka::applications_json(std::move(all));
}

// In any application, if `app` is empty.
json by_id(const Services& services, const std::string& app, const std::string& id) {
    for (const auto& service : services) {
        if (!app.empty() && lower(plain_name(service)) != lower(app)) continue;
        for (const auto* instance : listed_instances(service)) {
            if (listed_id(service, *instance) != id) continue;
            return {{"instance", eureka::instance_json(service, *instance)}};
        }
    }
    return nullptr;
}

// Returns null if there is no such document.
json eureka_document(const Services& services, const std::string& root, std::string_view rest) {
    if (rest.empty() && root != "apps") return nullptr;
    if (rest.empty()) return eureka::applications_json(eureka::applications_of(services));
    if (root == "instances") return by_id(services, "", std::string{rest});
    if (root == "vips") return by_vip(services, "vipAddress", std::string{rest});
    if (root == "svips") return by_vip(services, "secureVipAddress", std::string{rest});
    // A client that gets no list of changes takes the whole.
    if (rest == "delta") return nullptr;
    const auto app = next_segment(rest);
    if (!rest.empty()) return by_id(services, app, std::string{rest});
    const auto found = eureka::applications_of(services, app);
    if (found.empty()) return nullptr;
    const auto& [name, instances] = *found.begin();
    return {{"application", {{"name", name}, {"instance", instances}}}};
}

void read_eureka(const FaceCall& call, const std::string& root, const std::string& rest) {
    const bool as_json = wants_json(call);
    call.directory().answer(
        projects_reached_by(call), (as_json ? "eureka.json " : "eureka.xml ") + root + "/" + rest,
        [as_json, root, rest](const Listing& listing) {
            auto document = eureka_document(listing.services(), root, rest);
            if (document.is_null())
                document = eureka_document(listing.virtual_services(), root, rest);
            return document.is_null() ? http::Response{.status = 404} : shown(as_json, document);
        },
        [ignored = unknown_parameters(call, ""), respond = call.respond](http::Response response) {
            respond(with_ignored(std::move(response), ignored));
        });
}

Face::Variables eureka_variables(const std::string& address) {
    const auto url = "http://" + address + "/eureka/";
    // Spring lowers the first name, and then looks for the key "defaultZone" in vain.
    return {{"EUREKA_CLIENT_SERVICEURL_DEFAULTZONE", url},
            {"eureka.client.serviceUrl.defaultZone", url},
            {"EUREKA_CLIENT_DISABLEDELTA", "true"}};
}

void change_eureka_instance(const CallOf<api::kChangeEurekaInstance>& call) {
    const auto body = call.read_body({.ignores_unknown = true});
    if (!body) return call.respond(error(body.error()));
    const eureka::InstanceChange change{body->change, body->parameters};
    const auto id = service_id(call);
    const auto changed = eureka::apply_change(leases_of(call), call.caller, id, change);
    if (!changed) return call.respond(error(changed.error()));
    confirm_service(call, id);
}

constexpr std::array kEurekaRoutes{
    route<api::kChangeEurekaInstance, change_eureka_instance>(),
};

}  // namespace

const Face kEurekaFace{.name = "eureka",
                       .port = 8761,
                       .can_write = true,
                       .variables = eureka_variables,
                       .answer = answer_eureka,
                       .routes = kEurekaRoutes};

void answer_eureka(const FaceCall& call) {
    std::string_view rest = call.request.path;
    while (rest.ends_with('/')) {
        rest.remove_suffix(1);
    }
    auto root = next_segment(rest);
    if (root == "eureka") root = next_segment(rest);
    if (root == "v2") root = next_segment(rest);
    if (root == "asg" || root == "peerreplication") {
        return call.respond(http::json_error(
            501, "unsupported", "shoal has no auto scaling groups, and no Eureka servers as peers",
            "set the status of each instance; register with a node"));
    }
    if (root != "apps" && root != "vips" && root != "svips" && root != "instances") {
        return call.respond({.status = 404});
    }
    if (call.request.method == "GET" || call.request.method == "HEAD") {
        return read_eureka(call, root, std::string{rest});
    }
    if (call.caller.read_only) {
        return call.respond(http::json_error(403, "forbidden", "this API is read-only",
                                             "--face eureka=ADDRESS,write"));
    }
    if (root != "apps" || rest.empty()) return call.respond({.status = 405});
    const auto app = next_segment(rest);
    eureka::answer_write(call, app, std::string{rest});
}

}  // namespace shoal::host
