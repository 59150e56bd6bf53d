#include "node/host/features/volumes/copy_views.h"

#include "node/host/copies/copies.h"
#include "node/host/core/node_names.h"
#include "placement/rules/copy_groups.h"
#include "placement/rules/copy_rules.h"
#include "placement/rules/takeover.h"

#include <algorithm>
#include <array>

namespace shoal::host {
namespace {

using job::VolumeId;
using placement::CopyRecord;
using placement::CopyState;
using placement::GroupRecord;

constexpr std::array kGroupPhaseNames{"open", "sealed", "transferred", "replaced", "ended"};
constexpr std::array kStandbyHealthNames{"copying", "ready", "late"};
// A standby copy that its group lists gets the name of its health instead.
constexpr std::array kCopyStateNames{"detached", "kept", "setting-aside", "installing", "deleting"};

std::uint64_t record_age_s(const Member& member, WallTime time) {
    constexpr std::uint64_t kOldestMs = std::uint64_t{1} << 42U;
    const auto age = time_until(member.clock().wall(), time, kOldestMs);
    return static_cast<std::uint64_t>(age / std::chrono::seconds{1});
}

std::vector<std::string> view_group_volumes(const std::vector<placement::GroupVolume>& volumes) {
    std::vector<std::string> out;
    for (const auto& volume : volumes) {
        out.push_back(to_string(volume.id));
    }
    return out;
}

api::VolumeCopy view_copy(const Member& member, const VolumeId& id, const NodeId& node,
                          const CopyRecord& copy) {
    const auto& cluster = member.cluster();
    const bool usable = std::ranges::any_of(placement::usable_copies(cluster.view(), id),
                                            [&](const auto& one) { return one.record == &copy; });
    api::VolumeCopy out;
    out.id = copy.id == 0 ? "" : placement::show_copy_id(copy.id);
    out.node = display_name(cluster, node);
    out.node_id = to_hex(node);
    out.standing = to_string(standing_of(cluster, node));
    out.state = kCopyStateNames.at(static_cast<std::size_t>(copy.state));
    out.volumes = view_group_volumes(copy.volumes);
    out.usable = usable;
    out.round = copy.round;
    out.attempt = copy.attempt;
    out.pause_ms = copy.pause_ms;
    out.size = copy.size;
    out.error = copy.error;
    out.takeover_obstacle = copy.takeover_obstacle;
    if (copy.state == CopyState::Kept) out.origin = kept_copy_origin(copy);
    for (const auto& volume : copy.volumes) {
        if (copy.linked && !volume.record.path.empty()) {
            out.host_directories.push_back(volume.record.path);
        }
    }
    if (copy.as_of != WallTime{}) {
        out.since = show_time(copy.as_of);
        out.age_s = record_age_s(member, copy.as_of);
    }
    if (node == cluster.self() && copy.id != 0) {
        out.path = member.copies().path_of(copy.id, id);
    }
    return out;
}

std::vector<api::VolumeCopy>& list_for(CopyState state, api::Volume& volume) {
    if (state == CopyState::Standby) return volume.standbys;
    return state == CopyState::Kept ? volume.kept : volume.tasks;
}

void add_copy_lists(const Member& member, const VolumeId& id, const GroupRecord* group,
                    api::Volume& out) {
    const auto& index = placement::copy_index(member.cluster().view());
    auto others = index.copies_of(id);
    auto nodes = group == nullptr ? std::vector<NodeId>{} : group->standbys;
    if (group != nullptr && group->move.active && std::ranges::count(nodes, group->move.to) == 0) {
        nodes.push_back(group->move.to);
    }
    const CopyRecord not_begun{};
    for (const auto& node : nodes) {
        const auto* copy = index.standby_at(node, *group);
        const bool gets_rounds =
            group->options.copies != 0 || (group->move.active && group->move.to == node);
        if (!gets_rounds) continue;
        const auto health = placement::standby_health(*group, copy, member.clock().wall());
        out.standbys.push_back(view_copy(member, id, node, copy == nullptr ? not_begun : *copy));
        out.standbys.back().state = kStandbyHealthNames.at(static_cast<std::size_t>(health));
        std::erase_if(others, [&](const auto& other) { return other.record == copy; });
    }
    for (const auto& copy : others) {
        if (member.cluster().view().has_left(copy.node)) continue;
        list_for(copy->state, out).push_back(view_copy(member, id, copy.node, *copy.record));
    }
}

// Returns nothing for a replica that has run to its end.
std::optional<api::VolumeReplica> view_group_replica(const placement::View& view,
                                                     const NodeId& holder,
                                                     const placement::GroupReplica& replica) {
    const placement::SlotId slot{replica.spec->name, replica.index};
    api::VolumeReplica out;
    out.slot = to_string(slot);
    out.state = "pending";
    for (const auto& [owner, claim] : view.claims_at(slot)) {
        if (is_of(claim, *replica.spec) && is_over(claim, *replica.spec)) return std::nullopt;
        if (owner.first != holder) continue;
        out.state = std::string{to_string(claim.state)};
        out.detail = status_of(claim);
        out.restarts = claim.restarts;
        out.since = show_time(claim.since);
    }
    return out;
}

std::vector<api::VolumeReplica> view_group_replicas(const placement::View& view,
                                                    const NodeId& holder, const VolumeId& id) {
    std::vector<api::VolumeReplica> out;
    const auto volumes = placement::group_around(view, holder, id);
    for (const auto& replica : placement::replicas_mounting(view, volumes)) {
        auto one = view_group_replica(view, holder, replica);
        if (one) out.push_back(std::move(*one));
    }
    return out;
}

api::VolumeMove view_group_move(const ClusterView& cluster, const GroupRecord& group) {
    const auto& move = group.move;
    api::VolumeMove out;
    out.group = placement::show_copy_id(group.history);
    out.round = move.first_round;
    out.from = display_name(cluster, move.from);
    out.to = display_name(cluster, move.to);
    out.to_id = to_hex(move.to);
    out.to_standing = to_string(standing_of(cluster, move.to));
    out.active = move.active;
    out.error = move.error;
    out.cause = to_string(move.cause);
    if (move.sealed != WallTime{}) out.sealed = show_time(move.sealed);
    return out;
}

// The holder's record of the last move. A failed move may have ended that group.
const GroupRecord* last_moved_group(const placement::View& view, const NodeId& holder,
                                    const VolumeId& id) {
    const GroupRecord* out = nullptr;
    for (const auto& group : placement::copy_index(view).groups_of(id)) {
        if (group.node != holder || group->move.to == NodeId{}) continue;
        if (group->phase < placement::GroupPhase::Replaced) return group.record;
        if (out == nullptr || group->since > out->since) out = group.record;
    }
    return out;
}

api::VolumeBackup view_last_backup(const Member& member, const placement::BackupRecord& backup) {
    api::VolumeBackup out;
    out.id = backup.snapshot;
    out.error = backup.error;
    if (!backup.snapshot.empty()) out.age_s = record_age_s(member, backup.time);
    if (backup.tried != WallTime{}) out.tried_age_s = record_age_s(member, backup.tried);
    return out;
}

}  // namespace

std::string kept_copy_origin(const CopyRecord& copy) {
    if (copy.round != 0) return "standby";
    return copy.volumes.front().record.used ? "volume" : "found";
}

void add_volume_copies(const Member& member, const job::VolumeId& id, api::Volume& out) {
    const auto& view = member.cluster().view();
    const auto& index = placement::copy_index(view);
    const auto holder = view.holder(id);
    const auto* group = holder ? index.group_at(*holder, id) : nullptr;
    if (holder) out.replicas = view_group_replicas(view, *holder, id);
    add_copy_lists(member, id, group, out);
    if (group != nullptr) {
        out.group = {.id = placement::show_copy_id(group->history),
                     .volumes = view_group_volumes(group->volumes),
                     .excluded = group->options.exclude,
                     .copies = group->options.copies,
                     .phase = kGroupPhaseNames.at(static_cast<std::size_t>(group->phase)),
                     .round = group->round,
                     .shortage = group->shortage};
        if (const auto after = placement::holder_patience(view, *group))
            out.group.takeover_after_ms = *after / std::chrono::milliseconds{1};
    }
    if (const auto* moved = holder ? last_moved_group(view, *holder, id) : nullptr) {
        out.move = view_group_move(member.cluster(), *moved);
    }
    if (const auto* backup = placement::backup_of(view, id)) {
        out.backup = view_last_backup(member, *backup);
    }
}

}  // namespace shoal::host
