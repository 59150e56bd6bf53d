#include "node/network/netlink/bridge.h"

#include "node/network/netlink/routes.h"
#include "node/network/netlink/sysctl.h"
#include "node/network/rules/names.h"

#include <algorithm>

namespace shoal::network {
namespace {

constexpr unsigned kUsualMtu = 1500;

using Words = std::vector<std::string>;

Result<Link> ensure_link(Netlink& kernel, const BridgePlan& plan, Words& changed) {
    auto found = find_link(kernel, plan.name);
    if (!found) return fail(found.error());
    const bool is_new = !*found;
    if (is_new) {
        const auto hardware = hardware_address(plan.subnet.gateway());
        if (auto made = make_bridge(kernel, plan.name, hardware); !made) return fail(made.error());
        changed.push_back("bridge " + plan.name + " was missing");
        found = find_link(kernel, plan.name);
        if (!found) return fail(found.error());
        if (!*found) return fail(Errc::NotFound, "bridge " + plan.name + " vanished");
    }
    const Link& link = **found;
    if (link.kind != "bridge") {
        return fail(Errc::Conflict, "link " + plan.name + " exists and is not a bridge");
    }
    if (link.mtu != plan.mtu) {
        if (auto set = set_mtu(kernel, link.index, plan.mtu); !set) return fail(set.error());
        if (!is_new) {
            changed.push_back("bridge " + plan.name + " had MTU " + std::to_string(link.mtu));
        }
    }
    return link;
}

Result<void> ensure_address(Netlink& kernel, const BridgePlan& plan, int index, Words& changed) {
    const Address wanted{index, plan.subnet.gateway(), plan.subnet.prefix};
    const auto all = addresses(kernel);
    if (!all) return fail(all.error());
    for (const Address& other : *all) {
        if (other.link != index || other == wanted) continue;
        if (auto removed = remove_address(kernel, other); !removed) return removed;
        changed.push_back("bridge " + plan.name + " had the address " + to_string(other.address));
    }
    if (std::ranges::find(*all, wanted) != all->end()) return {};
    changed.push_back("bridge " + plan.name + " lacked its address " + to_string(wanted.address));
    return add_address(kernel, wanted);
}

// A route for the addresses of services. Packets that no rule translates end up here and are
// refused; and programs that choose a subnet later see that this one is taken.
Result<void> ensure_route(Netlink& kernel, const BridgePlan& plan, int index, Words& changed) {
    const auto added = add_route(kernel, {plan.services, index});
    if (!added) return fail(added.error());
    // It goes with the link, the address or their being up, and then that is what is said.
    if (*added && changed.empty()) {
        changed.push_back("bridge " + plan.name + " lacked the route to " +
                          to_string(plan.services));
    }
    return {};
}

}  // namespace

Result<Words> ensure_switches(const std::string& link) {
    Words changed;
    const std::vector<Sysctl> switches{
        {"net/ipv4/conf/" + link + "/forwarding", "1"},
        // Lets 127.0.0.1:PORT of the host be translated; only here, and see rules.h.
        {"net/ipv4/conf/" + link + "/route_localnet", "1"},
        // Containers have no IPv6; the host shall have none towards them either.
        {"net/ipv6/conf/" + link + "/disable_ipv6", "1", true},
    };
    for (const Sysctl& wanted : switches) {
        const auto was = ensure_sysctl(wanted);
        if (!was) return fail(was.error());
        if (!was->empty()) changed.push_back(*was);
    }
    return changed;
}

Result<Words> ensure_bridge(Netlink& kernel, const BridgePlan& plan) {
    Words changed;
    const auto link = ensure_link(kernel, plan, changed);
    if (!link) return fail(link.error());
    if (auto has = ensure_address(kernel, plan, link->index, changed); !has) {
        return fail(has.error());
    }
    if (!link->up) {
        if (auto up = set_up(kernel, link->index); !up) return fail(up.error());
        changed.push_back("bridge " + plan.name + " was down");
    }
    if (auto has = ensure_route(kernel, plan, link->index, changed); !has) return fail(has.error());
    const auto switches = ensure_switches(plan.name);
    if (!switches) return fail(switches.error());
    changed.insert(changed.end(), switches->begin(), switches->end());
    return changed;
}

Result<unsigned> uplink_mtu(Netlink& kernel) {
    const auto all = routes(kernel);
    if (!all) return fail(all.error());
    const Route* best = nullptr;
    for (const Route& route : *all) {
        if (route.destination.prefix != 0 || route.link == 0) continue;
        if (best == nullptr || route.metric < best->metric) best = &route;
    }
    if (best == nullptr) return kUsualMtu;
    const auto there = links(kernel);
    if (!there) return fail(there.error());
    const auto found = std::ranges::find(*there, best->link, &Link::index);
    return found == there->end() || found->mtu == 0 ? kUsualMtu : found->mtu;
}

}  // namespace shoal::network
