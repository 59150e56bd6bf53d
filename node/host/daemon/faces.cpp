#include "node/host/daemon/faces.h"

#include "node/host/faces/consul/consul.h"
#include "node/host/faces/eureka/eureka.h"
#include "node/host/faces/prometheus/prometheus.h"
#include "node/host/sys/address.h"
#include "node/host/sys/contain.h"
#include "node/host/sys/limited_log.h"
#include "node/host/sys/turn.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <array>
#include <utility>

namespace shoal::host {
namespace {

struct Kind {
    std::string_view name;
    std::uint16_t port;                    // where clients look for it unless they are told
    bool writes;                           // it can
    void (*answer)(const FaceCall& call);  // null: it speaks no HTTP
};

constexpr std::array kKinds{
    Kind{"prometheus", 9273, false, answer_prometheus}, Kind{"consul", 8500, true, answer_consul},
    Kind{"eureka", 8761, true, answer_eureka}, Kind{"dns", 53, false, nullptr}};

const Kind* find_kind(std::string_view name) {
    const auto* found = std::find_if(kKinds.begin(), kKinds.end(),
                                     [&](const Kind& kind) { return kind.name == name; });
    return found == kKinds.end() ? nullptr : found;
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

Result<FaceWish> parse_face(std::string_view text) {
    const auto malformed = [] {
        return fail(Errc::Malformed,
                    "NAME=ADDRESS[:PORT], NAME being prometheus, consul, eureka or dns, as "
                    "consul=127.0.0.1:8500; ',write' behind it lets clients register and write");
    };
    const auto equals = text.find('=');
    const auto* kind = find_kind(text.substr(0, equals));
    if (kind == nullptr || equals == std::string_view::npos) return malformed();
    FaceWish out{.name = std::string{kind->name}};
    auto at = text.substr(equals + 1);
    constexpr std::string_view kWrite = ",write";
    if (kind->writes && at.ends_with(kWrite)) {
        out.writes = true;
        at.remove_suffix(kWrite.size());
    }
    auto endpoint = parse_endpoint(at, kind->port);
    if (!endpoint || !to_address(endpoint->ip)) return malformed();
    out.at = std::move(*endpoint);
    return out;
}

std::map<std::string, std::string> face_environment(const std::vector<std::string>& faces) {
    std::map<std::string, std::string> out;
    for (const auto& text : faces) {
        const auto face = parse_face(text);
        const auto address = face ? to_address(face->at.ip) : Result<asio::ip::address>{};
        // The loopback of a container is its own.
        if (!face || !address || address->is_loopback()) continue;
        const auto at = address->is_unspecified()
                            ? "host.shoal.internal:" + std::to_string(face->at.port)
                            : to_string(face->at);
        if (face->name == "consul") out["CONSUL_HTTP_ADDR"] = at;
        if (face->name == "eureka") {
            out["EUREKA_CLIENT_SERVICEURL_DEFAULTZONE"] = "http://" + at + "/eureka/";
            // Spring lowers the name above, and then looks for the key "defaultZone" in vain.
            out["eureka.client.serviceUrl.defaultZone"] = "http://" + at + "/eureka/";
        }
    }
    return out;
}

Result<void> Faces::open(asio::io_context& loop, const World& world) {
    auto& node = world.node;
    bool has_names = node.options().runtime == RuntimeKind::Containerd;
    for (const auto& text : node.options().faces) {
        const auto wish = parse_face(text);
        if (!wish) return fail(wish.error());
        const auto* kind = find_kind(wish->name);
        if (kind->answer == nullptr) {
            auto upstream = dns::servers_in(world.resolv, wish->at);
            std::erase(upstream, Endpoint{node.advertised().ip, wish->at.port});  // itself
            const auto at = world.names.listen(wish->at, upstream);
            if (!at) return fail(at.error().code, "--face " + text + ": " + at.error().detail);
            spdlog::info("dns answers at {} for {}", to_string(*at), node.options().domain);
            has_names = true;
            continue;
        }
        const auto log =
            std::make_shared<LimitedLog>([](const std::string& line) { spdlog::warn("{}", line); });
        auto server = std::make_unique<http::HttpServer>(
            loop, limits(),
            [&node, &directory = world.directory, &leases = world.leases, kind, log,
             writes = wish->writes](const http::Request& request, const http::Respond& respond) {
                const auto which = request.method + " " + request.path;
                const Turn turn{"a request", which};
                if (node.member() == nullptr) {
                    return respond(http::json_error(503, "not-member", "this node is in no cluster",
                                                    "shoal init, or shoal join ADDR"));
                }
                kind->answer({request, node, directory, leases, writes,
                              logging_refusals(node, log, kind->name, request, respond)});
            });
        const auto at = server->listen_open(wish->at);
        if (!at) return fail(at.error().code, "--face " + text + ": " + at.error().detail);
        spdlog::info("{} answers at {} whoever asks{}", wish->name, to_string(*at),
                     wish->writes ? ", and lets him write" : "");
        servers_.push_back(std::move(server));
    }
    if (has_names) names_ = std::make_unique<Names>(loop, node, world.names);
    return {};
}

void Faces::close() {
    servers_.clear();
    names_.reset();
}

}  // namespace shoal::host
