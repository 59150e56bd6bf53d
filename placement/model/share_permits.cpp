#include "placement/model/share_permits.h"

#include "node/job/shares.h"
#include "placement/model/view.h"

#include <algorithm>

namespace shoal::placement {
namespace {

std::string reach_of_share(const job::Mount& share) {
    return "share " + job::share_location(share);
}

bool names_share(const Permit* permit, const job::Mount& mount) {
    return permit != nullptr && job::is_share(mount) &&
           std::ranges::count(permit->reach, reach_of_share(mount)) != 0;
}

}  // namespace

bool is_restricted_share(const job::Mount& mount, const NodeFacts& facts) {
    return job::is_share(mount) &&
           std::ranges::count(facts.share_servers, job::share_server(mount)) == 0;
}

std::string share_obstacle(const View& view, const job::Spec& spec, const NodeId& node,
                           const NodeFacts& facts) {
    const auto& mounts = spec.container.mounts;
    const auto refused = std::ranges::find_if(mounts, [&](const job::Mount& mount) {
        return is_restricted_share(mount, facts) &&
               !names_share(view.permits.find(spec.name, node), mount);
    });
    if (refused == mounts.end()) return {};
    return "does not allow containers to mount " + job::share_location(*refused) +
           " (its agent needs --allow-mount " + job::share_server(*refused) + ")";
}

void permit_shares(const View& view, const job::Spec& spec, Permit& permit) {
    const auto add = [&](const job::Mount& share) {
        if (!names_share(&permit, share)) permit.reach.push_back(reach_of_share(share));
    };
    for (const job::Mount& mount : spec.container.mounts) {
        const auto restricts = [&](const auto& node) {
            return is_restricted_share(mount, node.second);
        };
        if (job::is_share(mount) && std::ranges::all_of(view.facts, restricts)) add(mount);
    }
    const job::Spec* written = view.wish(spec.name);
    if (written == nullptr || !written->before) return;
    for (const job::Mount& mount : written->before->container.mounts) {
        if (names_share(view.permits.find(spec.name, view.self), mount)) add(mount);
    }
}

}  // namespace shoal::placement
