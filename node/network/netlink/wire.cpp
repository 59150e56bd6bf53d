#include "node/network/netlink/wire.h"

#include "node/network/netlink/conntrack.h"
#include "node/network/netlink/files.h"
#include "node/network/netlink/namespaces.h"
#include "node/network/netlink/routes.h"
#include "node/network/rules/names.h"
#include "node/os/descriptor.h"

#include <algorithm>
#include <fcntl.h>

namespace shoal::network {
namespace {

Result<int> index_of(Netlink& kernel, const std::string& name) {
    const auto link = find_link(kernel, name);
    if (!link) return fail(link.error());
    if (!*link) return fail(Errc::NotFound, "link " + name + " vanished");
    return (*link)->index;
}

// A container that began on the bridge keeps the address it has, and loses its way past the
// gateway.
Result<void> set_own_address(Netlink& kernel, const Subnet& subnet, int link, Ipv4 address) {
    const auto has = addresses(kernel);
    if (!has) return fail(has.error());
    if (std::ranges::find(*has, Address{link, address, subnet.prefix}) == has->end()) {
        return add_address(kernel, {link, address, 32});
    }
    (void)remove_route(kernel, {subnet, link});  // It is gone from the second start on.
    return {};
}

Result<void> add_tunnel_routes(Netlink& kernel, const Wire& wire, Ipv4 gateway) {
    for (const Subnet& far : wire.tunnelled) {
        if (auto added = add_route_with_mtu(kernel, far, gateway, wire.tunnel_mtu); !added) {
            return added;
        }
    }
    return {};
}

Result<void> configure_inside(const Subnet& subnet, const Wire& wire) {
    auto kernel = Netlink::routing();
    if (!kernel) return fail(kernel.error());
    const auto link = index_of(*kernel, kInside);
    if (!link) return fail(link.error());
    const Ipv4 gateway = subnet.gateway();
    return set_up(*kernel, *link)
        .and_then([&] { return set_own_address(*kernel, subnet, *link, wire.address); })
        .and_then([&] { return set_neighbour(*kernel, *link, gateway, hardware_address(gateway)); })
        .and_then([&] {
            return add_route(*kernel, {{gateway, 32}, *link});
        })
        .and_then([&](bool /*is_new*/) { return add_default_route(*kernel, gateway); })
        .and_then([&] { return add_tunnel_routes(*kernel, wire, gateway); });
}

Route route_of(const BridgePlan& plan, const Wire& wire, int link) {
    return {{wire.address, 32}, link, 0, plan.subnet.gateway()};
}

// Until they have routes, what these containers send is dropped: so their flows rest meanwhile.
Result<void> leave_bridge(Netlink& kernel, const BridgePlan& plan, const std::vector<Wire>& wires,
                          const std::vector<Link>& there) {
    bool any = false;
    for (const Link& link : there) {
        if (link.master == 0 || std::ranges::count(wires, link.name, &Wire::link) == 0) continue;
        if (auto off = take_off_bridge(kernel, link.index); !off) return off;
        any = true;
    }
    return any ? untie_from_bridge(plan.subnet) : Result<void>{};
}

Result<std::string> repair_one(Netlink& kernel, const BridgePlan& plan, const Wire& wire,
                               const std::vector<Link>& there, const std::vector<Route>& ways) {
    const auto link = std::ranges::find(there, wire.link, &Link::name);
    const std::string subject = "the link of container " + wire.container;
    if (link == there.end()) {
        if (!is_namespace(wire.namespace_path)) {
            return fail(Errc::NotFound, "the namespace of container " + wire.container +
                                            " is gone; it needs a restart");
        }
        return connect(kernel, plan, wire).transform([&] { return subject + " was missing"; });
    }
    if (link->master != 0 || std::ranges::count(ways, route_of(plan, wire, link->index)) == 0) {
        return configure(kernel, plan, wire).transform([&] {
            return subject +
                   (link->master == 0 ? " had no route" : " was on a bridge, not on a route");
        });
    }
    return ensure_switches(wire.link).transform(
        [](const auto& were) { return were.empty() ? std::string{} : were.front(); });
}

}  // namespace

Result<void> connect(Netlink& kernel, const BridgePlan& plan, const Wire& wire) {
    const os::Descriptor inside{::open(wire.namespace_path.c_str(), O_RDONLY | O_CLOEXEC)};
    if (!inside.open()) return fail(system_error("opening " + wire.namespace_path, errno));
    const VethPlan veth{.name = wire.link,
                        .peer = kInside,
                        .peer_namespace = inside.get(),
                        .peer_hardware = hardware_address(wire.address),
                        .mtu = plan.mtu,
                        .hardware = hardware_address(plan.subnet.gateway())};
    if (auto made = make_veth(kernel, veth); !made) return made;
    return configure(kernel, plan, wire);
}

Result<void> configure(Netlink& kernel, const BridgePlan& plan, const Wire& wire) {
    const auto link = index_of(kernel, wire.link);
    if (!link) return fail(link.error());
    if (const auto set = ensure_switches(wire.link); !set) return fail(set.error());
    const auto inside = [&] { return configure_inside(plan.subnet, wire); };
    const auto peer = hardware_address(wire.address);
    return set_up_as(kernel, *link, hardware_address(plan.subnet.gateway()),
                     "shoal container " + wire.container)
        .and_then([&] { return set_neighbour(kernel, *link, wire.address, peer); })
        .and_then([&] { return add_route(kernel, route_of(plan, wire, *link)); })
        .and_then([&](bool /*is_new*/) { return run_inside(wire.namespace_path, inside); });
}

std::vector<Result<std::string>> repair(Netlink& kernel, const BridgePlan& plan,
                                        const std::vector<Wire>& wires) {
    if (wires.empty()) return {};
    const auto there = links(kernel);
    if (!there) return {fail(there.error())};
    const auto ways = routes(kernel);
    if (!ways) return {fail(ways.error())};
    std::vector<Result<std::string>> out;
    out.push_back(
        leave_bridge(kernel, plan, wires, *there).transform([] { return std::string{}; }));
    for (const Wire& wire : wires) {
        out.push_back(repair_one(kernel, plan, wire, *there, *ways));
    }
    return out;
}

}  // namespace shoal::network
