#include "node/access/volume_data.h"

#include "node/access/shared_names.h"
#include "placement/model/copy_index.h"
#include "placement/rules/copy_groups.h"

#include <algorithm>

namespace shoal::access {
namespace {

bool controls_volume(const Grant& grant, const Inventory& inventory, const std::string& volume) {
    return is_team_volume(grant, inventory, volume) && !is_host_directory(inventory.view, volume);
}

bool controls_copy(const Grant& grant, const Inventory& inventory,
                   const placement::CopyRecord& copy) {
    return !copy.linked && std::ranges::all_of(copy.volumes, [&](const auto& volume) {
        // The standby of a removed volume blocks its name as a kept copy does.
        const bool is_kept =
            copy.state == placement::CopyState::Kept || !inventory.view.holder(volume.id);
        return is_kept && controls_volume(grant, inventory, volume.id.name);
    });
}

}  // namespace

// Replacing a volume restarts all its jobs, so a volume that projects share belongs to neither.
bool is_team_volume(const Grant& grant, const Inventory& inventory, const std::string& volume) {
    const auto& view = inventory.view;
    const auto owner = inventory.volume_owner(volume);
    const auto may_manage = [&](const job::Spec* spec) {
        return check_job_name(grant, view, spec->name).has_value();
    };
    const auto jobs = placement::jobs_mounting(view, {{volume, 0}});
    return grant.role == Role::Deploy && (owner.empty() || grant.covers_project(owner)) &&
           may_write_volume(grant, inventory, volume) && std::ranges::all_of(jobs, may_manage);
}

Result<void> check_copy(const Grant& grant, const Inventory& inventory, placement::CopyId id) {
    if (grant.is_admin()) return {};
    const auto& copies = placement::copy_index(inventory.view).copies();
    const auto copy = copies.find({id, inventory.view.self});
    if (copy != copies.end() && controls_copy(grant, inventory, copy->second)) return {};
    return deny(grant,
                "use or remove this copy, only the kept copies of its projects' own volumes; an "
                "administrator is needed");
}

Result<void> check_restore(const Grant& grant, const Inventory& inventory,
                           const std::string& source, const std::string& target) {
    if (grant.is_admin()) return {};
    if (!controls_volume(grant, inventory, source)) {
        return deny(grant, "restore the volume '" + source +
                               "', only its projects' own volumes; an administrator is needed");
    }
    if (controls_volume(grant, inventory, target) ||
        grant.covers_project(owner_of_restored(inventory, source, target))) {
        return {};
    }
    return deny(grant, "restore into the volume '" + target +
                           "'; name a new volume PROJECT_NAME, or ask an administrator");
}

std::vector<WallTime> own_lineages(const placement::View& view, const job::VolumeId& id) {
    std::vector<WallTime> out;
    if (const auto holder = view.holder(id)) {
        const auto& record = view.volumes.at(id).at(*holder);
        out.push_back(record.since);
        for (const auto& ancestor : record.ancestors) {
            out.push_back(ancestor.since);
        }
    }
    for (const auto& copy : placement::copy_index(view).copies_of(id)) {
        for (const auto& volume : copy->volumes) {
            if (volume.id == id && !copy->linked) out.push_back(volume.record.since);
        }
    }
    std::erase(out, WallTime{});
    return out;
}

std::string owner_of_restored(const Inventory& inventory, const std::string& source,
                              const std::string& target) {
    if (!is_unused_volume(inventory.view, target)) return {};
    if (inventory.is_in_trash && inventory.is_in_trash(target)) return {};
    for (auto end = target.find('_'); end != std::string::npos; end = target.find('_', end + 1)) {
        const Grant team{.role = Role::Deploy, .projects = {target.substr(0, end)}};
        if (controls_volume(team, inventory, source) &&
            !has_foreign_prefix(team, inventory.view, target)) {
            return team.projects.front();
        }
    }
    return {};
}

}  // namespace shoal::access
