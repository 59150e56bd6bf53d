#include "placement/rules/copy_groups.h"

#include "placement/model/copy_records.h"
#include "placement/model/ledger.h"
#include "placement/rules/cordon.h"
#include "placement/rules/room/group_room.h"
#include "placement/rules/slots.h"

#include <algorithm>
#include <set>

namespace shoal::placement {
namespace {

// The indexes of the job's replicas that mount the volume.
std::set<std::uint32_t> indexes_mounting(const View& view, const job::Spec& spec,
                                         const VolumeId& id) {
    std::set<std::uint32_t> out;
    for (const Mount& mount : spec.container.mounts) {
        if (mount.kind != MountKind::Volume || mount.source != id.name) continue;
        if (mount.shared && id.index != 0) continue;
        out.insert(id.index);
        if (!mount.shared) continue;
        for (const WantedSlot& slot : slots_when_running(view, spec)) {
            out.insert(slot.index);
        }
    }
    return out;
}

bool has_used_volume(const View& view, const NodeId& node, const VolumeId& id) {
    return view.holder(id) == node && view.volumes.at(id).at(node).used;
}

void tighten(job::StandbyOptions& merged, const job::StandbyOptions& other) {
    const auto every = [](const job::StandbyOptions& options) {
        return options.every_ms == 0 ? job::kStandbyEveryDefaultMs : options.every_ms;
    };
    merged.copies = std::max(merged.copies, other.copies);
    if (every(other) < every(merged)) merged.every_ms = other.every_ms;
    merged.max_pause_ms = std::min(merged.max_pause_ms, other.max_pause_ms);
    merged.after_ms = std::max(merged.after_ms, other.after_ms);
    merged.max_loss_ms = std::min(merged.max_loss_ms, other.max_loss_ms);
    merged.unwitnessed = merged.unwitnessed && other.unwitnessed;
}

// A volume is copied unless a job excludes it and no job asks for it.
bool is_excluded_from_standby(const View& view, const VolumeId& id) {
    bool excluded = false;
    for (const job::Spec* spec : jobs_mounting(view, {id})) {
        const auto& names = spec->standby.exclude;
        const bool excludes = std::find(names.begin(), names.end(), id.name) != names.end();
        if (!excludes && spec->standby.copies != 0) return false;
        excluded = excluded || excludes;
    }
    return excluded;
}

bool is_within_directory(const std::string& path, const std::string& directory) {
    return (path + "/").starts_with(directory.ends_with('/') ? directory : directory + "/");
}

// A volume of some job that shares files with this one, because their host directories overlap.
std::optional<VolumeId> overlapping_volume(const View& view, const VolumeId& id) {
    const auto holder = view.holder(id);
    if (!holder) return std::nullopt;
    const std::string& path = view.volumes.at(id).at(*holder).path;
    if (path.empty()) return std::nullopt;
    for (const auto& [other, records] : view.volumes) {
        if (other == id || !view.users.contains(other.name) || view.holder(other) != holder)
            continue;
        const std::string& its = records.at(*holder).path;
        // A monitor that mounts the root directory must not tie every volume to its node.
        if (its.empty() || its == "/") continue;
        if (is_within_directory(path, its) || is_within_directory(its, path)) return other;
    }
    return std::nullopt;
}

}  // namespace

std::vector<VolumeId> group_around(const View& view, const NodeId& holder, const VolumeId& volume) {
    std::set<VolumeId> found{volume};
    std::vector<VolumeId> pending{volume};
    const auto add = [&](const std::vector<VolumeId>& volumes) {
        for (const VolumeId& id : volumes) {
            if (has_used_volume(view, holder, id) && found.insert(id).second) pending.push_back(id);
        }
    };
    while (!pending.empty()) {
        const VolumeId id = pending.back();
        pending.pop_back();
        for (const job::Spec* spec : jobs_mounting(view, {id})) {
            for (const std::uint32_t index : indexes_mounting(view, *spec, id)) {
                add(volumes_of(spec->container.mounts, index));
            }
        }
    }
    return {found.begin(), found.end()};
}

std::vector<const job::Spec*> jobs_mounting(const View& view,
                                            const std::vector<VolumeId>& volumes) {
    std::set<std::string> names;
    for (const VolumeId& id : volumes) {
        const auto users = view.users.find(id.name);
        if (users != view.users.end()) names.insert(users->second.begin(), users->second.end());
    }
    std::vector<const job::Spec*> out;
    for (const auto& name : names) {
        if (const job::Spec* spec = view.spec(name)) out.push_back(spec);
    }
    return out;
}

std::vector<GroupReplica> replicas_mounting(const View& view,
                                            const std::vector<VolumeId>& volumes) {
    std::vector<GroupReplica> out;
    for (const job::Spec* spec : jobs_mounting(view, volumes)) {
        std::set<std::uint32_t> indexes;
        for (const VolumeId& id : volumes) {
            indexes.merge(indexes_mounting(view, *spec, id));
        }
        for (const WantedSlot& slot : wanted_slots(view, *spec)) {
            if (indexes.contains(slot.index)) out.push_back({spec, slot.index});
        }
    }
    return out;
}

job::StandbyOptions standby_options(const View& view, const std::vector<VolumeId>& volumes) {
    job::StandbyOptions out;
    for (const job::Spec* spec : jobs_mounting(view, volumes)) {
        if (spec->standby.copies == 0) continue;
        if (out.copies == 0) out = spec->standby;
        tighten(out, spec->standby);
    }
    if (out.copies == 0) return out;
    out.exclude.clear();
    for (const VolumeId& id : volumes) {
        if (is_excluded_from_standby(view, id)) out.exclude.push_back(id.name);
    }
    return out.exclude.size() == volumes.size() ? job::StandbyOptions{} : out;
}

bool wants_takeover(const View& view, const std::vector<VolumeId>& volumes) {
    const auto jobs = jobs_mounting(view, volumes);
    return std::any_of(jobs.begin(), jobs.end(), [](const job::Spec* spec) {
        return spec->on_volume_loss == OnVolumeLoss::Standby;
    });
}

std::string unfit_for_group(const View& view, const NodeId& node,
                            const std::vector<VolumeId>& volumes) {
    const auto facts = view.facts.find(node);
    if (facts == view.facts.end() || view.has_left(node)) return "is not a member";
    if (!facts->second.runtime) return "runs no containers";
    for (const job::Spec* spec : jobs_mounting(view, volumes)) {
        if (spec->global) return "cannot take a volume of the global job " + spec->name;
        const auto reasons = unfit_by_facts(view, node, *spec);
        if (!reasons.empty()) return reasons.front().detail;
    }
    return {};
}

std::string obstacle_besides_room(const View& view, const NodeId& node,
                                  const std::vector<VolumeId>& volumes) {
    if (auto unfit = unfit_for_group(view, node, volumes); !unfit.empty()) return unfit;
    if (!view.is_present(node)) return "is not reachable";
    const NodeFacts& facts = view.facts.at(node);
    if (!facts.availability.is_open()) return closed_reason(facts);
    for (const VolumeId& id : volumes) {
        if (const auto other = overlapping_volume(view, id)) {
            return std::string{"would separate volumes whose host directories overlap: "}.append(
                show_volumes({id, *other}));
        }
    }
    return {};
}

std::string obstacle_for_group(const View& view, const NodeId& node,
                               const std::vector<VolumeId>& volumes, Headroom room) {
    if (auto other = obstacle_besides_room(view, node, volumes); !other.empty()) return other;
    Occupancy occupancy{view};
    return room_obstacle(occupancy, node, replicas_needing_room(view, volumes), room);
}

std::string room_obstacle(Occupancy& occupancy, const NodeId& node,
                          const std::vector<GroupReplica>& replicas, Headroom room) {
    std::vector<const job::Spec*> added;
    std::string obstacle;
    for (const GroupReplica& replica : replicas) {
        obstacle = occupancy.obstacle(node, *replica.spec, room);
        if (!obstacle.empty()) break;
        occupancy.add(node, replica.spec->name, reserved(*replica.spec));
        added.push_back(replica.spec);
    }
    for (const job::Spec* spec : added) {
        occupancy.remove(node, spec->name, reserved(*spec));
    }
    return obstacle;
}

}  // namespace shoal::placement
