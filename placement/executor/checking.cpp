// The executor and the health of what it runs: when its check is due, and what follows from it.
#include "node/base/cause.h"
#include "node/base/mutant.h"
#include "placement/executor/executor.h"
#include "placement/executor/handover.h"
#include "placement/executor/supervisor.h"
#include "placement/rules/batch.h"

#include <algorithm>
#include <string>

namespace shoal::placement {
namespace {

constexpr const char* kAwaitsFirstPass = "running; its health check has not passed yet";

// A container that ran on while the agent was away counts as healthy if it was healthy before,
// until its check says otherwise.
bool was_well_before(const Claim* told) {
    if (told == nullptr) return false;
    return told->health == Health::NotReady ||
           (told->state == ClaimState::Healthy && told->health == Health::Healthy);
}

}  // namespace

// The replica is healthy now. During an update it is on trial first, before an old replica ends for
// it: a program that crashes after three seconds was healthy, too. Without an update there is no
// trial.
void Executor::got_well(Instant now, const ContainerId& id, const StatusText& detail,
                        Effects& out) {
    if (Supervisor{*this, now, id, out}.is_held_back()) return;
    if (Handover{*this, now, id, out}.waits_for_ports()) return;
    Run& run = runs_.change(id);
    // A time without readiness does not make a later exit count as an early one.
    if (run.readiness != Health::NotReady || run.well_since == Instant{}) run.well_since = now;
    if (run.readiness != Health::None) run.readiness = Health::Healthy;
    const job::Spec& spec = ledger_.find(id)->spec;
    Duration trial = trial_length(view_, spec);
    if (!run.watch.active()) {
        trial = std::max(trial, unchecked_trial_length(view_, *ledger_.find(id)));
    }
    run.trial_ends = trial > Duration{} ? now + trial : kNever;
    run.monitor.begin(now, view_, spec);
    const StatusText shown = Callers{*this, now, id, out}.begin_trial(detail);
    if (!run.monitor.is_on_probation()) return set_state(now, id, ClaimState::Healthy, shown, out);
    if (trial > Duration{}) run.trial_ends = std::max(run.trial_ends, run.monitor.probation_ends());
    set_state(now, id, ClaimState::Healthy,
              own_words("has crashed, and must now run for 60 seconds", Cause::Probation), out);
}

void Executor::runs_now(Instant now, const ContainerReport& report, const StatusText& detail,
                        Effects& out) {
    const ContainerId& id = report.id;
    Run& run = runs_.change(id);
    const bool adopted = run.state == ClaimState::Awarded;
    run.running = true;
    if (run.stopping) return;
    if (const auto left = time_attempt(*ledger_.find(id), wall_)) {
        run.times_out = std::min(run.times_out, now + *left);
        out.push_back(Persist{++last_token_, {ledger_.row(*ledger_.find(id))}});
    }
    if (run.hooks.is_active() || !run.hooks.failure().empty()) return;
    run.hooks = HookRunner::post_start(*ledger_.find(id), now, report.image_check);
    if (run.hooks.is_active()) {
        set_state(now, id, ClaimState::Starting, own_words("running its post_start hooks"), out);
        return;
    }
    Supervisor{*this, now, id, out}.begin_probes(adopted);
    const Template& container = ledger_.find(id)->spec.container;
    const auto check = resolve(container.health, report.image_check);
    if (!asks(check) || SHOAL_MUTANT(HealthyOnStart)) {
        got_well(now, id, detail, out);
        return;
    }
    const bool was_well = adopted && was_well_before(told_before(id));
    run.watch.begin(now, check, was_well, std::ranges::any_of(container.mounts, job::keeps_writes));
    if (was_well) {
        got_well(now, id, detail, out);
    } else {
        set_state(now, id, ClaimState::Starting, own_words(kAwaitsFirstPass), out);
    }
}

void Executor::ask_if_well(Instant now, const ContainerId& id, Effects& out) {
    Run& run = runs_.change(id);
    Handover{*this, now, id, out}.probe_port();
    if (!run.running || run.stopping || run.restarting) return;
    run.hooks.step(now, id, last_check_, grace_max_ms_, out);
    run.probes.step(now, id, last_check_, out);
    if (!run.watch.ask(now, last_check_ + 1)) return;
    out.push_back(CheckContainer{id, ++last_check_, run.watch.check()});
}

void Executor::checked(Instant now, const CheckReport& report, Effects& out) {
    const Run* run = runs_.find(replica_id(report.id));
    if (run == nullptr || Handover{*this, now, report.id, out}.checked(report)) return;
    if (run->hooks.awaits(report)) return hook_ended(now, report, out);
    if (Supervisor{*this, now, report.id, out}.probed(report) || !report.id.name.empty()) return;
    HealthWatch& watch = runs_.change(report.id).watch;
    const Health before = watch.health();
    const auto failures = watch.failures();
    const bool awaited = watch.awaits_confirmation();
    if (!watch.answer(now, report.number, report.outcome, report.output)) return;
    if (watch.health() != before || watch.awaits_confirmation() != awaited) {
        became(now, report.id, watch.health(), out);
    } else if (watch.failures() != failures && watch.health() != Health::Unhealthy) {
        // A replica that is not restarted for its failures would otherwise never name them.
        if (watch.health() == Health::Starting && watch.failures() >= watch.check().retries) {
            runs_.change(report.id).detail =
                with_reason(own_words(kAwaitsFirstPass), quotation(watch.output()));
        }
        // Further failures of an unhealthy replica are not published.
        say(report.id, out);
    }
}

void Executor::hook_ended(Instant now, const CheckReport& report, Effects& out) {
    const ContainerId id = replica_id(report.id);
    Run& run = runs_.change(id);
    run.hooks.finish(now, report);
    const StatusText failure = run.hooks.failure();
    if (!failure.empty()) tell(id, "has a failed hook", failure, out);
    if (run.stopping) {
        run.act_at = now;
        return;
    }
    if (!failure.empty()) {
        // The container is stopped, and reported() then applies the restart policy.
        set_state(now, id, ClaimState::Unhealthy, failure, out);
        restart_unwell(now, id, out);
        return;
    }
    if (report.outcome != CheckOutcome::Passed) return;
    Promise& promise = *ledger_.find(id);
    promise.post_start_passed = run.hooks.passed();
    out.push_back(Persist{++last_token_, {ledger_.row(promise)}});
    runs_now(now, {.id = id, .image_check = run.hooks.image_check()}, {}, out);
}

void Executor::became(Instant now, const ContainerId& id, Health health, Effects& out) {
    const Run& run = *runs_.find(id);
    if (health == Health::Healthy) {
        got_well(now, id, {}, out);
        return;
    }
    if (health == Health::Starting) {
        set_state(now, id, ClaimState::Starting,
                  own_words("adopted; its health check has not passed since the agent restarted",
                            Cause::Adopted),
                  out);
        return;
    }
    auto times = std::to_string(run.watch.failures()) + " times";
    if (!run.watch.has_passed()) times += " (if it is only slow to start, raise start_period)";
    auto why = with_reason(own_words("its health check failed " + times, Cause::CheckFailed),
                           quotation(run.watch.output()));
    runs_.change(id).monitor.fail(view_, ledger_.find(id)->spec, why, false);
    const bool stays = ledger_.find(id)->spec.restart == RestartPolicy::Never;
    if (stays) why = own_words("keeps running because its restart policy is never; ") + why;
    set_state(now, id, ClaimState::Unhealthy, std::move(why), out);
    if (!stays && !SHOAL_MUTANT(IgnoreUnhealthy)) restart_unwell(now, id, out);
}

// Stops an unhealthy replica to start it again. The promise stays, so it starts on this node, as
// after a crash.
void Executor::restart_unwell(Instant now, const ContainerId& id, Effects& out) {
    Run& run = runs_.change(id);
    run.restarting = true;
    run.watch.rest();
    run.act_at = now + config_.stop_retry;
    run.probes.suspend();
    Supervisor{*this, now, id, out}.stop_main(StopReason::Unhealthy);
}

}  // namespace shoal::placement
