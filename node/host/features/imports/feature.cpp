#include "node/host/features/imports/feature.h"

#include "node/api/job_json.h"
#include "node/host/features/backups/plan.h"
#include "node/host/features/imports/docker_check.h"
#include "node/host/features/imports/docker_daemon.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"

#include <fmt/format.h>

#include <array>
#include <cstdlib>
#include <utility>

namespace shoal::host {
namespace {

// A timeout lets the deployment proceed, so a daemon that is merely busy must not reach it.
constexpr std::chrono::seconds kDockerTimeout{10};

void answer_docker_check(const CallOf<api::kCheckDocker>& call) {
    call.features.get<ImportsFeature>().check(call);
}

void start_import_step(const CallOf<api::kStartImportStep>& call) {
    call.features.get<ImportsFeature>().start_step(call);
}

void show_import_step(const CallOf<api::kShowImportStep>& call) {
    call.features.get<ImportsFeature>().show_step(call);
}

constexpr std::array kImportRoutes{
    route<api::kCheckDocker, answer_docker_check>(),
    route<api::kStartImportStep, start_import_step>(),
    route<api::kShowImportStep, show_import_step>(),
};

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
        const auto& record = records.begin()->second;
        if (record.promoted) query.held_volumes[id.name] = record.since;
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

Result<DockerQuery> read_docker_query(const CallOf<api::kCheckDocker>& call) {
    const auto body = call.read_body();
    if (!body) return fail(body.error());
    DockerQuery query{.project = body->project, .directory = body->directory};
    for (const auto& path : body->paths) {
        if (!job::is_plain_path(path)) {
            return fail(Errc::Malformed, "paths: expected absolute paths without '.' and '..'");
        }
        query.paths.insert(path);
    }
    for (const auto& name : body->volumes) {
        if (!job::is_volume_name(name))
            return fail(Errc::Malformed, "volumes: expected names such as shop_data");
        query.new_volumes.insert(name);
    }
    if (call.node.member() != nullptr) {
        resolve_held_volumes(call.member().cluster(), query);
        if (body->replicas) add_replica_paths(call.member().cluster(), query);
    }
    return query;
}

// `name` is that of a project, or of a volume with its index.
bool covers_import(const DockerQuery& query, const std::string& name) {
    return name == query.project || query.new_volumes.contains(name.substr(0, name.rfind('.')));
}

http::Response docker_response(DockerReport report, const std::vector<std::string>& importing) {
    report.importing = importing;
    return answer(api::write_json(std::move(report)));
}

Result<void> read_import_jobs(const api::NewImportStep& body, imports::Request& request) {
    if (body.jobs.empty() || body.jobs.size() > job::kReleaseMembersMax)
        return fail(Errc::Malformed, std::string{"jobs: "} + api::kExpectedImportJobs);
    for (const auto& item : body.jobs) {
        auto spec = api::parse_job(nlohmann::json(item));
        if (!spec) return fail(Errc::Malformed, "jobs: " + spec.error().detail);
        if (job::project_of(spec->name) != request.name)
            return fail(Errc::Malformed, "jobs: expected jobs of the project " + request.name);
        request.jobs.push_back(std::move(*spec));
    }
    request.directories = body.directories;
    request.release = parse_id<SubmissionTag>(body.release).value_or(SubmissionId{});
    if (request.release.is_zero())
        return fail(Errc::Malformed, "release: expected 32 hexadecimal digits");
    return {};
}

// Refuses the fields that belong to another kind of step.
Result<void> check_import_fields(const api::NewImportStep& body, const imports::Request& request) {
    if (body.path != request.path) return fail(Errc::Malformed, "path: unknown field");
    if (!request.jobs.empty()) return {};
    if (!body.directories.empty()) return fail(Errc::Malformed, "directories: unknown field");
    if (!body.jobs.empty()) return fail(Errc::Malformed, "jobs: unknown field");
    if (!body.release.empty()) return fail(Errc::Malformed, "release: unknown field");
    return {};
}

Result<imports::Request> read_import_request(const CallOf<api::kStartImportStep>& call) {
    const auto body = call.read_body();
    if (!body) return fail(body.error());
    imports::Request request{.name = body->name, .step = body->step};
    request.volume = backup::parse_volume(request.name);
    if (!request.volume && (!job::is_name(request.name) || !job::is_volume_name(request.name))) {
        return fail(Errc::Malformed,
                    "name: expected a project such as shop, or a volume such as shop_data.0");
    }
    const bool has_source =
        request.step == "plan" || request.step == "copy" || request.step == "switch";
    if (has_source && request.volume) {
        request.path = body->path;
        if (!job::is_plain_path(request.path))
            return fail(Errc::Malformed, "path: expected an absolute path without '.' and '..'");
    } else if (has_source) {
        if (auto read = read_import_jobs(*body, request); !read) return fail(read.error());
    } else if (request.step != "finish" && request.step != "cancel") {
        return fail(Errc::Malformed, "step: expected plan, copy, switch, finish or cancel");
    }
    return check_import_fields(*body, request).transform([&] { return std::move(request); });
}

}  // namespace

ImportsFeature::ImportsFeature(asio::io_context& loop, const AgentOptions& options)
    : Feature(kImportRoutes),
      docker_config_(docker_config_path(std::getenv("SHOAL_DOCKER_CONFIG"),
                                        options.runtime == RuntimeKind::Containerd)),
      threads_(loop.get_executor()),
      records_(std::make_shared<imports::Records>(options.data_dir + "/imports")) {}

void ImportsFeature::end() {
    if (worker_) worker_->stop();
    worker_.reset();
}

api::Warnings ImportsFeature::warnings(const Member& member) const {
    api::Warnings out;
    for (const auto& [name, record] : records_->unfinished(member.cluster())) {
        const auto volume = backup::parse_volume(name);
        const bool is_down = !record.containers.empty() && record.phase != imports::Phase::Copying;
        out.push_back(
            {.kind = "import-unfinished",
             .text = fmt::format("the import of {0} is unfinished{1}; repeat 'shoal {2}' unless it "
                                 "still runs, or undo it with 'shoal volume import --cancel {0}'",
                                 name, is_down ? ", and has stopped Docker's containers" : "",
                                 volume ? "volume import" : "up --from-docker"),
             .job = volume ? "" : name + "/",
             .volume = volume ? volume->name : ""});
    }
    return out;
}

void ImportsFeature::start_step(const CallOf<api::kStartImportStep>& call) {
    constexpr std::size_t kStepsMax = 64;
    if (call.node.member() == nullptr)
        return call.respond(error(Errc::Conflict, "this node is in no cluster", "shoal init"));
    auto request = read_import_request(call);
    if (!request) return call.respond(error(request.error()));
    if (tasks_.size() >= kStepsMax) {
        const auto ended =
            std::ranges::find_if(tasks_, [](const auto& one) { return one->result.has_value(); });
        if (ended == tasks_.end())
            return call.respond(error(Errc::Unavailable, "too many imports are in progress"));
        tasks_.erase(ended);
    }
    for (const auto& other : tasks_) {
        if (request->step == "cancel" && other->request.name == request->name)
            other->cancelled = true;
    }
    if (!worker_) worker_ = std::make_shared<backup::Worker>(call.loop, call.member());
    request->docker_config = docker_config_;
    const auto task = tasks_.emplace_back(std::make_shared<imports::Task>());
    task->id = std::to_string(random_u64());
    task->request = std::move(*request);
    threads_.run(
        {.place = "import " + task->request.name, .what = "importing"},
        [task, worker = worker_, records = records_] {
            return imports::run_step(*task, *worker, *records);
        },
        [task](Result<api::ImportReport> result) { task->result.emplace(std::move(result)); });
    call.reply({task->id}, 202);
}

void ImportsFeature::show_step(const CallOf<api::kShowImportStep>& call) const {
    for (const auto& task : tasks_) {
        if (task->id != call.name) continue;
        const auto& result = task->result;
        if (!result) return call.reply({task->progress});
        if (!*result) return call.respond(error(result->error()));
        return call.reply({task->progress, **result});
    }
    call.respond(not_found("the node has no such step; a restart of its agent ends them",
                           "run the same command again to continue"));
}

void ImportsFeature::check(const CallOf<api::kCheckDocker>& call) {
    auto query = read_docker_query(call);
    if (!query) return call.respond(error(query.error()));
    std::vector<std::string> importing;
    if (call.node.member() != nullptr) {
        for (const auto& [name, record] : records_->unfinished(call.member().cluster())) {
            if (covers_import(*query, name)) importing.push_back(name);
        }
    }
    if (docker_config_.empty() ||
        (query->paths.empty() && query->new_volumes.empty() && query->held_volumes.empty())) {
        return call.respond(docker_response({}, importing));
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
        [respond = call.respond, importing](const Result<DockerReport>& report) {
            if (report) return respond(docker_response(*report, importing));
            respond(docker_response({.found = true, .problem = report.error().detail}, importing));
        });
}

}  // namespace shoal::host
