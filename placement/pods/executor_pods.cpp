// The executor's side of pods and probes: it steps the pod of a replica, decides whether the
// replica is ready, and stops containers whose pod has no promise.
#include "node/base/mutant.h"
#include "node/job/pod.h"
#include "placement/executor.h"
#include "placement/pods/pod.h"

#include <algorithm>
#include <memory>
#include <utility>

namespace shoal::placement {

Executor::Run::Run() = default;
Executor::Run::~Run() = default;

// ---- pods

// The replica may have ended when this returns.
void Executor::step_pod(Instant now, const ContainerId& id, Effects& out,
                        const std::function<void(Pod&, PodStep&)>& event) {
    Run& run = runs_.change(id);
    const Promise& promise = *ledger_.find(id);
    if (!run.pod) run.pod = std::make_unique<Pod>(promise);
    PodStep step{now, promise, config_, last_check_, [&] { return start_obstacle(promise); }, out};
    if (event) event(*run.pod, step);
    run.pod->advance(step);
    for (const std::string& why : step.restarts) {
        if (trouble_.empty()) run.monitor.fail(view_, promise.spec, why, false);
        ++run.restarts;
        tell(id, "starts a container again", why, out);
    }
    if (!step.restarts.empty()) say(id, out);
    if (step.report) replica_reported(now, *step.report, out);
    review_readiness(now, id, out);
}

// Takes the pod's running containers from the orphans. The next tick starts those that are missing.
void Executor::adopt_pod(Instant now, const ContainerId& id, bool main_runs, Effects& out) {
    const Promise& promise = *ledger_.find(id);
    const auto names = orphans_of_pod(id);
    if (names.empty() && !job::is_pod(promise.spec.container)) return;
    Run& run = runs_.change(id);
    if (!run.pod) run.pod = std::make_unique<Pod>(promise);
    PodStep step{now, promise, config_, last_check_, {}, out};
    const Health before = health_before_adoption(id);
    for (const std::string& name : names) {
        orphans_.erase({id.slot, id.epoch, name});
        run.pod->adopt(name, before, step);
    }
    if (main_runs) run.pod->adopt("", before, step);
    // The last agent had published the result, and was still stopping the other containers.
    const Claim* told = told_before(id);
    if (promise.draining && told != nullptr &&
        (told->state == ClaimState::Complete || told->state == ClaimState::Failed)) {
        keep_record(id, *told, out);
    }
}

// A promise keeps its capacity, ports and volumes until all its containers are gone. Returns false
// if that is so already.
bool Executor::winds_down_pod(Instant now, const ContainerId& id, Effects& out) {
    Run& run = runs_.change(id);
    if (!run.pod || run.pod->is_gone()) return false;
    if (!std::exchange(run.stopping, true)) {
        Promise& promise = *ledger_.find(id);
        promise.draining = true;
        promise.reason = StopReason::RunEnded;
        out.push_back(Persist{++last_token_, {ledger_.row(promise)}});
        run.pod->halt();
        run.hooks = pre_stop_hooks(id, now);
    }
    run.act_at = run.hooks.is_active() ? kNever : now;
    return true;
}

HookRunner Executor::pre_stop_hooks(const ContainerId& id, Instant at) const {
    const Run& run = *runs_.find(id);
    return HookRunner::pre_stop(*ledger_.find(id), at, [&](const std::string& name) {
        return name.empty() ? run.running && !run.restarting : run.pod && run.pod->runs(name);
    });
}

// The promise remains, and so do the other containers of a pod.
void Executor::stop_main(Instant now, const ContainerId& id, StopReason reason, Effects& out) {
    if (runs_.find(id)->pod) {
        step_pod(now, id, out, [&](Pod& pod, PodStep& step) { pod.interrupt(reason, step); });
    } else {
        out.push_back(StopContainer{id, reason, ledger_.find(id)->spec.container.stop_grace_ms});
    }
}

// ---- additional containers without a promise

std::vector<std::string> Executor::orphans_of_pod(const ContainerId& id) const {
    std::vector<std::string> out;
    for (auto at = orphans_.upper_bound(id); at != orphans_.end() && replica_id(at->first) == id;
         ++at) {
        out.push_back(at->first.name);
    }
    return out;
}

// The container waits until its job is known. It is then adopted with its main container, or
// stopped if that does not run or the job is deleted.
void Executor::review_pod_orphan(const ContainerId& id, Effects& out) {
    const auto job = view_.jobs.find(id.slot.job);
    if (job == view_.jobs.end() || !orphans_.contains(id)) return;
    const auto reason = job->second.spec ? StopReason::NoLedgerEntry : StopReason::JobDeleted;
    out.push_back(StopContainer{.id = id, .reason = reason, .keeps_network = true});
}

// The stop of the main container comes last, and releases the network.
void Executor::orphan_ended(const ContainerId& id, Effects& out) {
    const ContainerId main = replica_id(id);
    if (orphans_.erase(id) == 0 || id == main) return;
    if (!orphans_of_pod(main).empty() || orphans_.contains(main)) return;
    const bool is_deleted = view_.jobs.contains(id.slot.job) && view_.spec(id.slot.job) == nullptr;
    out.push_back(
        StopContainer{main, is_deleted ? StopReason::JobDeleted : StopReason::NoLedgerEntry});
}

// ---- readiness

Health Executor::Run::health(const Template& container) const {
    const Health checked = watch.health();
    if (readiness == Health::None || checked == Health::Starting || checked == Health::Unhealthy) {
        return checked;
    }
    const bool was_tested = std::ranges::any_of(container.probes, [](const job::Probe& probe) {
        return probe.type != job::ProbeType::Liveness;
    });
    return readiness == Health::Healthy && !was_tested ? checked : readiness;
}

// Healthy or NotReady for a replica that was ready under the previous agent, and else Starting.
Health Executor::health_before_adoption(const ContainerId& id) const {
    const Claim* told = told_before(id);
    if (told == nullptr) return Health::Starting;
    if (told->state == ClaimState::Healthy) return Health::Healthy;
    return told->health == Health::NotReady ? Health::NotReady : Health::Starting;
}

void Executor::begin_probes(Instant now, const ContainerId& id, bool adopted) {
    Run& run = runs_.change(id);
    const Template& container = ledger_.find(id)->spec.container;
    if (!run.pod && container.probes.empty()) return;
    run.readiness = adopted ? health_before_adoption(id) : Health::Starting;
    run.probes.begin(now, container, "", run.readiness);
}

// Returns true, and publishes the reason, if a probe or another container keeps the replica from
// being healthy.
bool Executor::is_held_back(Instant now, const ContainerId& id, Effects& out) {
    Run& run = runs_.change(id);
    if (run.readiness == Health::None) return false;
    std::string why = run.probes.obstacle();
    if (!why.empty()) why.insert(0, "its ");
    if (why.empty() && run.pod && !SHOAL_MUTANT(IgnoreSidecarReadiness)) why = run.pod->obstacle();
    if (why.empty()) return false;
    const bool is_new = run.readiness == Health::Starting;
    const ClaimState state = is_new ? ClaimState::Starting : ClaimState::Unhealthy;
    why.insert(0, is_new ? "running; " : "not ready; ");
    if (!is_new) run.readiness = Health::NotReady;
    show_state(now, id, state, std::move(why), out);
    return true;
}

void Executor::review_readiness(Instant now, const ContainerId& id, Effects& out) {
    const Run* run = runs_.find(id);
    if (run == nullptr || run->stopping || run->restarting) return;
    const bool starts = run->state == ClaimState::Starting || run->state == ClaimState::Pulling;
    if (run->pod && starts && !run->running) {
        const auto state = run->pod->is_pulling() ? ClaimState::Pulling : ClaimState::Starting;
        return show_state(now, id, state, run->pod->progress(), out);
    }
    const bool check_passes = !run->watch.active() || run->watch.health() == Health::Healthy;
    if (run->readiness == Health::None || !check_passes || is_held_back(now, id, out)) return;
    if (run->state != ClaimState::Healthy) got_well(now, id, "", out);
}

// Publishes only what has changed. A new detail does not reset the age of the state.
void Executor::show_state(Instant now, const ContainerId& id, ClaimState state, std::string detail,
                          Effects& out) {
    Run& run = runs_.change(id);
    if (run.state != state) return set_state(now, id, state, std::move(detail), out);
    if (run.detail == detail) return;
    run.detail = std::move(detail);
    say(id, out);
}

// Returns false if the report belongs to the main container's health check or to its hooks.
bool Executor::probed(Instant now, const CheckReport& report, Effects& out) {
    const ContainerId id = replica_id(report.id);
    Run& run = runs_.change(id);
    if (run.pod && report.id != id) {
        step_pod(now, id, out, [&](Pod& pod, PodStep& step) { pod.checked(report, step); });
        return true;
    }
    if (!run.probes.answer(now, report)) return false;
    if (run.probes.failure().empty()) {
        review_readiness(now, id, out);
        return true;
    }
    // The container is stopped, and replica_reported() then applies the restart policy.
    run.readiness = Health::Unhealthy;
    set_state(now, id, ClaimState::Unhealthy, "its " + run.probes.failure(), out);
    restart_unwell(now, id, out);
    return true;
}

}  // namespace shoal::placement
