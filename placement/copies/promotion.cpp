#include "placement/copies/promotion.h"

#include "node/base/mutant.h"
#include "placement/rules/copy_queries.h"
#include "placement/rules/volume_identity.h"

#include <algorithm>

namespace shoal::placement {
namespace {

// A move adds 1 to the version, so a takeover outranks the moves that it has not heard of.
constexpr std::uint64_t kTakeoverMargin = 1'000;

const VolumeRecord* holder_record(const View& view, const VolumeId& id) {
    const auto holder = view.holder(id);
    return holder ? &view.volumes.at(id).at(*holder) : nullptr;
}

// All volumes get the same version, so that one node wins the whole group in any conflict.
void promote_records(const CopyStep& step, std::vector<GroupVolume>& volumes, bool is_move) {
    std::uint64_t version = 0;
    for (const GroupVolume& volume : volumes) {
        version = std::max(version, confirmed_version(volume.record));
        const VolumeRecord* current = holder_record(step.view, volume.id);
        if (current != nullptr)
            version = std::max(version, std::min(confirmed_version(*current), kVersionMax));
    }
    const auto time = static_cast<std::uint64_t>(std::max<std::int64_t>(step.wall.ms, 0));
    const bool continues = is_move && !SHOAL_MUTANT(LateTransferWins);
    version = continues ? version + 1 : std::max(version + kTakeoverMargin, time);
    for (GroupVolume& volume : volumes) {
        volume.record.version = std::min(version, kVersionMax);
        volume.record.used = volume.record.promoted = true;
        if (is_move) continue;
        volume.record.since = step.wall;
        volume.record.ancestors.clear();
    }
}

// The ancestors that a volume has once the standby's copy of it is current.
std::vector<Ancestor> ancestors_after(const VolumeRecord& copied, WallTime as_of, bool automatic) {
    auto out = copied.ancestors;
    out.push_back({copied.since, as_of, automatic});
    if (out.size() > kAncestorsMax) out.erase(out.begin(), out.end() - kAncestorsMax);
    return out;
}

GroupRecord successor_of(GroupRecord group, const CopyRecord& copy) {
    std::erase(group.standbys, group.move.to);
    group.standbys.push_back(group.move.from);
    group.volumes = copy.volumes;
    group.phase = GroupPhase::Open;
    group.move.active = false;
    ++group.moves;
    return group;
}

}  // namespace

void begin_set_aside(CopyStep& step, const std::vector<VolumeId>& volumes,
                     const GroupRecord* moved) {
    CopyRecord copy{.id = step.new_id(),
                    .state = CopyState::SettingAside,
                    .volumes = step.own_records(volumes)};
    for (const auto& [history, group] : step.ledger.groups()) {
        // After a move, the standbys of a replaced group are still released in the usual way.
        const bool stays = group.phase == GroupPhase::Ended ||
                           (group.phase == GroupPhase::Replaced && moved != nullptr);
        if (!stays && overlaps(group.volumes, volumes)) {
            step.change.groups[history] = std::nullopt;
        }
    }
    if (copy.volumes.empty()) return;
    copy.linked =
        std::any_of(copy.volumes.begin(), copy.volumes.end(),
                    [](const GroupVolume& volume) { return !volume.record.path.empty(); });
    copy.as_of = moved == nullptr ? step.wall : moved->move.sealed;
    if (moved != nullptr) {
        copy.history = moved->history;
        copy.holder = moved->move.to;
        copy.round = copy.attempt = moved->round;
    }
    step.put(copy);
}

void finish_set_aside(CopyStep& step, CopyRecord copy) {
    for (const GroupVolume& volume : copy.volumes) {
        step.change.volumes[volume.id] = std::nullopt;
    }
    copy.state = CopyState::Standby;
    if (copy.history == 0) {
        copy.state = SHOAL_MUTANT(DeleteDiverged) ? CopyState::Deleting : CopyState::Kept;
        step.log(ids_of(copy.volumes),
                 "another copy is current, so the data on this node is kept as copy " +
                     show_copy_id(copy.id));
    }
    step.put(copy);
}

void begin_install(CopyStep& step, CopyRecord copy, const GroupRecord* moved, bool automatic) {
    begin_set_aside(step, ids_of(copy.volumes), nullptr);
    for (auto& [id, record] : copy.volumes) {
        if (!copy.linked) record.path.clear();
        forget_directory(record);
        const VolumeRecord* current = holder_record(step.view, id);
        // A standby's expiry is as recent as its data. That of another copy may be long past.
        if (copy.state != CopyState::Standby) record.expires = {};
        if (current == nullptr) continue;
        record.expires = current->expires;
        record.job = current->job;
        if (copy.state == CopyState::Standby) record.opened_by = current->opened_by;
    }
    const auto copied = copy.volumes;
    promote_records(step, copy.volumes, moved != nullptr);
    if (moved != nullptr) {
        copy.successor = successor_of(*moved, copy);
    } else if (copy.state == CopyState::Standby) {
        for (std::size_t i = 0; i < copied.size(); ++i) {
            copy.volumes[i].record.ancestors =
                ancestors_after(copied[i].record, copy.as_of, automatic);
        }
    }
    copy.state = CopyState::Installing;
    copy.takeover_obstacle.clear();
    step.put(copy);
}

void finish_install(CopyStep& step, const CopyRecord& copy) {
    for (const GroupVolume& volume : copy.volumes) {
        step.change.volumes[volume.id] = volume.record;
    }
    step.change.copies[copy.id] = std::nullopt;
    if (copy.successor) step.put(*copy.successor);
    const auto node = step.view.name_of(step.view.self);
    step.log(ids_of(copy.volumes), copy.successor ? "the move to " + node + " is complete"
                                                  : "the copy on " + node + " is now current");
}

void reclaim_transferred(CopyStep& step, const GroupRecord& group) {
    auto volumes = step.own_records(ids_of(group.volumes));
    promote_records(step, volumes, false);
    for (const GroupVolume& volume : volumes) {
        step.change.volumes[volume.id] = volume.record;
    }
    step.change.groups[group.history] = std::nullopt;
    step.log(ids_of(volumes), "this node's data is current again after an unfinished move");
}

void promote_stale(CopyStep& step, std::vector<GroupVolume> volumes) {
    promote_records(step, volumes, false);
    for (auto& [id, record] : volumes) {
        forget_directory(record);
        step.change.volumes[id] = record;
    }
    step.log(ids_of(volumes), "the stale copy on this node is now current");
}

bool is_outranked(const View& view, const VolumeId& volume) {
    const auto holder = view.holder(volume);
    if (!holder || *holder == view.self) return false;
    const auto& records = view.volumes.at(volume);
    const auto own = records.find(view.self);
    return own != records.end() && own->second.used && records.at(*holder).promoted;
}

void yield_outranked(CopyStep& step, const std::set<VolumeId>& volumes) {
    const View& view = step.view;
    std::map<std::pair<NodeId, std::uint64_t>, std::vector<VolumeId>> by_promotion;
    for (const VolumeId& id : volumes) {
        if (!is_outranked(view, id) || !step.is_published({id})) continue;
        const NodeId winner = *view.holder(id);
        // A directory that was only found may be the winner's own, under an earlier identity.
        const bool waits = view.is_present(winner)
                               ? is_swapping_at(view, winner, id)
                               : step.executor.volumes().find(id)->version == kVersionFound;
        if (waits || step.ledger.is_swapping({id})) continue;
        auto& together = by_promotion[{winner, holder_record(view, id)->version}];
        if (together.size() < kGroupVolumesMax) together.push_back(id);
    }
    if (!by_promotion.empty()) begin_set_aside(step, by_promotion.begin()->second, nullptr);
}

}  // namespace shoal::placement
