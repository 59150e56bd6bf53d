#include "membership/stalls.h"

#include "node/base/mutant.h"

namespace shoal::membership {
namespace {

constexpr int kGracesUntilSilent = 6;
// An open connection is reported at its start and at its timeout, which are this far apart.
constexpr Duration kHandshakeCounts = std::chrono::seconds{1};
// An overloaded agent can need this long between a probe and its conclusion.
constexpr Duration kHandshakeKept = std::chrono::minutes{1};
constexpr Duration kTickIsLate = std::chrono::milliseconds{250};
constexpr Duration kTimeToReadAnswers = std::chrono::milliseconds{200};

}  // namespace

void Stalls::accused(Instant now, const NodeId& node) {
    accused_at_.try_emplace(node, now);
}

void Stalls::cleared(const NodeId& node) {
    accused_at_.erase(node);
}

void Stalls::probed(Instant now, const StreamProbed& probe) {
    if (!has_grace() || (probe.interim && SHOAL_MUTANT(ReportHandshakeLate))) return;
    std::erase_if(open_at_, [&](const auto& one) { return now - one.second > kHandshakeKept; });
    if (probe.connected) {
        open_at_[{probe.peer, probe.question}] = now;
    } else {
        open_at_.erase({probe.peer, probe.question});
    }
    // After a refusal, the next process that listens is a new one.
    if (probe.reach == Reach::Refused || SHOAL_MUTANT(RestartStallClock)) cleared(probe.peer);
}

bool Stalls::accepts_connections(const NodeId& node, Instant asked) const {
    for (auto at = open_at_.lower_bound({node, 0}); at != open_at_.end() && at->first.first == node;
         ++at) {
        if (at->second + kHandshakeCounts >= asked) return true;
    }
    return SHOAL_MUTANT(GraceWithoutHandshake);
}

Instant Stalls::grace_ends(Instant now, const NodeId& node) const {
    const auto found = accused_at_.find(node);
    return (found == accused_at_.end() ? now : found->second) + grace_;
}

std::optional<Reach> Stalls::judge(Instant now, const NodeId& node, Instant asked) const {
    if (!accepts_connections(node, asked)) return Reach::Silent;
    const Instant ends = grace_ends(now, node);
    if (now < ends) return std::nullopt;
    return now < ends + grace_ * (kGracesUntilSilent - 1) ? Reach::Refused : Reach::Silent;
}

// No tick is postponed twice, so an agent that is always late still notices losses.
bool Stalls::postpones(Instant now, Instant due) {
    if (resumes_at_) {
        if (now >= *resumes_at_) resumes_at_.reset();
    } else if (due < now - kTickIsLate && !SHOAL_MUTANT(HonourOverdueDeadlines)) {
        resumes_at_ = now + kTimeToReadAnswers;
    }
    return resumes_at_.has_value();
}

}  // namespace shoal::membership
