#include "node/host/features/jobs/volume_remarks.h"

#include "node/host/core/node_names.h"
#include "node/host/core/volume_trash.h"
#include "placement/model/copy_index.h"
#include "placement/rules/copy_groups.h"
#include "placement/rules/copy_rules.h"
#include "placement/rules/hooks/hook_data.h"
#include "placement/rules/implied.h"
#include "placement/rules/pins.h"
#include "placement/rules/slots.h"
#include "placement/rules/volume_identity.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace shoal::host {
namespace {

// What to do about an absent node that holds a volume. If only its agent is down, its host is up
// and has the data, so forgetting the node is the wrong advice.
std::string advice_for_absent(const std::string& node, Standing standing, bool is_external) {
    if (standing == Standing::AgentDown) {
        return "its containers may still be running; start the agent on " + node;
    }
    return "if it is gone for good, 'shoal node forget --abandon-volumes " + node +
           (is_external ? "' lets you provide the volume on another node"
                        : "' lets it start elsewhere, with an empty one");
}

// Empty if no volume of the replica has a backup.
std::string backup_advice(const placement::View& view, const job::Spec& spec, std::uint32_t index) {
    for (const auto& id : job::volumes_of(spec.container.mounts, index)) {
        const auto* backup = placement::backup_of(view, id);
        if (backup == nullptr || backup->snapshot.empty()) continue;
        return "; to continue from the backup instead: shoal backup restore " + to_string(id);
    }
    return {};
}

bool is_external_in(const job::Spec& spec, const job::VolumeId& id) {
    return std::ranges::any_of(spec.container.mounts, [&](const job::Mount& mount) {
        return mount.external && mount.source == id.name;
    });
}

// Says what to do about a volume that no node holds and that no node may create by itself. The
// names of host directories are those of cli::folder_volume().
std::string missing_volume(const placement::View& view, const job::Spec& spec,
                           const job::VolumeId& id) {
    if (view.holder(id)) return placement::departed_holder_reason(view, spec, id);
    if (placement::has_copy(view, id)) return placement::copy_wait_reason(view, id);
    if (!is_external_in(spec, id)) return {};
    auto remedy = "to create it: shoal run --rm -v " + id.name + ":/data IMAGE true";
    const std::string folder =
        "it is a host directory, so put its data at the same path on a node and ";
    if (id.name.find("..-") != std::string::npos) {
        remedy = folder + "repeat 'shoal run' there, after 'shoal rm " + spec.name + "'";
    } else if (id.name.starts_with(spec.name.substr(0, spec.name.find('/')) + ".")) {
        remedy = folder + "run 'shoal up' there";
    }
    return fmt::format(
        "volume {}, which is external and which no node holds; {}; if it has a backup: shoal "
        "backup restore {}",
        to_string(id), remedy, id.name);
}

bool is_past_drain_deadline(const placement::View& view, const NodeId& node) {
    const auto facts = view.facts.find(node);
    return facts != view.facts.end() && view.is_present(node) &&
           facts->second.availability.evicting;
}

// Why this node cannot tell whether the volume's holder is lost; empty if it can, or need not.
std::string outsider_reason(const ClusterView& cluster, const job::Spec& spec,
                            const job::VolumeId& id) {
    const auto& view = cluster.view();
    const NodeId holder = *view.holder(id);
    if (view.is_present(holder)) return {};
    const bool is_earlier = placement::is_earlier_identity(view, holder, id);
    if (!is_earlier && placement::may_recreate(view, spec, id)) return {};
    const auto name = display_name(cluster, holder);
    if (cluster.trust().is_excluded()) {
        return fmt::format("{} holds volume {}; this node is not a member, and cannot reach it",
                           name, to_string(id));
    }
    if (!is_earlier) return {};
    return fmt::format(
        "{0} holds volume {1}, and this disk may be a clone of it; join that node, or continue "
        "with the data here: shoal node forget {0}",
        name, to_string(id));
}

// A run needs nothing that an earlier run has left in an anonymous volume.
bool is_scratch_of_runs(const placement::View& view, const placement::VolumeRecord& record) {
    const job::Spec* owner = view.spec(record.job);
    return owner != nullptr && placement::starts_afresh(*owner);
}

// Adds a sentence for each stale copy of the volume that is on a present node. A machine that
// has joined under a new ID reports its directory again, so a "stale" copy can be the only one.
void add_stale_copies(const ClusterView& cluster, const job::VolumeId& id, api::Warnings& out) {
    const auto& view = cluster.view();
    const auto holder = view.holder(id);
    if (!holder) return;
    for (const auto& copy : view.volumes.at(id)) {
        if (copy.first == *holder || !view.is_present(copy.first)) continue;
        if (is_scratch_of_runs(view, copy.second)) continue;
        if (!view.is_present(*holder)) {
            out.push_back({.kind = "stale-copy",
                           .text = fmt::format("volume {0} is held by {1}, which is absent; do not "
                                               "remove the copy on {2}, which "
                                               "is the only one if both are the same machine. If "
                                               "{1} will not return, 'shoal node "
                                               "forget {1}' releases the volume",
                                               to_string(id), display_name(cluster, *holder),
                                               display_name(cluster, copy.first)),
                           .volume = id.name});
            continue;
        }
        // After a move or a takeover, the node sets its directory aside by itself.
        if (copy.second.used && view.volumes.at(id).at(*holder).promoted) continue;
        out.push_back(
            {.kind = "stale-copy",
             .text = fmt::format("volume {0} has a current copy on {1} and a stale copy on {2}; "
                                 "save any data that you "
                                 "need from the stale copy, then run 'shoal volume rm {0} --node "
                                 "{2}'; to continue with "
                                 "it instead: shoal volume use {0} --node {2} --stale --force",
                                 to_string(id), display_name(cluster, *holder),
                                 display_name(cluster, copy.first)),
             .volume = id.name});
    }
}

// A standby that cannot take over has a warning of its own, with the same command.
void add_absent_holder(const ClusterView& cluster, const job::VolumeId& id, api::Warnings& out) {
    const auto& view = cluster.view();
    const auto holder = *view.holder(id);
    if (view.is_present(holder) || is_scratch_of_runs(view, view.volumes.at(id).at(holder))) return;
    const auto has_warning = [](const auto& copy) { return !copy->takeover_obstacle.empty(); };
    if (std::ranges::any_of(placement::usable_copies(view, id), has_warning)) return;
    for (const auto& [spec, index] : placement::replicas_mounting(view, {id})) {
        // The reason is about the replica's first volume, and stands for all of them.
        if (spec->global || job::volumes_of(spec->container.mounts, index).front() != id) continue;
        const auto reason = volume_away(cluster, spec->name, index);
        if (reason.empty()) continue;
        return out.push_back({.kind = "volume-absent",
                              .text = fmt::format("volume {}: {}", to_string(id), reason),
                              .volume = id.name});
    }
}

void add_missing_volumes(const placement::View& view, const job::Spec& spec, api::Warnings& out) {
    if (spec.container.mounts.empty()) return;
    std::set<job::VolumeId> ids;
    for (const auto& slot : placement::wanted_slots(view, spec)) {
        const auto of_replica = job::volumes_of(spec.container.mounts, slot.index);
        ids.insert(of_replica.begin(), of_replica.end());
    }
    for (const auto& id : ids) {
        const auto missing = missing_volume(view, spec, id);
        if (missing.empty()) continue;
        out.push_back({.kind = "volume-missing",
                       .text = spec.name + " waits for " + missing,
                       .job = spec.name});
    }
}

void add_outdated_hook(const placement::View& view, const job::Spec& spec, api::Warnings& out) {
    if (const auto replaced = placement::replaced_since_rollback(view, spec)) {
        return out.push_back(
            {.kind = "hook-outdated",
             .text = fmt::format("{} was rolled back, and the data of volume {} was then replaced, "
                                 "so it may lack the work of the hooks; to run them: shoal up, "
                                 "with the file of the version that you want",
                                 spec.name, to_string(*replaced)),
             .job = spec.name});
    }
    const auto [data, volume] = placement::judge_hook(view, spec);
    if (data < placement::HookData::Lost) return;
    out.push_back({.kind = "hook-outdated",
                   .text = fmt::format(
                       "{} is outdated: the data of volume {} was replaced after the hook had run; "
                       "to run the hooks again: shoal up",
                       spec.name, to_string(volume)),
                   .job = spec.name});
}

}  // namespace

