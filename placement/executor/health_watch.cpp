#include "placement/executor/health_watch.h"

#include "node/base/mutant.h"

#include <algorithm>

namespace shoal::placement {
namespace {

// Checks wait for one another before they run, and the machine may be busy.
constexpr Duration kAnswerSlack = std::chrono::minutes{2};

Duration span(std::uint32_t ms) {
    return std::chrono::milliseconds{ms};
}

}  // namespace

void HealthWatch::begin(Instant now, const HealthCheck& check, bool was_well, bool writes_data) {
    check_ = check;
    health_ = was_well ? Health::Healthy : Health::Starting;
    has_passed_ = false;
    may_be_recovering_ = writes_data && !was_well && !SHOAL_MUTANT(KillRecovering);
    is_unconfirmed_ = false;
    since_ = now;
    asked_ = 0;
    failures_ = 0;
    output_.clear();
    due_ = was_well ? now : now + pause(now);
}

void HealthWatch::rest() {
    asked_ = 0;
    due_ = kNever;
}

void HealthWatch::end() {
    health_ = Health::None;
    rest();
}

void HealthWatch::confirm_at(Instant when) {
    is_unconfirmed_ = true;
    asked_ = 0;
    due_ = when;
}

bool HealthWatch::ask(Instant now, std::uint64_t number) {
    if (!active() || due_ > now) return false;
    asked_ = number;
    asked_at_ = now;
    due_ = now + span(check_.timeout_ms) + kAnswerSlack;
    return true;
}

bool HealthWatch::answer(Instant now, std::uint64_t number, CheckOutcome outcome,
                         const std::string& output) {
    if (!active() || asked_ == 0 || number != asked_) return false;
    asked_ = 0;
    if (outcome != CheckOutcome::Unknown) {
        output_ =
            output.size() <= job::kCheckOutputMax ? output : output.substr(0, job::kCheckOutputMax);
    }
    if (outcome == CheckOutcome::Passed) {
        failures_ = 0;
        has_passed_ = true;
        is_unconfirmed_ = false;
        health_ = Health::Healthy;
    } else if (outcome == CheckOutcome::Failed) {
        failed();
    }
    due_ = now + pause(now);
    return true;
}

void HealthWatch::failed() {
    const Duration grace = span(std::max(check_.start_period_ms, check_.interval_ms));
    const bool may_be_starting = !has_passed_ && asked_at_ - since_ < grace;
    if (health_ == Health::Starting && may_be_starting) return;
    if (may_be_recovering_ && !has_passed_) {
        // Each new count is published, so it stops rising.
        failures_ = std::min(failures_ + 1, std::max(1U, check_.retries));
        return;
    }
    if (failures_ < job::kCheckRetriesMax) ++failures_;
    if (failures_ < std::max(1U, check_.retries)) return;
    health_ = may_be_starting ? Health::Starting : Health::Unhealthy;
    if (may_be_starting) failures_ = 0;
}

Duration HealthWatch::pause(Instant now) const {
    const Duration grace = span(std::max(check_.start_period_ms, check_.interval_ms));
    const Duration usual = span(check_.interval_ms);
    if (health_ != Health::Starting || now - since_ >= grace) return usual;
    // The first check that counts comes at the end of the grace period at the latest.
    return std::min({usual, span(check_.start_interval_ms), since_ + grace - now});
}

}  // namespace shoal::placement
