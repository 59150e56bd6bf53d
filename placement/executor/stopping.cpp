// When the executor stops what it runs, and how: only on the evidence listed in StopReason.
#include "node/base/cause.h"
#include "node/base/mutant.h"
#include "placement/executor/admission.h"
#include "placement/executor/executor.h"
#include "placement/executor/handover.h"
#include "placement/executor/supervisor.h"
#include "placement/rules/canary.h"
#include "placement/rules/copy_queries.h"
#include "placement/rules/cordon.h"
#include "placement/rules/hooks/hook_jobs.h"
#include "placement/rules/release_rules.h"
#include "placement/rules/run_rules.h"
#include "placement/rules/slots.h"
#include "placement/rules/volume_identity.h"

#include <algorithm>
#include <utility>

namespace shoal::placement {
namespace {

std::optional<StopReason> reason_to_yield(bool has_lost, bool is_on_stale_copy) {
    if (has_lost) return StopReason::LostToWinner;
    if (is_on_stale_copy && !SHOAL_MUTANT(KeepStaleReplica)) return StopReason::VolumeMoved;
    return std::nullopt;
}

// A migration that is interrupted may leave its data half changed.
bool is_left_to_finish(const View& view, const Claim& ours) {
    return is_at_work(ours) && (view.is_outdated(ours) || view.is_retired(ours.slot.job)) &&
           !SHOAL_MUTANT(StopOutdatedHooks);
}

// A hook that has not begun does not begin once its release is rolled back or superseded.
bool is_abandoned_hook(const View& view, const Claim& ours) {
    const job::Spec* hook = view.spec(ours.slot.job);
    if (hook == nullptr || !is_of(ours, *hook) || ours.state > ClaimState::Pulling) return false;
    const job::Spec* service = view.spec(job::service_of_hook(*hook));
    return service != nullptr && service->hooks.revision != hook->hooks.revision;
}

}  // namespace

void Executor::stop(Instant now, const ContainerId& id, StopReason reason, Effects& out) {
    Run& run = runs_.change(id);
    Promise* promise = ledger_.find(id);
    // A replica that serves leaves the catalog of every node before it gets its stop signal. A node
    // that leaves the cluster has a deadline of its own, and a single replica whose volume moves
    // has nobody to hand over to, unless gateways hold its requests.
    const bool has_successor = run.state == ClaimState::Healthy && reason != StopReason::Draining &&
                               (reason != StopReason::VolumeMoved || promise->spec.replicas > 1) &&
                               can_hand_over_traffic(view_, *promise);
    const StatusText why = reason == StopReason::Preempted
                               ? Admission{*this, now}.preemption_text(id)
                               : Callers{*this, now, id, out}.begin_linger(reason);
    const bool lingers = why.code.cause == Cause::Lingering;
    const bool hands_over =
        Handover{*this, now, id, out}.begin_stop(reason) || has_successor || lingers;
    const Instant hooks_at = hands_over ? now + config_.handover : now;
    run.hooks = lingers ? HookRunner{} : Supervisor{*this, now, id, out}.pre_stop_hooks(hooks_at);
    run.stopping = true;
    run.restarting = false;
    run.watch.end();
    run.probes = {};
    run.readiness = Health::None;
    if (run.pod) run.pod->halt();
    run.yields_at = kNever;
    run.act_at = now + (hands_over ? config_.handover : config_.stop_retry);
    promise->draining = true;
    promise->reason = reason;
    line_.room_expected();
    out.push_back(Persist{++last_token_, {ledger_.row(*promise)}});
    set_state(now, id, ClaimState::Draining, why, out);
    tell(id, "stops", why, out);
    if (!hands_over && !run.hooks.is_active()) ask_to_stop(now, id, out);
}

void Executor::restart(Instant now, const ContainerId& id, Effects& out) {
    const Run* run = runs_.find(id);
    if (run == nullptr || !run->synced || run->stopping || !listed_) return;
    stop(now, id, StopReason::Restarted, out);
}

void Executor::ask_to_stop(Instant now, const ContainerId& id, Effects& out) {
    const Promise& promise = ledger_.all().at(id);
    const auto grace_ms = std::min(promise.spec.container.stop_grace_ms, grace_max_ms_);
    if (runs_.find(id)->pod) {
        const auto stop_all = [&](Pod& pod, PodStep& step) {
            pod.stop(promise.reason, grace_ms, step);
        };
        return Supervisor{*this, now, id, out}.step_pod(stop_all);
    }
    out.push_back(StopContainer{id, promise.reason, grace_ms});
}

// The evidence for stopping this replica now, if there is any. That nobody is heard is none.
std::optional<StopReason> Executor::evidence(Instant now, const ContainerId& id, Run& run) const {
    const Promise& promise = ledger_.all().at(id);
    const bool finishes = promise.spec.hooks.kind == job::HookKind::PreStart &&
                          is_left_to_finish(view_, claim_of(promise, run));
    if (finishes) run.yields_at = kNever;
    if (view_.is_deleted(promise.spec) && !finishes) return StopReason::JobDeleted;
    if (mounts_locked_volume(view_, promise.spec, id.slot.index)) return StopReason::VolumeMoved;
    const job::Spec* job = view_.spec(id.slot.job);
    if (job == nullptr) {
        if (stop_all_) return StopReason::Draining;
        return std::nullopt;
    }
    const job::Spec& spec = *job;
    if (view_.is_expired(spec)) return StopReason::Expired;
    if (!may_have(spec, id.slot.index, view_.self)) return StopReason::ScaledDown;
    if (has_run_ended(spec, promise.spec)) return StopReason::RunEnded;
    if (spec.global && !is_meant(view_, spec, view_.self, facts_))
        return StopReason::ConstraintBroken;
    if (stop_all_) return StopReason::Draining;
    if (is_evicted(facts_.availability, spec)) return StopReason::DrainDeadline;
    return finishes ? std::nullopt : outdone(now, promise, spec, run);
}

// Whether the slot has run to its end with the job's present template, on any node.
bool is_slot_done(const View& view, const SlotId& slot, const job::Spec& spec) {
    if (spec.hold.canary != 0) return false;  // The end of a canary stops no old replica.
    const auto& claims = view.claims_at(slot);
    return std::any_of(claims.begin(), claims.end(), [&](const auto& item) {
        return item.second.state == ClaimState::Complete && is_over(item.second, spec);
    });
}

// The reason to stop this replica because another one, or another copy of its volume, counts.
std::optional<StopReason> Executor::outdone(Instant now, const Promise& promise,
                                            const job::Spec& spec, Run& run) const {
    const Claim ours = claim_of(promise, run);
    if (const auto reason = release_stop_reason(view_, ours)) return reason;
    if (is_abandoned_hook(view_, ours)) return StopReason::Cancelled;
    const bool yields = SHOAL_MUTANT(YieldToTheOld);
    // Replicas on absent nodes do not count. Neither does the old replica that this one replaces,
    // however long this one takes to get healthy.
    auto others = view_.claims_of(promise.slot);
    std::erase_if(others, [&](const Held& held) {
        return !view_.is_present(held.node) || (ours.run != 0 && held.claim.run != ours.run) ||
               (has_moved(ours.replaces, held.node, held.claim.epoch) &&
                may_replace(view_, ours, held.claim) && !yields);
    });
    const auto is_ours = [&](const Held& held) {
        return held.node == view_.self && held.claim.epoch == promise.epoch;
    };
    const auto is_wanted = [&](const Claim& claim) { return !view_.is_outdated(claim); };
    // Two versions of a batch never run at once, so the old one does not wait for its successor.
    if (!is_wanted(ours) && (job::is_batch(spec) || is_slot_done(view_, promise.slot, spec))) {
        return StopReason::Superseded;
    }
    bool wanted_stands = false;
    Instant superseded_at = kNever;
    for (const Held& held : others) {
        if (!stands(held.claim)) continue;
        const bool wanted = is_wanted(held.claim);
        wanted_stands = wanted_stands || wanted;
        if (is_ours(held)) continue;
        const bool newer = wanted && held.claim.template_gen > ours.template_gen;
        const bool replaces = has_moved(held.claim.replaces, view_.self, promise.epoch) &&
                              may_replace(view_, held.claim, ours);
        if (!newer && !replaces) continue;
        // After a power cut, a node's claims are out of date until it has listed its containers.
        const auto peer = view_.peers.find(held.node);
        superseded_at = std::min(
            superseded_at, peer == view_.peers.end() ? now : peer->second.since + config_.linger);
    }
    if (superseded_at != kNever) {
        run.yields_at = std::min(run.yields_at, superseded_at);
        return run.yields_at <= now ? std::optional{StopReason::Superseded} : std::nullopt;
    }
    if (SHOAL_MUTANT(IgnoreWinner)) return std::nullopt;
    // Replicas of the job's present template count before outdated ones, even if those have a
    // higher generation or epoch.
    if (wanted_stands || (is_wanted(ours) && !yields)) {
        std::erase_if(others, [&](const Held& held) { return !is_wanted(held.claim); });
    }
    view_.prefer_holder(spec, promise.slot.index, others);
    const auto best = winner(others, spec.reconcile);
    const bool has_lost = best && !is_ours(*best);
    const bool is_stale = mounts_stale_copy(view_, volumes_, promise.spec, promise.slot.index);
    const auto reason = reason_to_yield(has_lost, is_stale);
    // A node that boots takes all members for present, although the winner's may be off.
    const auto rival = has_lost && !is_stale ? view_.peers.find(best->node) : view_.peers.end();
    if (rival != view_.peers.end() && rival->second.standing == Standing::Suspect)
        run.yields_at = kNever;
    run.yields_at = reason ? std::min(run.yields_at, now + config_.linger) : kNever;
    return run.yields_at <= now ? reason : std::nullopt;
}

void Executor::reconsider(Instant now, const ContainerId& id, Effects& out) {
    const Run* run = runs_.find(id);
    if (run == nullptr || !run->synced || run->stopping || !listed_) return;
    Handover{*this, now, id, out}.refresh_routes();
    if (const auto reason = evidence(now, id, runs_.change(id))) {
        stop(now, id, *reason, out);
    } else if ((run->waits_for_stop && !predecessor_runs(view_, *ledger_.find(id))) ||
               (run->waits_for_claim && told_before(id) != nullptr)) {
        launch(now, id, out);
    } else if (const Claim* told = told_before(id);
               told != nullptr && told->canary != is_canary(view_, *ledger_.find(id))) {
        say(id, out);  // The canary was promoted.
    }
}

void Executor::job_changed(Instant now, const std::string& job, Effects& out) {
    std::vector<ContainerId> ours;
    const auto& runs = runs_.all();
    for (auto at = runs.lower_bound({{job, 0}, 0}); at != runs.end() && at->first.slot.job == job;
         ++at) {
        ours.push_back(at->first);
    }
    const std::string hooks = job + "/";
    for (auto at = runs.lower_bound({{hooks, 0}, 0});
         at != runs.end() && at->first.slot.job.starts_with(hooks); ++at) {
        if (job::is_hook(ledger_.find(at->first)->spec)) ours.push_back(at->first);
    }
    for (const ContainerId& id : ours) {
        reconsider(now, id, out);
    }
    line_.job_changed(now, job);
    // Failures of an older template, or of a job that is gone, are no longer published.
    const job::Spec* spec = view_.spec(job);
    if (spec == nullptr) drop_volumes_of(job, out);
    for (auto at = given_up_.lower_bound({{job, 0}, 0});
         at != given_up_.end() && at->first.slot.job == job;) {
        const ContainerId& id = at->first;
        // The coordinator of a stopped run has yet to record which indexes have completed.
        const bool is_kept =
            spec != nullptr && job::is_suspended(*spec) && at->second.state == ClaimState::Complete;
        const bool current = spec != nullptr &&
                             (is_kept || may_have(*spec, id.slot.index, view_.self)) &&
                             !view_.is_obsolete(at->second);
        if (!current) out.push_back(PublishClaim{id.slot, id.epoch, std::nullopt});
        at = current ? std::next(at) : given_up_.erase(at);
    }
    ledger_.reserve_ports(job, spec == nullptr ? std::vector<PortWish>{} : spec->container.ports);
    move_displaced_ports(out);
    std::vector<ContainerReport> waiting;
    for (const auto& [id, report] : orphans_) {
        if (id.slot.job == job) waiting.push_back(report);
    }
    for (const ContainerReport& report : waiting) {
        if (orphans_.contains(report.id)) adopt_orphan(now, report, out);
    }
}

// Whether a healthy replica of the job's present template has made up for a failed one.
bool Executor::is_done_better(const Claim& failed) const {
    const auto& claims = view_.claims_at(failed.slot);
    // The coordinator has yet to count the failure.
    const bool awaits_verdict =
        !failed.stumbled.empty() && view_.release(failed.slot.job).phase == ReleasePhase::Unproven;
    return std::any_of(claims.begin(), claims.end(), [&](const auto& item) {
        const auto& [node, epoch] = item.first;
        const bool there = node == view_.self ? runs_.find({failed.slot, epoch}) != nullptr
                                              : view_.is_present(node);
        const bool fills_in = !failed.canary && !awaits_verdict && epoch > failed.epoch &&
                              view_.is_fallback(item.second);
        return there && stands(item.second) && (fills_in || !view_.is_outdated(item.second));
    });
}

void Executor::claims_changed(Instant now, const SlotId& slot, Effects& out) {
    std::vector<ContainerId> ours;
    const auto& runs = runs_.all();
    for (auto at = runs.lower_bound({slot, 0}); at != runs.end() && at->first.slot == slot; ++at) {
        ours.push_back(at->first);
    }
    for (const ContainerId& id : ours) {
        reconsider(now, id, out);
    }
    for (auto at = given_up_.lower_bound({slot, 0});
         at != given_up_.end() && at->first.slot == slot;) {
        const bool over = at->second.state == ClaimState::Failed && is_done_better(at->second);
        if (over) out.push_back(PublishClaim{slot, at->first.epoch, std::nullopt});
        at = over ? given_up_.erase(at) : std::next(at);
    }
}

void Executor::set_facts(Instant now, const NodeFacts& facts, Effects& out) {
    const NodeFacts before = std::exchange(facts_, facts);
    if (before.labels == facts.labels && before.availability == facts.availability) return;
    if (settled_ && facts.availability.is_open() && !before.availability.is_open())
        Admission{*this, now}.expect_waiting_jobs();
    std::vector<ContainerId> all;
    for (const auto& [id, run] : runs_.all()) {
        all.push_back(id);
    }
    for (const ContainerId& id : all) {
        reconsider(now, id, out);
    }
}

void Executor::roster_changed(Instant now, Effects& out) {
    std::vector<ContainerId> contested;
    for (const auto& [id, run] : runs_.all()) {
        const Promise* promise = ledger_.find(id);
        if (view_.claims_at(id.slot).size() > 1 ||
            (promise != nullptr &&
             mounts_stale_copy(view_, volumes_, promise->spec, id.slot.index))) {
            contested.push_back(id);
        }
    }
    for (const ContainerId& id : contested) {
        reconsider(now, id, out);
    }
}

void Executor::drain(Instant now, const Drain& drain, Effects& out) {
    draining_ = true;
    stop_all_ = drain.stop_containers;
    grace_max_ms_ = drain.grace_max_ms;
    std::vector<ContainerId> all;
    for (const auto& [id, run] : runs_.all()) {
        if (run.stopping) {
            runs_.change(id).act_at = now;
        } else if (run.synced && stop_all_) {
            all.push_back(id);
        }
    }
    for (const ContainerId& id : all) {
        stop(now, id, StopReason::Draining, out);
    }
    if (!stop_all_ || runs_.all().empty()) {
        drained_told_ = true;
        out.push_back(Drained{});
    }
}

void Executor::report_drained(Effects& out) {
    if (!draining_ || drained_told_ || !runs_.all().empty()) return;
    drained_told_ = true;
    out.push_back(Drained{});
}

void Executor::tick(Instant now, Effects& out) {
    if (journal_retry_at_ <= now) {
        journal_retry_at_ = kNever;
        for (const ContainerId& id : std::exchange(unsaved_ends_, {})) {
            end_promise(id, out);
        }
    }
    if (say_again_at_ <= now) say_unheard(out);
    tickets_.drop_expired(now);
    for (const ContainerId& id : runs_.due(now)) {
        ++looks_;
        Run& run = runs_.change(id);
        if (run.stopping) {
            if (!Callers{*this, now, id, out}.lingers())
                Handover{*this, now, id, out}.continue_stop();
            continue;
        }
        Handover{*this, now, id, out}.end_periods();
        if (run.times_out <= now) {
            Promise& promise = *ledger_.find(id);
            promise.attempts.phase = AttemptPhase::TimedOut;
            run.times_out = now + config_.stop_retry;
            out.push_back(Persist{++last_token_, {ledger_.row(promise)}});
            Supervisor{*this, now, id, out}.stop_main(StopReason::TimedOut);
        }
        if (run.pod) Supervisor{*this, now, id, out}.step_pod();
        if (run.stopping) continue;
        ask_if_well(now, id, out);
        if (run.restarting && run.act_at <= now) {
            restart_unwell(now, id, out);
        } else if (run.act_at <= now) {
            launch(now, id, out);
        }
        reconsider(now, id, out);
    }
}

}  // namespace shoal::placement
