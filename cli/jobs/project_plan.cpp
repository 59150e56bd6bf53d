#include "cli/jobs/project_plan.h"

#include "cli/client/access_denial.h"
#include "cli/jobs/exited.h"
#include "cli/jobs/job.h"
#include "cli/jobs/release.h"
#include "cli/jobs/settling.h"
#include "cli/text/port_text.h"
#include "cli/text/text.h"
#include "node/api/content.h"
#include "node/api/endpoints/images.h"
#include "node/api/host_socket.h"
#include "node/api/stopped.h"
#include "node/base/cause.h"
#include "node/compose/render.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace shoal::cli {
namespace {

std::string label_of(const Job& job, const char* label) {
    return value_in(job.labels, label);
}

const Job* find_job(const std::vector<Job>& jobs, const std::string& name) {
    const auto found = std::ranges::find(jobs, name, &Job::name);
    return found == jobs.end() ? nullptr : &*found;
}

// A node answers "web:latest@sha256:..." for a job that was submitted with "web". Returns `wanted`
// in that form if both have the same name, with the digest that the name has now.
std::string pinned_like(const std::string& wanted, const std::string& existing,
                        const Digests& digests) {
    const auto at = existing.find('@');
    if (at == std::string::npos || wanted.find('@') != std::string::npos) return wanted;
    const auto name = existing.substr(0, at);
    if (name != wanted && name != wanted + ":latest") return wanted;
    const auto now = digests.find(name);
    return now == digests.end() ? existing : name + "@" + now->second;
}

// Applies pinned_like() to the image of each container.
void pin_images_like(Json& wanted, const Job& existing, const Digests& digests) {
    const auto pin = [&](Json& one, const std::string& there) {
        one["image"] = pinned_like(text_at(one, "image"), there, digests);
    };
    pin(wanted, existing.image);
    if (!wanted.contains("containers")) return;
    for (Json& container : wanted["containers"]) {
        for (const auto& there : existing.containers) {
            if (there.name == text_at(container, "name")) pin(container, there.image);
        }
    }
}

// No node tells what is in a file, only a digest, and of a secret each node another one.
Json as_told(Json files, const std::vector<api::MountedFile>& there) {
    for (std::size_t i = 0; i < files.size(); ++i) {
        const auto content = api::from_base64(text_at(files[i], "content_base64"));
        files[i].erase("content_base64");
        if (i >= there.size()) continue;
        const auto& told = there[i].digest;
        if (content && api::is_digest_of(told, *content)) files[i]["digest"] = told;
    }
    return files;
}

// What writing a job does to its failed release. The job has the failed version, or after a
// rollback the last good one. Only the agent knows whether a change leads to the other of the two.
api::FieldChange release_change(const Job& existing, const std::vector<api::FieldChange>& others) {
    const std::string state = release_state(existing);
    const bool reloads = std::ranges::any_of(others, &api::FieldChange::reloads_containers);
    const bool differs = reloads || std::ranges::any_of(others, [](const auto& change) {
                             return change.replaces_containers;
                         });
    const bool retries = state == "failed" && !differs;
    const char* unchanged = retries ? "tried again" : "current";
    return {.field = "release",
            .visibility = api::FieldChange::Visibility::Always,
            .replaces_containers = retries,
            .before = state,
            .after = differs ? "replaced" : unchanged};
}

// Compares the jobs after giving `wanted` the notation that a node answers in.
std::vector<api::FieldChange> differences_of(Json wanted, const Job& existing,
                                             const Digests& digests) {
    pin_images_like(wanted, existing, digests);
    for (const char* key : {"ports", "expose"}) {
        if (name_same_ports(items_at(wanted, key), items_at(existing.json, key))) wanted.erase(key);
    }
    if (wanted.contains("files")) {
        wanted["files"] = as_told(member(wanted, "files"), existing.files);
    }
    wanted.erase("hold");  // Flags can override it, so plan_canaries() applies it to the plan.
    auto out = api::diff_jobs(nlohmann::json(existing.json), nlohmann::json(wanted));
    if (existing.timezone_outdated) {
        // Submitting the job again stores the current rules. No container is replaced.
        out.push_back({.field = "timezone_rules",
                       .visibility = api::FieldChange::Visibility::Always,
                       .before = "outdated",
                       .after = "current"});
    }
    if (existing.platforms_outdated) {
        // Submitting the job again stores the variants of its image. No container is replaced.
        out.push_back({.field = "platforms",
                       .visibility = api::FieldChange::Visibility::Always,
                       .before = join(existing.platforms, ", "),
                       .after = "all of the image"});
    }
    if (const auto& release = or_empty(existing.release);
        (release.retires || release.deferred) && out.empty()) {
        out.push_back({.field = "release",
                       .visibility = api::FieldChange::Visibility::Always,
                       .before = release.retires ? "to be removed" : "to be changed",
                       .after = "current"});
    }
    // After a rollback, the changes to the running version say all.
    const bool is_told = release_state(existing) == "rolled-back" && !out.empty();
    if (has_failed_release(existing) && !is_told) out.push_back(release_change(existing, out));
    return out;
}

// Keeps the folder that a project was first brought up from. Another folder in its label would be
// another template, and replace all that runs for nothing.
Json with_folder_of(Json wanted, const Job& existing) {
    const auto folder = label_of(existing, compose::kFolderLabel);
    auto& labels = wanted["labels"];
    labels.erase(compose::kFolderLabel);
    if (!folder.empty()) labels[compose::kFolderLabel] = folder;
    return wanted;
}

// Keeps the projects that a Docker socket shows. A node has filled them in from an access token.
Json with_socket_projects_of(Json wanted, const Job& existing) {
    const auto socket = std::ranges::find(existing.mounts, "docker-socket", &api::JobMount::type);
    if (socket == existing.mounts.end() || !wanted.contains("mounts")) return wanted;
    for (Json& mount : wanted["mounts"]) {
        if (text_at(mount, "type") == socket->type) mount["source"] = socket->source;
    }
    return wanted;
}

constexpr int kProjectReadsMax = 5;

// Returns false if a job has changed after it was listed.
Outcome<bool> read_listed_jobs(Context& context, const std::string& project,
                               const std::string& wanted, std::vector<Job>& out) {
    const auto all = fetch_jobs(context.client, wanted);
    if (!all) return failed(all.error());
    out.clear();
    bool is_consistent = true;
    for (const JobLine& line : *all) {
        if (!line.name.starts_with(project + "/")) continue;
        auto job = fetch_job(context.client, line.name, wanted);
        if (!job && job.error().cause != Cause::NoSuchJob) return failed(job.error());
        if (!job || (line.generation != 0 && job->generation > line.generation))
            is_consistent = false;
        if (job) out.push_back(std::move(*job));
    }
    return is_consistent;
}

}  // namespace