bool has_shut_down(const ClusterView& cluster, const NodeId& node) {
    const auto facts = cluster.view().facts.find(node);
    return standing_of(cluster, node) == Standing::AgentDown &&
           facts != cluster.view().facts.end() && !facts->second.draining &&
           facts->second.availability.departure == placement::Departure::Finished;
}

std::string volume_away(const ClusterView& agent, const std::string& job, std::uint32_t index) {
    const auto& view = agent.view();
    const auto* spec = view.spec(job);
    if (spec == nullptr) return {};
    for (const auto& id : job::volumes_of(spec->container.mounts, index)) {
        const auto holder = view.holder(id);
        if (auto missing = missing_volume(view, *spec, id); !missing.empty()) {
            if (!holder && volumes_in_trash(agent).contains(id))
                missing += "; to get its deleted data back: shoal volume restore " + to_string(id);
            return "waiting for " + missing;
        }
        if (!holder) continue;
        const auto name = display_name(agent, *holder);
        if (!spec->global && is_past_drain_deadline(view, *holder)) {
            return fmt::format(
                "{0} is drained and holds volume {1}; to start the replica again: shoal node "
                "uncordon {0}",
                name, to_string(id));
        }
        if (auto reason = outsider_reason(agent, *spec, id); !reason.empty()) return reason;
        if (view.is_present(*holder)) continue;
        if (const auto reason = placement::copy_wait_reason(view, id); !reason.empty()) {
            const auto is_elsewhere = [&](const auto& copy) { return copy.node != *holder; };
            const bool has_other = std::ranges::any_of(usable_copies(view, id), is_elsewhere);
            return "waiting for " + reason + (has_other ? "" : backup_advice(view, *spec, index));
        }
        if (placement::may_recreate(view, *spec, id)) continue;
        if (has_shut_down(agent, *holder)) {
            return fmt::format("waiting for {}, which holds volume {} and has shut down", name,
                               to_string(id));
        }
        const auto standing = standing_of(agent, *holder);
        return fmt::format("waiting for {}, which holds volume {} and is {}; {}{}", name,
                           to_string(id), to_string(standing),
                           advice_for_absent(name, standing, is_external_in(*spec, id)),
                           backup_advice(view, *spec, index));
    }
    return {};
}

