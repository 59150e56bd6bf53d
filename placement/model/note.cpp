#include "placement/model/note.h"

#include "node/base/mutant.h"

#include <algorithm>
#include <utility>

namespace shoal::placement {
namespace {

const Note& empty_note() {
    static const Note kEmpty{};
    return kEmpty;
}

bool has_same_template(const ReleaseVerdict& a, const ReleaseVerdict& b) {
    return a.generation == b.generation && a.hash == b.hash;
}

// Orders verdicts by their template, the newest first. Of two verdicts on one template, that of the
// side that saw more members comes first, because a node without traffic can prove anything. At a
// tie the proven one does, because a network partition makes good versions fail.
bool verdict_precedes(const ReleaseVerdict& a, const ReleaseVerdict& b) {
    if (SHOAL_MUTANT(LoneNodeProves) && has_same_template(a, b) && a.proven != b.proven)
        return a.proven;
    return fields(a) > fields(b);
}

std::vector<ReleaseVerdict> join_verdicts(std::vector<ReleaseVerdict> all,
                                          const std::vector<ReleaseVerdict>& more) {
    all.insert(all.end(), more.begin(), more.end());
    for (ReleaseVerdict& verdict : all) {
        if (verdict.why.size() > kVerdictReasonMax) verdict.why.resize(kVerdictReasonMax);
        if (!job::is_name(verdict.hook)) verdict.hook.clear();
    }
    std::sort(all.begin(), all.end(), verdict_precedes);
    all.erase(std::unique(all.begin(), all.end(), has_same_template), all.end());
    if (all.size() > kVerdictsKept) all.resize(kVerdictsKept);
    return all;
}

ReleaseOutcome join_outcomes(const ReleaseOutcome& a, const ReleaseOutcome& b) {
    const auto rank = [](const ReleaseOutcome& one) {
        return std::tuple_cat(std::tie(one.sees, one.result, one.job, one.applied),
                              fields(one.failure));
    };
    const auto is_valid = [](const ReleaseOutcome& one) {
        return one.result != ReleaseResult::None && one.failure.why.size() <= kVerdictReasonMax &&
               one.applied.size() <= job::kReleaseMembersMax;
    };
    if (!is_valid(a)) return is_valid(b) ? b : ReleaseOutcome{};
    return is_valid(b) && rank(b) > rank(a) ? b : a;
}

}  // namespace

Note join(const Note& a, const Note& b) {
    Note out;
    out.alerts = join_alerts(a.alerts, b.alerts);
    out.webhook = std::max(a.webhook, b.webhook);
    out.verdicts = join_verdicts(a.verdicts, b.verdicts);
    out.requested = std::max(a.requested, b.requested);
    out.outcome = join_outcomes(a.outcome, b.outcome);
    out.stalled = std::max(a.stalled, b.stalled);
    out.runs = join_runs(a.runs, b.runs);
    return out;
}

bool Notes::see(const NoteSeen& seen) {
    Copies& copies = jobs_[seen.job];
    if (seen.note) {
        copies.by_node[seen.node] = join(*seen.note, {});
    } else {
        copies.by_node.erase(seen.node);
    }
    by_newest_run_.erase({copies.newest_run_ms, seen.job});
    const bool changed = rejoin(copies);
    if (copies.newest_run_ms != 0) by_newest_run_.emplace(copies.newest_run_ms, seen.job);
    if (copies.by_node.empty()) jobs_.erase(seen.job);
    return changed;
}

bool Notes::rejoin(Copies& copies) const {
    Note all;
    copies.newest_run_ms = 0;
    for (const auto& [node, note] : copies.by_node) {
        all = join(all, without_future_runs(note));
        if (note.runs.empty()) continue;
        copies.newest_run_ms = std::max(copies.newest_run_ms, note.runs.front().time_ms);
    }
    const bool changed = all != copies.joined;
    copies.joined = std::move(all);
    return changed;
}

std::vector<std::string> Notes::set_clock(WallTime now) {
    constexpr std::int64_t kAheadMaxMs = 300'000;
    const std::int64_t horizon = std::min(now.ms, job::kLatestTime * 1000) + kAheadMaxMs;
    const std::int64_t unaffected = std::min(horizon, horizon_ms_);
    horizon_ms_ = horizon;
    std::vector<std::string> out;
    for (auto at = by_newest_run_.rbegin(); at != by_newest_run_.rend() && at->first > unaffected;
         ++at) {
        if (rejoin(jobs_.at(at->second))) out.push_back(at->second);
    }
    return out;
}

Note Notes::without_future_runs(Note note) const {
    std::erase_if(note.runs, [this](const RunRecord& run) { return run.time_ms > horizon_ms_; });
    return note;
}

const Note& Notes::joined(const std::string& job) const {
    const auto found = jobs_.find(job);
    return found == jobs_.end() ? empty_note() : found->second.joined;
}

const Note& Notes::copy(const std::string& job, const NodeId& node) const {
    const auto found = jobs_.find(job);
    if (found == jobs_.end()) return empty_note();
    const auto note = found->second.by_node.find(node);
    return note == found->second.by_node.end() ? empty_note() : note->second;
}

}  // namespace shoal::placement
