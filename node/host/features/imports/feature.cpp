#include "node/host/features/imports/feature.h"

#include "node/host/features/imports/docker_check.h"
#include "node/host/features/imports/docker_daemon.h"
#include "node/host/router/answers.h"
#include "node/host/router/field_reader.h"

#include <array>
#include <cstdlib>
#include <utility>

namespace shoal::host {
namespace {

// A timeout lets the deployment proceed, so a daemon that is merely busy must not reach it.
constexpr std::chrono::seconds kDockerTimeout{10};

void answer_docker_check(const Call& call) {
    call.features.get<ImportsFeature>().check(call);
}

// clang-format off

constexpr auto kImportShapes = std::to_array<Shape>({
    {"DockerWriter", "container:text service:text running:flag blocks:flag source:text path:text volume:text"},
});

// The check changes nothing, so like a heartbeat it stays out of the audit log.
constexpr auto kImportRoutes = std::to_array<Route>({
    {"POST", "/v1/docker/check", Who::Socket, "", "paths?:[text] volumes?:[text] project?:text directory?:text replicas?:flag", "found:flag problem:text writers:[DockerWriter] idle_volumes:{text}", "finds the containers and volumes of Docker that have the given data", answer_docker_check, true},
});

// clang-format on

void add_volume_directory(const ClusterView& cluster, const job::VolumeId& id, DockerQuery& query) {
    const auto* own = cluster.volumes().find(id);
    if (own != nullptr && !own->path.empty() && cluster.view().holder(id) == cluster.self()) {
        query.paths.insert(own->path);
    }
}

// A volume that has a holder is not new, but it may be a host directory of this node.
void resolve_held_volumes(const ClusterView& cluster, DockerQuery& query) {
    const auto names = query.new_volumes;
    for (const auto& [id, records] : cluster.view().volumes) {
        if (!names.contains(id.name) || !cluster.view().holder(id)) continue;
        query.new_volumes.erase(id.name);
        add_volume_directory(cluster, id, query);
    }
}

void add_replica_paths(const ClusterView& cluster, DockerQuery& query) {
    for (const auto& [container, promise] : cluster.ledger().all()) {
        for (const auto& mount : promise.spec.container.mounts) {
            if (mount.read_only) continue;
            if (mount.kind == job::MountKind::Bind) query.paths.insert(mount.source);
            for (const auto& id : job::volumes_of({mount}, container.slot.index)) {
                add_volume_directory(cluster, id, query);
            }
        }
    }
}

Result<DockerQuery> read_docker_query(const Call& call) {
    std::string problem;
    FieldReader body{call.body, problem};
    DockerQuery query{.project = body.text("project"), .directory = body.text("directory")};
    for (const auto& path : body.texts("paths")) {
        if (!job::is_plain_path(path)) {
            body.refuse("paths", "expected absolute paths without '.' and '..'");
        }
        query.paths.insert(path);
    }
    for (const auto& name : body.texts("volumes")) {
        if (!job::is_volume_name(name)) body.refuse("volumes", "expected names such as shop_data");
        query.new_volumes.insert(name);
    }
    const bool with_replicas = body.flag("replicas");
    body.refuse_unread();
    if (!problem.empty()) return fail(Errc::Malformed, problem);
    if (call.node.member() != nullptr) {
        resolve_held_volumes(call.member().cluster(), query);
        if (with_replicas) add_replica_paths(call.member().cluster(), query);
    }
    return query;
}

http::Response docker_response(const DockerReport& report) {
    auto writers = nlohmann::json::array();
    for (const auto& writer : report.writers) {
        writers.push_back({{"container", writer.container},
                           {"service", writer.service},
                           {"running", writer.running},
                           {"blocks", writer.blocks},
                           {"source", writer.source},
                           {"path", writer.path},
                           {"volume", writer.volume}});
    }
    return answer({{"found", report.found},
                   {"problem", report.problem},
                   {"writers", std::move(writers)},
                   {"idle_volumes", report.idle_volumes}});
}

}  // namespace

ImportsFeature::ImportsFeature(asio::io_context& loop, const AgentOptions& options)
    : Feature(kImportRoutes, kImportShapes),
      docker_config_(docker_config_path(std::getenv("SHOAL_DOCKER_CONFIG"),
                                        options.runtime == RuntimeKind::Containerd)),
      threads_(loop.get_executor()) {}

void ImportsFeature::check(const Call& call) {
    auto query = read_docker_query(call);
    if (!query) return call.respond(error(query.error()));
    if (docker_config_.empty() || (query->paths.empty() && query->new_volumes.empty())) {
        return call.respond(docker_response({}));
    }
    query->config = docker_config_;
    for (const auto& face : call.node.options().faces) {
        if (!face.socket_path.empty()) query->own_sockets.push_back(face.socket_path);
    }
    const auto deadline = std::chrono::steady_clock::now() + kDockerTimeout;
    threads_.run(
        {.place = "a mounted directory",
         .what = "comparing mounts",
         .patience = 2 * kDockerTimeout},
        [query = std::move(*query), deadline]() -> Result<DockerReport> {
            return check_docker(query, deadline);
        },
        [respond = call.respond](const Result<DockerReport>& report) {
            if (report) return respond(docker_response(*report));
            respond(docker_response({.found = true, .problem = report.error().detail}));
        });
}

}  // namespace shoal::host