std::string update_obstacle(const placement::View& view, const job::Spec& spec,
                            std::uint32_t index) {
    const placement::CoordinatorConfig config{};
    return placement::Pins{view, config}.of(Instant{}, spec, index).waits;
}

std::string with_stale_copies(const ClusterView& cluster, const job::Spec& spec,
                              std::string remark) {
    std::set<job::VolumeId> ids;
    for (const auto& wanted : placement::slots_when_running(cluster.view(), spec)) {
        const auto of_replica = job::volumes_of(spec.container.mounts, wanted.index);
        ids.insert(of_replica.begin(), of_replica.end());
    }
    api::Warnings copies;
    for (const auto& id : ids) {
        add_stale_copies(cluster, id, copies);
    }
    for (const auto& warning : copies) {
        remark.append(remark.empty() ? "" : "; ").append(warning.text);
    }
    return remark;
}

api::Warnings volume_warnings(const ClusterView& cluster) {
    const auto& view = cluster.view();
    api::Warnings out;
    for (const auto& [id, copies] : view.volumes) {
        if (copies.size() > 1 && view.users.contains(id.name)) add_stale_copies(cluster, id, out);
        add_absent_holder(cluster, id, out);
    }
    for (const auto& [name, known] : view.jobs) {
        if (!known.spec) continue;
        add_missing_volumes(view, *known.spec, out);
        add_outdated_hook(view, *known.spec, out);
    }
    return out;
}

bool awaits_volumes(const placement::View& view, const job::Spec& spec, std::uint32_t index) {
    return std::ranges::any_of(
        job::volumes_of(spec.container.mounts, index),
        [&](const job::VolumeId& id) { return placement::is_volume_arriving(view, id); });
}

bool lacks_volumes(const placement::View& view, const job::Spec& spec, std::uint32_t index) {
    const auto is_missing = [&](const job::VolumeId& id) {
        return !view.holder(id) && !missing_volume(view, spec, id).empty();
    };
    const placement::CoordinatorConfig config{};
    return std::ranges::any_of(job::volumes_of(spec.container.mounts, index), is_missing) ||
           placement::Pins{view, config}.of(Instant{}, spec, index).is_split;
}

}  // namespace shoal::host
