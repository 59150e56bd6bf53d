// What the executor does after a start of the agent: it takes over containers that run, and starts
// the other promised ones again once it has heard from another node.
#include "node/base/cause.h"
#include "node/base/mutant.h"
#include "placement/executor/admission.h"
#include "placement/executor/executor.h"
#include "placement/executor/handover.h"
#include "placement/executor/pod_orphans.h"
#include "placement/executor/supervisor.h"
#include "placement/model/copy_index.h"
#include "placement/rules/cordon.h"
#include "placement/rules/run_rules.h"

#include <algorithm>
#include <utility>

namespace shoal::placement {
namespace {

// A replica that the promise is to replace does not count. The previous agent may have begun the
// start, and then a container would appear for which no capacity is reserved.
bool healthy_elsewhere(const View& view, const Promise& promise) {
    const job::Spec* wanted = view.spec(promise.slot.job);
    const bool is_wanted = wanted != nullptr && wanted->template_gen == promise.spec.template_gen;
    return std::ranges::any_of(view.claims_of(promise.slot), [&](const Held& held) {
        const bool is_predecessor =
            is_wanted && has_moved(promise.replaces, held.node, held.claim.epoch);
        return held.node != view.self && held.claim.state == ClaimState::Healthy &&
               view.is_present(held.node) && !is_predecessor;
    });
}

// A standby may have taken over while this node was off, which only another node can tell.
bool may_be_taken_over(const View& view, const job::Spec& spec, std::uint32_t index) {
    const auto volumes = volumes_of(spec.container.mounts, index);
    return std::any_of(volumes.begin(), volumes.end(), [&](const VolumeId& id) {
        const GroupRecord* group = copy_index(view).group_at(view.self, id);
        return group != nullptr && !group->standbys.empty();
    });
}

}  // namespace

void Executor::listed(Instant now, const std::vector<ContainerReport>& containers, Effects& out) {
    listed_ = true;
    for (const ContainerId& id : idle()) {
        Handover{*this, now, id, out}.restored();
    }
    Callers::restore_all(*this, now, out);
    Supervisor::adopt_pods(*this, now, containers, out);
    for (const ContainerReport& report : containers) {
        if (!report.id.name.empty()) continue;
        if (runs_.find(report.id) == nullptr) {
            if (report.state == ContainerState::Running) adopt_orphan(now, report, out);
            continue;
        }
        Run& run = runs_.change(report.id);
        if (!run.synced) continue;
        if (report.state != ContainerState::Running) {
            ended_unseen(now, report, out);
            continue;
        }
        if (run.stopping) run.act_at = now;  // It was being stopped; ask again.
        use_volumes(report.id, out);
        runs_now(now, report, own_words("adopted after an agent restart", Cause::Adopted), out);
        // Its claim may be the same as before the restart, and then no change prompts this.
        reconsider(now, report.id, out);
    }
    for (const ContainerReport& report : containers) {
        if (report.id.name.empty()) continue;
        if (report.state == ContainerState::Running || report.state == ContainerState::Exited) {
            use_volumes(report.id, out);
        }
        review_pod_orphan(view_, orphans_, report.id, out);
    }
    std::vector<ContainerId> over;
    for (const auto& [id, run] : runs_.all()) {
        if (run.stopping && !run.running) over.push_back(id);
    }
    for (const ContainerId& id : over) {
        release(now, id, out);  // Its successor starts with the other idle promises.
    }
    for (const ContainerId& id : idle()) {
        // The last agent stopped the container, and did not hear the answer.
        const bool timed_out = ledger_.find(id)->attempts.phase == AttemptPhase::TimedOut;
        const Pod* pod = runs_.find(id)->pod.get();
        if (pod != nullptr && pod->runs_init_container()) continue;  // Its work has not begun.
        if (timed_out) {
            exited(now, id, {.id = id, .state = ContainerState::Gone}, out);
        } else if (was_interrupted(view_, *ledger_.find(id))) {
            runs_.change(id).exit_code = kInterruptedExitCode;
            runs_.change(id).detail =
                own_words("was interrupted by a restart of its node", Cause::OutcomeUnknown);
            give_up(now, id, ClaimState::Failed, true, out);
        }
    }
    move_displaced_ports(out);
    if (may_restart_) {
        may_restart(now, out);
        return;
    }
    // This node's log still shows these replicas as they were before the restart. Were one shown as
    // healthy, another node might end its replica for it.
    for (const ContainerId& id : idle()) {
        set_state(now, id, ClaimState::Awarded,
                  own_words("does not run; its node has just started"), out);
    }
}

// A container ended while no agent was there. If its job wants it started again, that waits until
// another node was heard. If it ran to its end, that is recorded now, or it would run twice.
void Executor::ended_unseen(Instant now, const ContainerReport& report, Effects& out) {
    const ContainerId& id = report.id;
    Run& run = runs_.change(id);
    if (report.state != ContainerState::Exited || run.stopping || SHOAL_MUTANT(ForgetEnds)) return;
    use_volumes(id, out);
    const job::Spec& spec = ledger_.find(id)->spec;
    // Its check had failed, so the agent had stopped it to start it again.
    const Claim* told = told_before(id);
    const bool was_unwell = told != nullptr && told->state == ClaimState::Unhealthy &&
                            told->health != Health::NotReady &&
                            spec.restart != RestartPolicy::Never;
    if (starts_again(report) || was_unwell) return;
    exited(now, id, report, out);
}

std::vector<ContainerId> Executor::idle() const {
    std::vector<ContainerId> out;
    for (const auto& [id, run] : runs_.all()) {
        const bool rests = !run.running && !run.stopping && run.state == ClaimState::Awarded;
        if (run.synced && rests) out.push_back(id);
    }
    return out;
}

// A container that names its slot but no promise of ours: the ledger was lost, or is older than it.
// With its job known it is written back; with its job's tombstone known it is stopped; otherwise it
// runs on and waits.
void Executor::adopt_orphan(Instant now, const ContainerReport& report, Effects& out) {
    if (!report.id.name.empty()) {
        orphans_[report.id] = report;
        return review_pod_orphan(view_, orphans_, report.id, out);
    }
    const auto job = view_.jobs.find(report.id.slot.job);
    if (job == view_.jobs.end() || SHOAL_MUTANT(ForgetLedgerOnBoot)) {
        orphans_[report.id] = report;
        return;
    }
    orphans_.erase(report.id);
    if (!job->second.spec) {
        // In a pod, orphan_ended() stops the main container after the others.
        if (!orphans_of_pod(orphans_, report.id).empty()) return;
        out.push_back(StopContainer{report.id, StopReason::JobDeleted});
        return;
    }
    // The end of this promise may still be on its way to disk. What is written now comes after it.
    std::erase_if(endings_, [&](const auto& ending) { return ending.second == report.id; });
    std::erase(unsaved_ends_, report.id);
    given_up_.erase(report.id);
    job::Spec spec = *job->second.spec;
    if (const Claim* told = told_before(report.id)) {
        spec.template_gen = told->template_gen;
        spec.template_hash = told->template_hash;
        spec.run.time_ms = told->run;
    } else if (ledger_.highest_epoch(report.id.slot) >= report.id.epoch) {
        // The replica was given up, and the job may have changed since. Nobody knows which version
        // this container runs, so it must not count as the current one.
        spec.template_gen = 0;
        spec.template_hash = 0;
        spec.run = {};
    }
    // The container may have run for a long time, so its post_start hooks are not repeated.
    const auto hooks = static_cast<std::uint32_t>(spec.container.post_start.size());
    const Promise& promise = ledger_.add({.slot = report.id.slot,
                                          .epoch = report.id.epoch,
                                          .spec = std::move(spec),
                                          .token = random_.next(),
                                          .post_start_passed = hooks});
    Run& run = runs_.change(report.id);
    run.synced = true;  // It runs already; what is written now is a record, not a permission.
    Batch rows{ledger_.row(promise)};
    take_volumes(promise, rows);
    out.push_back(Persist{++last_token_, std::move(rows)});
    publish_volumes(promise, out);
    use_volumes(report.id, out);
    Supervisor{*this, now, report.id, out}.adopt_pod(true);
    runs_now(now, report, own_words("adopted; the node had no record of it", Cause::Adopted), out);
    reconsider(now, report.id, out);
}

void Executor::settled(Instant now, Effects& out) {
    settled_ = true;
    may_restart(now, out);
}

// Starts all promises whose container does not run, unless the slot is done or runs elsewhere.
void Executor::may_restart(Instant now, Effects& out) {
    may_restart_ = true;
    if (!listed_) return;
    // A ledger that missed the end of a promise still holds it while its successor runs here.
    const auto later_runs = [all = &runs_.all()](const ContainerId& id) {
        return std::any_of(all->upper_bound(id), all->end(), [&](const auto& one) {
            return one.first.slot == id.slot && one.second.running;
        });
    };
    Admission admission{*this, now};
    if (settled_ && facts_.availability.is_open()) admission.expect_waiting_jobs();
    // The replica that has preempted one of these may be running in its room.
    for (const ContainerId& id : idle()) {
        if (ledger_.preemptor_of(id) != nullptr) stop(now, id, StopReason::Preempted, out);
    }
    for (const ContainerId& id : idle()) {
        const auto& spec = ledger_.find(id)->spec;
        if (!settled_ && may_be_taken_over(view_, spec, id.slot.index)) {
            set_state(now, id, ClaimState::Awarded,
                      own_words("waits to hear whether a standby has taken over"), out);
            continue;
        }
        const job::Spec* wanted = view_.spec(id.slot.job);
        const bool done = wanted != nullptr && is_slot_done(view_, id.slot, *wanted);
        if (done || later_runs(id) || healthy_elsewhere(view_, *ledger_.find(id)) ||
            must_not_have(spec, id.slot.index) || is_evicted(facts_.availability, spec) ||
            is_run_taken_over(view_, *ledger_.find(id))) {
            set_state(now, id, ClaimState::Lost,
                      own_words(done ? "has already completed" : "runs elsewhere"), out);
            release(now, id, out);
        } else if (admission.yields_room(*ledger_.find(id))) {
            tell(id, "does not start again", own_words("a service waits for its room"), out);
            release(now, id, out);
        } else {
            Handover{*this, now, id, out}.begin_boot_wait();
            launch(now, id, out);
            reconsider(now, id, out);
        }
    }
}

const Claim* Executor::told_before(const ContainerId& id) const {
    const auto& claims = view_.claims_at(id.slot);
    const auto ours = claims.find({view_.self, id.epoch});
    return ours == claims.end() ? nullptr : &ours->second;
}

}  // namespace shoal::placement
