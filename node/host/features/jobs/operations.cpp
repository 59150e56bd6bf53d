#include "node/host/features/jobs/operations.h"

#include "node/agent/release_records.h"
#include "node/api/image_name.h"
#include "node/api/quantities.h"
#include "node/api/stopped.h"
#include "node/base/ascii.h"
#include "node/host/features/gateway/stored.h"
#include "node/host/features/images/pulls.h"
#include "node/host/features/jobs/admission.h"
#include "node/host/features/jobs/job_ownership.h"
#include "node/host/features/jobs/job_platforms.h"
#include "node/host/features/jobs/meant_job.h"
#include "node/host/features/jobs/newer_job.h"
#include "node/host/features/jobs/time_zones.h"
#include "node/host/images/records.h"
#include "node/host/images/unkept.h"
#include "node/job/pod.h"
#include "node/job/port_range.h"
#include "node/job/route_rules.h"
#include "placement/model/level.h"
#include "placement/model/share_permits.h"
#include "placement/rules/hook_jobs.h"
#include "placement/rules/implied.h"
#include "placement/rules/older_nodes.h"
#include "placement/rules/publishing.h"
#include "placement/rules/release_report.h"
#include "placement/rules/run_rules.h"
#include "placement/rules/slots.h"
#include "placement/rules/waiting.h"

#include <algorithm>
#include <utility>

