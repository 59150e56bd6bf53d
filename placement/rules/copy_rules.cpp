#include "placement/rules/copy_rules.h"

#include "node/base/mutant.h"
#include "node/job/one_off.h"
#include "placement/model/delays.h"
#include "placement/rules/copy_queries.h"
#include "placement/rules/takeover.h"
#include "placement/rules/volume_identity.h"

#include <algorithm>
#include <tuple>

namespace shoal::placement {
namespace {

// A move stops the replicas anyway, so its rounds may pause them for longer than a standby's.
constexpr std::uint32_t kMovePauseMs = 60'000;
constexpr std::int64_t kIntervalPerPause = 50;
constexpr std::int64_t kRoundsUntilLate = 3;

bool holds_data(const View& view, const Published<CopyRecord>& copy) {
    if (view.has_left(copy.node) || copy->state == CopyState::Deleting) return false;
    if (copy->state != CopyState::Standby) return true;
    const auto group = copy_index(view).group(copy->history);
    return copy->round != 0 && !(group && group->record->phase == GroupPhase::Ended);
}

bool is_agent_down(const View& view, const NodeId& node) {
    const auto peer = view.peers.find(node);
    return peer != view.peers.end() && peer->second.standing == Standing::AgentDown;
}

std::string move_wait_reason(const View& view, const GroupRecord& group, const VolumeId& volume) {
    const NodeId& target = group.move.to;
    const auto name = to_string(volume);
    auto text = "volume " + name + ", which is moving to " + view.name_of(target);
    const CopyRecord* copy = copy_index(view).standby_at(target, group);
    const bool can_install = is_swapping_at(view, target, volume) ||
                             (copy != nullptr && copy->round == group.round && copy->error.empty());
    if (group.phase == GroupPhase::Sealed || (view.is_present(target) && can_install)) return text;
    return text + "; that node cannot finish the move now; to undo it, run: shoal volume use " +
           name + " --node " + view.name_of(group.move.from) +
           (view.is_present(target) ? " --force" : "");
}

TakeoverVerdict expected_takeover(const View& view, const Published<CopyRecord>& copy) {
    return judge_takeover(view, copy.node, *copy.record, std::nullopt);
}

bool is_being_installed(const View& view, const VolumeId& volume) {
    return std::ranges::any_of(copy_index(view).copies_of(volume), [&](const auto& copy) {
        return copy->state == CopyState::Installing && view.is_present(copy.node);
    });
}

// The volume has no present holder, and `copies` is not empty.
std::string use_wait_reason(const View& view, const VolumeId& volume,
                            std::vector<Published<CopyRecord>> copies) {
    const auto holder = view.holder(volume);
    const auto name = to_string(volume);
    auto text = holder ? view.name_of(*holder) + ", which holds volume " + name + " and is away"
                       : "volume " + name + ", which no node holds";
    // A copy on the holder is older than its volume, and is available no sooner.
    std::erase_if(copies, [&](const auto& copy) { return copy.node == holder; });
    if (copies.empty()) return text;
    // Standbys that take over come first, and then copies on present nodes.
    const auto& best = *std::ranges::max_element(copies, {}, [&](const auto& copy) {
        return std::pair{expected_takeover(view, copy).is_expected(), view.is_present(copy.node)};
    });
    const auto node = view.name_of(best.node);
    const auto verdict = expected_takeover(view, best);
    if (!verdict.obstacle.empty()) {
        text += "; there is no automatic takeover because " + verdict.obstacle;
    } else if (verdict.is_expected() && holder) {
        if (verdict.awaits_reboot) text += "; it has shut down with writes that the standby lacks";
        text +=
            "; the standby on " + node + " takes over by itself once that node has been dead for " +
            std::to_string(std::chrono::ceil<std::chrono::seconds>(verdict.patience).count()) + "s";
        // Otherwise the takeover is a last resort for which nobody has chosen to wait.
        if (wants_takeover(view, ids_of(best->volumes)) && !verdict.awaits_reboot) return text;
    }
    const bool is_older = holder && best->state == CopyState::Kept;
    text += is_older ? "; to go back to the older data that is kept on " : "; to use the copy on ";
    auto choice = name + " --node " + node;
    if (std::ranges::count(copies, best.node, &Published<CopyRecord>::node) > 1)
        choice += " --copy " + show_copy_id(best->id);
    text += node + ", run: shoal volume use " + choice;
    if (holder) return is_agent_down(view, *holder) ? text + " --force" : text;
    return text + "; to start empty instead: shoal volume rm " + choice +
           (copies.size() == 1 ? " --kept" : " --kept, and likewise for its other copies");
}

}  // namespace

std::string round_obstacle(const View& view, const VolumeBook& own, HistoryId history) {
    const auto group = copy_index(view).group(history);
    if (!group) return "the group has ended";
    std::vector<GroupVolume> current;
    for (const auto& [id, offered] : group->record->volumes) {
        const VolumeRecord* record = own.find(id);
        if (record == nullptr || has_other_data(*record, offered))
            return "the data of the group was replaced";
        current.push_back({id, *record});
    }
    return copying_obstacle(current);
}

Result<RoundPlan> plan_round(const View& view, const NodeId& peer, HistoryId history,
                             std::uint64_t round) {
    const auto group = copy_index(view).group(history);
    if (!group || group->node != view.self || !receives_rounds(*group->record, peer) ||
        round > group->record->round) {
        return fail(Errc::Conflict, view.name_of(view.self) + " does not offer this round");
    }
    const job::StandbyOptions& options = group->record->options;
    RoundPlan plan{.volumes = ids_of(group->record->volumes), .max_pause_ms = options.max_pause_ms};
    for (const VolumeId& id : plan.volumes) {
        const bool is_replaced =
            group->record->phase == GroupPhase::Open && view.locked_volumes.contains(id);
        if (is_replaced || view.holder(id) != view.self) {
            return fail(Errc::Conflict, "volume " + to_string(id) + " is being moved or replaced");
        }
        if (std::count(options.exclude.begin(), options.exclude.end(), id.name) != 0) {
            plan.excluded.push_back(id);
        }
    }
    if (is_move_target(*group->record, peer)) {
        plan.excluded.clear();
        plan.max_pause_ms = std::max(plan.max_pause_ms, kMovePauseMs);
    }
    return plan;
}

std::vector<Published<CopyRecord>> usable_copies(const View& view, const VolumeId& volume) {
    auto copies = copy_index(view).copies_of(volume);
    std::erase_if(copies, [&](const auto& copy) {
        return is_swapping(*copy.record) || !holds_data(view, copy);
    });
    std::sort(copies.begin(), copies.end(), [](const auto& a, const auto& b) {
        return std::tie(a->damaged, a->state, b->as_of.ms, a->id, a.node) <
               std::tie(b->damaged, b->state, a->as_of.ms, b->id, b.node);
    });
    return copies;
}

bool has_copy(const View& view, const VolumeId& volume) {
    if (SHOAL_MUTANT(StartEmptyBesideCopy)) return false;
    const auto copies = copy_index(view).copies_of(volume);
    return std::any_of(copies.begin(), copies.end(),
                       [&](const auto& copy) { return holds_data(view, copy); });
}

std::string copy_wait_reason(const View& view, const VolumeId& volume) {
    const auto holder = view.holder(volume);
    if (holder && view.is_present(*holder)) {
        const GroupRecord* group = copy_index(view).group_at(*holder, volume);
        if (group != nullptr && group->phase != GroupPhase::Open) {
            return move_wait_reason(view, *group, volume);
        }
        if (!is_swapping_at(view, *holder, volume)) return {};
    }
    if (!has_copy(view, volume)) return {};
    const auto copies = usable_copies(view, volume);
    if (copies.empty() || is_being_installed(view, volume) ||
        (holder && view.is_present(*holder))) {
        return "volume " + to_string(volume) + ", which is being replaced by a copy";
    }
    return use_wait_reason(view, volume, copies);
}

bool is_volume_arriving(const View& view, const VolumeId& volume) {
    const auto holder = view.holder(volume);
    const GroupRecord* group = holder ? copy_index(view).group_at(*holder, volume) : nullptr;
    const bool moves = group != nullptr && group->move.active && view.is_present(*holder) &&
                       view.is_present(group->move.to) && group->phase == GroupPhase::Sealed;
    return moves || is_being_installed(view, volume) ||
           std::ranges::any_of(usable_copies(view, volume), [&](const auto& copy) {
               return expected_takeover(view, copy).is_expected();
           });
}

std::optional<Duration> holder_patience(const View& view, const GroupRecord& group) {
    const auto volumes = ids_of(group.volumes);
    // A one-off command neither causes a takeover nor prevents one.
    const auto is_one_off = [](const job::Spec* spec) { return job::is_one_off(spec->name); };
    if (std::ranges::all_of(replicas_mounting(view, volumes), is_one_off, &GroupReplica::spec))
        return std::nullopt;
    const auto jobs = jobs_mounting(view, volumes);
    const bool recreates = std::all_of(jobs.begin(), jobs.end(), [&](const job::Spec* spec) {
        return is_one_off(spec) || spec->on_volume_loss == OnVolumeLoss::Recreate;
    });
    if (recreates || wants_takeover(view, volumes))
        return std::chrono::milliseconds{group.options.after_ms};
    return std::nullopt;
}

// An older node grants nothing, so the estimate stands in for it.
bool is_room_granted(const View& view, const GroupRecord& group, const CopyRecord& copy) {
    constexpr std::uint32_t kGrantLevel = 7;
    const NodeId& target = group.move.to;
    if (!view.is_below(target, kGrantLevel) && !SHOAL_MUTANT(SealWithoutGrant))
        return copy.granted == group.move.first_round;
    return group.phase != GroupPhase::Open ||
           obstacle_for_group(view, target, ids_of(group.volumes), Headroom::Preemptible).empty();
}

Duration round_interval(const job::StandbyOptions& options, std::uint32_t pause_ms) {
    if (options.every_ms != 0) return std::chrono::milliseconds{options.every_ms};
    return std::chrono::milliseconds{std::max<std::int64_t>(
        job::kStandbyEveryDefaultMs, kIntervalPerPause * std::min(pause_ms, kMovePauseMs))};
}

StandbyHealth standby_health(const GroupRecord& group, const CopyRecord* copy, WallTime now) {
    if (copy == nullptr || copy->round == 0) return StandbyHealth::Copying;
    if (group.options.copies == 0) return StandbyHealth::Ready;
    const auto interval = std::chrono::duration_cast<std::chrono::milliseconds>(
        round_interval(group.options, copy->pause_ms));
    const std::int64_t limit = kRoundsUntilLate * (interval.count() + copy->took_ms);
    return now.ms > limit && copy->as_of.ms < now.ms - limit ? StandbyHealth::Late
                                                             : StandbyHealth::Ready;
}

}  // namespace shoal::placement
