#include "placement/model/image_group.h"

#include "node/job/image_repository.h"
#include "node/job/one_off.h"

namespace shoal::placement {

std::string image_group_key(const job::Spec& spec) {
    const auto project = job::project_of(spec.name);
    const bool ends = job::is_batch(spec) || job::is_hook(spec) || job::has_trigger(spec) ||
                      job::is_one_off(spec.name);
    if (project.empty() || spec.global || ends) return {};
    const auto image = job::image_repository(spec.container.image);
    return std::string{project}.append(" ").append(image).append(" ");
}

const std::set<std::string>& image_group_of(const View& view, const std::string& job) {
    static const std::set<std::string> kNoMembers;
    const auto known = view.jobs.find(job);
    if (known == view.jobs.end() || known->second.image_group.empty()) return kNoMembers;
    return view.image_groups.at(known->second.image_group);
}

std::string role_in_group(const std::string& job) {
    auto role = job.substr(job::project_of(job).size());
    const auto digits = std::erase_if(role, [](char c) { return c >= '0' && c <= '9'; });
    return digits == 0 ? std::string{} : role;
}

bool takes_turns(const job::Spec& spec) {
    const auto holds_data = [](const Mount& mount) {
        return !mount.read_only &&
               (mount.kind == MountKind::Volume || mount.kind == MountKind::Bind ||
                mount.kind == MountKind::Share);
    };
    return spec.update.parallelism != 0 && std::ranges::any_of(spec.container.mounts, holds_data);
}

std::vector<const job::Spec*> turn_partners(const View& view, const job::Spec& spec) {
    std::vector<const job::Spec*> out;
    if (!takes_turns(spec)) return out;
    auto members = image_group_of(view, spec.name);
    // A release can change the repository, and the others may still have the previous one.
    const auto& previous = view.release(spec.name).fallback;
    const auto key = previous ? image_group_key(*previous) : "";
    if (!key.empty() && key != image_group_key(spec)) {
        const auto has_key = [&](const job::Spec* one) { return image_group_key(*one) == key; };
        for (const auto& name : view.jobs_of(job::project_of(spec.name))) {
            if (std::ranges::any_of(view.versions(name), has_key)) members.insert(name);
        }
    }
    for (const auto& name : members) {
        const job::Spec* other = view.spec(name);
        if (name != spec.name && other != nullptr && takes_turns(*other)) out.push_back(other);
    }
    return out;
}

void GroupCounts::add_group_of(const std::string& job) {
    const auto& members = image_group_of(view_, job);
    if (members.size() < 2 || !counted_.insert(*members.begin()).second) return;
    for (const auto& name : members) {
        if (view_.release(name).retires) continue;
        for (const auto& [slot, claims] : view_.claims_of_job(name)) {
            for (const auto& [owner, claim] : claims) {
                if (is_live(claim.state)) add(owner.first, name);
            }
        }
    }
}

void GroupCounts::add(const NodeId& node, const std::string& job, int replicas) {
    if (image_group_of(view_, job).size() < 2) return;
    const auto& key = view_.jobs.at(job).image_group;
    jobs_[{node, job}] += replicas;
    roles_[{node, key + role_in_group(job)}] += replicas;
    groups_[{node, key}] += replicas;
}

Crowding GroupCounts::crowding(const NodeId& node, const std::string& job) const {
    if (groups_.empty() || image_group_of(view_, job).size() < 2) return {};
    const auto count = [&](const Counts& counts, const std::string& key) {
        const auto found = counts.find({node, key});
        return found == counts.end() ? 0 : found->second;
    };
    const auto& key = view_.jobs.at(job).image_group;
    const int own = count(jobs_, job);
    return {count(roles_, key + role_in_group(job)) - own, count(groups_, key) - own};
}

}  // namespace shoal::placement
