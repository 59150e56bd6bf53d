#include "node/host/features/backups/restore_obstacles.h"

#include "node/host/core/volume_guard.h"
#include "node/host/features/backups/selection.h"
#include "node/job/route_rules.h"
#include "placement/model/copy_index.h"

#include <fmt/format.h>

#include <algorithm>

namespace shoal::host::backup {
namespace {

bool has_standby_copy(const placement::View& view, const VolumeId& id) {
    return std::ranges::any_of(placement::copy_index(view).copies_of(id), [&](const auto& copy) {
        return copy->state == placement::CopyState::Standby && !view.has_left(copy.node);
    });
}

bool has_other_owner(const ClusterView& cluster, const ClusterExport& state, const VolumeId& id) {
    const auto saved = state.entries.find(volume_owner_key(id.name));
    const auto present = inventory_of(cluster).volume_owner(id.name);
    if (present.empty() && !cluster.view().holder(id)) return false;
    if (saved != state.entries.end()) return present != to_text(saved->second.view());
    // A token that removes a job makes the job's own project the owner of its volumes.
    std::set<std::string> projects;
    for (const auto& spec : state.jobs) {
        if (mounts_volume(spec, id)) projects.emplace(job::project_of(spec.name));
    }
    return !present.empty() && projects != std::set{present};
}

}  // namespace

std::string saved_volume_obstacle(const ClusterView& cluster, const ClusterExport& state,
                                  const VolumeId& id) {
    const auto& view = cluster.view();
    const auto name = job::to_string(id);
    if (has_other_owner(cluster, state, id)) {
        return fmt::format(
            "the name of volume {0} has another owner now; shoal backup restore {0} --as NAME",
            name);
    }
    const auto holder = view.holder(id);
    if (!holder) {
        if (!has_standby_copy(view, id)) return {};
        return fmt::format(
            "volume {0} has a standby, which may be newer; shoal volume use {0}, or shoal "
            "backup restore {0}",
            name);
    }
    if (!view.is_present(*holder)) {
        return fmt::format(
            "volume {0} is on {1}, which is absent; start that node, or shoal node forget "
            "--abandon-volumes {1}",
            name, view.name_of(*holder));
    }
    const auto& record = view.volumes.at(id).at(*holder);
    if (record.condition != placement::VolumeCondition::Lost) return {};
    return fmt::format("volume {} is lost: {}", name, volume_decision(view, *holder, id, record));
}

std::string saved_secret_obstacle(const placement::View& view, const job::Spec& spec) {
    auto names = job::route_secrets(spec);
    for (const auto& mount : spec.container.secrets) {
        names.insert(mount.source);
    }
    for (const auto& name : names) {
        const auto present = view.secrets.all().find(name);
        if (present == view.secrets.all().end() || present->second.allows_job(spec.name)) continue;
        return fmt::format(
            "its secret {} now belongs to project {}; remove that secret, and repeat the command",
            name, present->second.project);
    }
    return {};
}

}  // namespace shoal::host::backup
