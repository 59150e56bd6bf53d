#include "node/host/features/imports/feature.h"

#include "node/api/job_json.h"
#include "node/host/features/backups/plan.h"
#include "node/host/features/imports/docker_check.h"
#include "node/host/features/imports/docker_daemon.h"
#include "node/host/router/answers.h"
#include "node/host/router/field_reader.h"
#include "node/host/router/requests.h"

#include <fmt/format.h>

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

void start_import_step(const Call& call) {
    call.features.get<ImportsFeature>().start_step(call);
}

void show_import_step(const Call& call) {
    call.features.get<ImportsFeature>().show_step(call);
}

// clang-format off

// The check changes nothing, so like a heartbeat it stays out of the audit log.
constexpr auto kImportRoutes = std::to_array<Route>({
    {"POST", "/v1/docker/check", Who::Socket, "", "paths?:[text] volumes?:[text] project?:text directory?:text replicas?:flag", "DockerReport", "finds the containers and volumes of Docker that have the given data", answer_docker_check, true},
    {"POST", "/v1/imports", Who::Socket, "", "name:text step:text path?:text jobs?:[NewJob] directories?:{text} release?:text", "id:text", "starts a step of an import from Docker or from a directory", start_import_step},
    {"GET", "/v1/imports/{id}", Who::Socket, "", "", "ImportStep", "returns the progress or the result of that step", show_import_step, true},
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

http::Response docker_response(DockerReport report, const std::vector<std::string>& importing) {
    report.importing = importing;
    return answer(api::write_response(std::move(report)));
}

void read_import_jobs(FieldReader& body, imports::Request& request) {
    const auto& jobs = body.value("jobs");
    if (!jobs.is_array() || jobs.empty() || jobs.size() > job::kReleaseMembersMax)
        return body.refuse("jobs", "expected a list of 1 to 500 jobs");
    for (const auto& item : jobs) {
        auto spec = api::parse_job(item);
        if (!spec) return body.refuse("jobs", spec.error().detail);
        if (job::project_of(spec->name) != request.name)
            return body.refuse("jobs", "expected jobs of the project " + request.name);
        request.jobs.push_back(std::move(*spec));
    }
    request.directories = body.text_map("directories");
    request.release = parse_id<SubmissionTag>(body.text("release")).value_or(SubmissionId{});
    if (request.release.is_zero()) body.refuse("release", "expected 32 hexadecimal digits");
}

Result<imports::Request> read_import_request(const Call& call) {
    std::string problem;
    FieldReader body{call.body, problem};
    imports::Request request{.name = body.text("name"), .step = body.text("step")};
    request.volume = backup::parse_volume(request.name);
    if (!request.volume && (!job::is_name(request.name) || !job::is_volume_name(request.name)))
        body.refuse("name", "expected a project such as shop, or a volume such as shop_data.0");
    const bool has_source =
        request.step == "plan" || request.step == "copy" || request.step == "switch";
    if (has_source && request.volume) {
        request.path = body.text("path");
        if (!job::is_plain_path(request.path))
            body.refuse("path", "expected an absolute path without '.' and '..'");
    } else if (has_source) {
        read_import_jobs(body, request);
    } else if (request.step != "finish" && request.step != "cancel") {
        body.refuse("step", "expected plan, copy, switch, finish or cancel");
    }
    body.refuse_unread();
    if (!problem.empty()) return fail(Errc::Malformed, problem);
    return request;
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

void ImportsFeature::start_step(const Call& call) {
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
        [task](Result<nlohmann::json> result) { task->result.emplace(std::move(result)); });
    call.respond(answer({{"id", task->id}}, 202));
}

void ImportsFeature::show_step(const Call& call) const {
    for (const auto& task : tasks_) {
        if (task->id != call.name) continue;
        const auto& result = task->result;
        if (!result) return call.respond(answer({{"progress", task->progress}}));
        return call.respond(*result ? answer({{"progress", task->progress}, {"result", **result}})
                                    : error(result->error()));
    }
    call.respond(not_found("the node has no such step; a restart of its agent ends them",
                           "run the same command again to continue"));
}

void ImportsFeature::check(const Call& call) {
    auto query = read_docker_query(call);
    if (!query) return call.respond(error(query.error()));
    std::vector<std::string> importing;
    if (call.node.member() != nullptr) {
        for (const auto& [name, record] : records_->unfinished(call.member().cluster())) {
            if (name == query->project ||
                query->new_volumes.contains(name.substr(0, name.rfind('.'))))
                importing.push_back(name);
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
