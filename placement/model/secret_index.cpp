#include "placement/model/secret_index.h"

#include "node/base/mutant.h"
#include "node/job/route_rules.h"

#include <algorithm>
#include <utility>

namespace shoal::placement {

bool SecretIndex::see(const SecretChanged& changed) {
    if (!changed.scope) return scopes_.erase(changed.name) != 0;
    const SecretScope* known = find(changed.name);
    if (known != nullptr && *known == *changed.scope) return false;
    scopes_.insert_or_assign(changed.name, *changed.scope);
    return true;
}

void SecretIndex::see_job(const std::string& name, const std::optional<job::Spec>& spec) {
    if (const auto known = names_.find(name); known != names_.end()) {
        for (const auto& secret : known->second) {
            auto& jobs = users_[secret];
            jobs.erase(name);
            if (jobs.empty()) users_.erase(secret);
        }
        names_.erase(known);
    }
    if (!spec) return;
    auto mounts = spec->container.secrets;
    if (spec->before) {
        const auto& earlier = spec->before->container.secrets;
        mounts.insert(mounts.end(), earlier.begin(), earlier.end());
    }
    for (const auto& secret : job::route_secrets(*spec)) {
        mounts.push_back({.source = secret});
    }
    if (mounts.empty()) return;
    auto secrets = job::secret_names(mounts);
    for (const auto& secret : secrets) {
        users_[secret].insert(name);
    }
    names_.emplace(name, std::move(secrets));
}

void SecretIndex::see_member(const job::Spec& stored, const ResolvedMember& member) {
    job::Spec needs = member.wish.value_or(job::Spec{});
    auto& mounts = needs.container.secrets;
    if (const auto& other = member.alternative) {
        mounts.insert(mounts.end(), other->container.secrets.begin(),
                      other->container.secrets.end());
        needs.routes.insert(needs.routes.end(), other->routes.begin(), other->routes.end());
    }
    // `up` deletes unused secrets of routes, but a rollback needs those of a retired job.
    if (!member.wish) needs.routes = stored.routes;
    see_job(stored.name, needs);
}

std::set<std::string> SecretIndex::users(const std::string& secret) const {
    const auto found = users_.find(secret);
    return found == users_.end() ? std::set<std::string>{} : found->second;
}

std::vector<std::string> SecretIndex::obstacles(const std::string& job_name,
                                                const std::vector<std::string>& secrets,
                                                const NodeId& node) const {
    std::vector<std::string> out;
    if (SHOAL_MUTANT(BidWithoutSecret)) return out;
    for (const auto& secret : secrets) {
        auto why = secret_obstacle(secret, find(secret), job_name, node);
        if (!why.empty()) out.push_back(std::move(why));
    }
    return out;
}

bool SecretIndex::excludes(const job::Spec& spec, const NodeId& node) const {
    const auto& mounts = spec.container.secrets;
    return std::any_of(mounts.begin(), mounts.end(), [&](const job::SecretMount& mount) {
        const SecretScope* scope = find(mount.source);
        return scope != nullptr && !scope->allows_node(node);
    });
}

const SecretScope* SecretIndex::find(const std::string& secret) const {
    const auto found = scopes_.find(secret);
    return found == scopes_.end() ? nullptr : &found->second;
}

}  // namespace shoal::placement
