#include "cli/jobs/named_jobs.h"

#include "cli/client/access_denial.h"
#include "cli/jobs/folder_project.h"
#include "cli/jobs/hooks.h"
#include "cli/jobs/job.h"
#include "cli/text/text.h"
#include "node/api/nearest.h"
#include "node/base/ascii.h"
#include "node/base/cause.h"
#include "node/job/docker_name.h"
#include "node/job/one_off.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace shoal::cli {
namespace {

std::vector<std::string> visible_jobs(Context& context) {
    return column(fetch_jobs(context.client).value_or(std::vector<JobLine>{}), &JobLine::name);
}

// With COMPOSE_PROJECT_NAME, any name means a job, so it matters whether that exists.
bool names_known_job(Context& context, const std::vector<std::string>& jobs,
                     const std::string& name) {
    const auto meant = jobs_meant(context, jobs, name);
    return !meant.empty() &&
           (std::ranges::count(jobs, meant.front()) != 0 || is_service_of_folder(context, name));
}

// Compose's containers have names such as "web-1" too, but count from 1. So only host names count.
bool has_pod_names(Context& context, const std::string& name) {
    const auto job = fetch_job(context.client, name);
    return job && job->process.hostname.ends_with("-{{.Replica.Index}}");
}

// The error of a command for jobs that was given a replica.
std::optional<Failure> refusal_of_replica(Context& context, const std::string& word,
                                          const std::string& wanted) {
    const auto named = replica_or_pod(context, word);
    if (!named.is_one()) return std::nullopt;
    const auto meant = jobs_meant(context, visible_jobs(context), named.job);
    if (meant.size() != 1) return std::nullopt;
    auto hint = "'shoal restart " + word + "' replaces it";
    if (named.slot)
        hint += ", and 'shoal scale " + meant.front() + "=N' stops those from number N on";
    return Failure{
        Exit::Failed, wanted,
        "that is one replica of " + meant.front() + ", and this command takes whole jobs",
        std::move(hint), Cause::NoSuchJob};
}

// The advice for a name that no job has.
std::string unknown_job_hint(Context& context, const std::string& word) {
    const auto arguments = arguments_for_container(context, word);
    if (arguments.empty()) return "shoal ls";
    const auto job = arguments.substr(arguments.rfind(' ') + 1);
    return "that is a container of " + job + ", and this command takes whole jobs; use that name";
}

Failure unknown_job_failure(Context& context, const std::vector<std::string>& jobs,
                            const std::string& word, const std::string& wanted) {
    if (auto refusal = refusal_of_replica(context, word, wanted)) return std::move(*refusal);
    const auto near = api::nearest(word, {jobs.begin(), jobs.end()});
    return {Exit::Failed, wanted,
            "there is no such job" + (near ? "; did you mean '" + std::string{*near} + "'?" : ""),
            unknown_job_hint(context, word)};
}

// Selects the job's container that has `name` as its own name or as its `container_name`.
std::string container_arguments_in(const Job& job, const std::string& name) {
    const auto has_docker_name = [&](const std::string& container) {
        const auto label = job.labels.find(job::docker_name_label(container));
        return label != job.labels.end() && job_word(label->second) == name;
    };
    for (const auto& container : job.containers) {
        if (container.name == name || has_docker_name(container.name))
            return fmt::format("-c {} {}", container.name, job.name);
    }
    // Releases up to 0.4.0 stored a `container_name` only as an alias.
    const bool is_alias =
        job.containers.empty() && std::ranges::count(job.aliases, name, job_word) > 0;
    return has_docker_name("") || is_alias ? job.name : std::string{};
}

}  // namespace

std::string arguments_for_container(Context& context, const std::string& name) {
    constexpr std::size_t kJobsMax = 200;  // Each job takes a request.
    auto jobs = visible_jobs(context);
    auto word = replica_word(name).job;
    if (const auto meant = jobs_meant(context, jobs, word); meant.size() == 1) word = meant.front();
    if (const auto slash = word.find('/'); slash != std::string::npos) {
        jobs = jobs_in_project(jobs, word.substr(0, slash));
        word.erase(0, slash + 1);
    }
    jobs.resize(std::min(jobs.size(), kJobsMax));
    for (const auto& candidate : jobs) {
        const auto job = fetch_job(context.client, candidate);
        if (!job) continue;
        if (auto found = container_arguments_in(*job, word); !found.empty()) return found;
    }
    return {};
}

