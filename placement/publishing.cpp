#include "placement/publishing.h"

#include "node/base/mutant.h"
#include "placement/level.h"

#include <algorithm>

namespace shoal::placement {
namespace {

bool wants_to_share(const job::Spec& spec, bool cluster_can) {
    const auto publish = spec.container.publish;
    if (spec.container.process.host_network || publish == job::Publish::Host) return false;
    return publish != job::Publish::Usual || (cluster_can && !spec.global);
}

}  // namespace

bool can_share_ports(const View& view, Instant now) {
    bool any = false;
    for (const auto& [node, facts] : view.facts) {
        if (!facts.runtime || !is_counted_on(view, node, now)) continue;
        if (!facts.routes) return false;
        any = true;
    }
    return any && common_level(view, now).level >= kOneNetworkLevel;
}

void share_ports(job::Spec& spec, const job::Spec* before, bool cluster_can) {
    if (before != nullptr && before->global == spec.global && before->container == spec.container) {
        return;
    }
    const bool wanted = wants_to_share(spec, cluster_can);
    for (PortWish& wish : spec.container.ports) {
        wish.shared = wanted && wish.reach == PortReach::Published && wish.host_port != 0 &&
                      wish.host_port_last == 0 && wish.host_ip.empty();
    }
}

bool any_shared(const std::vector<PortWish>& ports) {
    return std::any_of(ports.begin(), ports.end(),
                       [](const PortWish& wish) { return wish.shared; });
}

bool shares_port(const Promise& promise, std::uint16_t port, Protocol protocol) {
    const auto& wishes = promise.spec.container.ports;
    return std::any_of(wishes.begin(), wishes.end(), [&](const PortWish& wish) {
        return wish.shared && wish.host_port == port && wish.protocol == protocol;
    });
}

// A port at one address of the host can look the same. Then the ledger refuses a replica beside
// this one, and it is replaced like any for which there is no room.
bool shares_port(const Claim& claim, std::uint16_t port) {
    const auto& open = claim.host_ports;
    return std::find(open.begin(), open.end(), port) != open.end() && !claim.serves.empty() &&
           std::none_of(claim.serves.begin(), claim.serves.end(),
                        [&](const ServedPort& served) { return served.host_port == port; });
}

std::vector<Reason> shared_by_others(const Ledger& ledger, const std::string& job,
                                     const std::vector<PortWish>& ports) {
    std::vector<Reason> out;
    if (SHOAL_MUTANT(ShareWithAnyJob)) return out;
    for (const PortWish& wish : ports) {
        if (!wish.shared) continue;
        for (const Promise* other : ledger.at_port({wish.host_port, wish.protocol})) {
            if (other->slot.job == job || !shares_port(*other, wish.host_port, wish.protocol)) {
                continue;
            }
            out.push_back({Filter::Port, wish.host_port, 0,
                           "host port " + std::to_string(wish.host_port) + " is taken by " +
                               to_string(other->slot)});
            break;
        }
    }
    return out;
}

}  // namespace shoal::placement
