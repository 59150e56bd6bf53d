#include "placement/executor/executor.h"

#include "node/base/cause.h"
#include "node/base/check.h"
#include "node/base/mutant.h"
#include "node/job/pod.h"
#include "placement/executor/handover.h"
#include "placement/executor/pod_orphans.h"
#include "placement/executor/supervisor.h"
#include "placement/model/share_permits.h"
#include "placement/rules/batch.h"
#include "placement/rules/canary.h"
#include "placement/rules/copy_queries.h"
#include "placement/rules/hooks/hook_data.h"
#include "placement/rules/publishing.h"
#include "placement/rules/reload_rules.h"
#include "placement/rules/run_rules.h"
#include "placement/rules/slots.h"
#include "placement/rules/waiting.h"

#include <algorithm>
#include <utility>

namespace shoal::placement {
namespace {

bool is_clean(const ContainerReport& report) {
    return report.state == ContainerState::Exited && report.exit_code == 0;
}

// Whether the replica was stopped although its slot is still wanted, and must not start again.
bool is_stopped_for_good(const Promise& promise) {
    const bool is_displaced = promise.reason == StopReason::DrainDeadline ||
                              promise.reason == StopReason::Draining ||
                              promise.reason == StopReason::VolumeMoved;
    return promise.draining && is_displaced && is_never_repeated(promise.spec) &&
           promise.attempts.phase == AttemptPhase::Running;
}

}  // namespace

Executor::Executor(const View& view, const ExecutorConfig& config, Random random,
                   const Snapshot& rows)
    : view_(view), config_(config), random_(random), ledger_({}, config.ports) {
    ledger_.restore(rows);
    volumes_.restore(rows);
    for (const auto& [id, promise] : ledger_.all()) {
        Run& run = runs_.change(id);
        run.synced = true;
        run.stopping = promise.draining;
        if (SHOAL_MUTANT(ForgetAttempts)) ledger_.find(id)->attempts = {};
        run.restarts = promise.attempts.failed;
        if (promise.draining) run.state = ClaimState::Draining;
    }
}

Executor::~Executor() = default;

bool Executor::is_synced(const ContainerId& id) const {
    const Run* run = runs_.find(id);
    return run != nullptr && run->synced;
}

Instant Executor::Run::due() const {
    return std::min({act_at, trial_ends, watch.due(), monitor.due(), hooks.due(), probes.due(),
                     pod ? pod->due(is_main_ready()) : kNever, handover->probe_at,
                     handover->callers.trial_ends,
                     stopping ? kNever : std::min(yields_at, times_out)});
}

Instant Executor::wakeup() const {
    return std::min({journal_retry_at_, say_again_at_, runs_.next(), line_.wakeup()});
}

// ---- what is said of a promise

Claim Executor::claim_of(const Promise& promise, const Run& run) const {
    const bool canary = is_canary(view_, promise);
    return {.slot = promise.slot,
            .epoch = promise.epoch,
            .template_gen = promise.spec.template_gen,
            .template_hash = promise.spec.template_hash,
            .replaces = promise.replaces,
            .state = run.state,
            .since = run.since,
            .token = promise.token,
            .need = reserved(promise.spec),
            .host_ports = published_ports(promise),
            .restarts = run.restarts,
            .exit_code = run.exit_code,
            .detail = run.detail.text,
            .serves = served_ports(promise),
            .health = run.health(promise.spec.container),
            .check_failures = run.watch.failures(),
            .check_output = run.watch.output(),
            .on_trial = run.trial_ends != kNever || run.watch.awaits_confirmation() ||
                        run.handover->callers.trial_ends != kNever ||
                        (canary && !SHOAL_MUTANT(TrialEndsCanary)),
            .host_port_counts = published_port_counts(promise),
            .watched = run.monitor.is_running(),
            .stumbled = run.monitor.stumble().text,
            .waits_for_stop = run.waits_for_stop,
            .canary = canary,
            .reload_shape = reload_shape(promise.spec),
            .reload = run.reload,
            .run = promise.spec.run.time_ms,
            .detail_code = run.detail.code,
            .stumbled_code = run.monitor.stumble().code,
            .started = run.started,
            .registered = run.handover->callers.registered,
            .data = run.data};
}

void Executor::say(const ContainerId& id, Effects& out) const {
    const auto promise = ledger_.all().find(id);
    if (promise == ledger_.all().end()) return;
    if (promise->second.draining && given_up_.contains(id)) return;  // See winds_down_pod().
    out.push_back(PublishClaim{id.slot, id.epoch, claim_of(promise->second, *runs_.find(id))});
}

void Executor::tell(const ContainerId& id, const std::string& what, const StatusText& why,
                    Effects& out) const {
    auto [text, code] = with_reason(own_words(what + " on " + view_.name_of(view_.self)), why);
    out.push_back(
        SlotDecided{id.slot, SlotDecided::What::Replica, view_.self, std::move(text), code});
}

void Executor::set_state(Instant /*now*/, const ContainerId& id, ClaimState state,
                         StatusText detail, Effects& out) {
    Run& run = runs_.change(id);
    // A container that ran on while its agent restarted keeps its age.
    const bool adopted = run.running && run.state == ClaimState::Awarded;
    const Claim* told = adopted ? told_before(id) : nullptr;
    run.since = told != nullptr && told->state == state ? told->since : wall_;
    if (told != nullptr) {
        run.started = told->started;
        run.data = told->data;
    }
    run.state = state;
    run.detail = std::move(detail);
    if (state != ClaimState::Healthy) {
        run.trial_ends = run.handover->callers.trial_ends = kNever;
        run.monitor.suspend();
    }
    run.monitor.restore(told_before(id), ledger_.find(id)->spec);
    say(id, out);
}

// Others would take the slot for empty, and fill it again and again.
void Executor::claim_refused(Instant now, const ContainerId& id) {
    if (runs_.find(id) == nullptr && !given_up_.contains(id)) return;
    unheard_.insert(id);
    if (say_again_at_ == kNever) say_again_at_ = now + config_.say_again;
}

void Executor::say_unheard(Effects& out) {
    say_again_at_ = kNever;
    for (const ContainerId& id : std::exchange(unheard_, {})) {
        const auto over = given_up_.find(id);
        if (over != given_up_.end()) {
            out.push_back(PublishClaim{id.slot, id.epoch, over->second});
        } else {
            say(id, out);
        }
    }
}

// What became of a slot here, for everybody to read. Of its failures the last is enough: a job that
// cannot start must not fill the log that all jobs share.
void Executor::keep_record(const ContainerId& id, const Claim& claim, Effects& out) {
    given_up_[id] = claim;
    const auto first = given_up_.lower_bound({id.slot, 0});
    const auto end = given_up_.upper_bound({id.slot, kEpochMax});
    Epoch last = 0;
    for (auto at = first; at != end; ++at) {
        if (at->second.state == ClaimState::Failed) last = at->first.epoch;
    }
    for (auto at = first; at != end;) {
        const bool is_older = at->first.epoch < last && at->second.state == ClaimState::Failed;
        if (is_older) out.push_back(PublishClaim{id.slot, at->first.epoch, std::nullopt});
        at = is_older ? given_up_.erase(at) : std::next(at);
    }
}

// The store shows us what it holds of our own word. What we no longer stand by is taken back.
void Executor::own_claim_seen(const ClaimSeen& seen, Effects& out) {
    const ContainerId id{seen.slot, seen.epoch};
    if (!seen.claim || ledger_.find(id) != nullptr || given_up_.contains(id)) return;
    const Claim& claim = **seen.claim;
    const bool ended = claim.state == ClaimState::Failed || claim.state == ClaimState::Complete;
    const bool wanted = view_.spec(seen.slot.job) != nullptr && !view_.is_obsolete(claim);
    if (ended && wanted) {
        keep_record(id, claim, out);  // From before a restart; still what went wrong.
        return;
    }
    if (orphans_.contains(id)) return;
    out.push_back(PublishClaim{seen.slot, seen.epoch, std::nullopt});
}

// ---- containers

std::string start_obstacle(const View& view, const NodeFacts& facts, const job::Spec& spec) {
    if (needs_privilege(spec.container) && !facts.privileged &&
        !view.permits.cover(spec, view.self)) {
        return std::string{kNoPrivilege};
    }
    if (auto why = share_obstacle(view, spec, view.self, facts); !why.empty()) return why;
    return std::string{lacks_strict_permit(view, spec, view.self) ? kNoStrictPermit : ""};
}

void Executor::launch(Instant now, const ContainerId& id, Effects& out) {
    Promise* promise = ledger_.find(id);
    Run& run = runs_.change(id);
    SHOAL_CHECK(promise != nullptr && run.synced);
    run.act_at = kNever;
    // Promised before this node was told otherwise.
    if (!facts_.runtime) {
        run.detail = own_words(std::string{kNoRuntime});
        give_up(now, id, ClaimState::Failed, true, out);
        return;
    }
    if (auto why = start_obstacle(view_, facts_, promise->spec); !why.empty()) {
        run.detail = own_words(std::move(why));
        give_up(now, id, ClaimState::Failed, false, out);
        return;
    }
    if (mounts_locked_volume(view_, promise->spec, id.slot.index))
        return stop(now, id, StopReason::VolumeMoved, out);
    if (waits_for_another(now, id, out)) return;
    run.started = wall_;
    run.data.clear();
    stamp_data(view_, promise->spec, run.data);
    set_state(now, id, ClaimState::Starting, {}, out);
    const bool had_hooks = std::exchange(promise->post_start_passed, 0U) != 0;
    const bool is_pod = run.pod || job::is_pod(promise->spec.container);
    const bool is_new_attempt = begin_attempt(*promise);
    // The timeout of a batch includes its init containers.
    const auto left = is_pod ? time_attempt(*promise, wall_) : std::nullopt;
    if (left) run.times_out = now + *left;
    if (is_new_attempt || had_hooks || left) {
        out.push_back(Persist{++last_token_, {ledger_.row(*promise)}});
    }
    if (is_pod) {
        return Supervisor{*this, now, id, out}.step_pod(
            [](Pod& pod, PodStep& /*step*/) { pod.start(); });
    }
    out.push_back(StartContainer{.id = id,
                                 .container = container_to_start(view_, *promise),
                                 .host_ports = promise->host_ports,
                                 .dependencies = dependency_names(view_, promise->spec)});
}

void Executor::reported(Instant now, const ContainerReport& report, Effects& out) {
    const ContainerId id = replica_id(report.id);
    const Run* run = runs_.find(id);
    if (run == nullptr) {
        if (report.state == ContainerState::Running) {
            adopt_orphan(now, report, out);
        } else if (report.state != ContainerState::Pulling) {
            orphan_ended(view_, orphans_, report.id, out);
        }
        return;
    }
    // Nothing of ours runs for a promise that is still being written. What does is from before this
    // disk; the start that follows the sync takes it over.
    if (!run->synced) return;
    if (!run->pod && report.id == id) return replica_reported(now, report, out);
    orphans_.erase(report.id);
    if (report.state == ContainerState::Running || report.state == ContainerState::Exited) {
        use_volumes(report.id, out);
    }
    Supervisor{*this, now, id, out}.step_pod(
        [&](Pod& pod, PodStep& step) { pod.reported(report, step); });
}

void Executor::replica_reported(Instant now, const ContainerReport& report, Effects& out) {
    Run& run = runs_.change(report.id);
    if (report.state == ContainerState::Running) {
        use_volumes(report.id, out);
        if (run.running && !report.detail.empty() && !run.stopping) {  // News of one that runs on.
            run.detail = status_of(report);
            say(report.id, out);
            return;
        }
        if (run.running && (run.watch.active() || run.readiness != Health::None))
            return;  // Said twice.
        runs_now(now, report, {}, out);
        return;
    }
    if (report.state == ContainerState::Pulling) {
        pulls(now, report, out);
        return;
    }
    run.running = false;
    run.watch.end();
    StatusText failure = std::exchange(run.hooks, HookRunner{}).failure();
    if (!run.probes.failure().empty()) failure = own_words("its ") + run.probes.failure();
    run.probes = {};
    run.readiness = Health::None;
    run.exit_code = report.exit_code;
    if (report.state == ContainerState::Exited) use_volumes(report.id, out);
    if (run.stopping) {
        release(now, report.id, out);
        start_successor(now, report.id, out);
        report_drained(out);
        return;
    }
    if (!failure.empty()) {
        // The replica has failed, even if its program answered the stop signal with status 0.
        run.restarting = false;
        run.act_at = kNever;
        exited(now, report.id,
               {report.id, ContainerState::Exited, 1, failure.text, {}, failure.code}, out);
    } else if (run.restarting) {
        run.restarting = false;
        try_again(now, report.id, false, out);
    } else {
        exited(now, report.id, report, out);
    }
    start_successor(now, report.id, out);
}

// What stops goes on stopping: the runtime learns of it between two pieces.
void Executor::pulls(Instant now, const ContainerReport& report, Effects& out) {
    Run& run = runs_.change(report.id);
    if (run.running) return;
    StatusText detail = status_of(report);
    if (run.handover->wait == HandoverState::Wait::Images) detail.code.cause = Cause::Preparing;
    if (run.state == ClaimState::Starting) {
        set_state(now, report.id, ClaimState::Pulling, std::move(detail), out);
    } else if (run.state == ClaimState::Pulling && run.detail != detail) {  // How far it is.
        run.detail = std::move(detail);
        say(report.id, out);
    }
}

bool Executor::starts_again(const ContainerReport& report) const {
    const RestartPolicy policy = ledger_.find(report.id)->spec.restart;
    return policy == RestartPolicy::Always ||
           (policy == RestartPolicy::OnFailure && !is_clean(report));
}

void Executor::exited(Instant now, const ContainerId& id, const ContainerReport& own,
                      Effects& out) {
    Run& run = runs_.change(id);
    const bool ends_pod = run.pod && is_clean(own) && !starts_again(own);
    const ContainerReport report = ends_pod ? run.pod->result_of(own) : own;
    run.exit_code = report.exit_code;
    if (report.state == ContainerState::Gone && job::runs_at_most_once(ledger_.find(id)->spec) &&
        was_interrupted(view_, *ledger_.find(id))) {
        run.exit_code = kInterruptedExitCode;
        run.detail = own_words("its container has disappeared", Cause::OutcomeUnknown);
        return give_up(now, id, ClaimState::Failed, true, out);
    }
    if (Promise& promise = *ledger_.find(id); job::is_batch(promise.spec)) {
        const auto result = end_attempt(promise, report, trouble_.empty());
        if (!result) return;
        run.times_out = kNever;
        run.exit_code = result->exit_code;
        run.detail = result->detail;
        if (result->state == ClaimState::Failed &&
            is_cut_off_by_takeover(view_, promise.spec, run.data, wall_)) {
            // Without a claim, the hook is placed again once its dependencies are back.
            tell(id, "runs again after the takeover", run.detail, out);
            release(now, id, out);
            return report_drained(out);
        }
        if (result->state != ClaimState::Backoff)
            return give_up(now, id, result->state, false, out);
        out.push_back(Persist{++last_token_, {ledger_.row(promise)}});
        // After a start of the agent, the retry waits until another node was heard.
        if (run.state != ClaimState::Awarded) try_again(now, id, false, out);
        return;
    }
    run.detail = status_of(report);
    if (!starts_again(report)) {
        give_up(now, id, is_clean(report) ? ClaimState::Complete : ClaimState::Failed, false, out);
        return;
    }
    // While the runtime is in trouble nothing starts on this node; other nodes may be well.
    try_again(now, id, report.state == ContainerState::StartFailed && !trouble_.empty(), out);
}

// After a while that grows as long as it does not get well in between; or not here.
void Executor::try_again(Instant now, const ContainerId& id, bool hopeless, Effects& out) {
    Run& run = runs_.change(id);
    const bool stable = run.well_since != Instant{} && now - run.well_since >= config_.stable_after;
    run.fast_failures = stable ? 1 : run.fast_failures + 1;
    const bool has_own_limit = job::is_batch(ledger_.find(id)->spec);
    const bool has_never_been_stable = run.fast_failures > run.restarts;
    const bool stays = has_never_been_stable && run.is_last_resort;
    if (hopeless || (run.fast_failures > config_.fast_failures_max && !has_own_limit && !stays)) {
        give_up(now, id, ClaimState::Failed, hopeless, out);
        return;
    }
    if (trouble_.empty()) run.monitor.fail(view_, ledger_.find(id)->spec, run.detail, false);
    Handover{*this, now, id, out}.crashed(run.detail);
    run.well_since = Instant{};
    ++run.restarts;
    Duration wait = config_.backoff_min;
    for (std::uint32_t i = 1; i < run.fast_failures && wait < config_.backoff_max; ++i) {
        wait *= 2;
    }
    // Its victims are down meanwhile, so it should return soon after its cause is repaired.
    constexpr Duration kLongestWaitBesideVictims = std::chrono::seconds{30};
    wait = std::min({wait, config_.backoff_max, stays ? kLongestWaitBesideVictims : wait});
    const auto jitter = random_.below(static_cast<std::uint64_t>(wait.count()) / 4 + 1);
    run.act_at = now + wait + Duration{static_cast<Duration::rep>(jitter)};
    set_state(now, id, ClaimState::Backoff, run.detail, out);
    tell(id, "starts again", run.detail.empty() ? own_words("it exited") : run.detail, out);
}

// The slot goes back to the coordinator; the claim stays in the log as the record of what happened.
void Executor::give_up(Instant now, const ContainerId& id, ClaimState state, bool of_node,
                       Effects& out) {
    Run& run = runs_.change(id);
    run.state = state;
    run.since = wall_;
    run.trial_ends = run.handover->callers.trial_ends = kNever;
    run.monitor.suspend();
    const Promise& promise = *ledger_.find(id);
    // A canary that exits has failed, whatever its status.
    const bool has_failed = state == ClaimState::Failed || is_canary(view_, promise);
    if (has_failed && !of_node && trouble_.empty()) {
        run.monitor.fail(view_, promise.spec, run.detail, true);
    }
    // A hook may have ended while no agent ran, and may have been the first to use a volume.
    if (const Claim* told = told_before(id); told != nullptr && run.data.empty())
        run.data = told->data;
    stamp_data(view_, promise.spec, run.data);
    std::optional<Claim> claim = claim_of(promise, run);
    claim->of_node = of_node;
    tell(id, state == ClaimState::Complete ? "has completed" : "has failed", run.detail, out);
    // How it went with what the job is no more interests nobody.
    if (view_.is_deleted(promise.spec) || view_.is_obsolete(*claim)) claim.reset();
    if (claim) keep_record(id, *claim, out);
    out.push_back(PublishClaim{id.slot, id.epoch, std::move(claim)});
    line_.replica_ended(now, promise.spec);
    if (Supervisor{*this, now, id, out}.winds_down_pod()) return;
    end_promise(id, out);
    runs_.erase(id);
    report_drained(out);
}

void Executor::end_promise(const ContainerId& id, Effects& out) {
    Batch rows;
    if (const Promise* promise = ledger_.find(id)) {
        const Promise over = *promise;
        rows = ledger_.end(id);
        drop_unused_volumes(over, rows, out);
        drop_volumes_of(over, out);
    } else {
        rows = ledger_.end(id);
    }
    endings_[++last_token_] = id;
    out.push_back(Persist{last_token_, std::move(rows)});
}

void Executor::forget(const std::string& job, Effects& out) {
    if (SHOAL_MUTANT(KeepEndedSlots)) return;
    Batch rows = ledger_.forget(job);
    if (!rows.empty()) out.push_back(Persist{++last_token_, std::move(rows)});
}

void Executor::release(Instant now, const ContainerId& id, Effects& out) {
    if (Supervisor{*this, now, id, out}.winds_down_pod()) return;
    const Promise* promise = ledger_.find(id);
    if (promise != nullptr && is_stopped_for_good(*promise) && !given_up_.contains(id)) {
        Run& run = runs_.change(id);
        run.exit_code = kInterruptedExitCode;
        run.detail = own_words(std::string{"was stopped: "}.append(to_string(promise->reason)),
                               Cause::OutcomeUnknown);
        return give_up(now, id, ClaimState::Failed, true, out);
    }
    if (promise != nullptr && !promise->spec.from_offer) line_.replica_ended(now, promise->spec);
    end_promise(id, out);
    if (!runs_.find(id)->pod || !given_up_.contains(id))
        out.push_back(PublishClaim{id.slot, id.epoch, std::nullopt});
    runs_.erase(id);
}

}  // namespace shoal::placement
