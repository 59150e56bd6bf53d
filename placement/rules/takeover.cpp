#include "placement/rules/takeover.h"

#include "node/base/mutant.h"
#include "placement/rules/copy_queries.h"
#include "placement/rules/copy_rules.h"
#include "placement/rules/volume_identity.h"

#include <algorithm>
#include <tuple>

namespace shoal::placement {
namespace {

constexpr Duration kTakeoverStagger = std::chrono::seconds{10};
// With the default stall-grace, a hung host is dead this long after the suspicion at the latest.
constexpr Duration kHangVerdictMax = std::chrono::seconds{65};
// A holder that has shut down cleanly probably reboots, and returns with all its writes.
constexpr Duration kRebootPatience = std::chrono::minutes{10};
constexpr const char* kInMinority = "the standby does not reach most nodes";

using Observed = std::optional<StandbyObservations>;

// A host that hangs is lost at the first suspicion. If the verdict has taken longer, only its agent
// was down, and its containers have kept writing.
Instant time_of_loss(const PeerView& holder) {
    const Instant suspected = holder.suspected_at.value_or(holder.since);
    return holder.since - suspected <= kHangVerdictMax ? suspected : holder.since;
}

// True if the holder was forgotten, and no node has a state of the volumes as new as the copy.
bool is_orphaned(const View& view, const CopyRecord& copy) {
    return has_departed(view, copy.holder) &&
           std::none_of(copy.volumes.begin(), copy.volumes.end(), [&](const GroupVolume& volume) {
               const auto holder = view.holder(volume.id);
               if (!holder) return false;
               // A directory that was found may be the same machine's, under a new identity.
               const auto version = confirmed_version(view.volumes.at(volume.id).at(*holder));
               if (version == kVersionFound) return !view.has_left(*holder);
               return version >= confirmed_version(volume.record);
           });
}

// False if the standby may have missed another takeover.
bool reaches_most_nodes(const View& view, const Observed& observed) {
    return !observed || is_in_sync_with_majority(view, observed->now) ||
           SHOAL_MUTANT(TakeOverInMinority);
}

bool is_unwitnessed(const LossEvidence& loss, const job::StandbyOptions& options) {
    return options.unwitnessed && loss.members == 2 && loss.standing == Standing::Unreachable &&
           !loss.left_out;
}

// A move that has finished leaves no standby behind the holder, so this one lacks the last writes.
bool has_shut_down(const View& view, const NodeId& holder) {
    const auto facts = view.facts.find(holder);
    const bool departs =
        facts != view.facts.end() && facts->second.availability.departure != Departure::None;
    return (departs || view.peers.at(holder).announced) && !SHOAL_MUTANT(TakeOverInReboot);
}

// Why the copy may lack too many writes; empty if it does not.
std::string doubt_about_age(const StandbyObservations& observed, const GroupRecord& group,
                            const CopyRecord& copy, Instant lost_at) {
    auto fresh_at = observed.fresh_at;
    if (SHOAL_MUTANT(AgeByWallClock))
        fresh_at = observed.now - std::chrono::milliseconds{observed.wall.ms - copy.as_of.ms};
    if (!fresh_at)
        return "the standby has restarted since its last round, so the age of the copy is unknown";
    const bool is_too_old =
        lost_at - *fresh_at > std::chrono::milliseconds{group.options.max_loss_ms};
    return is_too_old ? "the copy is older than max_loss" : "";
}

// Why the copy cannot replace the volumes; empty if it can.
std::string doubt_about_copy(const View& view, const Published<CopyRecord>& copy,
                             const Published<GroupRecord>& group, const Observed& observed,
                             Instant lost_at) {
    const auto volumes = ids_of(copy->volumes);
    if (group->phase == GroupPhase::Transferred) return "the volume was being moved";
    if (group->phase == GroupPhase::Replaced || !is_whole_group(view, group.node, volumes)) {
        return "the copy lacks a volume that the replicas mount now";
    }
    if (copy->damaged) return "the copy is damaged";
    if (observed && wants_takeover(view, volumes) && !SHOAL_MUTANT(IgnoreMaxLoss)) {
        auto doubt = doubt_about_age(*observed, *group.record, *copy.record, lost_at);
        if (!doubt.empty()) return doubt;
    }
    const auto obstacle = obstacle_for_group(view, copy.node, volumes);
    return obstacle.empty() ? "" : view.name_of(copy.node) + " " + obstacle;
}

// True if the holder reports the loss of a volume that the standbys have, and runs no replica that
// could still write to the group.
bool has_lost_its_data(const View& view, const Published<GroupRecord>& group) {
    const auto volumes = ids_of(group->volumes);
    const auto is_lost = [&](const VolumeId& id) {
        return view.holder(id) == group.node &&
               view.volumes.at(id).at(group.node).condition == VolumeCondition::Lost &&
               std::ranges::count(group->options.exclude, id.name) == 0;
    };
    const auto runs = [&](const GroupReplica& replica) {
        const auto claims = view.claims_of({replica.spec->name, replica.index});
        return std::ranges::any_of(claims, [&](const Held& held) {
            return held.node == group.node && held.claim.state >= ClaimState::Starting &&
                   held.claim.state <= ClaimState::Draining;
        });
    };
    return std::ranges::any_of(volumes, is_lost) &&
           std::ranges::none_of(replicas_mounting(view, volumes), runs);
}

// The verdict while the holder is present. Its own report of the loss needs no witness.
TakeoverVerdict judge_lost_directory(const View& view, const Published<CopyRecord>& copy,
                                     const Published<GroupRecord>& group, const Observed& observed,
                                     Duration patience) {
    if (!is_in_sync_with(view, group.node) || !has_lost_its_data(view, group)) return {};
    const Instant now = observed ? observed->now : Instant{};
    return {.due = now,
            .obstacle = doubt_about_copy(view, copy, group, observed, now - patience),
            .patience = patience,
            .confirmation = patience};
}

TakeoverVerdict judge_absent_holder(const View& view, const Published<CopyRecord>& copy,
                                    const Published<GroupRecord>& group, const Observed& observed,
                                    Duration patience) {
    const PeerView& holder = view.peers.at(group.node);
    const LossEvidence loss{holder.standing, holder.left_out, view.members(),
                            reaches_most_nodes(view, observed)};
    TakeoverVerdict out{.needs_gateway = is_unwitnessed(loss, group->options),
                        .obstacle = doubt_about_loss(loss, group->options),
                        .awaits_reboot = has_shut_down(view, group.node)};
    out.lacks_witnesses = !out.obstacle.empty();
    out.patience = out.awaits_reboot ? std::max(patience, kRebootPatience) : patience;
    out.due = holder.since + out.patience;
    Instant lost_at = time_of_loss(holder);
    if (observed && !SHOAL_MUTANT(CountDeafTime)) lost_at = std::max(lost_at, observed->deaf_until);
    if (observed && out.needs_gateway) {
        if (observed->is_link_down) out.obstacle = "the standby's default gateway does not answer";
        // A link that has only just returned must not count: the holder may be about to answer.
        out.due =
            std::max(out.due, observed->link_up_since.value_or(observed->now) + kCopyCheckLasts);
    }
    if (out.obstacle.empty()) out.obstacle = doubt_about_copy(view, copy, group, observed, lost_at);
    return out;
}

TakeoverVerdict judge_copy(const View& view, const Published<CopyRecord>& copy,
                           const Observed& observed) {
    const auto group = copy_index(view).group(copy->history);
    if (!group) {
        if (!is_orphaned(view, *copy.record)) return {};
        return {.due = Instant{},
                .obstacle = reaches_most_nodes(view, observed) ? "" : kInMinority};
    }
    const auto patience = holder_patience(view, *group->record);
    const bool is_known = group->node == view.self || view.peers.contains(group->node);
    if (!is_known || !patience || !holds_all(view, group->node, ids_of(copy->volumes))) return {};
    return view.is_present(group->node)
               ? judge_lost_directory(view, copy, *group, observed, *patience)
               : judge_absent_holder(view, copy, *group, observed, *patience);
}

}  // namespace

std::string doubt_about_loss(const LossEvidence& loss, const job::StandbyOptions& options) {
    if (is_unwitnessed(loss, options)) return {};
    const bool is_agent_down = loss.standing == Standing::AgentDown;
    if (is_agent_down && !SHOAL_MUTANT(TakeOverAgentDown)) {
        return "only the holder's agent is down, and its containers may still write";
    }
    if ((loss.standing != Standing::Dead && !is_agent_down) || loss.left_out) {
        return "no other node has confirmed that the holder is dead";
    }
    return loss.has_majority ? "" : kInMinority;
}

TakeoverVerdict judge_takeover(const View& view, const NodeId& standby, const CopyRecord& copy,
                               const Observed& observed) {
    const auto copies = copy_index(view).copies_of(copy.volumes.front().id);
    const bool has_begun_elsewhere =
        std::any_of(copies.begin(), copies.end(), [&](const auto& other) {
            return other->state == CopyState::Installing && view.is_present(other.node);
        });
    if (has_begun_elsewhere || copy.state != CopyState::Standby || !view.is_present(standby) ||
        (copy.round == 0 && !SHOAL_MUTANT(UseIncompleteCopy))) {
        return {};
    }
    auto out = judge_copy(view, {standby, &copy}, observed);
    if (!observed && !copy.takeover_obstacle.empty()) out.obstacle = copy.takeover_obstacle;
    if (!out.obstacle.empty()) out.due = kNever;
    return out;
}

Duration takeover_delay(const View& view, const CopyRecord& copy, const TakeoverVerdict& verdict) {
    const auto copies = copy_index(view).copies_of(copy.volumes.front().id);
    const auto ahead = std::count_if(copies.begin(), copies.end(), [&](const auto& other) {
        if (other->state != CopyState::Standby || other->round == 0 || other->damaged) return false;
        if (other->id == copy.id || !view.is_present(other.node)) return false;
        if (other->history != copy.history) return other->as_of.ms > copy.as_of.ms;
        return std::tie(other->round, other->id) > std::tie(copy.round, copy.id);
    });
    return kTakeoverSettles + kTakeoverStagger * ahead + verdict.confirmation;
}

bool may_have_missed_takeover(const View& view, const GroupRecord& group, Instant now) {
    const bool is_automatic =
        holder_patience(view, group) && (view.members() > 2 || group.options.unwitnessed);
    const bool has_heard_standbys = std::ranges::all_of(group.standbys, [&](const NodeId& node) {
        return has_departed(view, node) || is_in_sync_with(view, node);
    });
    // A takeover that has begun will outrank this node, even if its own node is down now.
    const bool has_begun = std::ranges::any_of(
        copy_index(view).copies_of(group.volumes.front().id), [&](const auto& copy) {
            return copy->state == CopyState::Installing && copy.node != view.self &&
                   !has_departed(view, copy.node);
        });
    return has_begun ||
           (is_automatic && !has_heard_standbys && !is_in_sync_with_majority(view, now));
}

}  // namespace shoal::placement
