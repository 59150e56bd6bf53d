#include "node/base/ascii.h"
#include "node/host/features/gateway/feature.h"
#include "node/host/features/gateway/handlers.h"
#include "node/host/features/gateway/views.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"
#include "node/job/route_rules.h"

namespace shoal::host::gateway {
namespace {

using nlohmann::json;

const Supervisor& supervisor_of(const Call& call) {
    return call.features.get<GatewayFeature>().supervisor();
}

std::string query_text(const Call& call, const std::string& name) {
    const auto found = call.request.query.find(name);
    return found == call.request.query.end() ? std::string{} : found->second;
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

json request_json(const shoal::gateway::LoggedRequest& request,
                  const shoal::gateway::Entry* entry) {
    return {{"time", show_time(request.time)},
            {"client", request.client},
            {"method", request.method},
            {"host", request.host},
            {"path", request.path},
            {"status", request.status},
            {"bytes", request.bytes},
            {"duration_ms", request.duration_ms},
            {"route", entry == nullptr ? "" : job::route_label(entry->route)},
            {"job", entry == nullptr ? "" : entry->job},
            {"replica", entry == nullptr ? "" : replica_of(*entry, request.server)}};
}

}  // namespace

void list_routes(const Call& call) {
    const GatewayView view{call.member(), supervisor_of(call)};
    if (!call.request.query.contains("url")) return call.respond(answer(view.routes()));
    const auto* entry = entry_for_url(view.snapshot().wanted.table, query_text(call, "url"));
    json out = json::array();
    if (entry != nullptr) out.push_back(view.route(*entry));
    call.respond(answer(out));
}

void list_requests(const Call& call) {
    const auto since = number_of(call.request, "since");
    if (!since) {
        return call.respond(
            error(Errc::Malformed, "since: expected the cursor of an earlier response"));
    }
    const Supervisor& supervisor = supervisor_of(call);
    const auto* log = supervisor.log();
    json requests = json::array();
    if (log == nullptr) return call.respond(answer({{"cursor", *since}, {"requests", requests}}));
    std::map<std::string, const shoal::gateway::Entry*> entries;
    for (const auto& [key, entry] : supervisor.report().snapshot->wanted.table.entries) {
        entries[entry.id] = &entry;
    }
    const auto host = job::normalized_host(query_text(call, "host"));
    for (const auto& request : log->after(*since)) {
        const auto* entry = entries[request.route];
        if (host.empty() || request.host == host ||
            (entry != nullptr && entry->route.host == host)) {
            requests.push_back(request_json(request, entry));
        }
    }
    call.respond(answer({{"cursor", log->last_number()}, {"requests", requests}}));
}

void list_blocks(const Call& call) {
    json out = json::array();
    for (const auto& [range, end] : read_blocks(call.member().cluster())) {
        if (!is_in_force(end, call.clock().wall())) continue;
        out.push_back({{"range", range}});
        if (end.ms != 0) out.back()["expires"] = show_time(end);
    }
    call.respond(answer(out));
}

void list_certificates(const Call& call) {
    call.respond(answer(GatewayView{call.member(), supervisor_of(call)}.certificates()));
}

void show_ca(const Call& call) {
    const auto pem = chain_of(read_own_secret(call.member().cluster(), kCaSecret).value);
    if (!pem.empty()) return call.respond(answer({{"pem", pem}}));
    call.respond(
        not_found("the cluster has no CA yet; it gets one with the first route for a private name, "
                  "such as NAME.internal"));
}

void show_gateway(const Call& call) {
    const Supervisor& supervisor = supervisor_of(call);
    const Report& report = supervisor.report();
    const char* state = supervisor.is_off()           ? "off"
                        : !supervisor.error().empty() ? "failed"
                        : report.is_running           ? "running"
                                                      : "idle";
    call.respond(answer({{"state", state},
                         {"error", supervisor.error()},
                         {"settings", setting_texts(read_settings(call.member().cluster()))}}));
}

}  // namespace shoal::host::gateway
