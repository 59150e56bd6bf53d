// The progress of a project's release, and its abort.
#include "node/host/core/member.h"
#include "node/host/features/jobs/release_routes.h"
#include "node/host/features/jobs/release_view.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"
#include "node/job/route_guards.h"
#include "placement/rules/member_progress.h"

#include <algorithm>
#include <iterator>

namespace shoal::host {
namespace {

using placement::ReleaseResult;

// The name of the release that the query names, or else of the project's newest one.
OperationResult<std::string> release_meant(const Call& call) {
    const auto& view = call.member().cluster().view();
    const auto project = call.name.substr(0, call.name.find('/'));
    if (!call.caller.grant.covers_project(project))
        return reject(Errc::NotFound, "there is no such project");
    const auto id = call.request.query.find("id");
    const auto prefix = placement::release_prefix(project);
    if (id != call.request.query.end() && view.project_release(prefix + id->second) != nullptr)
        return prefix + id->second;
    const job::Spec* newest = job_of_newest_rollout(view, project);
    if (newest != nullptr && id == call.request.query.end())
        return placement::release_name(*newest);
    return reject(Errc::NotFound, "project '" + project.substr(0, 128) + "' has no such release",
                  "shoal history PROJECT");
}

const char* action_of(const job::ReleaseMarks& marks) {
    if (marks.role == job::MemberRole::Added) return "create";
    if (marks.role == job::MemberRole::Task) return "run";
    if (marks.role == job::MemberRole::Stopped) return "stop";
    return marks.role == job::MemberRole::Removed ? "remove" : "change";
}

const char* state_of_rollout(const api::Rollout& rollout, ReleaseResult result) {
    const auto has = [&](placement::MemberState state) {
        return std::ranges::count(rollout.jobs, to_string(state), &api::RolloutJob::state) != 0;
    };
    if (result == ReleaseResult::Succeeded) return "succeeded";
    if (result == ReleaseResult::Failed) return rollout.rollback ? "rolled-back" : "failed";
    if (result != ReleaseResult::None || has(placement::MemberState::Replaced)) return "superseded";
    return has(placement::MemberState::Held) ? "held" : "rolling";
}

std::vector<std::string> guards_lost_by_rollback(const placement::View& view,
                                                 const api::Rollout& rollout) {
    std::vector<job::Route> undone;
    std::vector<job::Route> restored;
    for (const api::RolloutJob& one : rollout.jobs) {
        if (one.state != "rolled-back") continue;
        const job::Spec& marked = *view.marked(one.name);
        if (!marked.marks->ends_job()) std::ranges::copy(marked.routes, std::back_inserter(undone));
        if (const job::Spec* spec = view.spec(one.name); spec != nullptr && one.action != "create")
            std::ranges::copy(spec->routes, std::back_inserter(restored));
    }
    return job::removed_guards(undone, restored);
}

api::Rollout view_rollout(const ClusterView& cluster, const std::string& name) {
    const auto& view = cluster.view();
    const placement::ProjectRelease& record = *view.project_release(name);
    const placement::ReleaseOutcome& outcome = view.notes.joined(name).outcome;
    api::Rollout out{.id = to_hex(record.info.id),
                     .number = record.info.number,
                     .rollback = record.rollback,
                     .deadline_ms = record.deadline_ms,
                     .decisive = !record.secrets.empty(),
                     .by_default = record.by_default};
    for (const placement::ReleaseMember& member : record.members) {
        const auto progress = placement::member_progress(view, name, member);
        auto& shown = out.jobs.emplace_back(api::RolloutJob{member.job, "keep",
                                                            std::string{to_string(progress.state)},
                                                            progress.wanted, progress.ready});
        const job::Spec* marked = view.marked(member.job);
        if (marked == nullptr || placement::release_name(*marked) != name) continue;
        shown.action = action_of(*marked->marks);
        if (placement::is_undone(*marked, outcome.result)) shown.state = "rolled-back";
        if (record.by_default && outcome.result == ReleaseResult::Failed &&
            marked->marks->role == job::MemberRole::Changed && !marked->marks->reverts) {
            out.paused.push_back(member.job);
        }
        out.decisive = out.decisive || marked->marks->reverts || marked->marks->deferred;
    }
    out.decisive = out.decisive && placement::is_open(outcome.result, record.rollback);
    out.state = state_of_rollout(out, outcome.result);
    out.removed_guards = guards_lost_by_rollback(view, out);
    if (outcome.job.empty()) return out;
    out.job = outcome.job;
    const auto& verdict = outcome.failure;
    out.failure = view_failure(cluster, verdict,
                               own_words("release " + std::to_string(out.number) + " failed: ") +
                                   StatusText{verdict.why, verdict.why_code});
    return out;
}

}  // namespace

const job::Spec* job_of_newest_rollout(const placement::View& view, const std::string& project) {
    const job::Spec* newest = nullptr;
    const auto order = [](const job::Spec* one) {
        return std::tie(one->marks->release.number, one->marks->release.at);
    };
    for (const auto& name : view.jobs_of(project)) {
        const job::Spec* marked = view.marked(name);
        if (marked == nullptr || view.project_release(placement::release_name(*marked)) == nullptr)
            continue;
        if (newest == nullptr || order(newest) < order(marked)) newest = marked;
    }
    return newest;
}

void show_rollout(const CallOf<api::kShowRollout>& call) {
    const auto name = release_meant(call);
    if (!name) return call.respond(error(name.error()));
    call.reply(view_rollout(call.member().cluster(), *name));
}

// The user changes the record, and the coordinator of the release notes the failure.
void abort_release(const CallOf<api::kAbortRelease>& call) {
    const auto options = write_options_of(call.request);
    if (!options) return call.respond(error(options.error()));
    const auto name = deployable_project(call).and_then(
        [&](const auto& /*project*/) { return release_meant(call); });
    if (!name) return call.respond(error(name.error()));
    const auto& cluster = call.member().cluster();
    placement::ProjectRelease record = *cluster.view().project_release(*name);
    for (const auto& member : record.members) {
        const job::Spec* stored = member.gen == 0 ? nullptr : cluster.view().stored(member.job);
        if (stored == nullptr) continue;
        const auto allowed = access::check_host_access(call.caller.grant, cluster.view(), *stored);
        if (!allowed) return call.respond(error(allowed.error()));
    }
    if (!call.body.empty())
        return call.respond(error(Errc::Malformed, "expected {}; the query names the release"));
    const bool has_ended = cluster.view().notes.joined(*name).outcome.result != ReleaseResult::None;
    if (has_ended && !was_written(cluster, *name, options->submission)) {
        return call.respond(error(
            OperationError{Errc::Conflict, "the release has already ended",
                           "to undo it: shoal rollback " + placement::project_of_release(*name)}));
    }
    record.aborted = true;
    call.member().write({.key = *name,
                         .body = Blob{placement::encode_project_release(record)},
                         .submission = options->submission,
                         .wall = call.clock().wall(),
                         .acks = options->acks},
                        completing(cluster, options->submission, "the release",
                                   call.reply.after_write({.id = to_hex(record.info.id)})));
}

}  // namespace shoal::host
