#include "placement/executor/supervisor.h"

#include "node/base/cause.h"
#include "node/base/mutant.h"
#include "node/job/pod.h"
#include "placement/executor/handover.h"
#include "placement/executor/pod_orphans.h"

#include <algorithm>
#include <memory>
#include <set>
#include <utility>

namespace shoal::placement {

Executor::Run::Run() : handover(std::make_unique<HandoverState>()) {}

Executor::Run::~Run() = default;

Executor::Supervisor::Supervisor(Executor& executor, Instant now, const ContainerId& id,
                                 Effects& out)
    : executor_(executor), now_(now), id_(replica_id(id)), out_(out) {}

// ---- pods

void Executor::Supervisor::adopt_pods(Executor& executor, Instant now,
                                      const std::vector<ContainerReport>& containers,
                                      Effects& out) {
    std::set<ContainerId> running;
    for (const ContainerReport& report : containers) {
        Promise* promise = executor.ledger_.find(replica_id(report.id));
        if (report.state == ContainerState::Exited && executor.is_synced(replica_id(report.id)) &&
            record_final_exit(*promise, report)) {
            out.push_back(Persist{++executor.last_token_, {executor.ledger_.row(*promise)}});
        }
        if (report.state != ContainerState::Running) continue;
        running.insert(report.id);
        if (!report.id.name.empty()) executor.orphans_[report.id] = report;
    }
    for (const auto& [id, run] : executor.runs_.all()) {
        if (run.synced) Supervisor{executor, now, id, out}.adopt_pod(running.contains(id));
    }
}

void Executor::Supervisor::step_pod(const std::function<void(Pod&, PodStep&)>& event) {
    Run& run = executor_.runs_.change(id_);
    Promise& promise = *executor_.ledger_.find(id_);
    if (!run.pod) run.pod = std::make_unique<Pod>(promise);
    PodStep step{now_,
                 promise,
                 executor_.view_,
                 executor_.config_,
                 run.is_main_ready(),
                 executor_.last_check_,
                 [&] { return start_obstacle(executor_.view_, executor_.facts_, promise.spec); },
                 out_};
    if (event) event(*run.pod, step);
    if (step.has_changed_promise) {
        out_.push_back(Persist{++executor_.last_token_, {executor_.ledger_.row(promise)}});
    }
    run.pod->advance(step);
    for (const StatusText& why : step.restarts) {
        if (executor_.trouble_.empty())
            run.monitor.fail(executor_.view_, promise.spec, why, step.has_crash_loop);
        Handover{executor_, now_, id_, out_}.crashed(why);
        ++run.restarts;
        executor_.tell(id_, "starts a container again", why, out_);
    }
    if (!step.restarts.empty()) executor_.say(id_, out_);
    if (step.report) executor_.replica_reported(now_, *step.report, out_);
    review_readiness();
}

void Executor::Supervisor::adopt_pod(bool main_runs) {
    Promise& promise = *executor_.ledger_.find(id_);
    const auto names = orphans_of_pod(executor_.orphans_, id_);
    if (names.empty() && !job::is_pod(promise.spec.container)) return;
    Run& run = executor_.runs_.change(id_);
    if (!run.pod) run.pod = std::make_unique<Pod>(promise);
    PodStep step{now_, promise, executor_.view_, executor_.config_, false, executor_.last_check_,
                 {},   out_};
    const Health before = health_before_adoption();
    for (const std::string& name : names) {
        executor_.orphans_.erase({id_.slot, id_.epoch, name});
        run.pod->adopt(name, before, step);
    }
    if (main_runs) run.pod->adopt("", before, step);
    // The last agent had published the result, and was still stopping the other containers.
    const Claim* told = executor_.told_before(id_);
    if (promise.draining && told != nullptr &&
        (told->state == ClaimState::Complete || told->state == ClaimState::Failed)) {
        executor_.keep_record(id_, *told, out_);
    }
}

bool Executor::Supervisor::winds_down_pod() {
    Run& run = executor_.runs_.change(id_);
    if (!run.pod || run.pod->is_gone()) return false;
    if (!std::exchange(run.stopping, true)) {
        Promise& promise = *executor_.ledger_.find(id_);
        promise.draining = true;
        promise.reason = StopReason::RunEnded;
        out_.push_back(Persist{++executor_.last_token_, {executor_.ledger_.row(promise)}});
        run.pod->halt();
        run.hooks = pre_stop_hooks(now_);
    }
    run.act_at = run.hooks.is_active() ? kNever : now_;
    return true;
}

HookRunner Executor::Supervisor::pre_stop_hooks(Instant at) const {
    const Run& run = *executor_.runs_.find(id_);
    return HookRunner::pre_stop(*executor_.ledger_.find(id_), at, [&](const std::string& name) {
        return name.empty() ? run.running && !run.restarting : run.pod && run.pod->runs(name);
    });
}

void Executor::Supervisor::stop_main(StopReason reason) {
    if (executor_.runs_.find(id_)->pod) {
        step_pod([&](Pod& pod, PodStep& step) { pod.interrupt(reason, step); });
    } else {
        out_.push_back(
            StopContainer{id_, reason, executor_.ledger_.find(id_)->spec.container.stop_grace_ms});
    }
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

bool Executor::Run::is_main_ready() const {
    return running && !restarting && !hooks.is_active() && probes.obstacle().empty() &&
           (!watch.active() || watch.health() == Health::Healthy);
}

// Healthy or NotReady for a replica that was ready under the previous agent, and else Starting.
Health Executor::Supervisor::health_before_adoption() const {
    const Claim* told = executor_.told_before(id_);
    if (told == nullptr) return Health::Starting;
    if (told->state == ClaimState::Healthy) return Health::Healthy;
    return told->health == Health::NotReady ? Health::NotReady : Health::Starting;
}

void Executor::Supervisor::begin_probes(bool adopted) {
    Run& run = executor_.runs_.change(id_);
    const Template& container = executor_.ledger_.find(id_)->spec.container;
    if (!run.pod && container.probes.empty()) return;
    run.readiness = adopted ? health_before_adoption() : Health::Starting;
    run.probes.begin(now_, container, "", run.readiness);
}

bool Executor::Supervisor::is_held_back() {
    Run& run = executor_.runs_.change(id_);
    if (run.readiness == Health::None) return false;
    StatusText why = run.probes.obstacle();
    if (!why.empty()) why = own_words("its ") + why;
    if (why.empty() && run.pod && !SHOAL_MUTANT(IgnoreSidecarReadiness)) why = run.pod->obstacle();
    if (why.empty()) return false;
    if (why.code.cause == Cause::CompanionFailed)
        run.monitor.fail(executor_.view_, executor_.ledger_.find(id_)->spec, why, true);
    const bool is_new = run.readiness == Health::Starting;
    const ClaimState state = is_new ? ClaimState::Starting : ClaimState::Unhealthy;
    why = own_words(is_new ? "running; " : "not ready; ") + why;
    if (!is_new) run.readiness = Health::NotReady;
    show_state(state, std::move(why));
    return true;
}

void Executor::Supervisor::review_readiness() {
    const Run* run = executor_.runs_.find(id_);
    if (run == nullptr || run->stopping || run->restarting) return;
    if (run->handover->wait == HandoverState::Wait::Images) return;
    const bool starts = run->state == ClaimState::Starting || run->state == ClaimState::Pulling;
    if (run->pod && starts && !run->running) {
        const auto state = run->pod->is_pulling() ? ClaimState::Pulling : ClaimState::Starting;
        return show_state(state, run->pod->progress());
    }
    const bool check_passes = !run->watch.active() || run->watch.health() == Health::Healthy;
    if (run->readiness == Health::None || !check_passes || is_held_back()) return;
    if (run->state != ClaimState::Healthy) executor_.got_well(now_, id_, {}, out_);
}

// Publishes only what has changed. A new detail does not reset the age of the state.
void Executor::Supervisor::show_state(ClaimState state, StatusText detail) {
    Run& run = executor_.runs_.change(id_);
    if (run.state != state) return executor_.set_state(now_, id_, state, std::move(detail), out_);
    if (run.detail == detail) return;
    run.detail = std::move(detail);
    executor_.say(id_, out_);
}

bool Executor::Supervisor::probed(const CheckReport& report) {
    Run& run = executor_.runs_.change(id_);
    if (run.pod && report.id != id_) {
        step_pod([&](Pod& pod, PodStep& step) { pod.checked(report, step); });
        return true;
    }
    if (!run.probes.answer(now_, report)) return false;
    if (run.probes.failure().empty()) {
        review_readiness();
        return true;
    }
    // The container is stopped, and replica_reported() then applies the restart policy.
    run.readiness = Health::Unhealthy;
    executor_.set_state(now_, id_, ClaimState::Unhealthy, own_words("its ") + run.probes.failure(),
                        out_);
    executor_.restart_unwell(now_, id_, out_);
    return true;
}

}  // namespace shoal::placement
