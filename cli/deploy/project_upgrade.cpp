#include "cli/deploy/project_upgrade.h"

#include "cli/text/text.h"
#include "node/api/quantities.h"
#include "node/compose/mounts.h"
#include "node/compose/pods.h"
#include "node/compose/render.h"
#include "node/job/docker_name.h"
#include "node/job/docker_socket.h"
#include "node/job/image_volumes.h"
#include "node/job/pod.h"
#include "node/job/route_rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>

namespace shoal::cli {
namespace {

Json with_released_modes(Json job, const compose::Project& project,
                         const std::vector<Job>& existing, const Digests& digests) {
    const Job wanted(job);
    const auto service = value_in(wanted.labels, compose::kServiceLabel);
    const auto& keys = compose::at(compose::at(project.root, "services"), service);
    // The copies come after the configs and secrets, whose modes the Compose file sets.
    const auto first_copy =
        compose::at(keys, "configs").items.size() + compose::at(keys, "secrets").items.size();
    // Releases ran neither manifests nor pods.
    if (!compose::is_said(keys) || !wanted.containers.empty()) return job;
    if (wanted.files.size() <= first_copy) return job;
    auto released = job;
    auto& files = released["files"];
    for (auto i = first_copy; i < files.size(); ++i) {
        const auto mode = std::stoul(wanted.files[i].mode, nullptr, 8);
        if ((mode & 0444U) != 0444U) continue;
        files[i]["uid"] = 0;
        files[i]["gid"] = 0;
        files[i]["mode"] = (mode & 0100U) != 0 ? "0555" : "0444";
    }
    const auto steps =
        plan_project(std::vector<Json>(1, released), existing, digests, project.name);
    const bool stays =
        steps && steps->front().kind != Step::Kind::Create && !changes_containers(steps->front());
    return stays ? released : job;
}

bool keeps_containers(const Json& job, const compose::Project& project,
                      const std::vector<Job>& existing, const Digests& digests) {
    const auto steps = plan_project(std::vector<Json>(1, job), existing, digests, project.name);
    return steps && steps->front().kind != Step::Kind::Create &&
           !replaces_containers(steps->front());
}

Json without_user_owned_files(Json job) {
    for (const char* list : {"files", "secrets"}) {
        if (!job.contains(list)) continue;
        for (Json& file : job[list]) {
            file.erase("user_owned");
        }
    }
    return job;
}

bool has_user_owned_files(const Json& job) {
    return without_user_owned_files(job) != job;
}

// True if `job` has `user_owned` files, and is not stored with any.
bool gains_user_owned_files(const Json& job, const std::vector<Job>& existing) {
    if (!has_user_owned_files(job)) return false;
    const auto stored = std::ranges::find(existing, Job(job).name, &Job::name);
    return stored == existing.end() || !has_user_owned_files(stored->json);
}

// Whether the job as it is submitted still has the socket or the route, and leaves it to the
// default.
bool is_closed_by(const Job& job, const api::OpenAccess& access) {
    if (access.kind == "metadata") return true;
    if (access.kind == "docker-logs") {
        return std::ranges::contains(job.mounts, "docker-socket", &api::JobMount::type) &&
               value_in(job.labels, job::kDockerLogsLabel) != "all" &&
               !value_in(job.labels, job::kDockerSocketLabel).contains("no-logs");
    }
    return std::ranges::any_of(job.routes, [&](const api::JobRoute& route) {
        const job::Route place{
            .host = route.host, .path = route.path, .exact = route.exact, .prefix = route.prefix};
        if (job::route_label(place) != access.route) return false;
        if (access.kind == "http") return route.tls != "off";
        return !(access.kind == "auth" ? route.auth_off : route.allow_off);
    });
}

}  // namespace

Json with_released_companions(Context& context, Json job, const compose::Project& project,
                              const std::vector<Job>& existing, const Digests& digests) {
    const auto name = Job(job).name;
    auto released = job;
    std::vector<std::string> names;
    for (const compose::Service& service : project.services) {
        if (!service.companion.is_restart_implied ||
            compose::job_name(project.name, service.companion_of) != name) {
            continue;
        }
        names.push_back(compose::container_name_of(service.name));
        for (Json& container : released["containers"]) {
            if (text_at(container, "name") == names.back()) container.erase("restart");
        }
    }
    // The stored job may also lack the owners of its files, which with_released_files() then omits.
    const auto is_stored = [&](const Json& wanted) {
        return keeps_containers(wanted, project, existing, digests) ||
               keeps_containers(without_user_owned_files(wanted), project, existing, digests);
    };
    if (names.empty() || is_stored(job) || !is_stored(released)) return job;
    warn(context, name + " restarts " + join(names, ", ") +
                      " even after an exit with status 0, until a change replaces its containers");
    return released;
}

Json with_released_copies(Context& context, Json job, const compose::Project& project,
                          const std::vector<Job>& existing, const Digests& digests) {
    auto released = job;
    released["mounts"] = Json::array();
    std::vector<std::string> directories;
    for (const auto& mount : read_list<Received<api::JobMount>>(items_at(job, "mounts"))) {
        if (mount.read_only && mount.mode == api::octal(compose::kEmptyDirectoryMode)) {
            directories.push_back(mount.target);
        } else {
            released["mounts"].push_back(mount.json);
        }
    }
    if (directories.empty()) return with_released_modes(std::move(job), project, existing, digests);
    released = with_released_modes(std::move(released), project, existing, digests);
    if (!keeps_containers(released, project, existing, digests)) return job;
    warn(context,
         Job(job).name +
             " gets its empty directories with the next change that replaces its containers: " +
             join(directories, ", "));
    return released;
}

Json with_released_files(Context& context, Json job, const compose::Project& project,
                         const std::vector<Job>& existing, const Digests& digests) {
    if (gains_user_owned_files(job, existing)) {
        auto released = with_released_copies(context, without_user_owned_files(job), project,
                                             existing, digests);
        if (keeps_containers(released, project, existing, digests)) {
            const auto service = Job(job).labels[compose::kServiceLabel];
            const auto& keys = compose::at(compose::at(project.root, "services"), service);
            if (compose::is_said(compose::at(keys, "user"))) {
                warn(context,
                     Job(job).name +
                         ": its configs and secrets belong to root until a change replaces its "
                         "containers; if its user cannot read them, set 'uid'");
            }
            return released;
        }
    }
    return with_released_copies(context, std::move(job), project, existing, digests);
}

Json with_stored_docker_names(Json job, const std::vector<Job>& existing) {
    const Job wanted(job);
    const auto stored = std::ranges::find(existing, wanted.name, &Job::name);
    if (stored == existing.end()) return job;
    for (const auto& [label, name] : wanted.labels) {
        if (!label.starts_with(job::kDockerNameLabel) || stored->labels.contains(label)) continue;
        const bool had_name =
            name == job::service_of(wanted.name) || std::ranges::count(stored->aliases, name) != 0;
        if (had_name) job["labels"].erase(label);
    }
    return job;
}

Json with_released_cpus(Json job, const std::vector<Job>& existing) {
    const Job wanted(job);
    const auto has_limit_alone = [&](const Job& there) {
        return there.name == wanted.name && there.cpus == wanted.cpus && there.cpu_reservation == 0;
    };
    if (wanted.cpu_reservation == wanted.cpus && std::ranges::any_of(existing, has_limit_alone)) {
        job["cpu_reservation"] = 0.0;
    }
    return job;
}

Json with_stored_image_volumes(Json job, const std::vector<Job>& existing) {
    const auto name = Job(job).name;
    const auto lacks_label = [&](const Job& there) {
        return there.name == name && !there.labels.contains(job::kImageVolumesLabel);
    };
    if (std::ranges::any_of(existing, lacks_label)) job["labels"].erase(job::kImageVolumesLabel);
    return job;
}

void adopt_safe_defaults(std::vector<Step>& steps) {
    for (Step& step : steps) {
        const bool stays = step.kind == Step::Kind::Keep || step.kind == Step::Kind::Change;
        if (!stays || step.there.open_access.empty()) continue;
        step.kind = Step::Kind::Change;
        step.differences.push_back({.field = "defaults",
                                    .visibility = api::FieldChange::Visibility::Always,
                                    .before = "0.5.0",
                                    .after = "current"});
    }
}

std::vector<std::string> closed_access(const std::vector<Step>& steps) {
    std::vector<std::string> out;
    for (const Step& step : steps) {
        if (step.kind != Step::Kind::Change) continue;
        for (const api::OpenAccess& access : step.there.open_access) {
            if (!is_closed_by(step.job, access)) continue;
            out.push_back(fmt::format("{}: this closes {}; to keep it, {}", step.name, access.text,
                                      access.keep));
        }
    }
    return out;
}

}  // namespace shoal::cli