std::string_view to_string(Step::Kind kind) {
    switch (kind) {
        case Step::Kind::Create:
            return "create";
        case Step::Kind::Change:
            return "change";
        case Step::Kind::Keep:
            return "keep";
        case Step::Kind::Remove:
            return "remove";
        case Step::Kind::Start:
            return "start";
    }
    return "keep";
}

bool belongs_to(const Job& job, const std::string& project) {
    return label_of(job, compose::kProjectLabel) == project;
}

Outcome<std::vector<Job>> jobs_of_project(Context& context, const std::string& project) {
    const auto wanted = "inspect project '" + project + "'";
    std::vector<Job> out;
    // A release that arrives while the jobs are read may add jobs that the list did not have.
    for (int attempt = 0; attempt < kProjectReadsMax; ++attempt) {
        const auto is_consistent = read_listed_jobs(context, project, wanted, out);
        if (!is_consistent) return failed(is_consistent.error());
        if (*is_consistent) break;
    }
    if (!out.empty()) return out;
    // The list omits the projects that an access token does not cover.
    const auto visible = check_token_may_read(
        context.client, wanted, api::kListReleases.path_for(url_escaped(project + "/")));
    if (!visible) return failed(visible.error());
    return out;
}

Outcome<Digests> digests_for(Context& context, const std::vector<Job>& jobs) {
    Digests out;
    const bool pinned = std::ranges::any_of(
        jobs, [](const Job& job) { return job.image.find('@') != std::string::npos; });
    if (!pinned) return out;
    const auto images = context.client.call(api::kListImages, {"list the images"});
    if (!images) return failed(images.error());
    for (const auto& image : *images) {
        out[image.name] = image.digest;
    }
    return out;
}

