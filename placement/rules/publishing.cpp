#include "placement/rules/publishing.h"

#include "node/base/mutant.h"
#include "placement/model/level.h"

#include <algorithm>

namespace shoal::placement {
namespace {

bool wants_to_share(const job::Spec& spec, bool cluster_can) {
    const auto publish = spec.container.publish;
    if (spec.container.process.host_network || publish == job::Publish::Host) return false;
    return publish != job::Publish::Usual || (cluster_can && !spec.global);
}

// Returns a port of the span that the promise shares, or 0.
std::uint16_t first_shared_port(const Promise& promise, const job::PortSpan& span) {
    for (const PortWish& wish : promise.spec.container.ports) {
        if (wish.shared && span_at(wish.host_port, wish).overlaps(span)) {
            return std::max(wish.host_port, span.first);
        }
    }
    return 0;
}

}  // namespace

bool can_share_ports(const View& view, Instant now) {
    bool any = false;
    for (const auto& [node, facts] : view.facts) {
        if (!facts.runtime || !is_counted_on(view, node, now)) continue;
        if (!facts.routes) return false;
        any = true;
    }
    return any;
}

void share_ports(job::Spec& spec, const job::Spec* before, bool cluster_can) {
    if (before != nullptr && before->global == spec.global && before->container == spec.container) {
        return;
    }
    const bool wanted = wants_to_share(spec, cluster_can);
    for (PortWish& wish : spec.container.ports) {
        wish.shared = wanted && wish.reach == PortReach::Published && names_host_port(wish) &&
                      wish.host_ip.empty() && !is_large_range(wish);
    }
}

bool any_shared(const std::vector<PortWish>& ports) {
    return std::any_of(ports.begin(), ports.end(),
                       [](const PortWish& wish) { return wish.shared; });
}

std::vector<std::uint16_t> published_ports(const Promise& promise) {
    std::vector<std::uint16_t> out;
    const auto& wishes = promise.spec.container.ports;
    for (std::size_t i = 0; i < std::min(wishes.size(), promise.host_ports.size()); ++i) {
        if (wishes[i].reach != PortReach::Published) continue;
        out.push_back(wishes[i].shared ? wishes[i].host_port : promise.host_ports[i]);
    }
    return out;
}

std::vector<std::uint16_t> published_port_counts(const Promise& promise) {
    std::vector<std::uint16_t> out;
    bool has_range = false;
    for (const PortWish& wish : promise.spec.container.ports) {
        if (wish.reach != PortReach::Published) continue;
        out.push_back(static_cast<std::uint16_t>(port_count(wish)));
        has_range = has_range || is_range(wish);
    }
    if (!has_range) out.clear();
    return out;
}

std::vector<ServedPort> served_ports(const Promise& promise) {
    std::vector<ServedPort> out;
    const bool has_siblings = !job::project_of(promise.slot.job).empty();
    const auto& wishes = promise.spec.container.ports;
    for (std::size_t i = 0; i < std::min(wishes.size(), promise.host_ports.size()); ++i) {
        if (!has_siblings && !wishes[i].shared && promise.spec.routes.empty()) continue;
        const auto host = promise.host_ports[i];
        if (host == 0 || !job::is_any_address(wishes[i].host_ip)) continue;
        out.push_back({{wishes[i].container_port, wishes[i].protocol},
                       host,
                       static_cast<std::uint16_t>(port_count(wishes[i]))});
    }
    return out;
}

// A port at one address of the host can look the same. Then the ledger refuses a replica beside
// this one, and it is replaced like any for which there is no room.
bool shares_port(const Claim& claim, std::uint16_t port) {
    return publishes(claim, port) && !claim.serves.empty() &&
           std::none_of(claim.serves.begin(), claim.serves.end(), [&](const ServedPort& served) {
               return served.host_port <= port && port < served.host_port + served.count;
           });
}

std::vector<Reason> shared_by_others(const Ledger& ledger, const std::string& job,
                                     const std::vector<PortWish>& ports) {
    std::vector<Reason> out;
    if (SHOAL_MUTANT(ShareWithAnyJob)) return out;
    for (const PortWish& wish : ports) {
        if (!wish.shared) continue;
        const auto span = span_at(wish.host_port, wish);
        for (const Promise* other : ledger.at_ports(span)) {
            const auto port = first_shared_port(*other, span);
            if (other->slot.job == job || port == 0) continue;
            out.push_back(
                {Filter::Port, port, 0,
                 "host port " + std::to_string(port) + " is taken by " + to_string(other->slot)});
            break;
        }
    }
    return out;
}

}  // namespace shoal::placement
