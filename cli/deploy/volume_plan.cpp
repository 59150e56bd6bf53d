#include "cli/deploy/volume_plan.h"

#include "cli/jobs/settling.h"
#include "cli/text/text.h"
#include "node/api/replicas.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>

namespace shoal::cli {
namespace {

enum class VolumeScope : std::uint8_t { Replica, Node, Shared };

using VolumeNodes = std::map<std::string, std::string>;  // "shop_data.0" -> the node that holds it

// The slots of global jobs, and so their volumes, have numbers above those of all replicas.
VolumeNodes nodes_of_volume(const std::vector<Volume>& volumes, const std::string& name,
                            bool of_global_job) {
    VolumeNodes out;
    for (const auto& volume : volumes) {
        if (volume.volume != name || !volume.holder) continue;
        if ((volume.index >= api::kReplicasMax) != of_global_job) continue;
        out[volume.name] = volume.node;
    }
    return out;
}

// Nothing if the job does not mount the volume.
std::optional<VolumeScope> scope_in(const Job& job, const std::string& name) {
    for (const auto& mount : volume_mounts(job)) {
        if (mount.source != name) continue;
        if (is_global(job)) return VolumeScope::Node;
        return mount.shared ? VolumeScope::Shared : VolumeScope::Replica;
    }
    return std::nullopt;
}

// How the volume has been used. If no replica mounts it, as after `down`, its numbers tell.
std::optional<VolumeScope> scope_before(const Step& step, const std::string& name,
                                        const std::vector<Volume>& volumes) {
    if (const auto scope = scope_in(step.there, name)) return scope;
    const bool is_mounted = std::ranges::any_of(volumes, [&](const Volume& volume) {
        return volume.volume == name && !volume.slots.empty();
    });
    if (is_mounted) return std::nullopt;
    for (const bool global : {is_global(step.job), !is_global(step.job)}) {
        if (nodes_of_volume(volumes, name, global).empty()) continue;
        return global ? VolumeScope::Node : VolumeScope::Replica;
    }
    return std::nullopt;
}

// "the data in shop_data.1 on b stays on disk and is no longer used"
std::string left_behind(const VolumeNodes& stored) {
    std::vector<std::string> places;
    for (const auto& [id, node] : stored) {
        places.push_back(fmt::format("{} on {}", id, node));
    }
    return fmt::format("the data {} stays on disk and is no longer used",
                       places.empty() ? "that it has now" : "in " + join(places, ", "));
}

// Empty if every replica keeps its data.
std::string change_of_scope(const Step& step, const std::string& name, VolumeScope before,
                            const std::vector<Volume>& volumes) {
    auto stored = nodes_of_volume(volumes, name, before == VolumeScope::Node);
    const auto after = scope_in(step.job, name);
    if (after == before) return {};
    if (after == VolumeScope::Node || before == VolumeScope::Node) {
        return fmt::format(
            "the service becomes {}, so its replicas mount other volumes, which are "
            "empty when new; {}",
            is_global(step.job) ? "global" : "replicated", left_behind(stored));
    }
    if (after == VolumeScope::Replica) {
        if (step.job.replicas < 2) return {};
        return fmt::format(
            "it is no longer shared, so only replica 0 keeps the data in {0}.0; "
            "each other replica mounts its own ({0}.1 and so on), which is empty or "
            "has the data from before it was shared",
            name);
    }
    stored.erase(name + ".0");
    if (stored.empty() && step.there.replicas < 2) return {};
    return fmt::format(
        "it becomes shared, since it is declared so, external, or named by several services, so "
        "all replicas mount {}.0 and run on its node; {}",
        name, left_behind(stored));
}

void add_held_replicas(const Step& step, const api::JobMount& mount,
                       const std::vector<ClusterNode>& nodes, const std::vector<Volume>& volumes,
                       std::vector<std::string>& out) {
    const auto& name = mount.source;
    const auto stored = nodes_of_volume(volumes, name, false);
    for (std::uint64_t index = 0; index < step.job.replicas; ++index) {
        const auto held = stored.find(fmt::format("{}.{}", name, mount.shared ? 0 : index));
        if (held == stored.end()) continue;
        const auto node = std::ranges::find(nodes, held->second, &api::Node::name);
        const auto unmet = node == nodes.end() ? std::string{} : unmet_constraint(step.job, *node);
        if (unmet.empty()) continue;
        out.push_back(fmt::format(
            "{0}.{1} stays on {2} because its volume {3} is there, although {2} does not satisfy "
            "'{4}'; it cannot be started or updated until the constraint allows {2} or the volume "
            "is moved with 'shoal volume mv'",
            step.name, index, held->second, held->first, unmet));
    }
}

}  // namespace

std::vector<api::JobMount> volume_mounts(const Job& job) {
    std::vector<api::JobMount> out;
    for (const auto& mount : job.mounts) {
        const bool is_known = std::ranges::any_of(
            out, [&](const api::JobMount& one) { return one.source == mount.source; });
        if (mount.type == "volume" && !is_known) out.push_back(mount);
    }
    return out;
}

std::vector<std::string> volume_changes(const std::vector<Step>& steps,
                                        const std::vector<Volume>& volumes) {
    std::vector<std::string> out;
    for (const auto& step : steps) {
        if (step.kind != Step::Kind::Create && step.kind != Step::Kind::Change) continue;
        for (const auto& mount : volume_mounts(step.job)) {
            const auto& name = mount.source;
            const auto before = scope_before(step, name, volumes);
            const auto text = before ? change_of_scope(step, name, *before, volumes) : "";
            if (!text.empty())
                out.push_back(fmt::format("{}: volume {}: {}", step.name, name, text));
        }
    }
    return out;
}

std::vector<std::string> replicas_held_by_volumes(const std::vector<Step>& steps,
                                                  const Neighbours& around,
                                                  const std::vector<Volume>& volumes) {
    std::vector<std::string> out;
    for (const auto& step : steps) {
        if (step.kind == Step::Kind::Remove || is_global(step.job)) continue;
        for (const auto& mount : volume_mounts(step.job)) {
            add_held_replicas(step, mount, around.nodes, volumes, out);
        }
    }
    return out;
}

std::vector<std::string> missing_external_volumes(const std::vector<Step>& steps,
                                                  const std::vector<Volume>& volumes) {
    std::set<std::string> external;
    std::set<std::string> available;
    for (const auto& volume : volumes) {
        if (volume.holder) available.insert(volume.volume);
    }
    for (const auto& step : steps) {
        if (step.kind == Step::Kind::Remove) continue;
        // `up` itself creates the volumes of host directories, which have this prefix.
        const auto prefix = step.name.substr(0, step.name.find('/')) + ".";
        for (const auto& mount : volume_mounts(step.job)) {
            const auto& name = mount.source;
            const bool must_exist = mount.external && !name.starts_with(prefix);
            (must_exist ? external : available).insert(name);
        }
    }
    std::vector<std::string> out;
    for (const auto& name : external) {
        if (available.contains(name)) continue;
        out.push_back(fmt::format(
            "the external volume {0} does not exist, so replicas that mount it cannot start; to "
            "create it: shoal run --rm -v {0}:/data IMAGE true",
            name));
    }
    return out;
}

}  // namespace shoal::cli
