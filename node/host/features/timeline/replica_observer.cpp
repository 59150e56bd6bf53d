#include "node/host/features/timeline/replica_observer.h"

#include "node/base/cause.h"
#include "node/job/batch.h"
#include "node/platform/sys/clock.h"

#include <fmt/format.h>

namespace shoal::host::timeline {
namespace {

using placement::Claim;
using placement::ClaimState;

constexpr std::int64_t kCrashPeriodMs = 600'000;
constexpr std::int64_t kTaskPeriodMs = 60'000;
constexpr std::size_t kPreemptionTextMax = 300;

// The tasks of a job have one event of each code in a minute.
Observation replica_event(const placement::View& view, const NodeId& node, const Claim& claim,
                          const std::string& code, const std::string& predicate) {
    const job::Spec* spec = view.spec(claim.slot.job);
    const bool is_folded = spec != nullptr && is_task(*spec);
    const auto replica = to_string(claim.slot);
    auto id = is_folded
                  ? fmt::format("{}/{}/{}", code, claim.slot.job, claim.since.ms / kTaskPeriodMs)
                  : fmt::format("{}/{}/{}/{}", code, replica, claim.epoch, claim.token);
    return {is_folded ? Series::Tasks : Series::Replicas,
            {.time = show_time(claim.since),
             .id = std::move(id),
             .code = code,
             .subject = replica,
             .text = replica + " " + predicate,
             .node = view.name_of(node),
             .job = claim.slot.job}};
}

// A replica, or a job of tasks, has one event of each code in ten minutes. The claim's detail is
// left out, because it can quote a command.
Observation crash_event(const placement::View& view, const NodeId& node, const Claim& claim) {
    const bool is_final = claim.state == ClaimState::Failed;
    const Cause cause = claim.detail_code.cause;
    auto text = (is_final ? "has failed on " : "has crashed on ") + view.name_of(node);
    if (cause == Cause::Exited) {
        text += fmt::format(" with exit code {}", claim.exit_code);
    } else if (cause > Cause::Completed) {
        text += fmt::format(" ({})", to_string(cause));
    }
    if (!is_final) text += fmt::format(", restart {}", claim.restarts);
    auto out =
        replica_event(view, node, claim, is_final ? "replica-failed" : "replica-crashed", text);
    const bool is_folded = out.series == Series::Tasks;
    out.event.id =
        fmt::format("{}/{}/{}", out.event.code, is_folded ? out.event.job : out.event.subject,
                    claim.since.ms / kCrashPeriodMs);
    out.event.cause = to_string(cause);
    if (!is_folded) out.series = Series::Crashes;
    return out;
}

Observation preemption_event(const placement::View& view, const NodeId& node, const Claim& claim) {
    return replica_event(
        view, node, claim, "replica-preempted",
        "on " + view.name_of(node) + " is " + claim.detail.substr(0, kPreemptionTextMax));
}

}  // namespace

bool is_task(const job::Spec& spec) {
    return spec.from_offer || job::is_batch(spec);
}

ReplicaObserver::ReplicaObserver(const placement::View& view) : view_(view) {
    for (const auto& [slot, claims] : view.claims) {
        for (const auto& [owner, claim] : claims) {
            if (!claim.replaces && claim.restarts == 0) continue;
            known_[{owner.first, placement::claim_key(slot, claim.epoch)}] = {
                .has_stood = true, .restarts = claim.restarts};
        }
    }
}

std::vector<Observation> ReplicaObserver::see(const Moment& moment,
                                              const store::FactChanged& change) {
    const NodeId& node = change.origin;
    if (!change.value) {
        known_.erase({node, change.key});
        return {};
    }
    auto claim = placement::decode_claim(change.value->view());
    if (!claim || placement::claim_key(claim->slot, claim->epoch) != change.key) return {};
    std::vector<Observation> out;
    const bool has_crashed =
        claim->state == ClaimState::Backoff || claim->state == ClaimState::Failed;
    if (has_crashed) out.push_back(crash_event(view_, node, *claim));
    if (claim->state == ClaimState::Draining && claim->detail_code.cause == Cause::Preempted) {
        out.push_back(preemption_event(view_, node, *claim));
    }
    if (!claim->replaces && claim->restarts == 0) return out;

    Known& known = known_[{node, change.key}];
    // The source withdraws its move before the new replica stands, so the reason is remembered.
    if (known.reason == Reason::None) known.reason = reason_of(*claim);
    const bool has_arrived = placement::stands(*claim) && !std::exchange(known.has_stood, true);
    if (has_arrived && known.reason != Reason::None && moment.is_settled) {
        out.push_back(arrival(node, *claim, known.reason));
    }
    // The restart of one container of a pod changes only the count, so other nodes lack its time.
    const bool has_restarted = std::exchange(known.restarts, claim->restarts) < claim->restarts;
    if (has_restarted && !has_crashed && node == view_.self) {
        claim->since = moment.now;
        out.push_back(crash_event(view_, node, *claim));
    }
    return out;
}

ReplicaObserver::Reason ReplicaObserver::reason_of(const Claim& claim) const {
    if (!claim.replaces) return Reason::None;
    if (claim.replaces->kind == placement::ReplaceKind::PresumedLost) return Reason::NodeLost;
    const auto source = view_.facts.find(claim.replaces->node);
    if (source == view_.facts.end()) return Reason::None;
    const placement::Availability& availability = source->second.availability;
    const auto& move = availability.move;
    if (move && move->slot == claim.slot && move->epoch == claim.replaces->epoch) {
        return Reason::Rebalance;
    }
    return availability.is_drained() ? Reason::Drain : Reason::None;
}

Observation ReplicaObserver::arrival(const NodeId& node, const Claim& claim, Reason reason) const {
    const auto from = view_.name_of(claim.replaces.value_or(placement::Replaces{}).node);
    const auto to = view_.name_of(node);
    if (reason == Reason::NodeLost) {
        return replica_event(
            view_, node, claim, "replica-replaced",
            "runs on " + to + ", in place of the replica that was lost with " + from);
    }
    const bool is_drain = reason == Reason::Drain;
    return replica_event(
        view_, node, claim, is_drain ? "replica-drained" : "replica-rebalanced",
        fmt::format("was moved from {} to {} by a {}", from, to, is_drain ? "drain" : "rebalance"));
}

}  // namespace shoal::host::timeline
