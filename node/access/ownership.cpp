#include "node/access/ownership.h"

#include "node/job/docker_socket.h"
#include "node/job/plain_name.h"
#include "node/job/pod.h"
#include "node/job/port_range.h"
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

bool project_exists(const placement::View& view, const std::string& project) {
    const auto prefix = project + "/";
    for (auto at = view.jobs.lower_bound(prefix);
         at != view.jobs.end() && at->first.starts_with(prefix); ++at) {
        if (at->second.spec) return true;
    }
    return false;
}

// Compose derives "blog_data" and "blog.data" from the project "blog", which may need them later.
bool has_foreign_prefix(const Grant& grant, const placement::View& view, const std::string& name) {
    for (auto end = name.find_last_of("_."); end != std::string::npos && end != 0;
         end = name.find_last_of("_.", end - 1)) {
        const auto project = name.substr(0, end);
        if (grant.covers_project(project)) return false;
        if (project_exists(view, project)) return true;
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

bool may_mount(const Grant& grant, const Inventory& inventory, const std::string& volume) {
    if (!is_unused_volume(inventory.view, volume)) return covers_volume(grant, inventory, volume);
    return !has_foreign_prefix(grant, inventory.view, volume);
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

tl::unexpected<Error> deny_shared_name(const Grant& grant, const std::string& kind,
                                       const std::string& name) {
    return deny(grant, "use the " + kind + " '" + name + "', which is outside its projects");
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
    const auto plain = job::plain_name_of(spec.name, spec.container.labels);
    if (view.plain_names.contains(plain) && !has_covered_user(grant, view.plain_names, plain)) {
        return deny_shared_name(grant, "service name", plain);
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

bool competes_for_port(const job::Spec* spec, const job::PortWish& port) {
    return spec != nullptr &&
           std::any_of(spec->container.ports.begin(), spec->container.ports.end(),
                       [&](const auto& own) { return job::want_same_host_port(own, port); });
}

// On its own node, a replica takes a port from the job that has published it for all nodes.
Result<void> check_published_ports(const Grant& grant, const placement::View& view,
                                   const job::Spec& spec) {
    const auto& ports = spec.container.ports;
    if (std::none_of(ports.begin(), ports.end(), job::names_host_port)) return {};
    const job::Spec* stored = view.spec(spec.name);
    for (const auto& [name, other] : view.jobs) {
        if (!other.spec || grant.covers_job(name)) continue;
        for (const auto& port : other.spec->container.ports) {
            if (!competes_for_port(&spec, port) || competes_for_port(stored, port)) continue;
            return deny_shared_name(grant, "host port", std::to_string(port.host_port));
        }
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
        std::string action = "use the secret '";
        action.append(secret).append("', which the project does not have; store one with ");
        return deny(grant,
                    action.append("'shoal secret put NAME --project ").append(project) + "'");
    }
    return {};
}

bool routes_host(const job::Spec* spec, const std::string& host) {
    return spec != nullptr && std::ranges::any_of(spec->routes, [&](const job::Route& route) {
               return route.host == host;
           });
}

// Pages of one host share its cookies, so a host stays with the projects that have it.
Result<void> check_route_host(const Grant& grant, const placement::View& view,
                              const job::Spec& spec, const std::string& host) {
    if (host.empty() || routes_host(view.spec(spec.name), host)) return {};
    if (host.starts_with('*')) return deny(grant, "add a route for the wildcard '" + host + "'");
    const auto wildcard = "*." + host.substr(host.find('.') + 1);
    for (const auto& name : view.routed) {
        if (grant.covers_job(name)) continue;
        if (routes_host(view.spec(name), host) || routes_host(view.spec(name), wildcard)) {
            return deny_shared_name(grant, "host", host);
        }
    }
    return {};
}

Result<void> check_routes(const Grant& grant, const placement::View& view, const job::Spec& spec) {
    const job::Spec* stored = view.spec(spec.name);
    for (const job::Route& route : spec.routes) {
        if (auto good = check_route_host(grant, view, spec, route.host); !good) return good;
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
    if (checked) checked = check_host_access(grant, view, spec);
    if (checked) checked = check_mounted_secrets(grant, view, spec);
    if (checked) checked = check_awaited_jobs(grant, view, spec);
    if (checked) checked = check_published_ports(grant, view, spec);
    if (checked) checked = check_routes(grant, view, spec);
    if (!checked) return checked;
    for (const auto& mount : spec.container.mounts) {
        if (mount.kind == job::MountKind::Volume && !may_mount(grant, inventory, mount.source)) {
            return deny_shared_name(grant, "volume", mount.source);
        }
    }
    return check_naming(grant, view, spec);
}

bool is_unused_volume(const placement::View& view, const std::string& volume) {
    for (const auto& [key, copy] : placement::copy_index(view).copies()) {
        for (const auto& copied : copy.volumes) {
            if (copied.id.name == volume) return false;
        }
    }
    const auto exists = [](const placement::VolumeRecord& /*record*/) { return true; };
    return !view.users.contains(volume) && !any_volume_record(view, volume, exists);
}

bool is_host_directory(const placement::View& view, const std::string& volume) {
    return any_volume_record(
        view, volume, [](const placement::VolumeRecord& record) { return !record.path.empty(); });
}

bool covers_volume(const Grant& grant, const Inventory& inventory, const std::string& volume) {
    const auto is_of_covered_job = [&](const placement::VolumeRecord& record) {
        return grant.covers_job(record.job);
    };
    return grant.covers_project(inventory.volume_owner(volume)) ||
           has_covered_user(grant, inventory.view.users, volume) ||
           any_volume_record(inventory.view, volume, is_of_covered_job);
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
