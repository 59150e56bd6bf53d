#include "node/host/core/machine.h"

#include "node/agent/agent.h"
#include "node/base/version.h"
#include "node/platform/sys/contain.h"
#include "node/platform/sys/lowered_limit.h"

#include <algorithm>
#include <utility>

namespace shoal::host {
namespace {

agent::Config agent_config() {
    agent::Config out;
    out.store.keys_max = lowered_in_tests(out.store.keys_max);
    out.store.own.live_keys = lowered_in_tests(out.store.own.live_keys);
    out.deletions_kept.count = lowered_in_tests(out.deletions_kept.count);
    return out;
}

}  // namespace

Machine::Machine(asio::io_context& loop, const Clock& clock, Birth birth, const Signer& signer,
                 CarryOut carry_out, std::optional<Recorder> recorder)
    : clock_(clock),
      recording_signer_(signer),
      recorder_(std::move(recorder)),
      agent_(std::make_unique<agent::Agent>(
          agent::Agent::Identity{birth.self, birth.boot}, agent_config(), Random{birth.seed},
          recorder_ ? static_cast<const Signer&>(recording_signer_) : signer, birth.rows)),
      cluster_(*agent_),
      carry_out_(std::move(carry_out)),
      alarm_(loop) {
    if (!recorder_) return;
    recorder_->header({.version = build_version(),
                       .self = birth.self,
                       .boot = birth.boot,
                       .seed = birth.seed,
                       .key = signer.public_key(),
                       .rows = std::move(birth.rows)});
}

Machine::~Machine() = default;

void Machine::feed(agent::Input input) {
    if (stopped_) return;
    waiting_.push_back(std::move(input));
    if (stepping_) return;
    stepping_ = true;
    bool whole = true;
    while (!waiting_.empty() && !stopped_) {
        const agent::Input next = std::move(waiting_.front());
        waiting_.pop_front();
        whole = contain("a step of this node", [&] { step(next); }) && whole;
    }
    stepping_ = false;
    // What was due and failed is due still: not at once, or nothing else would get its turn.
    if (!stopped_) arm(whole ? Instant::min() : last_ + kAfterFailure);
}

void Machine::stop() {
    stopped_ = true;
    waiting_.clear();
    alarm_.call_off();
}

void Machine::step(const agent::Input& input) {
    last_ = std::max(last_, clock_.now());
    const auto effects = agent_->step(last_, input);
    if (recorder_) {
        recorder_->step({.now = last_,
                         .input = input,
                         .answers = recording_signer_.take(),
                         .effects = agent::effects_hash(effects)});
    }
    for (const auto& effect : effects) {
        if (stopped_) return;
        contain("what a step asked for", [&] { carry_out_(effect); });
    }
}

void Machine::arm(Instant earliest) {
    const Instant due = std::max(agent_->wakeup(), earliest);
    if (due == armed_for_) return;
    armed_for_ = due;
    alarm_.call_off();
    if (due == kNever) return;
    alarm_.set_at(clock_.real(due), [this] {
        armed_for_ = kNever;
        feed(agent::Tick{clock_.wall()});
    });
}

}  // namespace shoal::host
