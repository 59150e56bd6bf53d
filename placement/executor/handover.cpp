#include "placement/executor/handover.h"

#include "node/base/cause.h"
#include "node/base/mutant.h"
#include "node/job/pod.h"
#include "placement/rules/hooks/hook_jobs.h"
#include "placement/rules/release_rules.h"
#include "placement/rules/upkeep.h"
#include "placement/rules/waiting.h"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

namespace shoal::placement {
namespace {

constexpr Duration kHandoverPoll = std::chrono::milliseconds{250};
constexpr Duration kSlowHandoverPoll = std::chrono::seconds{1};
// A version that was good without listening must not become unhealthy by moving.
constexpr Duration kPortPatience = std::chrono::minutes{1};
constexpr std::uint32_t kPortTimeoutMs = 1'000;

}  // namespace

Executor::Handover::Handover(Executor& executor, Instant now, const ContainerId& id, Effects& out)
    : executor_(executor),
      view_(executor.view_),
      now_(now),
      id_(replica_id(id)),
      out_(out),
      promise_(*executor.ledger_.find(id_)),
      run_(executor.runs_.change(id_)),
      state_(*run_.handover) {}

void Executor::Handover::awarded() {
    const job::Spec& spec = promise_.spec;
    if (job::is_batch(spec)) return;
    const bool may_be_first = id_.epoch == 1 || !view_.has_begun(spec);
    state_.is_new = is_after_last_good(view_, spec.name, spec.template_gen) ||
                    (may_be_first && !has_been_healthy(view_, spec));
    state_.must_listen = true;
    Callers{executor_, now_, id_, out_}.awarded();
    refresh_routes();
}

void Executor::Handover::restored() {
    refresh_routes();
    const Claim* told = executor_.told_before(id_);
    if (told == nullptr) return;
    const Cause cause = told->detail_code.cause;
    state_.must_listen = cause == Cause::NotListening || is_untried(view_, *told);
    state_.is_new = state_.must_listen || cause == Cause::Probation;
    if (cause == Cause::Probation || (state_.is_new && told->restarts > 0)) {
        run_.monitor.put_on_probation();
    }
}

void Executor::Handover::refresh_routes() {
    if (const job::Spec* version = version_in_view(view_, promise_.spec)) {
        state_.routes = replica_routes(*version);
    } else if (state_.routes.empty()) {
        state_.routes = replica_routes(promise_.spec);
    }
}

void Executor::Handover::begin(Wait wait, Instant deadline) {
    state_.wait = wait;
    state_.awaited = 0;
    state_.deadline = deadline;
    state_.probe_at = wait == Wait::Ports ? now_ : kNever;
}

void Executor::Handover::ask(CheckContainer request) {
    if (state_.awaited != 0) return;
    request.id = id_;
    request.number = state_.awaited = executor_.next_check_number();
    out_.push_back(std::move(request));
}

bool Executor::Handover::checked(const CheckReport& report) {
    if (state_.awaited == 0 || report.number != state_.awaited) return false;
    state_.awaited = 0;
    if (state_.wait == Wait::Images) {
        images_checked(report);
    } else if (state_.wait == Wait::Ports) {
        port_checked(report);
    } else if (report.outcome == CheckOutcome::Failed) {
        run_.act_at = std::min(state_.deadline, now_ + kHandoverPoll);
        auto detail = own_words("it has requests in progress");
        if (std::exchange(run_.detail, detail) != detail) executor_.say(id_, out_);
    } else {
        begin(Wait::None);
        run_.act_at = now_;
    }
    return true;
}

// ---- before the start

void Executor::Handover::begin_boot_wait() {
    if (state_.boot_wait_ends || SHOAL_MUTANT(BootAtOnce)) return;
    state_.boot_wait_ends =
        SHOAL_MUTANT(EndlessBootWait) ? kNever : now_ + executor_.config_.boot_patience;
}

bool Executor::Handover::waits_for_dependencies() {
    // The replicas of a slot start in the order of their epochs. A predecessor that this replica
    // stops first never starts.
    const auto starts_first = [&](const auto& item) {
        const Run& earlier = item.second;
        return earlier.handover->boot_wait_ends && earlier.state == ClaimState::Awarded &&
               earlier.act_at != kNever && !earlier.stopping && item.first.epoch != promise_.after;
    };
    const auto& runs = executor_.runs_.all();
    if (!state_.boot_wait_ends) {
        if (std::none_of(runs.lower_bound({id_.slot, 0}), runs.find(id_), starts_first))
            return false;
        const auto detail = own_words("waits for the previous replica to start");
        if (run_.detail != detail)
            executor_.set_state(now_, id_, ClaimState::Awarded, detail, out_);
        run_.act_at = now_ + kHandoverPoll;
        return true;
    }
    const auto reason = waits_after_boot(
        view_, promise_.spec, now_, [&](const ContainerId& id) { return executor_.own_claim(id); });
    if (!reason || now_ >= *state_.boot_wait_ends) {
        if (reason) executor_.tell(id_, "starts anyway", own_words("it was " + *reason), out_);
        state_.boot_wait_ends.reset();
        return false;
    }
    if (run_.detail.text != *reason) {
        executor_.set_state(now_, id_, ClaimState::Awarded, own_words(*reason), out_);
    }
    run_.act_at = now_ + kHandoverPoll;
    return true;
}

// The coordinator waits too, but it may be of an older release or have an older view.
bool Executor::Handover::waits_for_hook() {
    if (promise_.spec.hooks.kind != job::HookKind::PreStart) return false;
    const bool is_deleted = view_.is_deleted(promise_.spec);
    if (is_deleted || view_.is_outdated(executor_.claim_of(promise_, run_))) {
        executor_.stop(now_, id_, is_deleted ? StopReason::JobDeleted : StopReason::Superseded,
                       out_);
        return true;
    }
    const auto reason = waits_for_earlier_hook(view_, promise_.spec);
    if (!reason) return false;
    if (run_.detail.text != *reason) {
        executor_.set_state(now_, id_, ClaimState::Awarded, own_words(*reason), out_);
    }
    run_.act_at = now_ + kSlowHandoverPoll;
    return true;
}

bool Executor::Handover::needs_images_first() const {
    if (state_.has_images || job::is_batch(promise_.spec)) return false;
    if (predecessor_runs(view_, promise_) || !former_writers().empty()) return true;
    const Promise* old = executor_.ledger_.find({id_.slot, promise_.after});
    return old != nullptr && !old->draining &&
           job::pod_images(old->spec.container) != job::pod_images(promise_.spec.container);
}

bool Executor::Handover::waits_for_images() {
    if (!needs_images_first()) {
        begin(Wait::None);
        return false;
    }
    if (state_.wait != Wait::Images) {
        begin(Wait::Images);
        auto detail =
            own_words("fetching its image before the previous replica stops", Cause::Preparing);
        executor_.set_state(now_, id_, ClaimState::Pulling, std::move(detail), out_);
    }
    ask({.images = job::pod_images(promise_.spec.container)});
    return true;
}

void Executor::Handover::images_checked(const CheckReport& report) {
    if (report.outcome == CheckOutcome::Passed) {
        state_.has_images = true;
        executor_.launch(now_, id_, out_);
    } else if (++state_.image_failures <= executor_.config_.fast_failures_max) {
        run_.act_at = now_ + kHandoverPoll * state_.image_failures;
    } else {
        const bool of_node = report.outcome == CheckOutcome::Unknown;
        run_.detail = own_words(of_node ? "the runtime does not answer" : report.output,
                                Cause::ImageUnavailable);
        executor_.give_up(now_, id_, ClaimState::Failed, of_node, out_);
    }
}

// ---- before it is healthy

// Returns 0 if all route ports have accepted a connection.
std::uint16_t Executor::Handover::closed_port() const {
    for (const auto& [label, port] : state_.routes) {
        if (!state_.open_ports.contains(port)) return port;
    }
    return 0;
}

bool Executor::Handover::waits_for_ports() {
    if (!state_.must_listen) return false;
    if (state_.wait != Wait::Ports) begin(Wait::Ports, now_ + kPortPatience);
    if (closed_port() == 0 || (!state_.is_new && now_ >= state_.deadline)) {
        state_.must_listen = false;
        begin(Wait::None);
        return false;
    }
    if (state_.awaited == 0) state_.probed_port = closed_port();
    show_closed_port();
    return true;
}

void Executor::Handover::show_closed_port() {
    auto detail = own_words("running; port " + std::to_string(state_.probed_port) +
                                " of its route accepts no connections yet",
                            state_.is_new ? Cause::NotListening : Cause::Other);
    if (run_.detail == detail) return;
    executor_.set_state(now_, id_, ClaimState::Starting, std::move(detail), out_);
}

void Executor::Handover::probe_port() {
    if (state_.probe_at > now_) return;
    state_.probe_at = kNever;
    ask({.check = {.kind = HealthCheck::Kind::Tcp,
                   .test = {std::to_string(state_.probed_port)},
                   .timeout_ms = kPortTimeoutMs}});
}

void Executor::Handover::port_checked(const CheckReport& report) {
    const bool is_well = !run_.watch.active() || run_.watch.health() == Health::Healthy;
    if (!run_.running || run_.restarting || !is_well) return begin(Wait::None);
    state_.probe_at = now_ + (now_ < state_.deadline ? kHandoverPoll : kSlowHandoverPoll);
    if (report.outcome == CheckOutcome::Passed &&
        state_.open_ports.insert(state_.probed_port).second) {
        state_.probe_at = now_;
    }
    executor_.got_well(now_, id_, {}, out_);
}

void Executor::Handover::end_periods() {
    Callers{executor_, now_, id_, out_}.end_trial_if_due();
    const bool has_passed_trial = run_.trial_ends <= now_;
    if (has_passed_trial) run_.trial_ends = kNever;
    if (!run_.monitor.expire(now_) && !has_passed_trial) return;
    const bool shows_probation = run_.detail.code.cause == Cause::Probation;
    if (shows_probation && !run_.monitor.is_on_probation()) run_.detail = {};
    executor_.say(id_, out_);
}

void Executor::Handover::crashed(const StatusText& why) {
    const job::Spec& spec = promise_.spec;
    const bool has_worked =
        run_.well_since != Instant{} && !run_.monitor.is_on_probation() &&
        now_ - run_.well_since >= std::chrono::milliseconds{job::kDefaultTrialMs};
    if (has_worked) state_.is_new = is_after_last_good(view_, spec.name, spec.template_gen);
    if (!run_.running) {
        begin(Wait::None);
        state_.open_ports.clear();
        state_.must_listen = state_.must_listen || state_.is_new;
    }
    const Cause cause = why.code.cause;
    const bool has_run = cause != Cause::StartFailed && cause != Cause::ImageUnavailable &&
                         cause != Cause::PortInUse;
    if (state_.is_new && has_run) run_.monitor.put_on_probation();
}

// ---- before the stop signal

bool Executor::Handover::begin_stop(StopReason reason) {
    const Duration grace = std::chrono::milliseconds{promise_.spec.container.stop_grace_ms};
    const bool has_served = run_.state == ClaimState::Healthy || run_.readiness == Health::NotReady;
    const bool waits = has_served && grace > Duration{} && reason != StopReason::Draining &&
                       is_any_route_kept(view_, id_.slot.job, state_.routes);
    begin(waits ? Wait::Requests : Wait::None, now_ + grace);
    return waits;
}

void Executor::Handover::continue_stop() {
    run_.hooks.step(now_, id_, executor_.last_check_, executor_.grace_max_ms_, out_);
    run_.act_at = kNever;
    if (run_.hooks.is_active() || waits_for_requests()) return;
    run_.act_at = now_ + executor_.config_.stop_retry;
    executor_.ask_to_stop(now_, id_, out_);
}

bool Executor::Handover::waits_for_requests() {
    if (state_.wait != Wait::Requests || now_ >= state_.deadline || executor_.stop_all_) {
        begin(Wait::None);
        return false;
    }
    CheckContainer request;
    for (const auto& [label, port] : state_.routes) {
        request.idle_ports.push_back(port);
    }
    ask(std::move(request));
    run_.act_at = state_.deadline;
    return true;
}

}  // namespace shoal::placement
