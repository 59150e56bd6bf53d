#include "placement/copies/holder.h"

#include "node/base/mutant.h"
#include "node/job/one_off.h"
#include "placement/copies/promotion.h"
#include "placement/rules/copy_queries.h"
#include "placement/rules/copy_rules.h"
#include "placement/rules/hooks/hook_data.h"
#include "placement/rules/moves/wanted_moves.h"
#include "placement/rules/standby_choice.h"
#include "placement/rules/volume_identity.h"

#include <algorithm>

namespace shoal::placement {
namespace {

// `down` removes a project's jobs one by one, which must not end the standbys of its volumes.
constexpr Duration kRegroupAfter = std::chrono::seconds{10};
constexpr Duration kFormerHolderKeeps = std::chrono::minutes{10};
constexpr Duration kEndedGroupStays = std::chrono::minutes{1};

// True if others know a later state of the history than this node: its move is complete, or its
// disk has gone back in time.
bool is_behind_others(const View& view, const GroupRecord& group) {
    if (SHOAL_MUTANT(FollowRolledBack) && group.phase == GroupPhase::Open) return false;
    const auto latest = copy_index(view).group(group.history);
    const auto copies = copy_index(view).copies_of(group.volumes.front().id);
    return (latest && latest->record->moves > group.moves) ||
           std::any_of(copies.begin(), copies.end(), [&](const auto& copy) {
               return copy->history == group.history && copy->attempt > group.round;
           });
}

bool are_replicas_healthy(const View& view, const std::vector<VolumeId>& volumes) {
    const auto replicas = replicas_mounting(view, volumes);
    return std::all_of(replicas.begin(), replicas.end(), [&](const GroupReplica& replica) {
        const auto claims = view.claims_of({replica.spec->name, replica.index});
        return job::is_batch(*replica.spec) || job::is_hook(*replica.spec) ||
               std::any_of(claims.begin(), claims.end(), [](const Held& held) {
                   return held.claim.state == ClaimState::Healthy ||
                          held.claim.state == ClaimState::Complete;
               });
    });
}

// An ended group stays published until every node with a copy has seen it.
bool is_known_elsewhere(const View& view, const GroupRecord& group) {
    const auto has_history = [&](const auto& record) {
        return record.node != view.self && !view.has_left(record.node) &&
               record->history == group.history;
    };
    const auto copies = copy_index(view).copies_of(group.volumes.front().id);
    const auto groups = copy_index(view).groups_of(group.volumes.front().id);
    return std::any_of(copies.begin(), copies.end(), has_history) ||
           std::any_of(groups.begin(), groups.end(), has_history);
}

// A target that is forgotten may have used the volumes for a long time. They become a standby then
// too, which takes over unless another one is newer.
void advance_transferred(CopyStep& step, const GroupRecord& group) {
    const View& view = step.view;
    const auto volumes = ids_of(group.volumes);
    if (is_behind_others(view, group) ||
        (has_departed(view, group.move.to) && holds_all(view, view.self, volumes))) {
        begin_set_aside(step, volumes, &group);
    } else if (SHOAL_MUTANT(ReopenAfterTransfer) && !view.is_present(group.move.to)) {
        reclaim_transferred(step, group);
    }
}

// True if the data on this node does not descend from that of the standbys.
bool has_accepted_other_data(const CopyStep& step, const GroupRecord& group) {
    if (group.phase == GroupPhase::Transferred) return false;
    return std::ranges::any_of(group.volumes, [&](const GroupVolume& volume) {
        const VolumeRecord* own = step.executor.volumes().find(volume.id);
        return own != nullptr && has_other_data(*own, volume.record);
    });
}

void advance_replaced(CopyStep& step, GroupRecord group) {
    if (!copying_obstacle(step.own_records(ids_of(group.volumes))).empty()) return;
    const auto is_exposed = [&](const GroupVolume& volume) {
        if (step.executor.volumes().find(volume.id) == nullptr) return false;
        const GroupRecord* next = step.ledger.group_with(volume.id);
        if (next == nullptr) return standby_options(step.view, {volume.id}).copies != 0;
        return std::none_of(next->standbys.begin(), next->standbys.end(), [&](const NodeId& node) {
            return has_ready_copy(step.view, *next, node);
        });
    };
    if (is_known_elsewhere(step.view, group) &&
        std::any_of(group.volumes.begin(), group.volumes.end(), is_exposed)) {
        return;
    }
    group.phase = GroupPhase::Ended;
    step.put(group);
}

}  // namespace

Result<GroupRecord> new_group(const CopyStep& step, const VolumeId& volume) {
    const auto volumes = group_around(step.view, step.view.self, volume);
    if (!is_valid_group(volumes)) {
        return fail(Errc::TooLarge, "replicas tie " + to_string(volume) + " to more than " +
                                        std::to_string(kGroupVolumesMax) + " volumes");
    }
    const bool is_grouped = std::any_of(volumes.begin(), volumes.end(), [&](const VolumeId& id) {
        return step.ledger.group_with(id) != nullptr;
    });
    if (is_grouped || !step.is_published(volumes) || step.ledger.is_swapping(volumes)) {
        return fail(Errc::Conflict,
                    "the group of " + to_string(volume) + " is changing; try again");
    }
    return GroupRecord{.history = step.new_id(),
                       .volumes = step.own_records(volumes),
                       .options = standby_options(step.view, volumes),
                       .since = step.wall};
}

void form_wanted_group(CopyStep& step) {
    for (const auto& [id, record] : step.executor.volumes().all()) {
        const bool is_wanted = standby_options(step.view, {id}).copies != 0 ||
                               is_evacuated(step.view, step.view.self, id);
        if (!record.used || !is_wanted) continue;
        if (step.view.holder(id) != step.view.self || step.ledger.group_with(id) != nullptr)
            continue;
        if (const auto group = new_group(step, id)) return step.put(*group);
    }
}

void GroupHolder::advance(CopyStep& step) {
    std::erase_if(progress_,
                  [&](const auto& item) { return !step.ledger.groups().contains(item.first); });
    for (const GroupRecord* next : groups_by_priority(step)) {
        const GroupRecord& group = *next;
        const HistoryId history = group.history;
        if (!step.is_published(ids_of(group.volumes))) continue;
        if (SHOAL_MUTANT(ForgetMoveReason) && !progress_.contains(history)) {
            GroupRecord forgotten = group;
            forgotten.move.reason = MoveReason::Requested;
            progress_[history] = {};
            return step.put(forgotten);
        }
        Progress& progress = progress_[history];
        if (has_accepted_other_data(step, group)) {
            step.change.groups[history] = std::nullopt;  // The standbys keep their copies.
            return;
        }
        if (group.phase <= GroupPhase::Sealed) {
            advance_open(step, group, progress);
        } else if (group.phase == GroupPhase::Transferred) {
            advance_transferred(step, group);
        } else if (group.phase == GroupPhase::Replaced) {
            advance_replaced(step, group);
        } else if (progress.unneeded.has_held(!is_known_elsewhere(step.view, group), step.now,
                                              kEndedGroupStays)) {
            step.change.groups[history] = std::nullopt;
        }
        if (step.change.has_records()) return;
    }
}

void GroupHolder::advance_open(CopyStep& step, GroupRecord group, Progress& progress) {
    const View& view = step.view;
    const auto volumes = ids_of(group.volumes);
    const auto records = step.own_records(volumes);
    const auto has_same_version = [](const GroupVolume& a, const GroupVolume& b) {
        return confirmed_version(a.record) == confirmed_version(b.record);
    };
    if (is_behind_others(view, group) || !holds_all(view, view.self, ids_of(records))) {
        step.change.groups[group.history] = std::nullopt;  // The standbys keep their copies.
        return;
    }
    if (const auto obstacle = copying_obstacle(records); !obstacle.empty()) {
        Mover::abandon(step, group, obstacle);
        return step.put(group);
    }
    if (!std::equal(records.begin(), records.end(), group.volumes.begin(), group.volumes.end(),
                    has_same_version) ||
        !is_whole_group(view, view.self, volumes) ||
        progress.split.has_held(has_split(view, volumes), step.now, kRegroupAfter)) {
        Mover::abandon(step, group, "the volumes of the group have changed");
        group.phase = GroupPhase::Replaced;
        return step.put(group);
    }
    group.volumes = records;
    cancel_needless_move(step, group, progress);
    if (group.move.active) {
        progress.mover.advance(step, group, companions_of(step, group));
    } else {
        maintain(step, group, progress);
    }
    step.put(group);
}

void GroupHolder::maintain(CopyStep& step, GroupRecord& group, Progress& progress) {
    const View& view = step.view;
    const auto volumes = ids_of(group.volumes);
    const auto options = standby_options(view, volumes);
    const bool is_unwanted =
        options.copies == 0 &&
        !std::ranges::all_of(jobs_mounting(view, volumes), job::is_one_off, &job::Spec::name);
    if (progress.unwanted.has_held(is_unwanted, step.now, kRegroupAfter) || options.copies != 0) {
        group.options = options;
    }
    const bool is_on_trial = group.move.to == view.self &&
                             !progress.healthy.has_held(are_replicas_healthy(view, volumes),
                                                        step.now, kFormerHolderKeeps);
    choose_standbys(view, step.now, is_on_trial ? std::optional{group.move.from} : std::nullopt,
                    group);
    if (group.options.copies != 0) offer_round(step, group, progress);
    if (group.options.copies != 0 || wanted_move(view, view.self, group)) {
        begin_own_move(step, group, progress);
    } else if (group.standbys.empty()) {
        group.phase = GroupPhase::Ended;
    }
}

// The number rises only after a standby has reached it. A holder whose disk has gone back in time
// therefore cannot overtake its standbys unnoticed.
void GroupHolder::offer_round(const CopyStep& step, GroupRecord& group, Progress& progress) {
    const auto facts = step.view.facts.find(step.view.self);
    const bool shuts_down =
        facts != step.view.facts.end() && facts->second.availability.departure != Departure::None;
    const WallTime hook = last_hook_on(step.view, ids_of(group.volumes));
    for (const NodeId& node : group.standbys) {
        const CopyRecord* copy = copy_index(step.view).standby_at(node, group);
        if (copy == nullptr || copy->round < group.round || !step.view.is_present(node)) continue;
        const bool is_due = !progress.offered || step.now - *progress.offered >=
                                                     round_interval(group.options, copy->pause_ms);
        const bool follows_hook = progress.synced_hook < hook && hook <= step.wall;
        if (!is_due && !follows_hook && shuts_down == progress.synced_for_shutdown) continue;
        if (follows_hook) progress.synced_hook = hook;
        ++group.round;
        progress.offered = step.now;
        progress.synced_for_shutdown = shuts_down;
        return;
    }
}

}  // namespace shoal::placement
