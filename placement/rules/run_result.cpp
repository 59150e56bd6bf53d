#include "placement/rules/run_result.h"

#include "placement/rules/defaults/cut_off.h"
#include "placement/rules/run_rules.h"
#include "placement/rules/runs/chain.h"
#include "placement/rules/slots.h"
#include "placement/rules/waiting.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string>
#include <utility>

namespace shoal::placement {
namespace {

constexpr std::ptrdiff_t kSkippedRunsReported = 2;

StatusText dependency_text(const std::string& job, const char* fault) {
    return own_words(std::string{"its dependency "}.append(job).append(" ").append(fault));
}

// Why the dependency can no longer be met for the job's run. Empty if it still can.
StatusText dependency_fault(const View& view, const job::Spec& spec, const RunRecord& own,
                            const After& after) {
    const job::Spec* other = view.spec(after.job);
    if (other == nullptr) return dependency_text(after.job, "does not exist");
    const bool is_step = job::has_trigger(*other);
    const auto& runs = view.notes.joined(after.job).runs;
    if (const RunRecord* run = is_step ? run_of_step(view, *other, runs, spec.run) : nullptr) {
        if (!has_failed(*run)) return {};
        const StepRun first = first_failure(view, {spec.name, &own});
        // The reason of a step in another project may not be shown here.
        if (first.run == &own) return dependency_text(after.job, "did not complete");
        return with_reason(dependency_text(first.job, "did not complete"),
                           {first.run->why, first.run->why_code});
    }
    if (job::is_suspended(*other) || (other->replicas == 0 && !other->global)) {
        return dependency_text(after.job, "is stopped");
    }
    if (!is_step || !lacks_record(runs, own.for_ms, own.resume)) return {};
    return dependency_text(after.job, "has no record of the failed run");
}

// A run that has started can have read the step's writes only in part, so it fails too.
StatusText lost_input(const View& view, const job::Spec& spec, const RunRecord& own) {
    for (const After& after : spec.after) {
        const job::Spec* step = view.spec(after.job);
        if (own.no_deps || !after.required || step == nullptr || !job::has_trigger(*step)) continue;
        const RunRecord* run =
            run_of_step(view, *step, view.notes.joined(after.job).runs, spec.run);
        if (run != nullptr && lost_writes(view, *step, *run))
            return dependency_text(after.job, "has lost its last writes in a takeover");
    }
    return {};
}

// Why the run cannot start, because of a job that it depends on. Empty if it still can.
StatusText broken_dependency(const View& view, const job::Spec& spec, const RunRecord& run) {
    if (auto lost = lost_input(view, spec, run); !lost.empty()) return lost;
    if (is_past_dependencies(view, spec)) return {};
    for (const After& after : spec.after) {
        if (!after.required) continue;
        if (auto fault = dependency_fault(view, spec, run, after); !fault.empty()) return fault;
    }
    return {};
}

// The claim that ends the slot. A success counts before a failure.
std::optional<Held> final_claim_of(const View& view, const job::Spec& spec, std::uint32_t index) {
    std::optional<Held> out;
    for (const auto& [owner, claim] : view.claims_at({spec.name, index})) {
        if (!is_over(claim, spec) || (out && out->claim.state == ClaimState::Complete)) continue;
        out = Held{owner.first, claim};
    }
    return out;
}

// Whether a replica of the run on that node will get neither a result nor a replacement.
bool is_lost_for_run(const View& view, const job::Spec& spec, const NodeId& node) {
    const auto peer = view.peers.find(node);
    if (peer == view.peers.end()) return false;
    const Standing standing = peer->second.standing;
    if (spec.global) return !present(standing);
    return is_never_repeated(spec) && (standing == Standing::Dead || standing == Standing::Left);
}

struct RunTally {
    std::size_t open = 0;           // wanted slots without a result
    bool is_running = false;        // a replica is live on a node that is not lost
    std::optional<Held> lost{};     // a replica on a node that is
    std::optional<Held> failure{};  // the first
    std::optional<Held> last{};     // the replica that has ended last
    std::uint64_t signature = 0;
};

void tally_live_replicas(const View& view, const job::Spec& spec, RunTally& tally) {
    for (const auto& [slot, claims] : view.claims_of_job(spec.name)) {
        for (const auto& [owner, claim] : claims) {
            if (!is_of(claim, spec) || !is_live(claim.state)) continue;
            if (!is_lost_for_run(view, spec, owner.first)) {
                tally.is_running = true;
            } else if (!final_claim_of(view, spec, slot.index)) {
                tally.lost = Held{owner.first, claim};
            }
        }
    }
}

RunTally tally_run(const View& view, const job::Spec& spec) {
    RunTally out;
    for (const WantedSlot& slot : wanted_slots(view, spec)) {
        const auto ended = final_claim_of(view, spec, slot.index);
        if (!ended) {
            ++out.open;
            continue;
        }
        // The sides of a network partition run different slots of a global job.
        if (!spec.global) out.signature ^= ended->claim.token;
        if (!out.failure && ended->claim.state == ClaimState::Failed) out.failure = ended;
        if (!out.last || out.last->claim.since < ended->claim.since) out.last = ended;
    }
    tally_live_replicas(view, spec, out);
    return out;
}

std::string replica_of_run(const View& view, const job::Spec& spec, const Held& held) {
    const std::string name = spec.global ? spec.name : to_string(held.claim.slot);
    return name + " on " + view.name_of(held.node);
}

bool has_been_started(const Claim& claim) {
    if (claim.state == ClaimState::Failed) return claim.exit_code != 0;
    return claim.state == ClaimState::Complete ||
           (claim.state >= ClaimState::Healthy && claim.state <= ClaimState::Backoff);
}

}  // namespace

RunRecord judge_run(const View& view, const job::Spec& spec, RunRecord run, WallTime now) {
    const auto end = [&](RunState state, StatusText why, WallTime when) {
        run.state = state;
        run.why = std::move(why.text);
        run.why_code = why.code;
        run.ended_ms = std::max(run.started_ms, std::min(when.ms, now.ms));
        return run;
    };
    if (auto why = broken_dependency(view, spec, run); !why.empty()) {
        return end(RunState::Failed, std::move(why), now);
    }
    const RunTally tally = tally_run(view, spec);
    // The slots behind a lost one may never get their turn.
    const bool is_blocked = tally.lost && !tally.is_running && !spec.global;
    if (tally.open != 0 && !is_blocked) return run;
    if (tally.lost) {
        run.node = tally.lost->node;
        return end(RunState::Lost,
                   own_words(replica_of_run(view, spec, *tally.lost) + ": the node was lost"), now);
    }
    if (!tally.last && !run.completed.bits.empty()) return end(RunState::Complete, {}, now);
    if (!tally.last) return end(RunState::Failed, own_words("no node is eligible"), now);
    const Held& decisive = tally.failure ? *tally.failure : *tally.last;
    run.node = decisive.node;
    run.signature = tally.signature;
    if (!tally.failure) return end(RunState::Complete, {}, tally.last->claim.since);
    const bool is_lost = decisive.claim.of_node;
    run.exit_code = is_lost ? 0 : decisive.claim.exit_code;
    return end(is_lost ? RunState::Lost : RunState::Failed,
               own_words(replica_of_run(view, spec, decisive) + ": ") + status_of(decisive.claim),
               tally.last->claim.since);
}

IndexSet completed_indexes(const View& view, const job::Spec& spec, const RunRecord& run) {
    IndexSet out = run.completed;
    for (const auto& [slot, claims] : view.claims_of_job(spec.name)) {
        if (spec.global || slot.index >= run.count) break;
        for (const auto& [owner, claim] : claims) {
            if (claim.run == run.time_ms && claim.state == ClaimState::Complete)
                out.insert(slot.index);
        }
    }
    return out;
}

std::optional<std::string> why_run_waits(const View& view, const job::Spec& spec) {
    if (!spec.run.in_progress) return std::nullopt;
    for (const auto& [slot, claims] : view.claims_of_job(spec.name)) {
        for (const auto& [owner, claim] : claims) {
            if (is_of(claim, spec)) return std::nullopt;
        }
    }
    if (leaves_runs_to_others(view, spec)) return describe_reach(view) + "; " + kWayOutOfIsolation;
    return waits_for(view, spec).value_or("waiting for a node");
}

std::optional<RunBlockage> run_blockage(const View& view, const job::Spec& spec,
                                        const std::vector<RunRecord>& runs) {
    const RunRecord* run = latest_started(runs);
    if (run == nullptr || run->state != RunState::Running || view.is_expired(spec)) {
        return std::nullopt;
    }
    const auto reachable =
        std::count_if(view.peers.begin(), view.peers.end(),
                      [](const auto& peer) { return present(peer.second.standing); });
    // A minority does not know how the run has ended.
    if (2 * (static_cast<std::size_t>(reachable) + 1) < view.members()) return std::nullopt;
    const auto skipped = std::count_if(runs.begin(), runs.end(), [&](const RunRecord& later) {
        return later.state == RunState::Skipped && later.time_ms > run->time_ms;
    });
    const auto reason = why_run_waits(view, spec);
    const bool is_overdue = reason && !run->why.empty();
    if (!is_overdue && skipped < kSkippedRunsReported) return std::nullopt;
    std::string text = "run " + format_run_time(run->for_ms, run->utc_offset);
    text += reason ? " has not started" : " is still in progress";
    if (skipped != 0) text += ", and later runs are skipped";
    if (reason) text.append(": ").append(*reason);
    return RunBlockage{run->time_ms, std::move(text)};
}

std::optional<Held> earliest_batch_failure(const View& view, const job::Spec& spec) {
    std::optional<Held> out;
    for (const auto& [slot, claims] : view.claims_of_job(spec.name)) {
        auto ended = final_claim_of(view, spec, slot.index);
        if (!ended || ended->claim.state != ClaimState::Failed) continue;
        if (!out || ended->claim.since < out->claim.since) out = std::move(ended);
    }
    return out;
}

bool has_run_twice(const View& view, const job::Spec& spec) {
    const auto counts = [&](const auto& item) {
        return is_of(item.second, spec) && has_been_started(item.second);
    };
    const auto slots = view.claims_of_job(spec.name);
    return std::any_of(slots.begin(), slots.end(), [&](const auto& slot) {
        return std::count_if(slot.second.begin(), slot.second.end(), counts) > 1;
    });
}

}  // namespace shoal::placement
