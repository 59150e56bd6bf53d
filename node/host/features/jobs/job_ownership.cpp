#include "node/host/features/jobs/job_ownership.h"

#include "node/access/ownership.h"
#include "node/api/endpoints/job_writes.h"
#include "node/api/image_name.h"
#include "node/base/ascii.h"
#include "node/host/core/volume_trash.h"
#include "node/images/records.h"
#include "node/job/docker_socket.h"
#include "node/job/pod.h"
#include "node/job/priority.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host::jobs {
namespace {

// The new owner of each volume. An empty one deletes the entry.
using OwnerChanges = std::map<std::string, std::string>;

// A deploy token could otherwise load its own "postgres:17" for the jobs of everybody else.
OperationResult<void> check_image_owner(const ClusterView& cluster, const job::Spec& spec,
                                        const std::string& name) {
    const auto image = api::parse_image_name(name);
    if (!image || !image->digest.empty()) return {};
    const auto record = images::named(cluster, image->name);
    if (!record || record->projects.empty()) return {};
    const auto& owners = record->projects;
    if (access::Grant{.projects = owners}.covers_job(spec.name)) return {};
    return reject(
        Errc::Conflict,
        "the image '" + image->name + "' was loaded with an access token for " +
            join(owners, ", ") + ", and the job is in none of these projects",
        "pull or load the image again, or use " + api::pinned(image->name, record->digest));
}

bool is_used_only_by(const placement::View& view, const std::string& volume,
                     const std::string& project) {
    const auto users = view.users.find(volume);
    return users != view.users.end() &&
           std::all_of(users->second.begin(), users->second.end(),
                       [&](const std::string& user) { return job::project_of(user) == project; });
}

// An entry stays for an hour, because the job that it was written for may wait for its image.
void add_obsolete_owners(const Member& member, OwnerChanges& changes) {
    constexpr std::int64_t kKeptMs = 3'600'000;
    const auto& cluster = member.cluster();
    const auto prefix = volume_owner_key("");
    const auto deleted = volumes_in_trash(cluster);
    const auto& entries = cluster.store().map().all();
    for (auto at = entries.lower_bound(prefix);
         at != entries.end() && at->first.starts_with(prefix); ++at) {
        const auto* version = cluster.store().find(at->first);
        if (version == nullptr || version->tombstone) continue;
        const auto volume = at->first.substr(prefix.size());
        if (std::ranges::count(deleted, volume, &job::VolumeId::name) != 0) continue;
        const bool is_old = version->wall.ms < member.clock().wall().ms - kKeptMs;
        if (is_old && access::is_unused_volume(cluster.view(), volume)) changes.try_emplace(volume);
    }
}

OwnerChanges owner_changes(const ClusterView& cluster, const Caller& caller,
                           const job::Spec& spec) {
    OwnerChanges out;
    const auto inventory = inventory_of(cluster);
    // The volumes of an administrator's job get no entry, and lose that of a deleted volume.
    const std::string project{caller.grant.is_admin() ? "" : job::project_of(spec.name)};
    for (const auto& mount : spec.container.mounts) {
        if (mount.kind != job::MountKind::Volume) continue;
        const auto owner = inventory.volume_owner(mount.source);
        if (owner == project || !job::is_volume_name(mount.source)) continue;
        if (access::is_unused_volume(inventory.view, mount.source) ||
            (owner.empty() && is_used_only_by(inventory.view, mount.source, project) &&
             access::may_write_volume(caller.grant, inventory, mount.source))) {
            out[mount.source] = project;
        }
    }
    return out;
}

}  // namespace

void adapt_to_token(const ClusterView& cluster, const Caller& caller, job::Spec& spec) {
    if (!caller.grant.is_admin()) {
        job::apply_priority_limit(spec, cluster.view().spec(spec.name), caller.grant.max_priority);
    }
    // A socket lists projects by name, so of those with a prefix it shows only the job's own.
    auto projects = caller.grant.projects;
    const std::string own{job::project_of(spec.name)};
    if (std::erase_if(projects, access::is_project_pattern) != 0 &&
        std::ranges::count(projects, own) == 0) {
        projects.push_back(own);
    }
    for (auto& mount : spec.container.mounts) {
        if (job::is_docker_socket(mount) && mount.source.empty())
            mount.source = join(projects, ",");
    }
}

OperationResult<void> allow_job(const ClusterView& cluster, const Caller& caller,
                                const job::Spec& spec) {
    auto allowed = allow(caller, api::kPutJob, spec.name, {.cluster = &cluster, .spec = &spec});
    return allowed ? check_image_owners(cluster, spec) : allowed;
}

OperationResult<void> check_image_owners(const ClusterView& cluster, const job::Spec& spec) {
    for (const auto& image : job::pod_images(spec.container)) {
        if (auto good = check_image_owner(cluster, spec, image); !good) return good;
    }
    return {};
}

void record_volume_owners(Member& member, const Caller& caller, const job::Spec& spec) {
    auto changes = owner_changes(member.cluster(), caller, spec);
    if (changes.empty()) return;
    // The search reads all entries, so it becomes rarer as the cluster grows.
    const auto interval = 1 + member.cluster().view().users.size() / 16;
    if (random_u64() % interval == 0) add_obsolete_owners(member, changes);
    for (const auto& [volume, project] : changes) {
        std::optional<Blob> body;
        if (!project.empty()) body = to_blob(project);
        member.write({.key = volume_owner_key(volume),
                      .body = std::move(body),
                      .submission = {random_u64(), random_u64()},
                      .wall = member.clock().wall()},
                     [](const store::WriteDone& /*written*/) {});
    }
}

}  // namespace shoal::host::jobs
