#include "placement/copies/takeover.h"

#include "node/base/mutant.h"
#include "placement/rules/copy_queries.h"
#include "placement/rules/copy_rules.h"
#include "placement/rules/volume_identity.h"

#include <algorithm>
#include <tuple>

namespace shoal::placement {
namespace {

// After a partition has healed, the holder needs a moment to refute its death.
constexpr Duration kTakeoverSettles = std::chrono::seconds{2};
constexpr Duration kTakeoverStagger = std::chrono::seconds{10};
// With the default stall-grace, a hung host is dead this long after the suspicion at the latest.
constexpr Duration kHangVerdictMax = std::chrono::seconds{65};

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

// Why this node may have missed another takeover; empty if it reaches most nodes.
std::string doubt_about_view(const View& view, Instant now) {
    return is_in_sync_with_majority(view, now) || SHOAL_MUTANT(TakeOverInMinority)
               ? ""
               : "the standby does not reach most nodes";
}

// Why the holder may still be running; empty if its loss is certain enough.
std::string doubt_about_loss(const View& view, Instant now, const PeerView& holder) {
    const bool is_agent_down = holder.standing == Standing::AgentDown;
    if (is_agent_down && !SHOAL_MUTANT(TakeOverAgentDown)) {
        return "only the holder's agent is down, and its containers may still write";
    }
    if ((holder.standing != Standing::Dead && !is_agent_down) || holder.left_out) {
        return "no other node has confirmed that the holder is dead";
    }
    return doubt_about_view(view, now);
}

// Why the copy cannot replace the volumes; empty if it can.
std::string doubt_about_copy(const TakeoverStep& step, const Published<GroupRecord>& group,
                             const CopyRecord& copy, std::optional<Instant> fresh_at,
                             Instant lost_at) {
    const View& view = step.view;
    const auto volumes = ids_of(copy.volumes);
    if (group->phase == GroupPhase::Transferred) return "the volume was being moved";
    if (group->phase == GroupPhase::Replaced || !is_whole_group(view, group.node, volumes)) {
        return "the copy lacks a volume that the replicas mount now";
    }
    if (SHOAL_MUTANT(AgeByWallClock))
        fresh_at = step.now - std::chrono::milliseconds{step.wall.ms - copy.as_of.ms};
    if (wants_takeover(view, volumes) && !SHOAL_MUTANT(IgnoreMaxLoss)) {
        if (!fresh_at) {
            return "the standby has restarted since its last round, so the age of the copy is "
                   "unknown";
        }
        const Duration loss = lost_at - *fresh_at;
        if (loss > std::chrono::milliseconds{group->options.max_loss_ms})
            return "the copy is older than max_loss";
    }
    const auto obstacle = obstacle_for_group(view, step.standby, volumes);
    return obstacle.empty() ? "" : view.name_of(step.standby) + " " + obstacle;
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
TakeoverVerdict judge_lost_directory(const TakeoverStep& step, const Published<GroupRecord>& group,
                                     const CopyRecord& copy, std::optional<Instant> fresh_at) {
    const View& view = step.view;
    if (!is_in_sync_with(view, group.node) || !has_lost_its_data(view, group)) return {};
    const auto patience = holder_patience(view, *group.record);
    if (!patience || !holds_all(view, group.node, ids_of(copy.volumes))) return {};
    const auto doubt = doubt_about_copy(step, group, copy, fresh_at, step.now - *patience);
    return {.allowed = doubt.empty(), .obstacle = doubt, .patience = *patience};
}

}  // namespace

TakeoverVerdict judge_takeover(const TakeoverStep& step, const CopyRecord& copy,
                               std::optional<Instant> fresh_at) {
    const View& view = step.view;
    const auto copies = copy_index(view).copies_of(copy.volumes.front().id);
    const bool has_begun_elsewhere =
        std::any_of(copies.begin(), copies.end(), [&](const auto& other) {
            return other->state == CopyState::Installing && view.is_present(other.node);
        });
    if (has_begun_elsewhere || (copy.round == 0 && !SHOAL_MUTANT(UseIncompleteCopy))) return {};
    const auto group = copy_index(view).group(copy.history);
    if (!group) {
        if (!is_orphaned(view, copy)) return {};
        const auto doubt = doubt_about_view(view, step.now);
        return {.allowed = doubt.empty(), .obstacle = doubt};
    }
    const auto peer = view.peers.find(group->node);
    if (peer == view.peers.end()) return {};
    if (present(peer->second.standing)) return judge_lost_directory(step, *group, copy, fresh_at);
    const auto patience = holder_patience(view, *group->record);
    if (!patience || !holds_all(view, group->node, ids_of(copy.volumes))) return {};
    const PeerView& holder = peer->second;
    TakeoverVerdict out;
    out.needs_gateway = group->record->options.unwitnessed && view.members() == 2 &&
                        holder.standing == Standing::Unreachable && !holder.left_out;
    if (!out.needs_gateway) out.obstacle = doubt_about_loss(view, step.now, holder);
    out.lacks_witnesses = !out.obstacle.empty();
    if (out.obstacle.empty())
        out.obstacle = doubt_about_copy(step, *group, copy, fresh_at, time_of_loss(holder));
    out.allowed = out.obstacle.empty() && step.now - holder.since >= *patience;
    return out;
}

Duration takeover_delay(const View& view, const CopyRecord& copy, const TakeoverVerdict& verdict) {
    const auto copies = copy_index(view).copies_of(copy.volumes.front().id);
    const auto ahead = std::count_if(copies.begin(), copies.end(), [&](const auto& other) {
        if (other->state != CopyState::Standby || other->round == 0) return false;
        if (other->id == copy.id || !view.is_present(other.node)) return false;
        if (other->history != copy.history) return other->as_of.ms > copy.as_of.ms;
        return std::tie(other->round, other->id) > std::tie(copy.round, copy.id);
    });
    // A link that has only just returned must not count: the holder may be about to answer.
    return kTakeoverSettles + kTakeoverStagger * ahead + verdict.patience +
           (verdict.needs_gateway ? kCopyCheckLasts : Duration{});
}

bool may_have_missed_takeover(const View& view, const GroupRecord& group, Instant now) {
    const bool is_automatic =
        holder_patience(view, group) && (view.members() > 2 || group.options.unwitnessed);
    const bool has_heard_standbys = std::ranges::all_of(group.standbys, [&](const NodeId& node) {
        return has_departed(view, node) || is_in_sync_with(view, node);
    });
    return is_automatic && !has_heard_standbys && !is_in_sync_with_majority(view, now);
}

}  // namespace shoal::placement
