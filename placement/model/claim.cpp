#include "placement/model/claim.h"

#include "node/base/ascii.h"
#include "node/base/cause.h"
#include "node/base/hash.h"
#include "placement/model/messages.h"
#include "placement/model/types.h"

#include <algorithm>

namespace shoal::placement {
namespace {

constexpr std::string_view kPrefix = "alloc/";

}  // namespace

bool is_over(const Claim& claim, const job::Spec& spec) {
    if (!is_of(claim, spec)) return false;
    const bool ran_once = spec.restart == RestartPolicy::Never && claim.exit_code != 0;
    return (claim.state == ClaimState::Complete && spec.restart != RestartPolicy::Always) ||
           (claim.state == ClaimState::Failed && ran_once);
}

std::string claim_key(const SlotId& slot, Epoch epoch) {
    return std::string{kPrefix} + slot.job + "/" + std::to_string(slot.index) + "/" +
           std::to_string(epoch);
}

std::optional<ClaimKey> parse_claim_key(std::string_view key) {
    if (!key.starts_with(kPrefix)) return std::nullopt;
    key.remove_prefix(kPrefix.size());
    const auto last = key.rfind('/');
    if (last == std::string_view::npos || last == 0) return std::nullopt;
    const auto middle = key.rfind('/', last - 1);
    if (middle == std::string_view::npos || middle == 0) return std::nullopt;
    const auto epoch = parse_number<Epoch>(key.substr(last + 1));
    const auto index = parse_number<std::uint32_t>(key.substr(middle + 1, last - middle - 1));
    if (!epoch || !index) return std::nullopt;
    ClaimKey out{{std::string{key.substr(0, middle)}, *index}, *epoch};
    // Written in one way only ("007" is not), or two keys would speak of one claim.
    if (claim_key(out.slot, out.epoch).substr(kPrefix.size()) != key) return std::nullopt;
    return out;
}

std::string to_string(const SlotId& slot) {
    return slot.job + "." + std::to_string(slot.index);
}

std::string_view to_string(ClaimState state) {
    switch (state) {
        case ClaimState::Awarded:
            return "awarded";
        case ClaimState::Pulling:
            return "pulling";
        case ClaimState::Starting:
            return "starting";
        case ClaimState::Healthy:
            return "healthy";
        case ClaimState::Unhealthy:
            return "unhealthy";
        case ClaimState::Backoff:
            return "backoff";
        case ClaimState::Draining:
            return "draining";
        case ClaimState::Stopped:
            return "stopped";
        case ClaimState::Failed:
            return "failed";
        case ClaimState::Complete:
            return "complete";
        case ClaimState::Lost:
            return "lost";
    }
    return "unknown";
}

std::string_view to_string(Filter filter) {
    switch (filter) {
        case Filter::Cpu:
            return "cpu";
        case Filter::Memory:
            return "memory";
        case Filter::Port:
            return "port";
        case Filter::Constraint:
            return "constraint";
        case Filter::PerNodeMax:
            return "per-node";
        case Filter::Draining:
            return "draining";
        case Filter::NoRuntime:
            return "no-runtime";
        case Filter::NotSettled:
            return "not-settled";
        case Filter::Unreachable:
            return "unreachable";
        case Filter::NoAnswer:
            return "no-answer";
        case Filter::Disk:
            return "disk";
        case Filter::Backoff:
            return "backoff";
        case Filter::Privilege:
            return "privilege";
        case Filter::Volume:
            return "volume";
        case Filter::Bind:
            return "bind";
        case Filter::Image:
            return "image";
        case Filter::Suspect:
            return "suspect";
        case Filter::Flapping:
            return "flapping";
        case Filter::Unwell:
            return "unwell";
    }
    return "unknown";
}

std::string_view to_string(Refusal refusal) {
    switch (refusal) {
        case Refusal::NoCapacity:
            return "no capacity";
        case Refusal::LowerEpoch:
            return "epoch used before";
        case Refusal::StaleSpec:
            return "newer spec known";
        case Refusal::Expired:
            return "ticket expired";
        case Refusal::Draining:
            return "draining";
        case Refusal::Taken:
            return "replica already placed";
        case Refusal::Deleted:
            return "job deleted";
        case Refusal::Disk:
            return "database write failed";
        case Refusal::Privilege:
            return "privileges not allowed here";
        case Refusal::Volume:
            return "volume held elsewhere";
        case Refusal::Bind:
            return "host directory or share not allowed";
    }
    return "unknown";
}

std::string_view to_string(StopReason reason) {
    switch (reason) {
        case StopReason::JobDeleted:
            return "job deleted";
        case StopReason::ScaledDown:
            return "scaled down";
        case StopReason::Superseded:
            return "replaced by a newer replica";
        case StopReason::LostToWinner:
            return "duplicate of another replica";
        case StopReason::Draining:
            return "node is draining";
        case StopReason::ConstraintBroken:
            return "constraint no longer holds";
        case StopReason::NoLedgerEntry:
            return "the node has no record of it";
        case StopReason::Replaced:
            return "stopped so that its replacement can start";
        case StopReason::Unhealthy:
            return "its health check fails";
        case StopReason::Expired:
            return "job expired";
        case StopReason::TimedOut:
            return "timed out";
        case StopReason::VolumeMoved:
            return "its volume is being moved or replaced";
        case StopReason::Restarted:
            return "a user has restarted it";
        case StopReason::DrainDeadline:
            return "the deadline of the drain has passed";
        case StopReason::Cancelled:
            return "its update was cancelled";
        case StopReason::Preempted:
            return "preempted by a job with a higher priority";
        case StopReason::RunEnded:
            return "its run has ended";
    }
    return "unknown";
}

std::vector<job::PortSpan> published_spans(const Claim& claim) {
    std::vector<job::PortSpan> out;
    const auto& counts = claim.host_port_counts;
    for (std::size_t i = 0; i < std::min(claim.host_ports.size(), job::kPortsMax); ++i) {
        out.push_back(
            job::span_of(Protocol::Tcp, claim.host_ports[i], i < counts.size() ? counts[i] : 1U));
    }
    return out;
}

bool publishes(const Claim& claim, std::uint16_t host_port) {
    const auto spans = published_spans(claim);
    return std::any_of(spans.begin(), spans.end(), [&](const job::PortSpan& span) {
        return span.first <= host_port && host_port <= span.last;
    });
}

std::vector<ServedPort> single_served_ports(const Claim& claim) {
    std::vector<ServedPort> out;
    // Only a claim that no valid job leads to reaches the limits.
    for (std::size_t i = 0; i < std::min(claim.serves.size(), job::kPortsMax); ++i) {
        const ServedPort& served = claim.serves[i];
        if (served.count > job::kPortsMax || out.size() >= 2 * job::kListedPortsMax) continue;
        for (int offset = 0; offset < served.count; ++offset) {
            out.push_back(
                {{static_cast<std::uint16_t>(served.port.number + offset), served.port.protocol},
                 static_cast<std::uint16_t>(served.host_port + offset)});
        }
    }
    return out;
}

bool is_lingering(const Claim& claim) {
    return claim.state == ClaimState::Draining && claim.detail_code.cause == Cause::Lingering;
}

}  // namespace shoal::placement
