#include "cli/jobs/hooks.h"

#include "cli/jobs/job.h"
#include "cli/jobs/release.h"
#include "cli/text/text.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <ostream>
#include <utility>

namespace shoal::cli {
namespace {

constexpr std::chrono::milliseconds kStandbyWait{30'000};
constexpr std::chrono::milliseconds kStandbyPoll{200};

api::JobHooks hooks_of(const api::JobSummary& job) {
    return api::read_response<api::JobHooks>(job.hooks);
}

// `group` is a service and its hook jobs.
bool must_run_hooks(const std::vector<Step*>& group) {
    const auto stored = hooks_of(group.front()->there).revision;
    return stored == 0 || std::ranges::any_of(group, [&](const Step* step) {
               const bool has_failed = !service_of_hook(step->there).empty() &&
                                       api::any_in_state(step->there.slots, {"failed"});
               return has_failed || step->there.hook_data == "outdated" ||
                      hooks_of(step->there).revision != stored || changes_containers(*step);
           });
}

// A rollback detaches a service from its hook jobs. Attaching it again is part of running them, and
// no change that the user has made.
void hide_attachment(Step& service) {
    const auto is_own_hook = [&](const nlohmann::json& after) {
        return after.value("job", std::string{}).starts_with(service.name + "/");
    };
    std::erase_if(service.differences, [&](const api::FieldChange& change) {
        if (change.field != "after" || !change.after.is_array())
            return change.field == "hooks.verify";
        auto others = nlohmann::json::array();
        for (const auto& after : change.after) {
            if (!is_own_hook(after)) others.push_back(after);
        }
        return others == change.before;
    });
}

void start_hook_revision(const std::vector<Step*>& group, WallTime now) {
    // The time keeps a project that is created again from reusing a revision.
    auto revision = static_cast<std::uint64_t>(std::max<std::int64_t>(now.ms, 1));
    for (const Step* step : group) {
        revision = std::max(revision, hooks_of(step->there).revision + 1);
    }
    for (Step* step : group) {
        step->job.json["hooks"]["revision"] = revision;
        if (step->kind == Step::Kind::Create) continue;
        step->kind = Step::Kind::Change;
        if (hooks_of(step->there).revision == 0) hide_attachment(*step);
        step->differences.push_back(
            {.field = "hooks",
             .visibility = api::FieldChange::Visibility::Always,
             .before = hooks_of(step->there).revision == 0 ? "none" : "previous run",
             .after = "new run"});
    }
}

Failure outdated_hook(const std::string& wanted, const std::string& hook) {
    return {Exit::Conflict, wanted,
            "the data on which " + hook + " ran was replaced during the release",
            "shoal up, to run the hooks again"};
}

// Only `up` creates hook jobs, so only a service of a project has any.
Outcome<std::vector<JobLine>> hook_jobs_of(Context& context,
                                           const std::vector<std::string>& services) {
    const auto is_in_project = [](const std::string& name) {
        return name.find('/') != std::string::npos;
    };
    if (std::ranges::none_of(services, is_in_project)) return std::vector<JobLine>{};
    auto jobs = fetch_jobs(context.client, "find the hook jobs");
    if (!jobs) return failed(jobs.error());
    std::erase_if(*jobs, [&](const JobLine& job) {
        return std::ranges::count(services, service_of_hook(job)) == 0;
    });
    return jobs;
}

}  // namespace

std::string service_of_hook(const api::JobSummary& job) {
    if (hooks_of(job).kind.empty()) return {};
    return job.name.substr(0, job.name.rfind('/'));
}

bool has_release_hooks(const Job& job) {
    return hooks_of(job).revision != 0;
}

Json with_stored_revision(Json wanted, const std::vector<Job>& existing) {
    const Job next(wanted);
    if (!has_release_hooks(next)) return wanted;
    for (const Job& job : existing) {
        if (job.name != next.name || hooks_of(job).revision == 0) continue;
        wanted["hooks"]["revision"] = hooks_of(job).revision;
    }
    return wanted;
}

void plan_hook_runs(std::vector<Step>& steps, WallTime now) {
    std::map<std::string, std::vector<Step*>> groups;
    for (Step& step : steps) {
        // The number means nothing to the reader of a plan.
        std::erase_if(step.differences, [](const api::FieldChange& change) {
            return change.field == "hooks.revision";
        });
        if (step.kind == Step::Kind::Remove || hooks_of(step.job).revision == 0) continue;
        const auto service = service_of_hook(step.job);
        groups[service.empty() ? step.name : service].push_back(&step);
    }
    for (const auto& [service, group] : groups) {
        if (must_run_hooks(group)) start_hook_revision(group, now);
    }
}

void keep_running_hooks(Context& context, std::vector<Step>& steps) {
    std::erase_if(steps, [&](const Step& step) {
        if (step.kind != Step::Kind::Remove || hooks_of(step.there).kind != "pre_start" ||
            !api::any_in_state(step.there.slots, {"starting", "healthy", "unhealthy"})) {
            return false;
        }
        warn(context, "a removed hook is left to finish; to end it: shoal rm " + step.name);
        return true;
    });
}

Outcome<void> confirm_hook_data(Context& context, const std::string& wanted,
                                const std::vector<std::string>& jobs) {
    const auto deadline = context.world.now() + kStandbyWait;
    for (const auto& name : jobs) {
        if (std::ranges::count(name, '/') < 2) continue;  // It is no hook job.
        const auto read = [&] {
            const auto job = fetch_job(context.client, name, wanted);
            return job ? job->hook_data : std::string{};
        };
        auto data = read();
        while (data == "uncopied" && context.world.now() < deadline &&
               context.world.pause(kStandbyPoll)) {
            data = read();
        }
        if (data == "outdated") return failed(outdated_hook(wanted, name));
        if (data.empty()) continue;
        warn(context, "a standby still lacks the writes of " + printable(name) +
                          ", so the hook would run again after a takeover; see 'shoal volume ls'");
    }
    return {};
}

Outcome<void> require_current_hooks(Context& context, const std::string& wanted,
                                    const std::vector<std::string>& services) {
    const auto hooks = hook_jobs_of(context, services);
    if (!hooks) return failed(hooks.error());
    for (const api::JobSummary& hook : *hooks) {
        if (hook.hook_data == "outdated") return failed(outdated_hook(wanted, hook.name));
    }
    return {};
}

void skip_waiting_verify_jobs(std::vector<Job>& jobs) {
    for (Job& job : jobs) {
        if (hooks_of(job).kind != "verify") continue;
        const auto service = service_of_hook(job);
        const bool is_judged = std::ranges::any_of(jobs, [&](const Job& other) {
            return other.name == service && (awaits_verdict(other) || has_canaries(other));
        });
        if (!is_judged || !api::any_in_state(job.slots, {"waiting"})) continue;
        job.replicas = 0;
        job.slots.clear();
        job.release.reset();
    }
}

void remove_hook_jobs(std::vector<std::string>& names, const std::vector<JobLine>& listed) {
    auto others = names;
    for (const api::JobSummary& job : listed) {
        if (!service_of_hook(job).empty()) std::erase(others, job.name);
    }
    if (!others.empty()) names = std::move(others);
}

Outcome<void> delete_hook_jobs_of(Context& context, const std::vector<std::string>& services) {
    const auto hooks = hook_jobs_of(context, services);
    if (!hooks) return failed(hooks.error());
    for (const api::JobSummary& job : *hooks) {
        const auto answer = send_job_write(context, removal_request(job.name));
        if (!answer) return failed(answer.error());
        if (context.talkative())
            context.world.err << "hook job '" << printable(job.name) << "' deleted\n";
    }
    return {};
}

}  // namespace shoal::cli
