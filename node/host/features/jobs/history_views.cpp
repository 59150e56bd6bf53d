#include "node/host/features/jobs/history_views.h"

#include "node/agent/facts.h"
#include "node/agent/release_records.h"
#include "node/api/job_diff.h"
#include "node/api/stopped.h"
#include "node/host/core/node_names.h"
#include "node/host/features/jobs/meant_job.h"
#include "node/host/features/jobs/release_routes.h"
#include "node/job/one_off.h"
#include "node/platform/sys/clock.h"
#include "placement/rules/release_report.h"

#include <algorithm>
#include <iterator>
#include <string_view>
#include <utility>

namespace shoal::host {
namespace {

static_assert(std::string_view{api::kStoppedLabel} == placement::kStoppedJobLabel);

constexpr std::size_t kRemovedListedMax = 16;

std::vector<api::FieldChange> release_changes(const job::Spec& from, const job::Spec& to) {
    return api::diff_specs(placement::without_secrets(placement::release_settings(from)),
                           placement::without_secrets(placement::release_settings(to)));
}

std::vector<api::ChangedField> view_release_changes(const job::Spec& from, const job::Spec& to,
                                                    bool show_values) {
    std::vector<api::ChangedField> out;
    for (const auto& change : release_changes(from, to)) {
        out.push_back({.field = change.field,
                       .replaces_containers = change.replaces_containers,
                       .text = api::change_text(change, show_values)});
    }
    return out;
}

// Whether replicas still run this release as the last good one, while a later one is not proven.
bool runs_as_last_good(const placement::View& view, const job::Spec& version) {
    const auto& fallback = view.release(version.name).fallback;
    if (!fallback || !placement::is_same_release(version.release, fallback->release)) return false;
    for (const auto& [slot, claims] : view.claims_of_job(version.name)) {
        for (const auto& [owner, claim] : claims) {
            if (is_live(claim.state) && view.is_fallback(claim)) return true;
        }
    }
    return false;
}

// The history has no contents of secrets, but it knows which releases changed them.
void add_secret_changes(const placement::JobHistory& history, const job::Spec& from,
                        const job::Spec& to, std::vector<api::ChangedField>& changes) {
    const auto low = std::min(from.release.number, to.release.number);
    const auto high = std::max(from.release.number, to.release.number);
    const auto last = std::find_if(history.begin(), history.end(), [&](const auto& version) {
        const job::ReleaseInfo& release = version.spec.release;
        return release.changes_secrets && low < release.number && release.number <= high;
    });
    if (last == history.end()) return;
    changes.push_back(
        {.field = "secrets",
         .replaces_containers = !to.on_change.reloads(),
         .text = "secrets: changed in release " + std::to_string(last->spec.release.number)});
}

std::string state_of_newest(const placement::View& view, const placement::ReleaseRecord& version) {
    const job::Spec* in_force = view.spec(version.spec.name);
    const job::Spec* marked = view.marked(version.spec.name);
    const bool is_undone =
        marked != nullptr && placement::is_undone(*marked, view.outcome_for(*marked).result);
    if (is_undone && version.outcome != placement::RecordedOutcome::Good) return "rolled-back";
    if (version.outcome == placement::RecordedOutcome::Failed) return "failed";
    // A job without a last good version has no state of its own.
    if (version.outcome == placement::RecordedOutcome::Unproven &&
        view.release(version.spec.name).phase == placement::ReleasePhase::None)
        return "rolling";
    return std::string{in_force == nullptr
                           ? "current"
                           : to_string(placement::report_release(view, *in_force).state)};
}

std::string state_of_version(const placement::View& view, const placement::ReleaseRecord& version) {
    const job::Spec* in_force = view.spec(version.spec.name);
    if (version.until == placement::kNotReplaced) return state_of_newest(view, version);
    if (in_force != nullptr && placement::is_same_release(version.spec.release, in_force->release))
        return "current";
    if (runs_as_last_good(view, version.spec)) return "current";
    if (version.outcome == placement::RecordedOutcome::Failed) return "failed";
    return version.outcome == placement::RecordedOutcome::RolledBack ? "rolled-back" : "replaced";
}

// What the release did to one job; nothing if it left the job alone.
std::optional<api::ReleasedJob> view_released_job(const placement::View& view,
                                                  const placement::JobHistory& history,
                                                  const job::ReleaseInfo& release) {
    const auto is_it = [&](const placement::ReleaseRecord& version) {
        return placement::is_same_release(version.spec.release, release);
    };
    const auto version = std::find_if(history.begin(), history.end(), is_it);
    if (version == history.end()) return {};
    // A release that an automatic rollback restored is in the history twice.
    const auto earlier = std::find_if(history.rbegin(), history.rend(), is_it).base();
    auto previous = std::find_if(earlier, history.end(), [&](const auto& other) {
        return !placement::is_overwritten(other) && other.spec.release.number < release.number;
    });
    if (previous == history.end()) {  // Only the restored copy of the predecessor may be left.
        previous = std::find_if(history.begin(), history.end(), [&](const auto& other) {
            return !placement::is_overwritten(other) &&
                   other.spec.release.number + 1 == release.number;
        });
    }
    std::vector<std::string> changed;
    if (previous != history.end()) {
        for (const auto& change : release_changes(previous->spec, std::prev(earlier)->spec)) {
            changed.push_back(change.field);
        }
    }
    if (version->spec.release.changes_secrets) changed.push_back("secrets");
    if (version->removed && version->outcome == placement::RecordedOutcome::Good)
        changed.assign(1, "removed");
    return api::ReleasedJob{.name = version->spec.name,
                            .state = state_of_version(view, *version),
                            .created = version->spec.release.first == release.number,
                            .changed = std::move(changed)};
}

// A release is in the state of its job that needs the most attention.
std::string state_of_release(const std::vector<api::ReleasedJob>& jobs) {
    for (const char* state : {"failed", "rolled-back", "paused"}) {
        const auto has_it = [&](const api::ReleasedJob& one) { return one.state == state; };
        if (std::any_of(jobs.begin(), jobs.end(), has_it)) return state;
    }
    std::string out = "replaced";
    for (const auto& one : jobs) {
        auto state = one.state;
        if (state == "replaced") continue;
        if (state != "current") return state;
        out = std::move(state);
    }
    return out;
}

// Null if the job was created after that release.
Result<const job::Spec*> spec_in_release(const placement::JobHistory& history,
                                         const job::ReleaseInfo& release) {
    const job::Spec& current = history.front().spec;
    const placement::ReleaseRecord* version = placement::version_at(history, release);
    if (version == nullptr && current.release.first <= release.number) {
        return fail(placement::missing_version(current.name, release));
    }
    return version == nullptr || version->removed ? nullptr : &version->spec;
}

// Only the name is left of a removed job. `name` is the part of it after the project.
bool is_hook_job_name(std::string_view name) {
    return name.ends_with("/verify") || name.find("/pre-") != std::string_view::npos;
}

// Whether the release lost against a concurrent one in every job that it changed.
bool is_lost_release(const std::vector<placement::JobHistory>& jobs,
                     const job::ReleaseInfo& release) {
    const auto is_kept = [&](const placement::ReleaseRecord& version) {
        return placement::is_same_release(version.spec.release, release) &&
               !placement::is_overwritten(version);
    };
    return std::none_of(jobs.begin(), jobs.end(), [&](const placement::JobHistory& history) {
        return std::any_of(history.begin(), history.end(), is_kept);
    });
}

// Of two releases with one number, the one that took effect comes first.
void put_winners_first(ReleaseHistory& history) {
    auto& all = history.releases;
    for (std::size_t i = all.size(); i > 1; --i) {
        const bool are_twins = all[i - 2].number == all[i - 1].number;
        if (are_twins && is_lost_release(history.jobs, all[i - 2]))
            std::swap(all[i - 2], all[i - 1]);
    }
}

}  // namespace

std::vector<std::string> jobs_removed_since(const ClusterView& cluster, const std::string& project,
                                            const job::ReleaseInfo& since) {
    std::vector<std::string> out;
    const auto prefix = job::key_of(project + "/");
    const auto& all = cluster.store().map().all();
    for (auto at = all.lower_bound(prefix); at != all.end() && at->first.starts_with(prefix);
         ++at) {
        const store::Version& version = at->second.versions.at(at->second.winner);
        if (!version.tombstone || version.wall <= since.at) continue;
        if (version.submission == since.id)
            continue;  // That release is a rollback that removed it.
        if (is_hook_job_name(std::string_view{at->first}.substr(prefix.size()))) continue;
        auto name = at->first.substr(agent::kJobPrefix.size());
        if (!job::is_one_off(name)) out.push_back(std::move(name));
        if (out.size() == kRemovedListedMax) break;
    }
    return out;
}

OperationResult<ReleaseHistory> history_of(const ClusterView& cluster, const std::string& name) {
    const auto& view = cluster.view();
    ReleaseHistory out;
    std::vector<std::string> names(1, name);
    const job::Spec* spec = view.spec(name);
    if (spec != nullptr && job::is_hook(*spec)) {
        return reject(Errc::Conflict, "'" + name + "' is a hook job, which has no history",
                      "name its service: " + job::service_of_hook(*spec));
    }
    if (spec == nullptr) {
        out.project = name.ends_with('/') ? name.substr(0, name.size() - 1) : name;
        names = agent::released_jobs(view, out.project);
    }
    if (names.empty()) return reject(no_such_job(cluster, out.project, Guess::Near));
    for (const auto& one : names) {
        out.jobs.push_back(agent::read_history(cluster.store(), view, one));
    }
    out.releases = placement::releases_of(out.jobs);
    put_winners_first(out);
    return out;
}

std::vector<api::PastRelease> view_history(const ClusterView& cluster,
                                           const ReleaseHistory& history) {
    std::vector<api::PastRelease> out;
    const bool has_rollout = job_of_newest_rollout(cluster.view(), history.project) != nullptr;
    for (const job::ReleaseInfo& release : history.releases) {
        std::vector<api::ReleasedJob> jobs;
        for (const auto& versions : history.jobs) {
            auto one = view_released_job(cluster.view(), versions, release);
            if (one) jobs.push_back(std::move(*one));
        }
        out.push_back({.release = placement::release_label(release, history.releases),
                       .number = release.number,
                       .at = show_time(release.at),
                       .user = release.user,
                       .node = display_name(cluster, release.node),
                       .message = release.message,
                       .state = state_of_release(jobs),
                       .jobs = jobs,
                       .has_rollout = has_rollout});
    }
    return out;
}

Result<api::ReleaseDiff> view_release_diff(const ReleaseHistory& history,
                                           const job::ReleaseInfo& from, const job::ReleaseInfo& to,
                                           bool show_values) {
    std::vector<api::JobChange> jobs;
    for (const auto& versions : history.jobs) {
        const auto before = spec_in_release(versions, from);
        if (!before) return fail(before.error());
        const auto after = spec_in_release(versions, to);
        if (!after) return fail(after.error());
        if (*before == *after) continue;
        const auto add = [&](const char* action, const std::vector<api::ChangedField>& changes) {
            jobs.push_back(
                {.name = versions.front().spec.name, .action = action, .changes = changes});
        };
        if (*before == nullptr || *after == nullptr) {
            add(*before == nullptr ? "create" : "remove", {});
            continue;
        }
        auto changes = view_release_changes(**before, **after, show_values);
        add_secret_changes(versions, **before, **after, changes);
        if (!changes.empty()) add("change", changes);
    }
    return api::ReleaseDiff{.from = placement::release_label(from, history.releases),
                            .to = placement::release_label(to, history.releases),
                            .jobs = std::move(jobs)};
}

api::RollbackPlan view_rollback(const ClusterView& cluster, const ReleaseHistory& history,
                                const placement::RollbackPlan& plan, bool show_values) {
    std::vector<api::RollbackStep> jobs;
    for (const placement::RollbackStep& step : plan.steps) {
        std::vector<api::ChangedField> changes;
        if (step.action == placement::RollbackAction::Restore) {
            const job::Spec& stored = *cluster.view().stored(step.job);
            changes = view_release_changes(stored, step.spec, show_values);
            if (stored.safe_defaults && !step.spec.safe_defaults) {
                changes.push_back({.field = "defaults",
                                   .text = "defaults: current -> 0.5.0, which opens any access "
                                           "that an 'up' has closed since the upgrade"});
            }
        }
        jobs.push_back(
            {{step.job, std::string{to_string(step.action)}, std::move(changes)}, step.reason});
    }
    auto removed = history.project.empty() ? std::vector<std::string>{}
                                           : jobs_removed_since(cluster, history.project, plan.to);
    return {.from = placement::release_label(plan.from, history.releases),
            .from_id = to_hex(plan.from.id),
            .to = placement::release_label(plan.to, history.releases),
            .jobs = std::move(jobs),
            .removed = std::move(removed)};
}

}  // namespace shoal::host
