#include "node/base/ascii.h"
#include "node/host/features/gateway/feature.h"
#include "node/host/features/gateway/handlers.h"
#include "node/host/features/gateway/views.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"
#include "node/job/route_rules.h"

namespace shoal::host::gateway {
namespace {

const Supervisor& supervisor_of(const Call& call) {
    return call.features.get<GatewayFeature>().supervisor();
}

std::string percent_decoded(std::string_view path) {
    std::string decoded;
    for (std::size_t at = 0; at < path.size(); ++at) {
        const auto byte =
            path[at] == '%' ? parse_number<std::uint8_t>(path.substr(at + 1, 2), 16) : std::nullopt;
        decoded += byte ? static_cast<char>(*byte) : path[at];
        if (byte) at += 2;
    }
    return decoded;
}

// Normalizes a path as HAProxy does.
std::string request_path(std::string_view path) {
    const auto decoded = percent_decoded(path);
    std::vector<std::string> segments;
    for (const auto part : split(decoded, '/')) {
        const auto segment = part.substr(0, part.find(';'));
        if (segment == ".." && !segments.empty()) segments.pop_back();
        if (!segment.empty() && segment != "." && segment != "..") segments.emplace_back(segment);
    }
    return "/" + join(segments, "/") + (!segments.empty() && decoded.ends_with('/') ? "/" : "");
}

const shoal::gateway::Entry* entry_for_url(const shoal::gateway::Table& table,
                                           std::string_view url) {
    if (const auto scheme = url.find("://"); scheme != std::string_view::npos)
        url.remove_prefix(scheme + 3);
    url = url.substr(0, url.find_first_of("?#"));
    const auto host = job::normalized_host(url.substr(0, url.find_first_of(":/")));
    return find_entry(table, host, request_path(url.substr(std::min(url.find('/'), url.size()))));
}

api::RouteRequest view_request(const shoal::gateway::LoggedRequest& request,
                               const shoal::gateway::Entry* entry) {
    return {.time = show_time(request.time),
            .client = request.client,
            .method = request.method,
            .host = request.host,
            .path = request.path,
            .status = request.status,
            .bytes = request.bytes,
            .duration_ms = request.duration_ms,
            .route = entry == nullptr ? "" : job::route_label(entry->route),
            .job = entry == nullptr ? "" : entry->job,
            .replica = entry == nullptr ? "" : replica_of(*entry, request.server)};
}

}  // namespace

void list_routes(const CallOf<api::kListRoutes>& call) {
    const auto query = call.read_query();
    if (!query) return call.respond(error(query.error()));
    const GatewayView view{call.member(), supervisor_of(call)};
    if (!query->url) return call.reply(view.routes());
    const auto* entry = entry_for_url(view.snapshot().wanted.table, *query->url);
    if (entry == nullptr) return call.reply({});
    call.reply({view.route(*entry)});
}

void list_requests(const CallOf<api::kShowRouteLog>& call) {
    const auto query = call.read_query();
    if (!query) return call.respond(error(query.error()));
    const auto since = query->since.value_or(0);
    const Supervisor& supervisor = supervisor_of(call);
    const auto* log = supervisor.log();
    if (log == nullptr) return call.reply({.cursor = since});
    std::map<std::string, const shoal::gateway::Entry*> entries;
    for (const auto& [key, entry] : supervisor.report().snapshot->wanted.table.entries) {
        entries[entry.id] = &entry;
    }
    const auto host = job::normalized_host(query->host.value_or(""));
    api::RouteLog out;
    for (const auto& request : log->after(since)) {
        const auto* entry = entries[request.route];
        if (host.empty() || request.host == host ||
            (entry != nullptr && entry->route.host == host)) {
            out.requests.push_back(view_request(request, entry));
        }
    }
    out.cursor = log->last_number();
    call.reply(std::move(out));
}

void list_blocks(const CallOf<api::kListBlocks>& call) {
    std::vector<api::Block> out;
    for (const auto& [range, end] : read_blocks(call.member().cluster())) {
        if (!is_in_force(end, call.clock().wall())) continue;
        out.push_back({.range = range, .expires = end.ms == 0 ? "" : show_time(end)});
    }
    call.reply(std::move(out));
}

void list_certificates(const CallOf<api::kListCertificates>& call) {
    call.reply(GatewayView{call.member(), supervisor_of(call)}.certificates());
}

void show_ca(const CallOf<api::kShowCa>& call) {
    const auto pem = chain_of(read_own_secret(call.member().cluster(), kCaSecret).value);
    if (!pem.empty()) return call.reply({.pem = pem});
    call.respond(
        not_found("the cluster has no CA yet; it gets one with the first route for a private name, "
                  "such as NAME.internal"));
}

void show_gateway(const CallOf<api::kShowGateway>& call) {
    const Supervisor& supervisor = supervisor_of(call);
    const Report& report = supervisor.report();
    const char* state = supervisor.is_off()           ? "off"
                        : !supervisor.error().empty() ? "failed"
                        : report.is_running           ? "running"
                                                      : "idle";
    call.reply({.state = state,
                .error = supervisor.error(),
                .settings = setting_texts(read_settings(call.member().cluster()))});
}

}  // namespace shoal::host::gateway