namespace shoal::host::jobs {
namespace {

// A time to live deletes data, so only a job that was created with one can have one.
OperationError no_ttl_error(const std::string& name) {
    return {Errc::Conflict, "ttl_ms: job '" + name + "' exists without a time to live",
            "use another name, or remove the job first"};
}

agent::ClientJob client_job(const Member& member, job::Spec spec, const WriteOptions& options) {
    return {.spec = std::move(spec),
            .submission = options.submission,
            .wall = member.clock().wall(),
            .acks = options.acks,
            .only_if_absent = options.if_absent};
}

// Who may use this node's socket is as good as root here: what the job reaches beyond its
// containers it may reach on this node, unless agents take such jobs from everybody.
void permit(Member& member, const job::Spec& spec) {
    const auto reach = job::reach_of(spec.container);
    const auto& nodes = member.cluster().view().facts;
    const bool is_allowed = std::any_of(nodes.begin(), nodes.end(),
                                        [](const auto& node) { return node.second.privileged; });
    const auto key = std::string{agent::kPermitPrefix} + spec.name;
    placement::Permit wanted;
    if (!is_allowed) wanted.reach = reach;
    placement::permit_shares(member.cluster().view(), spec, wanted);
    placement::pin_templates(member.cluster().view(), spec, wanted);
    if (wanted != placement::Permit{}) {
        member.publish({{{key, Blob{placement::encode_permit(wanted)}}}});
        return;
    }
    const auto& permits = member.cluster().view().permits;
    if (reach.empty() && permits.find(spec.name, member.cluster().self()) != nullptr) {
        member.publish({{{key, std::nullopt}}});  // It needs none any more.
    }
}

// The job fits with its files, but its sealed form does not.
void make_room_for_seal(agent::ClientJob& job, const Signer& signer) {
    for (job::File& file : job.spec.container.files) {
        const auto pieces = job::store_file(file, signer);
        job.pieces.insert(job.pieces.end(), pieces.begin(), pieces.end());
    }
}

// Call it once the job has its implied volumes and its shared ports.
std::optional<OperationError> refuse_canary(const placement::View& view, const job::Spec& spec) {
    if (spec.hold.canary == 0) return std::nullopt;
    auto why = job::canary_obstacle(spec);
    const auto& ports = spec.container.ports;
    const bool has_own_port = std::any_of(ports.begin(), ports.end(), [](const auto& port) {
        return job::names_host_port(port) && !port.shared;
    });
    if (why.empty() && has_own_port) {
        why = "a canary runs beside the old replica, but the nodes cannot share its host port";
    }
    if (why.empty() && placement::runs_once(view, spec)) {
        why = "a job that runs once cannot have canaries; a server needs a restart policy";
    }
    if (why.empty()) return std::nullopt;
    return OperationError{Errc::Malformed, "hold.canary: " + why,
                          "release this job without canaries"};
}

void write_job(Member& member, const Caller& caller, agent::ClientJob job, WriteKind kind,
               const WriteCallback& done) {
    auto& spec = job.spec;
    const auto& view = member.cluster().view();
    // A job from the backup of another cluster brings its own weights.
    const auto* before = view.spec(spec.name);
    job::carry_route_state(spec, before != nullptr ? before : &spec, job.wall);
    // The digest of its image or an implied volume may have made the job too large.
    if (job.pieces.empty()) job.pieces = job::store_files(spec, member.sight().signer);
    if (!placement::stored_form(view, spec)) make_room_for_seal(job, member.sight().signer);
    if (auto refused = job.pieces.empty() ? std::nullopt : refuse_newer(member.sight(), spec)) {
        return done(reject(std::move(*refused)));
    }
    const auto finish = [&member, done, trusted = caller.is_trusted(),
                         spec](const OperationResult<WriteReceipt>& written) {
        // A write that too few other nodes have confirmed in time is still in effect.
        const bool stands = written || written.error().code == Errc::TimedOut;
        if (trusted && stands) permit(member, spec);
        done(written);
    };
    Admission::write(member, caller.grant, std::move(job), kind, finish);
}

// While the image is known: the node that runs a replica chooses ports of its host for it before it
// has the image, and who submits the job can still be told what it would lose.
void submit_pinned(Member& member, const Caller& caller, agent::ClientJob job,
                   const SubmitCallback& done) {
    auto& spec = job.spec;
    // From here on the job is compared with the stored one, so it must have the same form.
    job.pieces = job::store_files(spec, member.sight().signer);
    const auto image = images::told_of(member.cluster(), api::digest_in(spec.container.image));
    const auto& view = member.cluster().view();
    const auto* before = view.spec(spec.name);
    if (before != nullptr && before->ttl_ms == 0 && spec.ttl_ms != 0) {
        return done(reject(no_ttl_error(spec.name)), {});
    }
    if (auto refused = store_platforms(member.sight(), spec))
        return done(reject(std::move(*refused)), {});
    job::set_ttl(spec, spec.ttl_ms, member.clock().wall());
    spec.route_state = {};
    if (before != nullptr) job::keep_port_notation(spec, *before);
    if (image) job::imply_ports(spec, image->exposed);
    const bool names_ports = !spec.routes.empty() || !spec.naming.services.empty();
    if (!image && names_ports) job::imply_ports(spec, {});
    placement::imply(spec, {.before = before,
                            .folders = images::folders_to_keep(image, before, spec.container),
                            .submission = job.submission});
    if (placement::common_level(view, member.sight().now).level >= kReservationLevel)
        images::choose_implied_kinds(spec.container, before);
    placement::share_ports(spec, before, placement::can_share_ports(view, member.sight().now));
    if (auto refused = refuse_canary(view, spec)) return done(reject(std::move(*refused)), {});
    std::vector<std::string> unkept;
    if (image) unkept = images::unkept(image->volumes, spec.container);
    write_job(
        member, caller, std::move(job), WriteKind::Whole,
        [done, unkept](const OperationResult<WriteReceipt>& written) { done(written, unkept); });
}

const char* path_suffix_of(Action action) {
    switch (action) {
        case Action::Scale:
            return "/scale";
        case Action::Stop:
            return "/stop";
        case Action::Start:
            return "/start";
        case Action::Renew:
            return "/renew";
        case Action::Pause:
            return "/pause";
        case Action::Resume:
            return "/resume";
        case Action::Promote:
            return "/promote";
        case Action::Run:
            return "/run";
        case Action::Weigh:
            return "/weights";
        case Action::Restart:
            break;
    }
    return "/restart";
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
            ++spec.template_gen;  // The replicas are replaced as in an update.
            if (spec.on_change.reloads()) ++spec.on_change.min_generation;
            spec.hold.paused = false;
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
    if (placement::has_pending_request(spec, view.notes.joined(spec.name))) {
        return conflict("has a requested run that has not started yet", cancel);
    }
    const bool queues =
        std::any_of(spec.schedule.begin(), spec.schedule.end(),
                    [](const auto& one) { return one.concurrency == job::Concurrency::Queue; });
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

}  // namespace

void submit(Member& member, const Caller& caller, job::Spec spec, const WriteOptions& options,
            const SubmitCallback& done, const job::ReleaseInfo& release) {
    limit_docker_sockets(caller, spec);
    const auto allowed = allow_job(member.cluster(), caller, spec);
    if (!allowed) return done(reject(allowed.error()), {});
    const auto& view = member.cluster().view();
    const auto ordered = placement::check_order(view, spec);
    if (!ordered) return done(reject(ordered.error()), {});
    // Older nodes do not know this value, and publish ports in no other way.
    const auto common = placement::common_level(view, member.sight().now);
    auto& publish = spec.container.publish;
    if (common.level < kOneNetworkLevel && publish == job::Publish::Host) {
        publish = job::Publish::Usual;
    }
    if (common.level < kReservationLevel) job::expand_port_ranges(spec);
    if (auto refused = refuse_newer(member.sight(), spec)) {
        return done(reject(std::move(*refused)), {});
    }
    if (const auto zoned = store_time_zones(spec, member.clock().wall()); !zoned) {
        return done(reject(zoned.error()), {});
    }
    record_volume_owners(member, caller, spec);
    auto unpinned = spec.container;
    auto request = client_job(member, std::move(spec), options);
    // A hook job, or a job that is removed after it has run, is no release of its project.
    if (request.spec.remove_after_ms == 0 && !job::is_hook(request.spec)) request.release = release;
    pin_images(
        member, std::move(unpinned),
        [&member, job = std::move(request), caller, done](Result<job::Template> pinned) mutable {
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
    const auto allowed = allow(caller, "POST",
                               {.path = "/v1/jobs/" + request.name + path_suffix_of(request.action),
                                .cluster = &member.cluster()});
    if (!allowed) return done(reject(allowed.error()));
    const auto& cluster = member.cluster();
    const auto* known = cluster.view().spec(request.name);
    if (known == nullptr) return done(reject(no_such_job(cluster, request.name, Guess::Near)));
    // A repeated request gets the answer of the first one, whatever the release has become since.
    const bool is_repeated = was_written(cluster, job::key_of(request.name), options.submission);
    auto spec = is_repeated ? OperationResult<job::Spec>{*known}
                            : spec_to_change(member.sight(), *known, request.action);
    if (spec) spec = changed_spec(std::move(*spec), request, member.clock().wall());
    if (!spec) return done(reject(spec.error()));
    if (auto refused = request.moves_sticky ? refuse_newer(member.sight(), *spec) : std::nullopt) {
        return done(reject(std::move(*refused)));
    }
    spec->release = agent::release_of(cluster.store(), *spec);
    Admission::write(member, caller.grant, client_job(member, std::move(*spec), options),
                     keeps_release(request.action) ? WriteKind::Renewal : WriteKind::Change, done);
}

void remove(Member& member, const Caller& caller, const std::string& name,
            const WriteOptions& options, const WriteCallback& done) {
    const auto allowed =
        allow(caller, "DELETE", {.path = "/v1/jobs/" + name, .cluster = &member.cluster()});
    if (!allowed) return done(reject(allowed.error()));
    const auto& cluster = member.cluster();
    const auto key = job::key_of(name);
    if (cluster.view().spec(name) == nullptr && !was_written(cluster, key, options.submission)) {
        return done(reject(no_such_job(cluster, name, Guess::Sure)));
    }
    const auto* known = cluster.view().spec(name);
    const auto removed = known == nullptr ? job::Spec{} : *known;
    record_volume_owners(member, caller, removed);
    const auto finish = [&member, removed, done](const OperationResult<WriteReceipt>& written) {
        if (written) gateway::end_orphaned_maintenance(member, removed);
        done(written);
    };
    member.write({.key = key,
                  .submission = options.submission,
                  .wall = member.clock().wall(),
                  .acks = options.acks},
                 completing(cluster, options.submission, "name '" + name + "'", finish));
}

}  // namespace shoal::host::jobs
