#include "placement/executor/pod.h"

#include "node/base/cause.h"
#include "node/base/mutant.h"
#include "node/job/pod.h"
#include "placement/executor/executor.h"
#include "placement/rules/batch.h"
#include "placement/rules/waiting.h"

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>

namespace shoal::placement {
namespace {

using job::ContainerRole;

// A container gets this long to exit even if those before it have used up the grace period.
constexpr Duration kLeastPodGrace = std::chrono::seconds{2};

ContainerId id_in_pod(const PodStep& step, const std::string& name) {
    return {step.promise.slot, step.promise.epoch, name};
}

StatusText describe_container(const std::string& name, bool is_init, const StatusText& what) {
    return own_words((is_init ? "init container " : "container ") + name + ": ") + what;
}

StatusText describe_end(const ContainerReport& report) {
    if (!report.detail.empty()) return status_of(report);
    if (report.state != ContainerState::Exited) return own_words("was removed");
    return own_words("exited with status " + std::to_string(report.exit_code));
}

}  // namespace

bool record_final_exit(Promise& promise, const ContainerReport& report) {
    const job::PodContainer* own = job::find_container(promise.spec.container, report.id.name);
    if (own == nullptr || !job::is_final_exit(*own, report.exit_code)) return false;
    promise.finished[report.id.name] = report.exit_code;
    return true;
}

Pod::Pod(const Promise& promise) : is_halted_(promise.draining) {
    const auto add = [&](bool companions) {
        for (const job::PodContainer& container : promise.spec.container.containers) {
            if ((container.role == ContainerRole::Companion) != companions) continue;
            members_.push_back({.name = container.name, .role = container.role});
        }
    };
    add(false);
    main_ = members_.size();
    members_.emplace_back();
    add(true);
    for (const job::PodContainer& container : promise.spec.container.containers) {
        const std::size_t index = index_of(container.name);
        std::set<std::size_t> after;
        for (const std::string& name : container.after) {
            const bool is_main = name == promise.spec.container.container_name;
            const std::size_t other = is_main ? main_ : index_of(name);
            after.insert(other);
            // A completed container does not run again after a boot, so its dependencies count too.
            const Member& awaited = members_[other];
            if (awaited.must_complete) after.insert(awaited.after.begin(), awaited.after.end());
        }
        Member& member = members_[index];
        member.after.assign(after.begin(), after.end());
        member.must_complete = container.must_complete;
        const auto finished = promise.finished.find(container.name);
        if (finished == promise.finished.end() || SHOAL_MUTANT(RepeatCompanion)) continue;
        member.phase = Phase::Done;
        member.has_failed = finished->second != 0;
        member.detail =
            describe_end({.state = ContainerState::Exited, .exit_code = finished->second});
    }
}

// A replica that is adopted without a record may have containers that its job no longer lists. They
// run until they exit or the replica stops.
std::size_t Pod::index_of(const std::string& name) {
    const auto found = std::ranges::find(members_, name, &Member::name);
    const auto index = static_cast<std::size_t>(found - members_.begin());
    if (found == members_.end()) members_.push_back({.name = name, .phase = Phase::Done});
    return index;
}

// ---- starting

void Pod::adopt(const std::string& name, Health before, PodStep& step) {
    now_runs(index_of(name), before, step);
}

bool Pod::may_start(std::size_t index, bool is_main_ready) const {
    if (members_[index].phase != Phase::Down) return false;
    const auto is_ready = [&](std::size_t other) {
        if (SHOAL_MUTANT(StartCompanionEarly)) return true;
        return other == main_ ? is_main_ready : member_status(members_[other]).empty();
    };
    if (index > main_) {
        return members_[main_].phase == Phase::Running &&
               std::ranges::all_of(members_[index].after, is_ready);
    }
    if (index >= next_) return wants_main_ && (index == next_ || SHOAL_MUTANT(StartPodAtOnce));
    return has_begun_ && !members_[index].is_init();
}

void Pod::launch(std::size_t index, PodStep& step) {
    Member& member = members_[index];
    const ContainerId id = id_in_pod(step, member.name);
    member.phase = Phase::Starting;
    if (auto why = step.start_obstacle(); !why.empty()) {
        return ended(index, {id, ContainerState::StartFailed, 0, std::move(why)}, step);
    }
    Promise own = step.promise;
    own.spec.container = job::container_template(step.promise.spec.container, member.name);
    // This is the order of continue_shutdown(): 0 for the companions, and 1 for the main container.
    const auto stop_order = static_cast<std::uint32_t>(main_ + 1 - std::min(index, main_ + 1));
    step.out.push_back(StartContainer{id, container_to_start(step.view, own), own.host_ports, true,
                                      stop_order, dependency_names(step.view, step.promise.spec)});
}

void Pod::now_runs(std::size_t index, Health before, PodStep& step) {
    Member& member = members_[index];
    if (member.phase == Phase::Running || member.phase == Phase::Stopping) return;
    member.phase = Phase::Running;
    member.since = step.now;
    // A container that runs shows that those before it have had their turn.
    const bool is_ahead = index > next_ && !SHOAL_MUTANT(RepeatInit);
    if (is_ahead) next_ = std::min(index, main_);
    if (index == main_) {
        wants_main_ = has_begun_ = true;
        return;
    }
    if (before == Health::Starting) {
        member.hooks = HookRunner::post_start(step.promise, step.now, {}, member.name);
    }
    if (member.hooks.is_active()) return;
    member.probes.begin(step.now, step.promise.spec.container, member.name, before);
}

void Pod::advance(PodStep& step) {
    if (shutdown_) continue_shutdown(false, step);
    if (is_halted_) return;
    const auto has_had_turn = [](const Member& member) {
        if (member.is_init()) return member.phase == Phase::Done;
        return member.phase == Phase::Running && !member.hooks.is_active() &&
               member.probes.has_started();
    };
    while (next_ < main_ && has_had_turn(members_[next_])) {
        ++next_;
    }
    for (std::size_t i = 0; i < members_.size(); ++i) {
        Member& member = members_[i];
        const ContainerId id = id_in_pod(step, member.name);
        member.hooks.step(step.now, id, step.last_check, Drain::kNoLimit, step.out);
        member.probes.step(step.now, id, step.last_check, step.out);
        if (member.act_at > step.now) continue;
        if (may_start(i, step.is_main_ready)) {
            launch(i, step);
        } else if (member.phase == Phase::Stopping) {
            stop_alone(member, StopReason::Unhealthy, step);
        }
    }
}

Instant Pod::due(bool is_main_ready) const {
    Instant out = kNever;
    for (std::size_t i = 0; i < members_.size() && !is_halted_; ++i) {
        const Member& member = members_[i];
        out = std::min({out, member.hooks.due(), member.probes.due()});
        if (member.phase == Phase::Stopping || may_start(i, is_main_ready))
            out = std::min(out, member.act_at);
    }
    return out;
}

// ---- reports

void Pod::reported(const ContainerReport& report, PodStep& step) {
    const std::size_t index = index_of(report.id.name);
    Member& member = members_[index];
    const bool is_starting = member.phase == Phase::Starting || member.phase == Phase::Pulling;
    if (report.state == ContainerState::Running) {
        now_runs(index, Health::Starting, step);
        if (index == main_) step.report = report;
    } else if (report.state == ContainerState::Pulling) {
        if (!is_starting) return;
        member.phase = Phase::Pulling;
        member.detail = status_of(report);
    } else if (report.state == ContainerState::Exited && report.exit_code == 0 &&
               owes_health(index, step)) {
        ended(index, {report.id, ContainerState::Exited, 1, "exited before it was healthy"}, step);
    } else if (member.is_up()) {
        // A container that exits while it is being stopped is reported a second time, as gone.
        if (!is_starting || report.state != ContainerState::Gone) ended(index, report, step);
    } else if (index == main_ && shutdown_ && shutdown_->releases_network) {
        is_gone_ = true;
        step.report = ContainerReport{.id = report.id, .state = ContainerState::Gone};
    }
}

bool Pod::owes_health(std::size_t index, const PodStep& step) const {
    const Member& member = members_[index];
    if (index <= main_ || !member.is_up() || member.must_complete || member_status(member).empty())
        return false;
    const auto tests_it = [&](const job::Probe& probe) {
        return probe.container == member.name && probe.type != job::ProbeType::Liveness;
    };
    const auto waits_for_it = [&](const Member& other) {
        return other.phase == Phase::Down && std::ranges::count(other.after, index) != 0;
    };
    return std::ranges::any_of(step.promise.spec.container.probes, tests_it) &&
           (std::ranges::any_of(members_, waits_for_it) ||
            is_awaited_until_healthy(step.view, step.promise.slot.job));
}

bool Pod::is_finished(std::size_t index, std::optional<std::int32_t> own_exit_code,
                      const job::Spec& spec) const {
    const Member& member = members_[index];
    const job::PodContainer* container = job::find_container(spec.container, member.name);
    if (container == nullptr) return true;
    if (container->restart != job::CompanionRestart::AsJob) {
        return own_exit_code && job::is_final_exit(*container, *own_exit_code);
    }
    const bool succeeded = own_exit_code == 0;
    if (member.is_init()) return succeeded || index != next_;
    return succeeded && index > main_ && spec.restart != RestartPolicy::Always;
}

void Pod::ended(std::size_t index, const ContainerReport& report, PodStep& step) {
    Member& member = members_[index];
    const bool was_stopped = member.phase == Phase::Stopping;
    if (!was_stopped) member.detail = describe_end(report);
    if (member.phase != Phase::Running && !was_stopped) member.since = step.now;
    member.phase = Phase::Down;
    member.act_at = {};
    member.hooks = {};
    member.probes = {};
    if (shutdown_) return;
    if (index == main_) {
        wants_main_ = false;
        step.report = report;
        return;
    }
    std::optional<std::int32_t> own_exit_code;
    if (!was_stopped && report.state == ContainerState::Exited) own_exit_code = report.exit_code;
    if (is_finished(index, own_exit_code, step.promise.spec)) {
        member.phase = Phase::Done;
        if (!own_exit_code || !record_final_exit(step.promise, report)) return;
        member.has_failed = report.exit_code != 0;
        step.has_changed_promise = true;
    } else if (index == next_ &&
               (member.is_init() || report.state == ContainerState::StartFailed)) {
        if (!std::exchange(wants_main_, false)) return;
        const auto status = describe_container(member.name, member.is_init(), member.detail);
        step.report = {replica_id(report.id), report.state, report.exit_code,
                       status.text,           {},           status.code};
    } else if (!is_halted_) {
        back_off(member, step);
    }
}

void Pod::back_off(Member& member, PodStep& step) {
    const ExecutorConfig& config = step.config;
    if (step.now - member.since >= config.stable_after) member.fast_failures = 0;
    Duration wait = config.backoff_min;
    for (std::uint32_t i = 0; i < member.fast_failures && wait < config.backoff_max; ++i) {
        wait *= 2;
    }
    if (++member.fast_failures > config.fast_failures_max) step.has_crash_loop = true;
    member.act_at = step.now + std::min(wait, config.backoff_max);
    step.restarts.push_back(describe_container(member.name, false, member.detail));
}

void Pod::checked(const CheckReport& report, PodStep& step) {
    const auto member = std::ranges::find(members_, report.id.name, &Member::name);
    if (is_halted_ || member == members_.end()) return;
    if (member->hooks.awaits(report)) {
        member->hooks.finish(step.now, report);
        member->detail = member->hooks.failure();
        if (!member->hooks.is_active()) {
            member->probes.begin(step.now, step.promise.spec.container, member->name,
                                 Health::Starting);
        }
    } else if (member->probes.answer(step.now, report)) {
        member->detail = member->probes.failure();
    } else {
        return;
    }
    if (!member->detail.empty()) stop_alone(*member, StopReason::Unhealthy, step);
}

// ---- stopping

void Pod::stop_alone(Member& member, StopReason reason, PodStep& step) {
    member.phase = Phase::Stopping;
    member.probes.suspend();
    // The executor repeats the stops that it has asked for.
    const bool is_own = reason == StopReason::Unhealthy && !member.name.empty();
    member.act_at = is_own ? step.now + step.config.stop_retry : kNever;
    step.out.push_back(StopContainer{id_in_pod(step, member.name), reason,
                                     step.promise.spec.container.stop_grace_ms, true});
}

void Pod::interrupt(StopReason reason, PodStep& step) {
    Member& member = members_[runs_init_container() ? next_ : main_];
    member.detail = own_words(std::string{to_string(reason)});
    stop_alone(member, reason, step);
}

void Pod::stop(StopReason reason, std::uint32_t grace_ms, PodStep& step) {
    halt();
    const Duration grace = std::chrono::milliseconds{grace_ms};
    const Instant deadline = std::min(shutdown_ ? shutdown_->deadline : kNever, step.now + grace);
    shutdown_ = Shutdown{reason, deadline, std::min(grace, kLeastPodGrace)};
    continue_shutdown(true, step);
}

// The companions stop together. The others follow one by one, in the reverse order of their start.
void Pod::continue_shutdown(bool repeats, PodStep& step) {
    std::size_t end = members_.size();
    while (end > 0 && !members_[end - 1].is_up()) {
        --end;
    }
    if (SHOAL_MUTANT(LeaveSidecars) && end <= main_) end = 0;
    const bool has_released = std::exchange(shutdown_->releases_network, end == 0);
    if (end == 0) {
        if (has_released) return;
        step.out.push_back(StopContainer{id_in_pod(step, ""), shutdown_->reason, 0, false});
        return;
    }
    Duration grace = shutdown_->deadline - step.now;
    // A companion that ignores its signal must leave the main container time to exit.
    if (end > main_ + 1 && members_[main_].is_up()) grace /= 2;
    const auto grace_ms = static_cast<std::uint32_t>(std::max(grace, shutdown_->least_grace) /
                                                     std::chrono::milliseconds{1});
    const std::size_t first = SHOAL_MUTANT(StopPodAtOnce) ? 0 : std::min(end - 1, main_ + 1);
    for (std::size_t i = first; i < end; ++i) {
        Member& member = members_[i];
        if (!member.is_up() || (member.phase == Phase::Stopping && !repeats)) continue;
        member.phase = Phase::Stopping;
        step.out.push_back(
            StopContainer{id_in_pod(step, member.name), shutdown_->reason, grace_ms, true});
    }
}

// ---- status

bool Pod::has_containers() const {
    return std::ranges::any_of(members_, &Member::is_up);
}

bool Pod::runs(const std::string& name) const {
    const auto member = std::ranges::find(members_, name, &Member::name);
    return member != members_.end() && member->phase == Phase::Running;
}

bool Pod::runs_init_container() const {
    return members_[next_].is_init() && members_[next_].is_up();
}

StatusText Pod::member_status(const Member& member) {
    StatusText what = member.detail;
    if (member.name.empty()) return member.phase == Phase::Pulling ? what : StatusText{};
    if (member.phase == Phase::Done && !member.has_failed) return {};
    if (member.phase == Phase::Running) {
        what = member.hooks.is_active() ? own_words("running its post_start hooks")
                                        : member.probes.obstacle();
        if (member.is_init()) what = own_words("running");
        if (member.must_complete) what = own_words("has not completed yet");
        if (what.empty()) return {};
    } else if (member.phase == Phase::Starting || what.empty()) {
        what = own_words("starting");
    }
    if (member.has_failed) what.code.cause = Cause::CompanionFailed;
    return describe_container(member.name, member.is_init(), what);
}

StatusText Pod::obstacle() const {
    // The other containers may be waiting for the failed companion.
    const auto failed = std::ranges::find_if(members_, &Member::has_failed);
    if (failed != members_.end()) return member_status(*failed);
    for (const Member& member : members_) {
        if (member.is_init() || member.name.empty()) continue;
        if (auto status = member_status(member); !status.empty()) return status;
    }
    return {};
}

ContainerReport Pod::result_of(ContainerReport report) const {
    for (std::size_t i = main_ + 1; i < members_.size(); ++i) {
        const Member& member = members_[i];
        if (member.phase == Phase::Done && !member.has_failed) continue;
        const auto when = " before container " + member.name + " had completed";
        if (member.must_complete) return {report.id, ContainerState::Exited, 1, "exited" + when};
        report.detail = "exited with status 0" + when;
        report.code = {Cause::CompanionStopped};
    }
    return report;
}

}  // namespace shoal::placement