ReplicaWord replica_or_pod(Context& context, const std::string& word) {
    auto plain = replica_word(word);
    auto name = plain.job;
    // `logs -p` puts a project before the name.
    if (const auto kind = ("/" + name).rfind("/pod/"); kind != std::string::npos)
        name.erase(kind, 4);
    const auto dash = name.rfind('-');
    const auto index =
        dash == std::string::npos ? std::nullopt : parse_number(name.substr(dash + 1));
    if (plain.is_one() || !index) return plain;
    auto jobs = visible_jobs(context);
    if (names_known_job(context, jobs, plain.job)) return plain;
    name.resize(dash);
    std::erase_if(jobs, [&](const std::string& job) {
        return !("/" + job).ends_with("/" + name) || !has_pod_names(context, job);
    });
    if (jobs.empty()) return plain;
    jobs = jobs_meant(context, jobs, name);
    return {.job = jobs.size() == 1 ? jobs.front() : name, .slot = index};
}

bool names_replica(Context& context, const std::string& word) {
    return replica_or_pod(context, word).is_one() &&
           !names_known_job(context, visible_jobs(context), job_word(word));
}

std::vector<std::string> jobs_in_project(const std::vector<std::string>& jobs,
                                         const std::string& project) {
    auto out = jobs;
    const auto prefix = project + "/";
    std::erase_if(out, [&](const std::string& job) { return !job.starts_with(prefix); });
    return out;
}

std::string ambiguity_of(const std::vector<std::string>& meant) {
    if (meant.size() < 2) return {};
    const auto project = meant.front().substr(0, meant.front().find('/'));
    if (jobs_in_project(meant, project).size() == meant.size()) return {};
    return "the name matches several jobs: " + join(meant, ", ");
}

std::vector<std::string> jobs_meant(Context& context, const std::vector<std::string>& jobs,
                                    const std::string& name) {
    if (std::find(jobs.begin(), jobs.end(), name) != jobs.end()) return {name};
    if (name.find('/') != std::string::npos) return {};
    if (auto own = jobs_in_folder_project(context, jobs, name); !own.empty()) return own;
    if (auto all = jobs_in_project(jobs, name); !all.empty()) return all;
    auto out = jobs;
    const auto suffix = "/" + name;
    std::erase_if(out, [&](const std::string& job) { return !job.ends_with(suffix); });
    return out;
}

Outcome<std::vector<std::string>> jobs_to_change(Context& context,
                                                 const std::vector<std::string>& words,
                                                 const std::string& verb) {
    const auto answer = fetch_jobs(context.client, verb + " jobs");
    if (!answer) return failed(answer.error());
    const auto jobs = column(*answer, &JobLine::name);
    std::vector<std::string> out;
    for (const auto& word : words) {
        const auto wanted = verb + " '" + word + "'";
        auto meant = jobs_meant(context, jobs, job_word(word));
        remove_hook_jobs(meant, *answer);  // Restarting a project repeats no migration.
        if (!job::is_one_off(word)) std::erase_if(meant, job::is_one_off);
        if (meant.empty()) return failed(unknown_job_failure(context, jobs, word, wanted));
        if (auto several = ambiguity_of(meant); !several.empty()) {
            return failed(
                {Exit::Usage, wanted, std::move(several), "use the full name of one job"});
        }
        if (std::find(jobs.begin(), jobs.end(), meant.front()) == jobs.end()) {
            return failed({Exit::Failed, wanted, "there is no job '" + meant.front() + "'",
                           unknown_job_hint(context, word), Cause::NoSuchJob});
        }
        for (const auto& job : meant) {
            if (std::ranges::find(out, job) == out.end()) out.push_back(job);
        }
    }
    return out;
}

Outcome<Job> fetch_named_job(Context& context, const std::string& name, const std::string& wanted) {
    return ask_of_job(context, name, [&](const std::string& job) {
        return fetch_job(context.client, job, wanted);
    });
}

Outcome<std::string> whole_name(Context& context, const std::string& name, const Failure& why) {
    // A name without a project is outside the projects of every deploy token.
    const bool is_outside = is_access_denial(why) && name.find('/') == std::string::npos;
    if (!is_outside && why.cause != Cause::NoSuchJob) return failed(why);
    const auto answer = fetch_jobs(context.client, why.wanted);
    if (!answer) return failed(why);
    auto meant = jobs_meant(context, column(*answer, &JobLine::name), name);
    if (auto several = ambiguity_of(meant); !several.empty()) {
        return failed(
            {Exit::Failed, why.wanted, std::move(several), "use the full name of one job"});
    }
    if (meant.empty()) return failed(refusal_of_replica(context, name, why.wanted).value_or(why));
    if (meant.size() != 1 || meant.front() == name) return failed(why);
    return std::move(meant.front());
}

}  // namespace shoal::cli
