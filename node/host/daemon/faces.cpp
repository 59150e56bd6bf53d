#include "node/host/daemon/faces.h"

#include "node/host/core/request_audit.h"
#include "node/host/daemon/features.h"
#include "node/host/features/audit/feature.h"
#include "node/host/sys/address.h"
#include "node/host/sys/contain.h"
#include "node/host/sys/limited_log.h"
#include "node/host/sys/turn.h"

#include <spdlog/spdlog.h>

#include <string_view>
#include <utility>

namespace shoal::host {
namespace {

const Face* find_face(std::string_view name) {
    for (const Face* face : all_faces()) {
        if (face->name == name) return face;
    }
    return nullptr;
}

http::HttpLimits limits() {
    http::HttpLimits out;
    out.message.lenient = true;
    return out;
}

// Some clients swallow every error, so that the log is the only place that tells of a refusal.
http::Respond logging_refusals(const Node& node, const std::shared_ptr<LimitedLog>& log,
                               std::string_view face, const http::Request& request,
                               http::Respond respond) {
    return [&clock = node.clock(), log, face, peer = request.peer,
            what = request.method + " " + request.path,
            respond = std::move(respond)](http::Response response) {
        // 404, 429 and 503 to a read say how a service is.
        const int status = response.status;
        if (status >= 400 && status != 404 &&
            !(what.starts_with("GET ") && (status == 429 || status == 503))) {
            const auto kind = std::to_string(status);
            log->say(clock.now(), kind,
                     std::string{face} + ": refused " + in_one_line(what) + " from " +
                         http::to_string(peer) + " with " + kind + ": " +
                         in_one_line(response.body));
        }
        respond(std::move(response));
    };
}

}  // namespace

std::string face_names() {
    const auto faces = all_faces();
    std::string out;
    for (const Face* face : faces) {
        if (!out.empty()) out += face == faces.back() ? " or " : ", ";
        out += face->name;
    }
    return out;
}

Result<void> add_face(AgentOptions& options, const std::string& text) {
    const auto malformed = [] {
        return fail(Errc::Malformed,
                    "NAME=ADDRESS[:PORT], NAME being " + face_names() +
                        ", as consul=127.0.0.1:8500; append ',write' to let clients register and "
                        "write, and quote the value in a YAML list");
    };
    const auto equals = text.find('=');
    const Face* face = find_face(text.substr(0, equals));
    if (face == nullptr || equals == std::string::npos) return malformed();
    auto where = std::string_view{text}.substr(equals + 1);
    constexpr std::string_view kWrite = ",write";
    const bool writes = face->can_write && where.ends_with(kWrite);
    if (writes) where.remove_suffix(kWrite.size());
    const auto at = parse_endpoint(where, face->port);
    if (!at) return malformed();
    const auto address = to_address(at->ip);
    if (!address) return malformed();
    options.faces.push_back({text, std::string{face->name}, *at, writes});
    // A container has a loopback of its own, so it cannot reach the host's.
    if (face->variables == nullptr || address->is_loopback()) return {};
    const auto from_containers = address->is_unspecified()
                                     ? "host.shoal.internal:" + std::to_string(at->port)
                                     : to_string(*at);
    for (const auto& [name, value] : face->variables(from_containers)) {
        options.container_environment[name] = value;
    }
    return {};
}

Result<void> Faces::open(asio::io_context& loop, Node& node, Features& features,
                         const NameServer& names) {
    bool has_names = node.options().runtime == RuntimeKind::Containerd;
    for (const auto& options : node.options().faces) {
        const Face* face = find_face(options.name);
        has_names = has_names || face->listen != nullptr;
        const auto opened = face->listen != nullptr ? face->listen(options.at, node, names)
                                                    : serve(loop, node, features, options);
        if (!opened) {
            return fail(opened.error().code,
                        "--face " + options.text + ": " + opened.error().detail);
        }
    }
    if (has_names) names_ = std::make_unique<Names>(loop, node, names.server);
    return {};
}

Result<void> Faces::serve(asio::io_context& loop, Node& node, Features& features,
                          const FaceOptions& options) {
    const auto log =
        std::make_shared<LimitedLog>([](const std::string& line) { spdlog::warn("{}", line); });
    const auto audit = features.get<AuditFeature>().log();
    auto server = std::make_unique<http::HttpServer>(
        loop, limits(),
        [&node, &features, face = find_face(options.name), log, audit, writes = options.writes](
            const http::Request& request, const http::Respond& respond) {
            const auto which = request.method + " " + request.path;
            const Turn turn{"a request", which};
            if (node.member() == nullptr) {
                return respond(http::json_error(503, "not-member", "this node is in no cluster",
                                                "shoal init, or shoal join ADDR"));
            }
            Caller caller{request.peer, face->name, !writes};
            const auto audited_respond = audited(audit, caller, request, respond);
            face->answer({request, node, features, std::move(caller),
                          logging_refusals(node, log, face->name, request, audited_respond)});
        });
    server->on_refusal(auditing_refusals(audit, options.name));
    const auto at = server->listen_open(options.at);
    if (!at) return fail(at.error());
    spdlog::info("the {} API listens at {} without authentication{}", options.name, to_string(*at),
                 options.writes ? ", and accepts writes" : "");
    servers_.push_back(std::move(server));
    return {};
}

void Faces::close() {
    servers_.clear();
    names_.reset();
}

}  // namespace shoal::host
