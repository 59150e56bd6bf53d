#include "placement/executor/probe_watch.h"

#include "node/base/cause.h"
#include "node/base/mutant.h"
#include "node/job/image_volumes.h"

#include <algorithm>
#include <chrono>

namespace shoal::placement {
namespace {

using job::ProbeType;

// Checks wait for one another before they run, and the machine may be busy.
constexpr Duration kProbeAnswerTime = std::chrono::minutes{2};
constexpr Duration kEarlyProbeInterval = std::chrono::seconds{1};
constexpr Duration kEarlyProbePeriod = std::chrono::minutes{1};

Duration interval_of(const job::Probe& probe) {
    return std::chrono::milliseconds{std::max(probe.check.interval_ms, job::kCheckEveryMin)};
}

std::string probe_name(ProbeType type) {
    if (type == ProbeType::Readiness) return "readiness probe";
    return type == ProbeType::Liveness ? "liveness probe" : "startup probe";
}

StatusText with_probe_output(const std::string& text, const std::string& output) {
    return with_reason(own_words(text, Cause::ProbeFailed), quotation(output));
}

// The `healthcheck` of a Compose file's companion is stored as a startup and a liveness probe with
// the same test. As in HealthWatch, it must not interrupt the recovery of the companion's data.
bool waits_for_recovery(const Template& pod, const job::Probe& probe) {
    const auto is_twin = [&](const job::Probe& other) {
        return other.type == ProbeType::Liveness && other.container == probe.container &&
               other.check.test == probe.check.test;
    };
    const auto is_its_data = [&](const Mount& mount) {
        return mount.container == probe.container && job::keeps_writes(mount);
    };
    return probe.type == ProbeType::Startup && !probe.container.empty() && asks(probe.check) &&
           !pod.labels.contains(job::kImageVolumesLabel) &&
           std::ranges::any_of(pod.probes, is_twin) && std::ranges::any_of(pod.mounts, is_its_data);
}

}  // namespace

void ProbeWatch::begin(Instant now, const Template& pod, const std::string& container,
                       Health before) {
    *this = {};
    since_ = now;
    const bool is_new = before == Health::Starting || SHOAL_MUTANT(ForgetReadiness);
    for (const job::Probe& probe : pod.probes) {
        if (probe.container != container) continue;
        State state{.probe = probe, .counts_at = now, .due = now};
        if (is_new) {
            state.never_fails = waits_for_recovery(pod, probe);
            const Duration delay = std::chrono::milliseconds{probe.delay_ms};
            state.counts_at = now + std::max(delay, interval_of(probe));
            state.due = probe.type == ProbeType::Liveness ? state.counts_at : now + delay;
        } else {
            // A replica may have been not ready because this container was starting again.
            state.passes = before == Health::Healthy || probe.type == ProbeType::Liveness;
            state.has_passed = true;
        }
        states_.push_back(std::move(state));
    }
}

void ProbeWatch::suspend() {
    for (State& state : states_) {
        state.awaited = 0;
        state.due = kNever;
    }
}

bool ProbeWatch::has_started() const {
    return std::ranges::all_of(states_, [](const State& state) {
        return state.probe.type != ProbeType::Startup || state.passes;
    });
}

bool ProbeWatch::is_active(const State& state) const {
    if (state.probe.type == ProbeType::Startup) return !state.passes;
    return has_started() || SHOAL_MUTANT(ProbeBeforeStartup);
}

Instant ProbeWatch::due() const {
    Instant out = kNever;
    for (const State& state : states_) {
        if (is_active(state)) out = std::min(out, state.due);
    }
    return out;
}

void ProbeWatch::step(Instant now, const ContainerId& id, std::uint64_t& last_number,
                      Effects& out) {
    for (State& state : states_) {
        if (state.due > now || !is_active(state)) continue;
        state.awaited = ++last_number;
        state.asked_at = now;
        state.due =
            now + std::chrono::milliseconds{state.probe.check.timeout_ms} + kProbeAnswerTime;
        out.push_back(CheckContainer{id, state.awaited, state.probe.check});
    }
}

bool ProbeWatch::answer(Instant now, const CheckReport& report) {
    const auto state = std::ranges::find(states_, report.number, &State::awaited);
    if (report.number == 0 || state == states_.end()) return false;
    state->awaited = 0;
    state->due = std::max(now, state->asked_at + interval_of(state->probe));
    if (report.outcome == CheckOutcome::Failed) failed(now, *state, report.output);
    if (report.outcome != CheckOutcome::Passed) return true;
    state->failures = 0;
    if (++state->successes < state->probe.successes) return true;
    state->passes = state->has_passed = true;
    state->output.clear();
    if (state->probe.type == ProbeType::Startup) since_ = now;
    return true;
}

void ProbeWatch::failed(Instant now, State& state, const std::string& output) {
    const job::Probe& probe = state.probe;
    state.successes = 0;
    const bool counts = state.asked_at >= state.counts_at;
    if (counts) {
        ++state.failures;
        state.counts_at = state.due;
    }
    // The output is published with the claim, so a probe that keeps failing rarely replaces it.
    const bool is_final =
        counts && !state.never_fails && state.failures == std::max(1U, probe.check.retries);
    const bool is_power_of_two = (state.failures & (state.failures - 1)) == 0;
    if (state.output.empty() || is_final || (counts && is_power_of_two)) {
        state.output = output.substr(0, job::kCheckOutputMax);
    }
    const Duration early_period = std::chrono::milliseconds{probe.delay_ms} + kEarlyProbePeriod;
    if (!state.has_passed && probe.type != ProbeType::Liveness && now < since_ + early_period) {
        state.due = std::max(now, std::min(state.counts_at, now + kEarlyProbeInterval));
    }
    if (!is_final) return;
    // The startup probe of an adopted container may have passed before, so its failure leaves the
    // decision to the liveness probe.
    state.passes = probe.type == ProbeType::Startup && state.has_passed;
    const bool restarts = SHOAL_MUTANT(ReadinessRestarts) || probe.type != ProbeType::Readiness;
    if (state.passes || !restarts) return;
    const auto times = state.failures == 1 ? "" : " " + std::to_string(state.failures) + " times";
    failure_ = with_probe_output(probe_name(probe.type) + " failed" + times, state.output);
    suspend();
}

StatusText ProbeWatch::obstacle() const {
    const ProbeType type = has_started() ? ProbeType::Readiness : ProbeType::Startup;
    for (const State& state : states_) {
        if (state.probe.type != type || state.passes) continue;
        const char* verdict = state.has_passed ? " fails" : " has not passed yet";
        return with_probe_output(probe_name(type).append(verdict), state.output);
    }
    return {};
}

}  // namespace shoal::placement
