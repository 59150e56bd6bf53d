#include "placement/executor/hook_runner.h"

#include "node/base/cause.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace shoal::placement {
namespace {

constexpr Duration kHookAnswerTime = std::chrono::seconds{30};  // after the hook's timeout
constexpr Duration kHookRetry = std::chrono::seconds{1};

}  // namespace

HookRunner HookRunner::post_start(const Promise& promise, Instant at,
                                  const HealthCheck& image_check, const std::string& container) {
    HookRunner out;
    out.hooks_ = promise.spec.container.post_start;
    std::erase_if(out.hooks_, [&](const auto& hook) { return hook.container != container; });
    if (container.empty()) out.next_ = promise.post_start_passed;
    out.image_check_ = image_check;
    if (out.next_ < out.hooks_.size()) out.due_ = at;
    return out;
}

HookRunner HookRunner::pre_stop(const Promise& promise, Instant at,
                                const std::function<bool(const std::string&)>& runs) {
    HookRunner out;
    out.hooks_ = promise.spec.container.pre_stop;
    std::erase_if(out.hooks_, [&](const auto& hook) { return !runs(hook.container); });
    out.is_pre_stop_ = true;
    if (!out.hooks_.empty()) out.due_ = at;
    return out;
}

void HookRunner::step(Instant now, const ContainerId& id, std::uint64_t& last_number,
                      std::uint32_t limit_ms, Effects& out) {
    const bool is_due = due_ <= now;
    // A pre_stop hook is never repeated, and never holds up a stop beyond its timeout.
    if (is_pre_stop_ && (limit_ms == 0 || (is_due && awaited_ != 0))) {
        awaited_ = 0;
        due_ = kNever;
        return;
    }
    if (!is_due) return;
    job::ExecHook hook = hooks_.at(next_);
    if (is_pre_stop_) hook.timeout_ms = std::min(hook.timeout_ms, limit_ms);
    awaited_ = ++last_number;
    due_ = now + std::chrono::milliseconds{hook.timeout_ms} + kHookAnswerTime;
    const HealthCheck program{
        .kind = HealthCheck::Kind::Program, .test = hook.command, .timeout_ms = hook.timeout_ms};
    const ContainerId target{id.slot, id.epoch, hook.container};
    out.push_back(CheckContainer{target, awaited_, program, std::move(hook)});
}

void HookRunner::finish(Instant now, const CheckReport& report) {
    awaited_ = 0;
    due_ = kNever;
    if (report.outcome == CheckOutcome::Passed) {
        ++next_;
        if (next_ < hooks_.size()) due_ = now;
        return;
    }
    const bool has_no_result = report.outcome == CheckOutcome::Unknown;
    if (has_no_result && !is_pre_stop_) {
        due_ = now + kHookRetry;
        return;
    }
    const auto hook =
        (is_pre_stop_ ? "pre_stop hook " : "post_start hook ") + std::to_string(next_ + 1);
    const Cause cause = is_pre_stop_ ? Cause::PreStopFailed : Cause::PostStartFailed;
    failure_ = has_no_result ? own_words(hook + " could not be run", cause)
                             : own_words(hook + " failed: ", cause) + quotation(report.output);
}

}  // namespace shoal::placement
