#include "node/network/tunnel.h"

#include "node/network/netlink/bridge.h"
#include "node/network/netlink/files.h"
#include "node/network/rules/subnet_choice.h"

#include <algorithm>
#include <sstream>
#include <utility>

namespace shoal::network {
namespace {

constexpr unsigned kOverhead = 80;  // of WireGuard over IPv6
constexpr unsigned kUplinkMin = 656;
constexpr unsigned kUplinkMax = 1500;  // Larger packets rarely pass from one site to another.
// Of the route that takes over when the link is gone, so that nothing leaves in clear.
constexpr std::uint32_t kBehindMetric = 4096;

// Of the link that has the address, or else of the one that the default route uses.
Result<unsigned> mtu_at(Netlink& kernel, Ipv4 self) {
    const auto all = addresses(kernel);
    if (!all) return fail(all.error());
    const auto there = links(kernel);
    if (!there) return fail(there.error());
    const auto own = std::ranges::find(*all, self, &Address::address);
    const auto link = std::ranges::find(*there, own == all->end() ? 0 : own->link, &Link::index);
    return link == there->end() ? uplink_mtu(kernel) : link->mtu;
}

// Says whether one of `wanted` was missing.
Result<bool> replace_routes(Netlink& kernel, const std::set<Route>& there,
                            const std::set<Route>& wanted) {
    for (const Route& route : there) {
        if (!wanted.contains(route)) (void)remove_route(kernel, route);  // It may go with its link.
    }
    bool missing = false;
    for (const Route& route : wanted) {
        if (there.contains(route)) continue;
        if (auto added = add_route(kernel, route); !added) return added;
        missing = true;
    }
    return missing;
}

std::string obstacle_of(const Peer& peer, const std::vector<Taken>& taken) {
    if (peer.port == 0) return "its tunnel is switched off (--tunnel-port 0)";
    const auto valid = parse_bridge_subnet(to_string(peer.subnet));
    if (!valid) return valid.error().detail;
    const Taken* other = overlapping(peer.subnet, taken);
    if (other == nullptr) return {};
    return "its subnet " + to_string(peer.subnet) + " overlaps " + to_string(other->subnet) +
           ", which is in use here; give it another with --bridge-subnet";
}

}  // namespace

Tunnel::Tunnel(TunnelPlan plan) : plan_(std::move(plan)) {
    std::istringstream lines{read_file(plan_.memory).value_or("")};
    for (std::string line; std::getline(lines, line);) {
        if (const auto subnet = parse_bridge_subnet(line)) reached_.push_back(*subnet);
    }
}

bool Tunnel::want(std::vector<Peer> peers, Ipv4 self) {
    if (wanted_ == peers && self_ == self) return false;
    wanted_ = std::move(peers);
    self_ = self;
    return true;
}

Result<std::string> Tunnel::ensure(Netlink& kernel) {
    if (!wanted_) return std::string{};
    auto built = build(kernel);
    trouble_ = built ? "" : "the tunnel cannot be created on this node: " + built.error().detail;
    std::vector<Subnet> living;
    for (const Peer& peer : routed_) {
        if (!peer.dead && echoes_) living.push_back(peer.subnet);
    }
    soundings_.watch(living, reached_);
    note_reached();
    if (!built) return fail(built.error().code, trouble_);
    return built;
}

Result<std::string> Tunnel::build(Netlink& kernel) {
    const auto uplink = mtu_at(kernel, self_);
    if (!uplink) return fail(uplink.error());
    uplink_mtu_ = *uplink;
    auto all = routes(kernel);
    if (!all) return fail(all.error());
    const auto before = find_link(kernel, plan_.name);
    if (!before) return fail(before.error());
    std::set<Route> ours;
    std::erase_if(*all, [&](const Route& route) {
        const bool is_ours =
            route.source == plan_.gateway &&
            (route.metric == kBehindMetric || (*before && route.link == (*before)->index));
        return is_ours && ours.insert(route).second;
    });
    choose_peers(*all);
    const auto link = open_echoes().and_then([&] { return ensure_link(kernel); });
    std::set<Route> wanted;
    for (const Peer& peer : routed_) {
        wanted.insert({peer.subnet, 0, kBehindMetric, plan_.gateway});
        if (link) wanted.insert({peer.subnet, *link, 0, plan_.gateway});
    }
    const auto missing = replace_routes(kernel, ours, wanted);
    if (!link) return fail(link.error());
    if (!missing) return fail(missing.error());
    return *missing ? "tunnel " + plan_.name + " or a route into it was missing" : "";
}

void Tunnel::choose_peers(const std::vector<Route>& of_others) {
    std::vector<Taken> taken;
    for (const Route& route : of_others) {
        taken.push_back({route.destination, {}});
    }
    for (const Peer& peer : *wanted_) {
        if (const auto address = parse_ipv4(peer.address)) taken.push_back({{*address, 32}, {}});
    }
    routed_.clear();
    obstacles_.clear();
    for (const Peer& peer : *wanted_) {
        auto obstacle = plan_.end.port == 0 ? "the tunnel is switched off here (--tunnel-port 0)"
                                            : obstacle_of(peer, taken);
        if (obstacle.empty()) {
            routed_.push_back(peer);
        } else {
            obstacles_[peer.subnet] = std::move(obstacle);
        }
    }
}

Result<void> Tunnel::open_echoes() {
    if (echoes_ || routed_.empty()) return {};
    return Echoes::open(plan_.gateway).transform([&](Echoes opened) {
        echoes_ = std::move(opened);
    });
}

// Returns its index; 0 where none is needed.
Result<int> Tunnel::ensure_link(Netlink& kernel) {
    link_kind_.clear();
    if (routed_.empty()) return remove_link(kernel, plan_.name).transform([] { return 0; });
    const auto found = find_link(kernel, plan_.name);
    if (!found) return fail(found.error());
    if (!*found) written_.clear();
    const auto link = *found ? Result<Link>{**found} : make_tunnel_link(kernel, plan_.name);
    if (!link) return fail(link.error());
    if (const auto set = ensure_switches(plan_.name); !set) return fail(set.error());
    Result<void> done;
    // Up before it has its port: only then does wireguard-go say that the port is taken.
    if (!link->up) done = set_up(kernel, link->index);
    if (done && written_ != routed_) {
        done = configure_tunnel(plan_.name, tunnel_text(plan_.end, routed_, written_));
    }
    // Last, for wireguard-go sets one of its own while it starts.
    if (done && link->mtu != mtu()) done = set_mtu(kernel, link->index, mtu());
    if (!done) return fail(done.error());
    written_ = routed_;
    link_kind_ = link->kind;
    return link->index;
}

bool Tunnel::sound() {
    if (!echoes_) return false;
    const unsigned size = mtu();
    const auto answers = echoes_->answered();
    for (const Ipv4 gateway : soundings_.round(answers.echoes, answers.refusals)) {
        echoes_->ask(gateway, size);
        if (!is_within(reached_, gateway)) echoes_->knock(gateway);
    }
    const auto before = std::exchange(ignoring_pings_, soundings_.ignoring_pings());
    return note_reached() || before != ignoring_pings_;
}

bool Tunnel::note_reached() {
    auto now = soundings_.reached();
    if (now == reached_) return false;
    reached_ = std::move(now);
    std::string text;
    for (const Subnet& subnet : reached_) {
        text += to_string(subnet) + "\n";
    }
    (void)replace_file(plan_.memory, text);  // Without it, the next run finds out by itself.
    return true;
}

unsigned Tunnel::mtu(unsigned assumed_uplink) const {
    unsigned smallest = uplink_mtu_ == 0 ? assumed_uplink : uplink_mtu_;
    for (const Peer& peer : routed_) {
        if (!peer.dead) smallest = std::min(smallest, peer.mtu);
    }
    return std::clamp(smallest, kUplinkMin, kUplinkMax) - kOverhead;
}

TunnelState Tunnel::state() const {
    TunnelState out{link_kind_ == "wireguard" ? "kernel" : "wireguard-go", uplink_mtu_, obstacles_};
    if (link_kind_.empty()) out.kind = plan_.end.port == 0 || !trouble_.empty() ? "off" : "idle";
    for (const Peer& peer : routed_) {
        auto& why = out.detours[peer.subnet];
        if (std::ranges::binary_search(reached_, peer.subnet)) continue;
        if (!trouble_.empty()) {
            why = trouble_;
        } else if (is_within(ignoring_pings_, peer.subnet.base)) {
            why = "its host answers no pings of " + std::to_string(mtu()) +
                  " bytes through the tunnel; allow pings there, and check the path's MTU";
        } else {
            why = "the tunnel does not answer; open port " + std::to_string(peer.port) +
                  "/udp on both hosts, and let them receive ICMP";
        }
    }
    return out;
}

}  // namespace shoal::network
