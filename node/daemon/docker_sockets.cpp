#include "node/daemon/docker_sockets.h"

#include "node/agent/facts.h"
#include "node/platform/sys/contain.h"
#include "node/platform/sys/files.h"
#include "node/platform/sys/turn.h"
#include "node/runtime/docker_socket_path.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <sys/stat.h>
#include <utility>

namespace shoal::host {
namespace {

// A log viewer keeps a stream open for each container that it shows.
constexpr http::HttpLimits kReplicaSocketLimits{
    .message = {.body_max = 64U << 10U, .lenient = true},
    .connections_max = 256,
    .turned_away_max = 4,
    .held_max = 8U << 20U};

// Every user of the container may connect, so only the directory keeps the host's users out.
Result<void> listen_for_container(http::HttpServer& server, const std::string& path) {
    const auto directory = std::filesystem::path{path}.parent_path();
    std::error_code ignored;
    std::filesystem::create_directories(directory, ignored);
    if (::chmod(directory.c_str(), 0700) != 0) return fail(io_error("creating", directory));
    if (auto listening = server.listen_unix(path); !listening) return listening;
    if (::chmod(path.c_str(), 0666) != 0) return fail(io_error("chmod", path));
    return {};
}

}  // namespace

const Face kDockerFace{.name = "docker"};

Result<void> DockerSockets::open(Features& features, Ask ask) {
    features_ = &features;
    ask_ = std::move(ask);
    for (const auto& face : node_.options().faces) {
        if (face.name != kDockerFace.name) continue;
        auto server = std::make_unique<http::HttpServer>(
            loop_, http::HttpLimits{.message = {.lenient = true}},
            [this](const http::Request& request, const Respond& respond) {
                answer({.options = {.shows_environment = true, .shows_all_logs = true}}, request,
                       respond);
            });
        if (const auto listening = server->listen_unix(face.socket_path); !listening) {
            // The advice is worded for the agent's own socket.
            const auto& why = listening.error().detail;
            return fail(listening.error().code,
                        "--face " + face.text + ": " + why.substr(0, why.rfind(" with --socket")));
        }
        spdlog::info("the docker API listens at unix://{}", face.socket_path);
        faces_.push_back(std::move(server));
    }
    return {};
}

void DockerSockets::close() {
    faces_.clear();
    end();
}

void DockerSockets::begin(Member& member) {
    member.on_docker_socket(
        [this](const placement::StartContainer& start) { return open_for(replica_id(start.id)); });
    for (const auto& [replica, promise] : member.cluster().ledger().all()) {
        if (std::ranges::none_of(promise.spec.container.mounts, job::is_docker_socket)) continue;
        if (const auto opened = open_for(replica); !opened) {
            spdlog::warn("{}: {}", to_string(replica.slot), opened.error().detail);
        }
    }
}

void DockerSockets::end() {
    waiting_.reset();
    replicas_.clear();
    api_.reset();
}

Result<std::string> DockerSockets::open_for(const placement::ContainerId& replica) {
    const auto& cluster = node_.member()->cluster();
    const auto* promise = cluster.ledger().find(replica);
    if (promise == nullptr) return fail(Errc::NotFound, "the replica has left this node");
    const auto& mounts = promise->spec.container.mounts;
    const auto mount = std::ranges::find_if(mounts, job::is_docker_socket);
    if (mount == mounts.end()) return fail(Errc::NotFound, "the replica has no Docker socket");
    const auto options = job::docker_socket_options(promise->spec);
    if (!options) return fail(options.error());
    docker::Scope scope{*options, job::visible_projects(*mount),
                        std::string{job::project_of(replica.slot.job)}};
    // A job that is removed and created again may reuse the IDs of its replicas.
    if (const auto open = replicas_.find(replica); open != replicas_.end()) {
        if (open->second.scope == scope && exists(open->second.path)) return open->second.path;
        replicas_.erase(open);
    }
    std::error_code ignored;
    const auto run = std::filesystem::absolute(node_.options().socket, ignored).parent_path();
    const auto path = docker_socket_path(run, cluster.self(), replica);
    auto server = std::make_unique<http::HttpServer>(
        loop_, kReplicaSocketLimits,
        [this, replica](const http::Request& request, const Respond& respond) {
            answer_replica(replica, request, respond);
        });
    if (const auto listening = listen_for_container(*server, path); !listening) {
        return fail(listening.error().code,
                    "opening the Docker socket: " + listening.error().detail);
    }
    replicas_[replica] = {.path = path, .scope = std::move(scope), .server = std::move(server)};
    if (!waiting_) close_when_unused();
    return path;
}

void DockerSockets::close_when_unused() {
    waiting_ = std::make_shared<bool>();
    const auto sweep = [this, weak = std::weak_ptr{waiting_}] {
        if (weak.expired()) return;
        waiting_.reset();
        const auto& ledger = node_.member()->cluster().ledger();
        std::erase_if(replicas_,
                      [&](const auto& socket) { return ledger.find(socket.first) == nullptr; });
        if (!replicas_.empty()) close_when_unused();
    };
    node_.changes().await({std::string{agent::kClaimPrefix}}, node_.changes().now(),
                          std::chrono::minutes{1}, sweep);
}

void DockerSockets::answer_replica(const placement::ContainerId& replica,
                                   const http::Request& request, const Respond& respond) {
    auto& socket = replicas_.at(replica);
    const bool writes = request.method != "GET" && request.method != "HEAD";
    if (writes && !std::exchange(socket.has_written, true)) {
        const auto name = to_string(replica.slot);
        const auto text =
            own_words("the Docker socket of " + name + " only reads, and has refused ") +
            quotation(in_one_line(request.method + " " + request.path));
        spdlog::warn("{}", text.text);
        node_.events().add(node_.clock().wall(), "slot", name, text);
    }
    docker::Scope scope = socket.scope;
    const job::Spec* spec = node_.member()->cluster().view().spec(replica.slot.job);
    if (spec != nullptr && !spec->safe_defaults) scope.options.shows_all_logs = true;
    answer(scope, request, respond);
}

void DockerSockets::answer(const docker::Scope& scope, const http::Request& request,
                           const Respond& respond) {
    const auto which = request.method + " " + request.path;
    const Turn turn{"a request", which};
    const Caller caller{.peer = request.peer,
                        .face = kDockerFace.name,
                        .read_only = true,
                        .grant = {.role = access::Role::Read, .projects = scope.projects}};
    const auto allowed =
        allow(caller, request.method, {.path = request.path, .is_face_path = true});
    if (!allowed) return respond({.status = 403, .body = R"({"message":"shoal: not allowed"})"});
    if (!api_) api_ = std::make_unique<docker::Api>(loop_, node_, *features_, ask_);
    api_->answer(scope, request, respond);
}

}  // namespace shoal::host
