#include "node/host/faces/eureka.h"

#include "node/host/daemon/requests.h"
#include "node/host/faces/eureka_shapes.h"
#include "node/host/faces/known_services.h"
#include "node/host/http/text.h"
#include "node/host/leases/kept.h"
#include "node/host/leases/leases.h"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

namespace shoal::host {
namespace {

using catalog::Health;
using nlohmann::json;

http::Response status_only(int status) {
    return {.status = status};
}

bool wants_json(const FaceCall& call) {
    const auto accept = call.request.headers.find("accept");
    return accept != call.request.headers.end() && accept->second.find("json") != std::string::npos;
}

http::Response in_wanted_type(const FaceCall& call, std::string body) {
    if (wants_json(call)) return {.body = std::move(body)};
    return {.content_type = "application/xml", .body = std::move(body)};
}

http::Response shown(const FaceCall& call, const json& document) {
    return in_wanted_type(call, wants_json(call)
                                    ? document.dump(-1, ' ', false, json::error_handler_t::replace)
                                    : eureka::to_xml(document));
}

// Every client reads all applications twice a minute.
http::Response all_shown(const FaceCall& call, const Services& services) {
    const auto make = [&] { return shown(call, eureka::applications_json(services)).body; };
    return in_wanted_type(call,
                          call.directory.text(wants_json(call) ? "apps.json" : "apps.xml", make));
}

// What stands between the slashes behind "/eureka" and "/apps".
std::vector<std::string> parts_of(std::string_view path) {
    for (const std::string_view prefix : {"/eureka/v2", "/eureka"}) {
        if (!path.starts_with(prefix)) continue;
        path.remove_prefix(prefix.size());
        break;
    }
    std::vector<std::string> out;
    while (!path.empty()) {
        const auto end = std::min(path.find('/'), path.size());
        if (end > 0) out.emplace_back(path.substr(0, end));
        path.remove_prefix(std::min(end + 1, path.size()));
    }
    return out;
}

void read(const FaceCall& call, const std::vector<std::string>& parts) {
    const auto known = call.directory.services();
    const auto& services = *known;
    if (parts.size() == 1) return call.respond(all_shown(call, services));
    const bool by_vip = parts[0] == "vips" || parts[0] == "svips";
    const auto wanted = parts[0] == "instances" ? std::string{} : http::lower(parts[1]);
    for (const auto& service : services) {
        if (!wanted.empty() && http::lower(eureka::app_name(service)) != wanted) continue;
        if (by_vip) return call.respond(shown(call, eureka::applications_json({service})));
        const auto application = eureka::application_json(service);
        if (parts.size() == 2 && !wanted.empty()) {
            return call.respond(shown(call, {{"application", application}}));
        }
        for (const auto& instance : application["instance"]) {
            if (instance["instanceId"] != parts.back()) continue;
            return call.respond(shown(call, {{"instance", instance}}));
        }
    }
    call.respond(by_vip ? shown(call, eureka::applications_json({})) : status_only(404));
}

// Answers a change of an instance; `known`: somebody has registered it here.
void conclude(const FaceCall& call, const std::string& id, bool known) {
    if (!known) return call.respond(status_only(404));
    answer_when_kept(call.node, id, status_only(200), call.respond);
}

void take(const FaceCall& call, const std::string& app) {
    const auto body = body_of(call.request);
    auto wish = body ? eureka::registration_in(*body, app) : std::nullopt;
    if (!wish) {
        return call.respond(http::json_error(400, "malformed", "expected {\"instance\": {..}}"));
    }
    const auto health = wish->health;
    const auto taken = call.leases.take(std::move(*wish));
    if (!taken) {
        const bool exists = taken.error().code == Errc::Conflict;
        return call.respond(http::json_error(exists ? 409 : 400, exists ? "conflict" : "malformed",
                                             taken.error().detail));
    }
    // Whoever registers again may have changed his mind about his health.
    call.leases.hear(*taken, health, "as it says itself");
    answer_when_kept(call.node, *taken, status_only(204), call.respond);
}

// A word that it lives, or that somebody wants it out of service.
void hear(const FaceCall& call, const std::vector<std::string>& parts) {
    const auto& id = parts[2];
    const auto said = parts.size() == 4 ? call.word("value") : call.word("status");
    bool known = false;
    if (parts.size() == 4 && parts[3] == "status") {
        const bool on = call.request.method == "PUT" && said != "UP";
        known = call.leases.set_maintenance(id, on);
    } else {
        const auto health = said.empty() || said == "UP" ? Health::Passing : Health::Critical;
        known = call.leases.hear(id, health, said);
    }
    conclude(call, id, known);
}

}  // namespace

void answer_eureka(const FaceCall& call) {
    const auto& method = call.request.method;
    const auto parts = parts_of(call.request.path);
    const bool is_read = method == "GET" || method == "HEAD";
    constexpr std::string_view kRoots[] = {"apps", "vips", "svips", "instances"};
    const bool known = !parts.empty() && std::find(std::begin(kRoots), std::end(kRoots),
                                                   parts[0]) != std::end(kRoots);
    // A client that gets no list of changes takes the whole.
    if (!known || (parts.size() == 2 && parts[1] == "delta")) return call.respond(status_only(404));
    if (is_read) {
        if (parts.size() == 1 && parts[0] != "apps") return call.respond(status_only(404));
        return read(call, parts);
    }
    if (!call.writes) {
        return call.respond(http::json_error(403, "forbidden", "this face only reads",
                                             "--face eureka=ADDRESS,write"));
    }
    if (method == "POST" && parts.size() == 2) return take(call, parts[1]);
    if (parts.size() < 3 || parts.size() > 4) return call.respond(status_only(404));
    if (method == "DELETE" && parts.size() == 3) {
        return conclude(call, parts[2], call.leases.drop(parts[2]));
    }
    if (method == "PUT" || method == "DELETE") return hear(call, parts);
    call.respond(status_only(405));
}

}  // namespace shoal::host
