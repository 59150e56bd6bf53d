#include "node/host/router/answers.h"

#include "node/base/version.h"
#include "node/host/core/network_views.h"
#include "node/host/features/jobs/views.h"
#include "node/host/features/nodes/link_views.h"

namespace shoal::host {

using nlohmann::json;

http::Response answer(const json& body, int status) {
    // Names and values of strangers may hold bytes that are not UTF-8.
    return {.status = status,
            .body = body.dump(-1, ' ', false, json::error_handler_t::replace) + "\n"};
}

http::Response error(Errc code, const std::string& message) {
    switch (code) {
        case Errc::Malformed:
            return http::json_error(400, "malformed", message);
        case Errc::TooLarge:
            return http::json_error(413, "too-large", message);
        case Errc::NotFound:
            return http::json_error(404, "not-found", message);
        case Errc::Conflict:
            return http::json_error(409, "conflict", message);
        case Errc::Refused:
        case Errc::Denied:
            return http::json_error(403, "forbidden", message);
        case Errc::Unavailable:
            return http::json_error(503, "unavailable", message);
        case Errc::TimedOut:
            return http::json_error(504, "timeout", message);
        case Errc::Full:
        case Errc::Io:
            return http::json_error(507, "disk", message);
    }
    return http::json_error(507, "disk", message);
}

http::Response error(const Error& why) {
    return error(why.code, why.detail);
}

json view_version() {
    return {{"version", build_version()}, {"proto_min", kProto.min}, {"proto_max", kProto.max}};
}

json view_status(const Node& node) {
    const auto& options = node.options();
    json out{{"node", options.name},
             {"id", nullptr},
             {"state", "idle"},
             {"cluster", nullptr},
             {"address", nullptr},
             {"version", build_version()},
             {"uptime_s", static_cast<double>(node.clock().now().time_since_epoch().count()) / 1e6},
             {"data_dir", options.data_dir},
             {"runtime", to_string(options.runtime)},
             {"network", nullptr},
             {"seeds", json::array()},
             {"warnings", json::array()}};
    const Member* member = node.member();
    if (member == nullptr) return out;
    const auto& agent = member->agent();
    out["node"] = display_name(agent, agent.self());
    out["id"] = to_hex(agent.self());
    out["cluster"] = to_hex(*node.cluster());
    out["address"] = to_string(node.advertised());
    out["state"] = node.leaving() ? "leaving" : member->joining() ? "joining" : "member";
    out["settled"] = agent.placement().settled();
    out["nodes"] = view_standings(agent);
    out["absent"] = view_absent(member->sight());
    out["network"] = view_network(member->sight());
    out["warnings"] = member->warnings();
    out["lone_images"] = view_lone_images(agent);
    add_totals(agent, out);
    // Among others, whatever the last try found is history.
    const bool alone = member->alone();
    for (const auto& seed : member->seeds().tries()) {
        out["seeds"].push_back({{"address", seed.address},
                                {"error", alone ? seed.error : ""},
                                {"rejected", alone && seed.rejected}});
    }
    return out;
}

json view_events(const EventLog& log, std::uint64_t since) {
    json all = json::array();
    std::uint64_t next = since;
    for (const Event& event : log.last(1000)) {
        next = event.sequence;
        if (event.sequence <= since) continue;
        all.push_back({{"sequence", event.sequence},
                       {"at", show_time(event.at)},
                       {"kind", event.kind},
                       {"subject", event.subject},
                       {"text", event.text}});
    }
    return {{"next", next}, {"events", std::move(all)}};
}

}  // namespace shoal::host