Outcome<void> check_folder(const std::vector<Job>& existing, const std::string& project,
                           const std::string& folder) {
    for (const auto& job : existing) {
        const auto other = label_of(job, compose::kFolderLabel);
        if (!belongs_to(job, project) || other.empty() || other == folder) continue;
        return failed({Exit::Conflict, "change project '" + project + "'",
                       "it was brought up from another directory with the same name, " + other,
                       fmt::format("-p NAME for a separate project; -p {0} if it is the same "
                                   "project, or 'name: {0}' in its file",
                                   project)});
    }
    return {};
}

Json as_scaled(Json wanted, const std::vector<Job>& existing, const std::string& project) {
    const auto* there = find_job(existing, text_at(wanted, "name"));
    if (there == nullptr || !belongs_to(*there, project) || is_global(*there)) return wanted;
    const auto stopped = parse_number(label_of(*there, api::kStoppedLabel));
    const auto replicas = stopped.value_or(there->replicas);
    if (replicas > 0 && wanted.contains("replicas")) wanted["replicas"] = replicas;
    return wanted;
}

void keep_host_docker_socket(Context& context, Json& wanted, const std::vector<Job>& existing) {
    const auto name = text_at(wanted, "name");
    const auto* there = find_job(existing, name);
    if (there == nullptr || !wanted.contains("mounts")) return;
    for (const auto& old : read_list<Received<api::JobMount>>(items_at(there->json, "mounts"))) {
        if (!api::names_host_docker_socket(old.source)) continue;
        for (Json& mount : wanted["mounts"]) {
            const auto next = api::read_response<api::JobMount>(mount);
            const bool is_same_place = next.target == old.target && next.container == old.container;
            if (!is_same_place || next.type != "docker-socket") continue;
            mount = old.json;
            mount["read_only"] = next.read_only;
            warn(context, name + " keeps the host's Docker socket at " + old.target +
                              "; for the read-only one, remove the job and deploy it again");
        }
    }
}

Outcome<std::vector<Step>> plan_project(const std::vector<Json>& wanted,
                                        const std::vector<Job>& existing, const Digests& digests,
                                        const std::string& project) {
    std::vector<Step> out;
    const auto jobs = read_list<Job>(wanted);
    for (const auto& job : jobs) {
        const auto name = job.name;
        const auto* there = find_job(existing, name);
        if (there == nullptr) {
            out.push_back({.kind = Step::Kind::Create, .name = name, .job = job});
            continue;
        }
        if (!belongs_to(*there, project)) {
            return failed(
                {Exit::Conflict, "bring up project '" + project + "'",
                 "job '" + name + "' exists and does not belong to this project",
                 "shoal inspect " + name + "; shoal rm " + name + ", or another -p NAME"});
        }
        auto next = with_socket_projects_of(with_folder_of(job.json, *there), *there);
        auto differences = differences_of(next, *there, digests);
        const bool same = differences.empty() && !there->conflict && !there->expired;
        out.push_back({same ? Step::Kind::Keep : Step::Kind::Change, name, Job(std::move(next)),
                       there->generation, *there, std::move(differences)});
    }
    for (const auto& job : existing) {
        if (find_job(jobs, job.name) != nullptr || !belongs_to(job, project)) continue;
        out.push_back({Step::Kind::Remove, job.name, job, job.generation, job});
    }
    return out;
}

void start_exited_servers(std::vector<Step>& steps, std::vector<Job> existing) {
    for (const auto& step : steps) {
        existing.push_back(step.job);  // A dependency may be new in the file.
    }
    for (auto& step : steps) {
        if (step.kind != Step::Kind::Keep) continue;
        if (has_failed_entirely(step.there) ||
            (has_only_exited_replicas(step.there) && is_server_job(step.job, existing))) {
            step.kind = Step::Kind::Start;
        }
    }
}

bool replaces_containers(const Step& step) {
    return std::any_of(step.differences.begin(), step.differences.end(),
                       [](const api::FieldChange& change) { return change.replaces_containers; });
}

bool reloads_containers(const Step& step) {
    return std::ranges::any_of(step.differences, &api::FieldChange::reloads_containers);
}

bool changes_containers(const Step& step) {
    return replaces_containers(step) || reloads_containers(step);
}

std::size_t count_kept(const std::vector<Step>& steps) {
    return static_cast<std::size_t>(std::count_if(steps.begin(), steps.end(), [](const Step& step) {
        return step.kind == Step::Kind::Keep;
    }));
}

bool changes_anything(const std::vector<Step>& steps) {
    return std::any_of(steps.begin(), steps.end(),
                       [](const Step& step) { return step.kind != Step::Kind::Keep; });
}

}  // namespace shoal::cli
