#include "cli/jobs/hooks.h"

#include "cli/frame/write.h"
#include "cli/jobs/job.h"
#include "cli/jobs/release.h"
#include "cli/text/text.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <ostream>
#include <utility>

namespace shoal::cli {
namespace {

std::uint64_t hook_revision(const Json& job) {
    return count_at(member(job, "hooks"), "revision");
}

bool has_replica_in_state(const Json& job, const char* state) {
    const auto& slots = items_at(job, "slots");
    return std::any_of(slots.begin(), slots.end(),
                       [&](const Json& slot) { return text_at(slot, "state") == state; });
}

// `group` is a service and its hook jobs.
bool must_run_hooks(const std::vector<Step*>& group) {
    const auto stored = hook_revision(group.front()->there);
    return stored == 0 || std::any_of(group.begin(), group.end(), [&](const Step* step) {
               const bool has_failed = !service_of_hook(step->there).empty() &&
                                       has_replica_in_state(step->there, "failed");
               return has_failed || hook_revision(step->there) != stored ||
                      changes_containers(*step);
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
        revision = std::max(revision, hook_revision(step->there) + 1);
    }
    for (Step* step : group) {
        step->job["hooks"]["revision"] = revision;
        if (step->kind == Step::Kind::Create) continue;
        step->kind = Step::Kind::Change;
        if (hook_revision(step->there) == 0) hide_attachment(*step);
        step->differences.push_back(
            {.field = "hooks",
             .visibility = api::FieldChange::Visibility::Always,
             .before = hook_revision(step->there) == 0 ? "none" : "previous run",
             .after = "new run"});
    }
}

}  // namespace

std::string service_of_hook(const Json& job) {
    if (text_at(member(job, "hooks"), "kind").empty()) return {};
    const auto name = text_at(job, "name");
    return name.substr(0, name.rfind('/'));
}

Json with_stored_revision(Json wanted, const std::vector<Json>& existing) {
    if (hook_revision(wanted) == 0) return wanted;
    for (const Json& job : existing) {
        if (member(job, "name") != member(wanted, "name") || hook_revision(job) == 0) continue;
        wanted["hooks"]["revision"] = hook_revision(job);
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
        if (step.kind == Step::Kind::Remove || hook_revision(step.job) == 0) continue;
        const auto service = service_of_hook(step.job);
        groups[service.empty() ? step.name : service].push_back(&step);
    }
    for (const auto& [service, group] : groups) {
        if (must_run_hooks(group)) start_hook_revision(group, now);
    }
}

void skip_waiting_verify_jobs(std::vector<Json>& jobs) {
    for (Json& job : jobs) {
        if (text_at(member(job, "hooks"), "kind") != "verify") continue;
        const auto service = service_of_hook(job);
        const bool is_judged = std::any_of(jobs.begin(), jobs.end(), [&](const Json& other) {
            return text_at(other, "name") == service &&
                   (awaits_verdict(other) || has_canaries(other));
        });
        if (!is_judged || !has_replica_in_state(job, "waiting")) continue;
        job["replicas"] = std::uint64_t{0};
        job["slots"] = Json::array();
        job.erase("release");
    }
}

void remove_hook_jobs(std::vector<std::string>& names, const Json& listed) {
    auto others = names;
    for (const Json& job : listed) {
        if (!service_of_hook(job).empty()) std::erase(others, text_at(job, "name"));
    }
    if (!others.empty()) names = std::move(others);
}

Outcome<void> delete_hook_jobs_of(Context& context, const std::vector<std::string>& services) {
    // Only `up` creates hook jobs, so only a service of a project has any.
    const auto is_in_project = [](const std::string& name) {
        return name.find('/') != std::string::npos;
    };
    if (std::none_of(services.begin(), services.end(), is_in_project)) return {};
    const auto all = context.client.call({.wanted = "find the hook jobs", .path = "/v1/jobs"});
    if (!all) return failed(all.error());
    for (const Json& job : all->body) {
        if (std::count(services.begin(), services.end(), service_of_hook(job)) == 0) continue;
        const auto name = text_at(job, "name");
        const auto answer = send(context, removal_request(name));
        if (!answer) return failed(answer.error());
        if (context.talkative())
            context.world.err << "hook job '" << printable(name) << "' deleted\n";
    }
    return {};
}

}  // namespace shoal::cli
