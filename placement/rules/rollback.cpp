#include "placement/rules/rollback.h"

#include "node/base/mutant.h"
#include "node/job/port_range.h"
#include "node/job/protection_rules.h"
#include "node/job/route_guards.h"
#include "placement/rules/defaults/default_rollback.h"
#include "placement/rules/rollback_secrets.h"
#include "placement/rules/slots.h"

#include <algorithm>
#include <utility>

namespace shoal::placement {
namespace {

// The job in force, or as it was before a release took it out.
const job::Spec& latest_version(const View& view, const std::string& name) {
    return is_taken_out(view, name) ? *view.marked(name) : *view.spec(name);
}

bool has_failed_in(const ReleaseRecord& version) {
    return version.outcome == RecordedOutcome::Failed ||
           version.outcome == RecordedOutcome::RolledBack;
}

// The newest release of the job. After an automatic rollback and a `scale`, it is not the first.
const ReleaseRecord& last_attempt(const JobHistory& history) {
    const ReleaseRecord* out = &history.front();
    for (const ReleaseRecord& version : history) {
        const bool is_later = version.spec.release.number > out->spec.release.number;
        if (is_later && has_failed_in(version) && !is_overwritten(version)) out = &version;
    }
    return *out;
}

// A dependency keeps its current form, because the job that it names may not be rolled back.
std::vector<job::After> restored_dependencies(const View& view, const job::Spec& recorded) {
    const auto& current = latest_version(view, recorded.name).after;
    std::vector<job::After> out;
    for (const job::After& after : recorded.after) {
        const auto same = std::find_if(current.begin(), current.end(),
                                       [&](const job::After& one) { return one.job == after.job; });
        if (same != current.end()) {
            out.push_back(*same);
        } else if (view.stored(after.job) != nullptr) {
            out.push_back(after);
        }
    }
    return out;
}

// The recorded job with the current number of replicas, priority and time to live. It has no
// canaries and waits for no hook job, because release_settings() resets both.
job::Spec restored_job(const View& view, const job::Spec& recorded) {
    const job::Spec& current = latest_version(view, recorded.name);
    job::Spec out = release_settings(recorded);
    out.replicas = out.global == current.global ? current.replicas : recorded.replicas;
    const auto stopped = current.container.labels.find(kStoppedJobLabel);
    if (stopped != current.container.labels.end() && out.replicas == 0) {
        out.container.labels.insert(*stopped);
    }
    out.priority = current.priority;
    out.preempts = current.preempts;
    out.ttl_ms = current.ttl_ms;
    out.expires = current.expires;
    job::keep_protection(out, current);
    out.after = restored_dependencies(view, recorded);
    return out;
}

// The release in which this version was first written.
std::uint64_t original_number(const ReleaseRecord& version) {
    const job::ReleaseInfo& release = version.spec.release;
    return release.restores != 0 ? release.restores : release.number;
}

RollbackStep step_for_newer_job(const job::Spec& spec, const RollbackOptions& options) {
    const auto step = [&](RollbackAction action, const char* reason) {
        return RollbackStep{.job = spec.name, .action = action, .reason = reason};
    };
    if (!spec.container.labels.contains(kComposeJobLabel)) {
        return step(RollbackAction::Keep, "it was created later, but not by 'shoal up'");
    }
    const bool is_reached =
        !spec.routes.empty() || std::ranges::any_of(spec.container.ports, job::names_host_port);
    if (options.lacks_removed_jobs && is_reached) {
        return step(RollbackAction::Keep,
                    "warning: it may have replaced a job that cannot be restored");
    }
    if (job::volumes_of(spec.container.mounts, 0).empty()) {
        return step(RollbackAction::Remove, "it was created later");
    }
    if (spec.global) {
        return step(RollbackAction::Keep, "it has a volume, and a global job cannot be stopped");
    }
    return step(spec.replicas == 0 ? RollbackAction::Keep : RollbackAction::Stop,
                "it was created later, and has a volume");
}

std::string remark_on_kept_settings(const job::Spec& recorded, const job::Spec& restored) {
    const bool is_same = recorded.standby == restored.standby &&
                         recorded.backup == restored.backup &&
                         recorded.on_volume_loss == restored.on_volume_loss;
    std::string out = is_same ? "" : "it keeps its current standby and backup settings";
    if (recorded.priority != restored.priority || recorded.preempts != restored.preempts) {
        out.append(out.empty() ? "" : "; ").append("it keeps its current priority");
    }
    return out;
}

std::string remark_on_restore(const ReleaseRecord& wanted, bool restores_secrets,
                              const std::string& more) {
    std::string out;
    if (has_failed_in(wanted)) {
        out =
            "warning: this version failed in release " + std::to_string(wanted.spec.release.number);
    }
    if (restores_secrets) {
        out.append(out.empty() ? "" : "; ").append("it gets the secrets of its last good version");
    }
    if (!more.empty()) out.append(out.empty() ? "" : "; ").append(more);
    return out;
}

// What a user must know before the job returns to that version.
std::vector<std::string> warnings_on_restore(const View& view, const job::Spec& current,
                                             const job::Spec& restored) {
    std::vector<std::string> out;
    for (const auto& guard : job::removed_guards(current.routes, restored.routes)) {
        out.push_back("this removes the " + guard);
    }
    if (!job::is_batch(restored) && may_convert_data(restored.container, current.container))
        out.emplace_back("the present image may have changed its data, which is not restored");
    if (restored.global || restored.replicas == 0) return out;
    for (const Mount& mount : restored.container.mounts) {
        if (mount.implied || view.users.contains(mount.source)) continue;
        for (const VolumeId& id : job::volumes_of({mount}, 0)) {
            if (!view.volumes.contains(id))
                out.push_back("volume " + id.name + " no longer exists");
        }
    }
    return out;
}

// Whether the job has to be written even if it has the settings of the target.
bool needs_write(const View& view, const JobHistory& history, const job::ReleaseInfo& to) {
    const std::string& name = history.front().spec.name;
    if (is_taken_out(view, name)) return true;
    if (view.wish(name)->marks || view.release(name).retires)
        return to.number < view.marked(name)->marks->release.number;
    const ReleaseRecord& last = last_attempt(history);
    return &last != &history.front() && to.number < last.spec.release.number;
}

Result<RollbackStep> restoring_step(const View& view, const JobHistory& history,
                                    const ReleaseRecord& wanted, bool is_forced,
                                    const RollbackOptions& options) {
    const ReleaseRecord& current = history.front();
    RollbackStep out{.job = current.spec.name};
    job::Spec restored = restored_job(view, wanted.spec);
    const auto filled = fill_secrets(view, history, wanted, options.secrets, restored);
    if (!filled) return fail(filled.error());
    out.reason = remark_on_kept_settings(wanted.spec, restored);
    const bool restarts = std::ranges::any_of(restored.container.secrets, [&](const auto& mount) {
        return options.stored_secrets.contains(mount.source);
    });
    const bool restores_secrets = restarts || differ_in_secrets(restored, *view.stored(out.job));
    if (!restores_secrets && !is_forced && !options.secrets &&
        current.spec.release.changes_secrets) {
        out.reason.append(out.reason.empty() ? "" : "; ")
            .append("secrets are not rolled back; add --secrets to restore them");
    }
    if (!restores_secrets && !is_forced &&
        without_secrets(release_settings(restored)) == release_settings(current.spec)) {
        return out;
    }
    out.reason = remark_on_restore(wanted, restores_secrets && !options.secrets, out.reason);
    for (const auto& warning : warnings_on_restore(view, current.spec, restored)) {
        out.reason.append(out.reason.empty() ? "" : "; ").append("warning: " + warning);
    }
    out.action = RollbackAction::Restore;
    out.spec = std::move(restored);
    out.spec.release.restores = original_number(wanted);
    if (restarts) job::request_restart(out.spec, latest_version(view, out.job));
    return out;
}

// The version that the job had at that release. If the cluster has undone the next release, that is
// the version in force, which may be older than a failed one of the target.
const ReleaseRecord* target_version(const View& view, const JobHistory& history,
                                    const job::ReleaseInfo& to) {
    const job::Spec* wish = view.wish(history.front().spec.name);
    if (wish == nullptr || !wish->marks || to.number >= wish->marks->release.number)
        return version_at(history, to);
    const job::ReleaseInfo& restored = view.spec(wish->name)->release;
    return version_at(history, restored.number <= to.number ? restored : to);
}

Result<RollbackStep> rollback_step(const View& view, const JobHistory& history,
                                   const job::ReleaseInfo& to, const RollbackOptions& options) {
    const ReleaseRecord& current = history.front();
    const ReleaseRecord* wanted = target_version(view, history, to);
    RollbackStep out{.job = current.spec.name};
    const bool was_absent =
        wanted == nullptr ? current.spec.release.first > to.number : wanted->removed;
    const bool is_forced = needs_write(view, history, to);
    if ((wanted == &current && !is_forced) || (was_absent && current.removed)) return out;
    if (is_one_off_task(view, wanted == nullptr ? current : *wanted)) {
        out.reason = "it runs once, and a rollback does not run it again";
        return out;
    }
    if (was_absent) return step_for_newer_job(*view.spec(out.job), options);
    if (wanted == nullptr) return fail(missing_version(out.job, to));
    return restoring_step(view, history, *wanted, is_forced, options);
}

bool is_running_migration(const View& view, const job::Spec& hook) {
    const auto& claims = view.claims_at({hook.name, 0});
    return hook.hooks.kind == job::HookKind::PreStart &&
           std::any_of(claims.begin(), claims.end(),
                       [](const auto& item) { return is_live(item.second.state); });
}

// A restored service has no use for the hook jobs of the release that it leaves. A migration is
// not interrupted, because it may leave its data half changed.
void add_hook_steps(const View& view, const RollbackStep& service, std::vector<RollbackStep>& out) {
    const bool is_removed = service.action == RollbackAction::Remove;
    if (!is_removed && service.action != RollbackAction::Restore) return;
    const auto dependents = view.dependents.find(service.job);
    if (dependents == view.dependents.end()) return;
    for (const auto& name : dependents->second) {
        const job::Spec& hook = *view.spec(name);
        if (job::service_of_hook(hook) != service.job) continue;
        RollbackStep step{.job = name, .action = RollbackAction::Remove};
        step.reason = is_removed ? "its service is removed" : "its release is rolled back";
        if (is_running_migration(view, hook)) {
            step.action = RollbackAction::Keep;
            step.reason = "warning: this hook is still running; to stop it: shoal rm " + name;
        }
        out.push_back(std::move(step));
    }
}

Result<RollbackPlan> rollback_plan_to(const View& view, const std::vector<JobHistory>& jobs,
                                      const job::ReleaseInfo& from, const job::ReleaseInfo& to,
                                      const RollbackOptions& options) {
    RollbackPlan out{.from = from, .to = to};
    for (const JobHistory& history : jobs) {
        auto step = rollback_step(view, history, to, options);
        if (!step) return fail(step.error());
        if (step->action == RollbackAction::Keep && history.front().removed) continue;
        add_hook_steps(view, *step, out.steps);
        out.steps.push_back(std::move(*step));
    }
    // Jobs are stopped and removed last, because the current versions of others may need them.
    std::sort(out.steps.begin(), out.steps.end(), [](const auto& a, const auto& b) {
        return a.action != b.action ? a.action < b.action : a.job < b.job;
    });
    return out;
}

// False if that release would give some job a version that failed, was overwritten, or that a
// rollback has left, or if the cluster has undone all of it.
bool is_default_target(const View& view, const std::vector<JobHistory>& jobs,
                       const job::ReleaseInfo& release) {
    const auto has_version_of_it = [&](const JobHistory& history) {
        const ReleaseRecord* wanted = target_version(view, history, release);
        return wanted != nullptr && is_same_release(wanted->spec.release, release) &&
               !(wanted->removed && has_failed_in(*wanted));
    };
    if (std::ranges::none_of(jobs, has_version_of_it)) return false;
    return std::all_of(jobs.begin(), jobs.end(), [&](const JobHistory& history) {
        const ReleaseRecord* wanted = target_version(view, history, release);
        if (wanted == nullptr || wanted == &history.front()) return true;
        if (is_overwritten(*wanted)) return false;
        const bool goes_back = original_number(*wanted) <= original_number(history.front());
        return (goes_back && (wanted->outcome == RecordedOutcome::Good || wanted->removed)) ||
               is_one_off_task(view, *wanted);
    });
}

}  // namespace

bool is_one_off_task(const View& view, const ReleaseRecord& version) {
    const job::Spec& spec = version.spec;
    if (job::has_trigger(spec) || SHOAL_MUTANT(RollbackMigrates)) return false;
    if (job::is_batch(spec) || (version.completed && !says_it_serves(spec))) return true;
    const auto dependents = view.dependents.find(spec.name);
    if (dependents == view.dependents.end()) return false;
    for (const auto& name : dependents->second) {
        for (const job::After& after : view.spec(name)->after) {
            if (after.job == spec.name && after.condition == job::After::Condition::Complete) {
                return true;
            }
        }
    }
    return false;
}

std::string_view to_string(RollbackAction action) {
    switch (action) {
        case RollbackAction::Restore:
            return "restore";
        case RollbackAction::Stop:
            return "stop";
        case RollbackAction::Remove:
            return "remove";
        case RollbackAction::Keep:
            break;
    }
    return "keep";
}

Error missing_version(const std::string& job, const job::ReleaseInfo& release) {
    return {Errc::Conflict, "the history no longer has the version that " + job +
                                " had in release " + std::to_string(release.number)};
}

Result<RollbackPlan> plan_rollback(const View& view, const std::vector<JobHistory>& jobs,
                                   const std::optional<job::ReleaseInfo>& to,
                                   const RollbackOptions& options) {
    job::ReleaseInfo from;
    for (const JobHistory& history : jobs) {
        const job::ReleaseInfo& release = last_attempt(history).spec.release;
        if (release.number > from.number) from = release;
    }
    if (to) return rollback_plan_to(view, jobs, from, *to, options);
    for (const job::ReleaseInfo& release : releases_of(jobs)) {
        if (release.number >= from.number || !is_default_target(view, jobs, release)) continue;
        auto plan = rollback_plan_to(view, jobs, from, release, options);
        // Only a repeated rollback passes over a release that changes nothing.
        const bool is_empty =
            plan && (plan->steps.empty() || plan->steps.front().action == RollbackAction::Keep);
        if (!is_empty || from.restores == 0) return plan;
    }
    return fail(Errc::Conflict, "the history has no earlier good release");
}

}  // namespace shoal::placement
