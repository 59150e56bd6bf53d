#include "node/access/ownership.h"

#include "node/access/priority_limit.h"
#include "node/access/shared_names.h"
#include "node/job/docker_socket.h"
#include "node/job/one_off.h"
#include "node/job/pod.h"
#include "node/job/route_rules.h"
#include "node/job/shares.h"
#include "placement/model/copy_index.h"

#include <algorithm>
#include <map>
#include <set>
#include <string_view>

namespace shoal::access {
namespace {

using JobIndex = std::map<std::string, std::set<std::string>>;

bool has_covered_user(const Grant& grant, const JobIndex& index, const std::string& name) {
    const auto users = index.find(name);
    return users != index.end() &&
           std::any_of(users->second.begin(), users->second.end(),
                       [&](const std::string& user) { return grant.covers_job(user); });
}

template <class Predicate>
bool any_volume_record(const placement::View& view, const std::string& volume,
                       const Predicate& predicate) {
    for (auto at = view.volumes.lower_bound(job::VolumeId{volume, 0});
         at != view.volumes.end() && at->first.name == volume; ++at) {
        for (const auto& held : at->second) {
            if (predicate(held.second)) return true;
        }
    }
    return false;
}

// Returns an empty string if the container stays isolated from its host.
std::string host_access_of(const placement::View& view, const job::Template& container) {
    const auto reach = job::reach_of(container);
    if (!reach.empty()) return reach.front();
    const auto& profile = container.process.apparmor;
    if (!profile.empty()) return "the AppArmor profile " + profile;
    for (const job::PodContainer& other : container.containers) {
        const auto& own = other.process.apparmor;
        if (!own.empty()) return "the AppArmor profile " + own;
    }
    const auto bind = job::forbidden_bind(container.mounts, {});
    if (!bind.empty()) return "the host directory " + bind;
    for (const auto& mount : container.mounts) {
        if (job::is_share(mount)) return "the share " + job::share_location(mount);
        if (mount.kind == job::MountKind::Volume && is_host_directory(view, mount.source)) {
            return "the host directory of the volume " + mount.source;
        }
    }
    return {};
}

bool sees_other_projects(const Grant& grant, const job::Template& container) {
    const auto is_covered = [&](const std::string& one) { return grant.covers_project(one); };
    return std::ranges::any_of(container.mounts, [&](const job::Mount& mount) {
        return job::is_docker_socket(mount) &&
               (mount.source.empty() ||
                !std::ranges::all_of(job::visible_projects(mount), is_covered));
    });
}

// Whether the volume has been removed, and all its remaining copies come from the caller's jobs.
bool owns_remaining_copies(const Grant& grant, const placement::View& view,
                           const std::string& volume) {
    const auto exists = [](const placement::VolumeRecord& /*record*/) { return true; };
    if (view.users.contains(volume) || any_volume_record(view, volume, exists)) return false;
    bool has_copy = false;
    for (const auto& [key, copy] : placement::copy_index(view).copies()) {
        for (const auto& copied : copy.volumes) {
            if (copied.id.name != volume) continue;
            if (!grant.covers_job(copied.record.job)) return false;
            has_copy = true;
        }
    }
    return has_copy;
}

bool owns_volume(const Grant& grant, const Inventory& inventory, const std::string& volume) {
    const auto is_of_covered_job = [&](const placement::VolumeRecord& record) {
        return grant.covers_job(record.job);
    };
    return grant.covers_project(inventory.volume_owner(volume)) ||
           any_volume_record(inventory.view, volume, is_of_covered_job) ||
           owns_remaining_copies(grant, inventory.view, volume);
}

bool writes_to_volume(const job::Spec& spec, const std::string& volume) {
    return std::ranges::any_of(spec.container.mounts, [&](const job::Mount& mount) {
        return mount.kind == job::MountKind::Volume && mount.source == volume && !mount.read_only;
    });
}

Result<void> check_volume_mount(const Grant& grant, const Inventory& inventory,
                                const job::Spec& spec, const job::Mount& mount) {
    const auto& volume = mount.source;
    // Whoever mounts a deleted volume's name can restore its data. An implied name follows from the
    // job's.
    const bool is_own_name =
        mount.implied ||
        (inventory.volume_owner(volume).empty() &&
         grant.covers_project(project_in_prefix(grant, inventory.view, volume, "_")));
    const bool is_new = is_unused_volume(inventory.view, volume) &&
                        (is_own_name || !inventory.is_in_trash || !inventory.is_in_trash(volume));
    if (is_new ? has_foreign_prefix(grant, inventory.view, volume)
               : !covers_volume(grant, inventory, volume)) {
        return deny_shared_name(grant, "volume", volume);
    }
    // One job's setting lets an older standby replace the volume for all jobs.
    const auto takes_over = [&](const job::Spec* one) {
        return one != nullptr && one->on_volume_loss == job::OnVolumeLoss::Standby &&
               std::ranges::count(one->container.mounts, volume, &job::Mount::source) > 0;
    };
    const bool adds_takeover = takes_over(&spec) && !takes_over(inventory.view.spec(spec.name));
    if (mount.read_only && !adds_takeover) return {};
    if (is_new || may_write_volume(grant, inventory, volume)) return {};
    return deny(grant, std::string{mount.read_only ? "let a standby replace" : "write to"} +
                           " the volume '" + volume + "', which is shared with it read-only");
}

bool may_join(const Grant& grant, const placement::View& view, const std::string& network) {
    constexpr std::string_view kWholeProject = "_default";
    if (has_covered_user(grant, view.networks, network)) return true;
    if (network.ends_with(kWholeProject)) {
        return grant.covers_project(network.substr(0, network.size() - kWholeProject.size()));
    }
    return !view.networks.contains(network) && !has_foreign_prefix(grant, view, network);
}

bool has_link_to(const job::Spec* spec, const std::string& target) {
    return spec != nullptr && std::any_of(spec->naming.links.begin(), spec->naming.links.end(),
                                          [&](const auto& link) { return link.second == target; });
}

Result<void> check_naming(const Grant& grant, const placement::View& view, const job::Spec& spec) {
    for (const auto& network : spec.naming.networks) {
        if (!may_join(grant, view, network)) return deny_shared_name(grant, "network", network);
    }
    for (const auto& link : spec.naming.links) {
        if (grant.covers_job(link.second) || has_link_to(view.spec(spec.name), link.second)) {
            continue;
        }
        return deny_shared_name(grant, "linked job", link.second);
    }
    return {};
}

bool waits_for_job(const job::Spec* spec, const job::After& wanted) {
    return spec != nullptr &&
           std::any_of(spec->after.begin(), spec->after.end(), [&](const job::After& after) {
               return after.job == wanted.job && after.condition == wanted.condition;
           });
}

// A run of a job starts a run of each job that it waits for.
Result<void> check_awaited_jobs(const Grant& grant, const placement::View& view,
                                const job::Spec& spec) {
    for (const auto& after : spec.after) {
        if (grant.covers_job(after.job) || waits_for_job(view.spec(spec.name), after)) continue;
        return deny(grant, "wait for the job '" + after.job + "', which is outside its projects");
    }
    return {};
}

// A missing secret counts as one without a project, because it may be stored as such later. Only
// an administrator can be the first to give one to a project.
bool may_mount_secret(const placement::View& view, const std::string& secret,
                      std::string_view project) {
    const auto found = view.secrets.all().find(secret);
    if (found != view.secrets.all().end() && !found->second.project.empty()) {
        return found->second.project == project;
    }
    const auto users = view.secrets.users(secret);
    return std::any_of(users.begin(), users.end(),
                       [&](const std::string& user) { return job::project_of(user) == project; });
}

Result<void> check_mounted_secrets(const Grant& grant, const placement::View& view,
                                   const job::Spec& spec) {
    const std::string project{job::project_of(spec.name)};
    auto secrets = job::route_secrets(spec);
    for (const auto& mount : spec.container.secrets) {
        secrets.insert(mount.source);
    }
    for (const auto& secret : secrets) {
        if (may_mount_secret(view, secret, project)) continue;
        // Nodes withhold such a secret from the job, which can still be changed and stopped.
        if (view.secrets.users(secret).contains(spec.name)) continue;
        std::string action = "use the secret '";
        action.append(secret).append("', which the project does not have; store one with ");
        return deny(grant,
                    action.append("'shoal secret put NAME --project ").append(project) + "'");
    }
    return {};
}

Result<void> check_routes(const Grant& grant, const placement::View& view, const job::Spec& spec) {
    const job::Spec* stored = view.spec(spec.name);
    for (const job::Route& route : spec.routes) {
        const auto& asked = route.auth.forward_job;
        const auto asks_it = [&](const job::Route& old) { return old.auth.forward_job == asked; };
        if (asked.empty() || grant.covers_job(asked)) continue;
        if (stored != nullptr && std::ranges::any_of(stored->routes, asks_it)) continue;
        return deny_shared_name(grant, "authentication service", asked);
    }
    return {};
}

}  // namespace

Result<void> check_host_access(const Grant& grant, const placement::View& view,
                               const job::Spec& spec) {
    if (grant.is_admin()) return {};
    if (sees_other_projects(grant, spec.container) ||
        (spec.before && sees_other_projects(grant, spec.before->container))) {
        return deny(grant, "manage the job '" + spec.name +
                               "', whose Docker socket shows jobs outside its projects");
    }
    auto found = host_access_of(view, spec.container);
    if (found.empty() && spec.before) found = host_access_of(view, spec.before->container);
    if (found.empty()) return {};
    return deny(grant,
                "manage the job '" + spec.name + "', which has access to the host: " + found);
}

Result<void> check_job_name(const Grant& grant, const placement::View& view,
                            const std::string& name) {
    if (grant.is_admin()) return {};
    if (grant.role != Role::Deploy) {
        return deny(grant, "change jobs, enter them, or read their logs, variables and commands");
    }
    if (!grant.covers_job(name)) {
        auto action = "manage the job '" + name + "', which is outside its projects";
        if (name.find('/') == std::string::npos) action += "; name a job as PROJECT/NAME";
        return deny(grant, action);
    }
    const job::Spec* written = view.wish(name);
    return written == nullptr ? Result<void>{} : check_host_access(grant, view, *written);
}

Result<void> check_job(const Grant& grant, const Inventory& inventory, const job::Spec& spec) {
    if (grant.is_admin()) return {};
    const auto& view = inventory.view;
    auto checked = check_job_name(grant, view, spec.name);
    if (checked && job::is_hook(spec)) {
        checked = check_job_name(grant, view, job::service_of_hook(spec));
    }
    if (checked && job::is_one_off(spec.name)) {  // It has the network access of its service.
        checked = check_job_name(grant, view, job::service_of_one_off(spec.name));
    }
    if (checked) checked = check_host_access(grant, view, spec);
    if (checked) checked = check_mounted_secrets(grant, view, spec);
    if (checked) checked = check_awaited_jobs(grant, view, spec);
    if (checked) checked = check_served_names(grant, view, spec);
    if (checked) checked = check_routes(grant, view, spec);
    if (!checked) return checked;
    for (const auto& mount : spec.container.mounts) {
        if (mount.kind != job::MountKind::Volume) continue;
        if (auto good = check_volume_mount(grant, inventory, spec, mount); !good) return good;
    }
    checked = check_naming(grant, view, spec);
    return checked ? check_priority(grant, view, spec) : checked;
}

bool is_unused_volume(const placement::View& view, const std::string& volume) {
    if (view.users.contains(volume)) return false;
    for (const auto& [key, copy] : placement::copy_index(view).copies()) {
        for (const auto& copied : copy.volumes) {
            if (copied.id.name == volume) return false;
        }
    }
    const auto exists = [](const placement::VolumeRecord& /*record*/) { return true; };
    return !any_volume_record(view, volume, exists);
}

bool is_host_directory(const placement::View& view, const std::string& volume) {
    return any_volume_record(
        view, volume, [](const placement::VolumeRecord& record) { return !record.path.empty(); });
}

bool covers_volume(const Grant& grant, const Inventory& inventory, const std::string& volume) {
    return owns_volume(grant, inventory, volume) ||
           has_covered_user(grant, inventory.view.users, volume);
}

bool may_write_volume(const Grant& grant, const Inventory& inventory, const std::string& volume) {
    if (owns_volume(grant, inventory, volume)) return true;
    const auto& view = inventory.view;
    if (!has_covered_user(grant, view.users, volume)) return false;
    const auto writes = [&](const std::string& user) {
        return grant.covers_job(user) && writes_to_volume(*view.spec(user), volume);
    };
    // The volumes that an administrator has deployed for a project have no recorded owner.
    return std::ranges::any_of(view.users.at(volume), writes) ||
           (inventory.volume_owner(volume).empty() &&
            grant.covers_project(project_in_prefix(grant, view, volume, "_.")));
}

Result<void> check_image_change(const Grant& grant, const ImageUse& image) {
    if (grant.is_admin()) return {};
    const auto is_own_project = [&](const std::string& one) { return grant.covers_project(one); };
    const auto is_own_job = [&](const std::string& one) { return grant.covers_job(one); };
    // An image that an administrator has loaded belongs to the projects that run it.
    const bool is_own =
        image.projects.empty()
            ? !image.from_registry && !image.jobs.empty() &&
                  std::all_of(image.jobs.begin(), image.jobs.end(), is_own_job)
            : std::all_of(image.projects.begin(), image.projects.end(), is_own_project);
    if (is_own && grant.role == Role::Deploy) return {};
    return deny(grant, "change the image name '" + image.name + "', which is outside its projects");
}

}  // namespace shoal::access
