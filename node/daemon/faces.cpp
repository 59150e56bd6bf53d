#include "node/daemon/faces.h"

#include "node/base/ascii.h"
#include "node/compat/consul/consul_words.h"
#include "node/compat/nacos/nacos.h"
#include "node/compat/nacos/nacos_server.h"
#include "node/daemon/docker_sockets.h"
#include "node/daemon/features.h"
#include "node/host/core/access_tokens.h"
#include "node/host/core/request_audit.h"
#include "node/host/features/audit/feature.h"
#include "node/host/router/answers.h"
#include "node/host/router/dry_run.h"
#include "node/host/router/token_watch.h"
#include "node/platform/sys/address.h"
#include "node/platform/sys/contain.h"
#include "node/platform/sys/limited_log.h"
#include "node/platform/sys/turn.h"

#include <spdlog/spdlog.h>

#include <cstddef>
#include <optional>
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
        const bool is_read = what.starts_with("GET ") || what.starts_with("HEAD ");
        if (status >= 400 && status != 404 && !(is_read && (status == 429 || status == 503))) {
            const auto kind = std::to_string(status);
            log->say(clock.now(), kind,
                     std::string{face} + ": refused " + in_one_line(what) + " from " +
                         http::to_string(peer) + " with " + kind + ": " +
                         in_one_line(response.body));
        }
        respond(std::move(response));
    };
}

// Returns false if this API has no such option.
bool apply_face_option(const Face& face, std::string_view option, FaceOptions& out) {
    constexpr std::string_view kPrefixOption = "kv=";
    if (option == "write" && face.can_write) {
        out.writes = true;
    } else if (option == "token" && face.answer != nullptr) {
        out.requires_token = true;
    } else if (face.serves_values && option.starts_with(kPrefixOption) && option != kPrefixOption) {
        out.kv_prefixes.emplace_back(option == "kv=*" ? "" : option.substr(kPrefixOption.size()));
    } else {
        return false;
    }
    return true;
}

Result<void> add_docker_face(AgentOptions& options, const std::string& text) {
    const auto path = text.substr(text.find('=') + 1);
    if (!path.starts_with('/') || path.find(',') != std::string::npos) {
        return fail(Errc::Malformed,
                    "docker=PATH with the absolute path of a UNIX socket, as "
                    "docker=/run/shoal/docker.sock; this API has no options and no TCP port");
    }
    options.faces.push_back(
        {.text = text, .name = std::string{kDockerFace.name}, .socket_path = path});
    return {};
}

// Older clients of Consul send the token in the query, from which it is removed.
std::string take_face_token(const Face& face, http::Request& request) {
    if (&face == &kNacosFace) return nacos_token(request);
    const auto parameter =
        face.serves_values ? request.query.extract("token") : http::Fields::node_type{};
    return parameter ? parameter.mapped() : request.token.value_or("");
}

// Where writes need a token, a reader may present one too, and is then shown what it may see.
bool needs_face_token(const Face& face, const FaceOptions& options, const http::Request& request) {
    const bool writes = options.writes && request.method != "GET" && request.method != "HEAD";
    return options.requires_token || (face.writes_need_token && (writes || request.token));
}

// Returns nothing if the request needs an access token and has no valid one.
std::optional<Caller> authenticate_at_face(const Node& node, const Face& face,
                                           const FaceOptions& options, const http::Request& request,
                                           const std::string& text) {
    std::optional<access::Grant> grant = access::Grant{};
    bool has_ended = false;
    const bool needs_token = needs_face_token(face, options, request);
    if (needs_token) {
        grant = verify_access_token(node, text);
        has_ended = !grant;
        if (has_ended) grant = verify_ended_service_token(node, text);
    }
    if (!grant) return std::nullopt;
    return Caller{.peer = request.peer,
                  .face = face.name,
                  .read_only = !options.writes,
                  .has_token = needs_token,
                  .grant = access::with_key_limit(std::move(*grant), options.kv_prefixes),
                  .renews_only = has_ended};
}

// The parameters of this request are the entries to store, whatever their names are.
bool sets_metadata(const Face& face, const http::Request& request) {
    return face.name == "eureka" && trim(request.path, "/").ends_with("/metadata");
}

http::Response unauthorized_at_face() {
    auto response = unauthorized_response();
    // Some clients of Eureka send their password only after this challenge.
    response.headers["WWW-Authenticate"] = "Basic realm=\"shoal\"";
    return response;
}

