// Moves several groups of a project together, so that their replicas are down at the same time.
#include "placement/copies/holder.h"
#include "placement/model/image_group.h"
#include "placement/rules/copy_queries.h"
#include "placement/rules/moves/wanted_moves.h"

#include <algorithm>

namespace shoal::placement {
namespace {

// The replicas of one job stand in for each other, so they must not stop together. The same holds
// for numbered members of an image group.
bool shares_job(const View& view, const GroupRecord& group,
                const std::vector<GroupRecord>& others) {
    const auto jobs = jobs_mounting(view, ids_of(group.volumes));
    const auto stands_in = [&](const job::Spec* a, const job::Spec* b) {
        return a == b ||
               (image_group_of(view, a->name).contains(b->name) && !role_in_group(a->name).empty());
    };
    return std::ranges::any_of(others, [&](const GroupRecord& other) {
        return std::ranges::find_first_of(jobs, jobs_mounting(view, ids_of(other.volumes)),
                                          stands_in) != jobs.end();
    });
}

std::optional<GroupRecord> movable_group(const CopyStep& step, const VolumeId& id) {
    const View& view = step.view;
    if (view.holder(id) != view.self || !view.users.contains(id.name)) return std::nullopt;
    const GroupRecord* known = step.ledger.group_with(id);
    const auto group = known == nullptr ? new_group(step, id) : Result<GroupRecord>{*known};
    if (!group || group->move.active || has_split(view, ids_of(group->volumes)))
        return std::nullopt;
    return *group;
}

}  // namespace

void GroupHolder::begin_moves(CopyStep& step, GroupRecord& group, const NodeId& target,
                              const std::vector<VolumeId>& others, MoveReason reason) {
    const Mover::Batch batch{group.history, group.round + 1};
    progress_[group.history].mover.begin(step, group, target, batch, reason);
    if (others.empty()) return;
    std::vector<GroupRecord> moving{group};
    MoveTargets targets{step.view};
    targets.add(target, group);
    for (const VolumeId& id : others) {
        auto other = movable_group(step, id);
        if (!other || shares_job(step.view, *other, moving)) continue;
        const auto node = targets.choose(step.view.self, *other);
        if (!node) continue;
        progress_[other->history].mover.begin(step, *other, *node, batch, reason);
        step.put(*other);
        moving.push_back(std::move(*other));
    }
}

Companions GroupHolder::companions_of(const CopyStep& step, const GroupRecord& group) const {
    const Mover& own = progress_.at(group.history).mover;
    Companions out;
    for (const auto& [history, progress] : progress_) {
        if (history == group.history || !progress.mover.began_with(own)) continue;
        const GroupRecord& other = step.ledger.groups().at(history);
        if (!other.move.active || other.phase != GroupPhase::Open) continue;
        out.groups.push_back(other);
        out.have_caught_up = out.have_caught_up && progress.mover.has_caught_up();
    }
    return out;
}

}  // namespace shoal::placement
