#include "node/compat/prometheus/prometheus.h"

#include "node/base/ascii.h"
#include "node/compat/prometheus/metrics.h"
#include "node/host/core/node_names.h"
#include "node/host/features/gateway/feature.h"
#include "node/host/features/nodes/maintenance_views.h"
#include "node/host/features/services/known_services.h"
#include "node/host/router/answers.h"

#include <algorithm>
#include <cctype>
#include <utility>

namespace shoal::host {
namespace {

using nlohmann::json;

// "prometheus.port" is "prometheus_port" in names of labels.
std::string label_name(std::string text) {
    std::transform(text.begin(), text.end(), text.begin(), [](unsigned char c) {
        return std::isalnum(c) != 0 ? static_cast<char>(c) : '_';
    });
    return text;
}

json target_of(const catalog::Service& service, const catalog::Instance& instance,
               const catalog::Door& door) {
    const std::string project{job::project_of(service.name)};
    json labels{{"project", project},
                {"service", std::string{job::service_of(service.name)}},
                {"replica", instance.slot},
                {"node", instance.node_name},
                {"__meta_shoal_zone", instance.zone},
                {"__meta_shoal_port", std::to_string(door.port.number)},
                {"__meta_shoal_protocol", door.port.protocol == job::Protocol::Udp ? "udp" : "tcp"},
                {"__meta_shoal_published", door.published ? "true" : "false"}};
    for (const auto& [name, value] : service.labels) {
        labels["__meta_shoal_label_" + label_name(name)] = value;
    }
    if (const auto path = label_of(service, "prometheus.path"); !path.empty()) {
        labels["__metrics_path__"] = path;
    }
    if (const auto scheme = label_of(service, "prometheus.scheme"); !scheme.empty()) {
        labels["__scheme__"] = scheme;
    }
    return {{"targets", {to_string(Endpoint{instance.address, door.at})}},
            {"labels", std::move(labels)}};
}

// Whether the service says that its instances are scraped at this port.
bool is_scraped(const catalog::Service& service, const catalog::Instance& instance,
                const catalog::Door& door) {
    const auto port = label_of(service, "prometheus.port");
    if (!port.empty()) return port == std::to_string(door.port.number);
    return parse_bool(label_of(service, "prometheus.scrape")) == true &&
           main_door(instance) == &door;
}

json service_targets(const Services& services, bool all) {
    json out = json::array();
    for (const auto& service : services) {
        for (const auto& instance : service.instances) {
            if (!instance.answers) continue;
            for (const auto& door : instance.doors) {
                if (all || is_scraped(service, instance, door)) {
                    out.push_back(target_of(service, instance, door));
                }
            }
        }
    }
    return out;
}

// Also those that are away: Prometheus is to notice, too.
json node_targets(const ClusterView& cluster, std::uint16_t port) {
    json out = json::array();
    for (const auto& member : cluster.membership().members()) {
        if (member.standing == Standing::Left) continue;
        out.push_back({{"targets", {to_string(Endpoint{member.claim.endpoint.ip, port})}},
                       {"labels", {{"node", display_name(cluster, member.claim.about)}}}});
    }
    return out;
}

// Where the other nodes have this face: at the port of this one.
std::uint16_t own_port(const Node& node) {
    for (const auto& face : node.options().faces) {
        if (face.name == kPrometheusFace.name) return face.at.port;
    }
    return 0;
}

}  // namespace

const Face kPrometheusFace{.name = "prometheus", .port = 9273, .answer = answer_prometheus};

void answer_prometheus(const FaceCall& call) {
    const auto& path = call.request.path;
    if (call.request.method != "GET" && call.request.method != "HEAD") {
        return call.respond(http::json_error(405, "method-not-allowed", "this API is read-only"));
    }
    if (path == "/metrics") {
        return call.respond({.content_type = "text/plain; version=0.0.4; charset=utf-8",
                             .body = metrics_of(*call.node.member(), call.node.clock().wall()) +
                                     call.features.get<GatewayFeature>().metrics()});
    }
    if (path == "/v1/ready") return call.respond(answer_ready(call.node));
    if (path == "/targets" || path == "/targets/all") {
        const auto render = [all = path != "/targets"](const Listing& listing) {
            return answer(service_targets(listing.services(), all));
        };
        return call.directory().answer("prometheus " + path, render, call.respond);
    }
    if (path == "/targets/nodes") {
        return call.respond(answer(node_targets(call.cluster(), own_port(call.node))));
    }
    call.respond(http::json_error(404, "not-found", "there is no " + path,
                                  "/metrics, /targets, /targets/all or /targets/nodes"));
}

}  // namespace shoal::host