// Authenticates, authorises, audits and logs the requests of a listener, over HTTP or gRPC.
nacos::Admit admission(Node& node, Features& features, const FaceOptions& options) {
    const auto log =
        std::make_shared<LimitedLog>([](const std::string& line) { spdlog::warn("{}", line); });
    const auto audit = features.get<AuditFeature>().log();
    const auto tokens = std::make_shared<TokenWatch>(node, unauthorized_at_face());
    return [&node, &features, face = find_face(options.name), log, audit, tokens, options](
               http::Request request, const http::Respond& respond, const nacos::Run& run) {
        const auto which = request.method + " " + request.path;
        const Turn turn{"a request", which};
        if (node.member() == nullptr) {
            return respond(http::json_error(503, "not-member", "this node is in no cluster",
                                            "shoal init, or shoal join ADDR"));
        }
        auto logging = logging_refusals(node, log, face->name, request, respond);
        const auto token = needs_face_token(*face, options, request)
                               ? take_face_token(*face, request)
                               : std::string{};
        auto caller = authenticate_at_face(node, *face, options, request, token);
        if (!caller) {
            auditing_refusals(audit, options.name)(request, 401);
            return logging(unauthorized_at_face());
        }
        logging = audited(audit, *caller, request, std::move(logging));
        if (caller->has_token && !caller->renews_only) {
            const bool reads =
                request.method == "GET" || request.headers.contains("long-pulling-timeout");
            logging = tokens->watching(token, reads, std::move(logging));
        }
        const auto allowed =
            allow(*caller, request.method,
                  {.path = consul::single_slashes(request.path), .is_face_path = true});
        if (!allowed) return logging(error(allowed.error()));
        const auto refused = refuse_dry_run(request);
        if (refused && !sets_metadata(*face, request)) return logging(*refused);
        run({request, node, features, *caller, logging});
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
                        "write (consul, eureka, marathon, nacos), ',token' to require an "
                        "access token (not dns) or ',kv=PREFIX' to serve these keys (consul, "
                        "nacos, spring-config), and quote the value in a YAML list");
    };
    const auto equals = text.find('=');
    const Face* face = find_face(text.substr(0, equals));
    if (face == nullptr || equals == std::string::npos) return malformed();
    if (face == &kDockerFace) return add_docker_face(options, text);
    const auto parts = split(std::string_view{text}.substr(equals + 1), ',');
    const auto at = parse_endpoint(parts.front(), face->port);
    if (!at) return malformed();
    const auto address = to_address(at->ip);
    if (!address) return malformed();
    FaceOptions added{text, std::string{face->name}, *at};
    for (std::size_t i = 1; i < parts.size(); ++i) {
        if (!apply_face_option(*face, parts[i], added)) return malformed();
    }
    options.faces.push_back(std::move(added));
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
        if (face == &kDockerFace) continue;
        has_names = has_names || face->listen != nullptr;
        const auto opened = face->listen != nullptr ? face->listen(options.at, node, names)
                                                    : serve(loop, node, features, options);
        if (!opened) {
            return fail(opened.error().code,
                        "--face " + options.text + ": " + opened.error().detail);
        }
    }
    // These ports come last, so that they do not take one that a flag names.
    for (const auto& options : node.options().faces) {
        if (options.name != kNacosFace.name) continue;
        features.get<nacos::GrpcServer>().listen(options.at, admission(node, features, options));
    }
    if (has_names) names_ = std::make_unique<Names>(loop, node, names.server);
    return {};
}

Result<void> Faces::serve(asio::io_context& loop, Node& node, Features& features,
                          const FaceOptions& options) {
    const auto audit = features.get<AuditFeature>().log();
    auto server = std::make_unique<http::HttpServer>(
        loop, limits(),
        [admit = admission(node, features, options), face = find_face(options.name)](
            http::Request request, const http::Respond& respond) {
            admit(std::move(request), respond, face->answer);
        });
    server->on_refusal(auditing_refusals(audit, options.name));
    const auto at = server->listen_open(options.at);
    if (!at) return fail(at.error());
    const char* accepts_writes = find_face(options.name)->writes_need_token
                                     ? ", and accepts writes with access tokens"
                                     : ", and accepts writes";
    spdlog::info("the {} API listens at {} {}{}", options.name, to_string(*at),
                 options.requires_token ? "with access tokens" : "without authentication",
                 options.writes ? accepts_writes : "");
    servers_.push_back(std::move(server));
    return {};
}

void Faces::close() {
    servers_.clear();
    names_.reset();
}

}  // namespace shoal::host
