#include "node/host/features/jobs/operations.h"

#include "node/agent/release_records.h"
#include "node/api/endpoints/job_writes.h"
#include "node/api/quantities.h"
#include "node/api/stopped.h"
#include "node/base/ascii.h"
#include "node/host/features/gateway/stored.h"
#include "node/host/features/images/pulls.h"
#include "node/host/features/jobs/admission.h"
#include "node/host/features/jobs/job_ownership.h"
#include "node/host/features/jobs/meant_job.h"
#include "node/host/features/jobs/newer_job.h"
#include "node/host/features/jobs/preparation.h"
#include "node/host/features/jobs/resume.h"
#include "node/job/route_rules.h"
#include "placement/rules/defaults/cut_off.h"
#include "placement/rules/hooks/hook_jobs.h"
#include "placement/rules/release_report.h"
#include "placement/rules/run_rules.h"
#include "placement/rules/waiting.h"

#include <algorithm>
#include <utility>

namespace shoal::host::jobs {
namespace {

void write_job(Member& member, const Caller& caller, agent::ClientJob job, WriteKind kind,
               const WriteCallback& done) {
    if (const auto good = prepare_storage(member, job); !good) return done(reject(good.error()));
    const auto finish = [&member, done, trusted = caller.is_trusted(),
                         spec = job.spec](const OperationResult<WriteReceipt>& written) {
        // A write that too few other nodes have confirmed in time is still in effect.
        const bool stands = written || written.error().code == Errc::TimedOut;
        if (trusted && stands) permit(member, spec);
        done(written);
    };
    Admission::write(member, caller.grant, std::move(job), kind, finish);
}

void submit_pinned(Member& member, const Caller& caller, agent::ClientJob job,
                   const SubmitCallback& done) {
    const auto unkept = apply_images(member, job);
    if (!unkept) return done(reject(unkept.error()), {});
    write_job(
        member, caller, std::move(job), WriteKind::Whole,
        [done, unkept](const OperationResult<WriteReceipt>& written) { done(written, *unkept); });
}

const api::Operation& endpoint_of(Action action) {
    switch (action) {
        case Action::Scale:
            return api::kScaleJob;
        case Action::Stop:
            return api::kStopJob;
        case Action::Start:
            return api::kStartJob;
        case Action::Renew:
            return api::kRenewJob;
        case Action::Pause:
            return api::kPauseJob;
        case Action::Resume:
            return api::kResumeJob;
        case Action::Promote:
            return api::kPromoteJob;
        case Action::Run:
            return api::kRunJob;
        case Action::Weigh:
            return api::kWeighJob;
        case Action::Restart:
            break;
    }
    return api::kRestartJob;
}

// The number of replicas that a job had before it was stopped; 1 if that is not known.
std::uint32_t replicas_before_stop(const job::Spec& spec) {
    const auto stopped = spec.container.labels.find(api::kStoppedLabel);
    if (stopped == spec.container.labels.end()) return 1;
    return parse_number<std::uint32_t>(stopped->second).value_or(1);
}

bool changes_replica_count(const job::Spec& spec, Action action) {
    return action == Action::Scale || (action == Action::Stop && !job::has_trigger(spec));
}

OperationResult<job::Spec> with_weights(job::Spec spec, const RouteWeights& weights) {
    if (spec.routes.empty()) return reject(Errc::Conflict, "job '" + spec.name + "' has no routes");
    for (const auto& [slot, weight] : weights) {
        const auto index = parse_number<std::uint32_t>(slot);
        const bool is_slot = index && std::to_string(*index) == slot && *index < spec.replicas;
        if (weight && !slot.empty() && (!is_slot || spec.global)) {
            return reject(Errc::NotFound,
                          "job '" + spec.name + "' has no slot " + slot.substr(0, 16));
        }
        spec.route_state.weights.erase(slot);
        if (weight) spec.route_state.weights.emplace(slot, *weight);
    }
    if (spec.route_state.weights.size() <= job::kRoutesMax) return spec;
    return reject(Errc::TooLarge, "at most 256 replicas of a job can have a weight");
}

OperationResult<job::Spec> changed_spec(job::Spec spec, const ChangeRequest& request,
                                        WallTime now) {
    if (spec.global && changes_replica_count(spec, request.action)) {
        return reject(Errc::Malformed,
                      "'" + request.name + "' is global: it has one replica on each node");
    }
    auto& labels = spec.container.labels;
    switch (request.action) {
        case Action::Scale:
            if (!request.replicas || *request.replicas > job::kReplicasMax) {
                return reject(Errc::Malformed, "expected {\"replicas\": N} with N from 0 to " +
                                                   std::to_string(job::kReplicasMax));
            }
            spec.replicas = *request.replicas;
            spec.separate_volumes = spec.separate_volumes || request.separate_volumes;
            labels.erase(api::kStoppedLabel);
            break;
        case Action::Stop:
            if (spec.replicas != 0) labels[api::kStoppedLabel] = std::to_string(spec.replicas);
            spec.replicas = 0;
            break;
        case Action::Start:
            if (spec.replicas == 0) spec.replicas = replicas_before_stop(spec);
            labels.erase(api::kStoppedLabel);
            break;
        case Action::Restart:
            job::request_restart(spec, spec);
            break;
        case Action::Pause:
        case Action::Resume:
            spec.hold.paused = request.action == Action::Pause;
            break;
        case Action::Promote:
            spec.hold = {};
            break;
        case Action::Run:
            spec.trigger.request = request.run;
            spec.trigger.request.time_ms = now.ms;
            break;
        case Action::Weigh:
            spec.route_state.moves_sticky = request.moves_sticky;
            return with_weights(std::move(spec), request.weights);
        case Action::Renew:
            if (spec.ttl_ms == 0) return reject(no_ttl_error(spec.name));
            job::set_ttl(spec, request.ttl_ms.value_or(spec.ttl_ms), now);
            break;
    }
    return spec;
}

// Returns the job if a user may request a run of it now.
OperationResult<job::Spec> runnable_spec(const placement::View& view, const job::Spec& spec) {
    const auto conflict = [&](const char* why, const std::string& hint) {
        return reject(Errc::Conflict, "job '" + spec.name + "' " + why, hint);
    };
    const auto cancel = "to cancel it: shoal stop " + spec.name + ", then shoal start " + spec.name;
    if (!job::has_trigger(spec)) return conflict("is neither scheduled nor manual", "");
    if (spec.manual == job::ManualStart::Forbidden) return conflict("forbids manual runs", "");
    if (view.is_expired(spec)) return conflict("has expired", "to renew its project: shoal up");
    if (job::is_suspended(spec)) return conflict("is stopped", "shoal start " + spec.name);
    if (placement::leaves_runs_to_others(view, spec)) {
        return reject(
            Errc::Unavailable,
            placement::describe_reach(view) + ", and the others may run the job too",
            std::string{"run the command on another node, "} + placement::kWayOutOfIsolation);
    }
    if (placement::has_pending_request(spec, view.notes.joined(spec.name))) {
        return conflict("has a requested run that has not started yet", cancel);
    }
    const bool queues =
        std::any_of(spec.schedule.begin(), spec.schedule.end(),
                    [](const auto& one) { return one.concurrency != job::Concurrency::Forbid; });
    if (spec.run.in_progress && !queues) return conflict("has a run in progress", cancel);
    return spec;
}

// A renewal or a weight starts from the job as it was written, and so keeps its release.
bool keeps_release(Action action) {
    return action == Action::Renew || action == Action::Weigh;
}

// Returns the job that a change starts from: the one in force, or after a failure the one that
// `resume` tries again.
OperationResult<job::Spec> spec_to_change(const Sight& sight, const job::Spec& in_force,
                                          Action action) {
    using placement::ReleaseState;
    const auto& view = sight.cluster.view();
    const auto& name = in_force.name;
    if (keeps_release(action)) return *view.wish(name);
    if (action == Action::Run) return runnable_spec(view, in_force);
    if (action == Action::Promote && !placement::report_release(view, in_force).canary) {
        return reject(Errc::Conflict, "job '" + name + "' has no canaries to promote");
    }
    if (action != Action::Pause && action != Action::Resume) return in_force;
    const auto report = placement::report_release(view, in_force);
    if (report.state == ReleaseState::Paused) return in_force;
    if (action == Action::Resume) {
        if (!report.failure) {
            return reject(Errc::Conflict, "job '" + name + "' has no paused or failed release");
        }
        job::Spec again = *view.wish(name);
        if (again.marks) {
            return reject(Errc::Conflict, "job '" + name + "' was rolled back with its project",
                          "to try again: shoal up");
        }
        if (const auto hook = placement::failed_hook(view, again)) {
            return reject(
                OperationError{Errc::Conflict, "the hook '" + hook->claim.slot.job + "' has failed",
                               "to run the hooks again, deploy the service again: shoal up"});
        }
        ++again.template_gen;
        return again;
    }
    if (report.state != ReleaseState::Rolling && !report.canary) {
        return reject(OperationError{Errc::Conflict, "job '" + name + "' has no release under way",
                                     "to stop its replicas: shoal stop " + name});
    }
    job::Spec paused = in_force;
    paused.hold.paused = true;
    if (auto refused = refuse_newer(sight, paused)) return reject(std::move(*refused));
    return paused;
}

// Nothing can be rolled back once the last job of a project is gone.
void remove_retired_jobs(Member& member, const std::string& last, const WriteOptions& options) {
    const auto& view = member.cluster().view();
    auto others = view.jobs_of(job::project_of(last));
    std::erase(others, last);
    if (!std::ranges::all_of(others, [&](const auto& name) { return view.is_retired(name); }))
        return;
    for (const auto& name : others) {
        member.write({.key = job::key_of(name),
                      .submission = options.submission,
                      .wall = member.clock().wall()},
                     [](const store::WriteDone& /*written*/) {});
    }
}

}  // namespace

void submit(Member& member, const Caller& caller, job::Spec spec, const WriteOptions& options,
            const SubmitCallback& done, const job::ReleaseInfo& release) {
    adapt_to_token(member.cluster(), caller, spec);
    const auto allowed = allow_job(member.cluster(), caller, spec);
    if (!allowed) return done(reject(allowed.error()), {});
    const auto& view = member.cluster().view();
    const auto ordered = placement::check_order(view, spec);
    if (!ordered) return done(reject(ordered.error()), {});
    auto request = prepare_submission(member, std::move(spec), options, release);
    if (!request) return done(reject(request.error()), {});
    record_volume_owners(member, caller, request->spec);
    auto unpinned = request->spec.container;
    pin_images(
        member, std::move(unpinned),
        [&member, job = std::move(*request), caller, done](Result<job::Template> pinned) mutable {
            if (!pinned) return done(reject(pinned.error()), {});
            job.spec.container = std::move(*pinned);
            submit_pinned(member, caller, std::move(job), done);
        });
}

void restore(Member& member, const Caller& caller, RestoredJob restored,
             const WriteOptions& options, const WriteCallback& done) {
    const auto allowed = allow_job(member.cluster(), caller, restored.spec);
    if (!allowed) return done(reject(allowed.error()));
    record_volume_owners(member, caller, restored.spec);
    auto request = client_job(member, std::move(restored.spec), options);
    request.release = restored.release;
    write_job(member, caller, std::move(request),
              restored.is_from_backup ? WriteKind::Backup : WriteKind::Whole, done);
}

void change(Member& member, const Caller& caller, const ChangeRequest& request,
            const WriteOptions& options, const WriteCallback& done) {
    const auto allowed =
        allow(caller, endpoint_of(request.action), request.name, {.cluster = &member.cluster()});
    if (!allowed) return done(reject(allowed.error()));
    const auto& cluster = member.cluster();
    const auto* known = cluster.view().spec(request.name);
    if (known == nullptr) return done(reject(no_such_job(cluster, request.name, Guess::Near)));
    // A repeated request gets the answer of the first one, whatever the release has become since.
    const bool is_repeated = was_written(cluster, job::key_of(request.name), options.submission);
    auto spec = is_repeated ? OperationResult<job::Spec>{*known}
                            : spec_to_change(member.sight(), *known, request.action);
    if (spec) spec = changed_spec(std::move(*spec), request, member.clock().wall());
    if (spec && !is_repeated && request.run.resume != job::Resume::No) {
        spec = with_resumed_run(member.sight(), std::move(*spec));
    }
    if (!spec) return done(reject(spec.error()));
    const bool needs_level = request.moves_sticky || request.separate_volumes;
    if (auto refused = needs_level ? refuse_newer(member.sight(), *spec) : std::nullopt) {
        return done(reject(std::move(*refused)));
    }
    spec->release = agent::release_of(cluster.store(), *spec);
    Admission::write(member, caller.grant, client_job(member, std::move(*spec), options),
                     keeps_release(request.action) ? WriteKind::Renewal : WriteKind::Change, done);
}

void remove(Member& member, const Caller& caller, const std::string& name,
            const WriteOptions& options, const WriteCallback& done) {
    const auto allowed = allow(caller, api::kRemoveJob, name, {.cluster = &member.cluster()});
    if (!allowed) return done(reject(allowed.error()));
    const auto& cluster = member.cluster();
    const auto key = job::key_of(name);
    if (cluster.view().spec(name) == nullptr && !was_written(cluster, key, options.submission)) {
        return done(reject(no_such_job(cluster, name, Guess::Sure)));
    }
    const auto* known = cluster.view().spec(name);
    const auto removed = known == nullptr ? job::Spec{} : *known;
    if (const auto good = admit_removal(cluster, removed); !good)
        return done(std::unexpected{good.error()});
    record_volume_owners(member, caller, removed);
    const auto finish = [&member, removed, done](const OperationResult<WriteReceipt>& written) {
        if (written) gateway::end_orphaned_maintenance(member, removed);
        done(written);
    };
    remove_retired_jobs(member, name, options);
    member.write({.key = key,
                  .submission = options.submission,
                  .wall = member.clock().wall(),
                  .acks = options.acks},
                 completing(cluster, options.submission, "name '" + name + "'", finish));
}

}  // namespace shoal::host::jobs
