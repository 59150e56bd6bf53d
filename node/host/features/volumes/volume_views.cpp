#include "node/host/features/volumes/volume_views.h"

#include "node/base/level.h"
#include "node/host/core/node_names.h"
#include "node/host/features/volumes/copy_views.h"
#include "placement/rules/copy_rules.h"
#include "placement/rules/slots.h"
#include "placement/rules/volume_identity.h"

#include <algorithm>
#include <map>
#include <utility>

namespace shoal::host {
namespace {

using job::VolumeId;
using placement::VolumeRecord;

void add_slots_mounting(const placement::View& view, const job::Spec& spec, const job::Mount& mount,
                        const VolumeId& id, std::vector<std::string>& out) {
    for (const auto& wanted : placement::slots_when_running(view, spec)) {
        if ((mount.shared ? 0 : wanted.index) != id.index) continue;
        auto slot = to_string(placement::SlotId{spec.name, wanted.index});
        if (out.empty() || out.back() != slot) out.push_back(std::move(slot));
    }
}

const char* volume_state(const ClusterView& cluster, const NodeId& node, const VolumeId& id) {
    if (is_volume_moving(cluster.view(), node, id)) return "moving";
    if (cluster.view().holder(id) == node) return "current";
    return may_be_holders_directory(cluster, node, id) ? "unconfirmed" : "stale";
}

std::string_view volume_condition(const placement::View& view, const NodeId& node,
                                  const VolumeId& id, const VolumeRecord& record) {
    const auto condition = to_string(record.condition);
    if (condition != to_string(placement::VolumeCondition::Sound)) return condition;
    if (node == view.self && view.unconfirmed_volumes.contains(id)) return "isolated";
    return record.rewound ? "rewound" : condition;
}

api::Volume view_volume(const ClusterView& cluster, const VolumeId& id, const NodeId& node,
                        const VolumeRecord& record) {
    const auto& view = cluster.view();
    const auto peer = view.peers.find(node);
    const auto standing = peer == view.peers.end() ? Standing::Alive : peer->second.standing;
    api::Volume out;
    out.name = to_string(id);
    out.volume = id.name;
    out.index = id.index;
    out.node = display_name(cluster, node);
    out.standing = to_string(standing);
    out.node_id = to_hex(node);
    out.state = volume_state(cluster, node, id);
    out.condition = volume_condition(view, node, id, record);
    out.holder = view.holder(id) == node;
    out.used = record.used;
    out.since = show_time(record.since);
    out.job = record.job;
    out.slots = slots_using(cluster, id);
    // The trash of 0.5.0 takes no named volumes.
    out.recoverable = placement::goes_to_trash(record) && !record.owner.is_zero() &&
                      (!record.job.empty() || !view.is_below(node, kLevel));
    if (const auto* owner = view.spec(record.job)) {
        for (const auto& mount : owner->container.mounts) {
            if (mount.implied && mount.source == id.name) out.target = mount.target;
        }
    }
    out.projects = record.projects;
    out.path = record.path;
    if (record.expires != WallTime{}) out.expires = show_time(record.expires);
    return out;
}

void add_volumes_without_holder(const Member& member, std::vector<api::Volume>& out) {
    const auto& view = member.cluster().view();
    std::map<VolumeId, VolumeRecord> found;
    for (const auto& [key, copy] : placement::copy_index(view).copies()) {
        if (view.has_left(key.second)) continue;
        for (const auto& [id, record] : copy.volumes) {
            if (view.volumes.contains(id)) continue;
            if (copy.state != placement::CopyState::Deleting && !has_copy(view, id)) continue;
            found[id] = {.used = true,
                         .since = record.since,
                         .job = record.job,
                         .projects = record.projects};
        }
    }
    for (const auto& [id, record] : found) {
        auto row = view_volume(member.cluster(), id, {}, record);
        row.node = row.node_id = row.standing = "";
        row.state = "copies-only";
        add_volume_copies(member, id, row);
        out.push_back(std::move(row));
    }
}

}  // namespace

std::vector<std::string> slots_using(const ClusterView& cluster, const VolumeId& id) {
    std::vector<std::string> out;
    const auto& view = cluster.view();
    for (const auto& [name, job] : view.jobs) {
        if (!job.spec) continue;
        for (const auto& mount : job.spec->container.mounts) {
            if (mount.kind != job::MountKind::Volume || mount.source != id.name) continue;
            add_slots_mounting(view, *job.spec, mount, id, out);
        }
    }
    return out;
}

bool is_volume_moving(const placement::View& view, const NodeId& node, const VolumeId& id) {
    const auto& index = placement::copy_index(view);
    const auto is_sending = [&](const auto& group) {
        return group.node == node &&
               (group->move.active || group->phase == placement::GroupPhase::Transferred);
    };
    const auto is_swapping = [&](const auto& copy) {
        return copy.node == node && (copy->state == placement::CopyState::SettingAside ||
                                     copy->state == placement::CopyState::Installing);
    };
    return (node == view.self && view.locked_volumes.contains(id)) ||
           std::ranges::any_of(index.groups_of(id), is_sending) ||
           std::ranges::any_of(index.copies_of(id), is_swapping);
}

bool may_be_holders_directory(const ClusterView& cluster, const NodeId& node, const VolumeId& id) {
    const auto& view = cluster.view();
    const auto holder = view.holder(id);
    if (!holder || *holder == node) return false;
    const auto& records = view.volumes.at(id);
    const auto own = records.find(node);
    if (own == records.end() || own->second.version != placement::kVersionFound) return false;
    // An earlier identity counts as alive for some seconds after it has stopped.
    return standing_of(cluster, *holder) != Standing::Alive ||
           view.name_of(*holder) == view.name_of(node);
}

std::vector<api::Volume> view_volumes(const Member& member, const volumes::Sizes& sizes) {
    const auto& cluster = member.cluster();
    std::vector<api::Volume> out;
    for (const auto& [id, nodes] : cluster.view().volumes) {
        for (const auto& [node, record] : nodes) {
            // A node that has left cannot withdraw its record. Only a holder's still matters.
            if (cluster.view().has_left(node) && cluster.view().holder(id) != node) continue;
            out.push_back(view_volume(cluster, id, node, record));
            if (cluster.view().holder(id) == node) add_volume_copies(member, id, out.back());
            // Only the node that has a volume knows its size.
            const auto size = sizes.find(id);
            if (node != cluster.self() || size == sizes.end()) continue;
            out.back().size = size->second.bytes;
            out.back().size_is_whole = size->second.whole;
        }
    }
    add_volumes_without_holder(member, out);
    return out;
}

}  // namespace shoal::host
