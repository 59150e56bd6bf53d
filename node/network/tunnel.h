// The way to the containers of other nodes: the link, its peers, their routes, and which of them it
// really reaches. It exists while there is a peer, and outlives the agent.
#pragma once

#include "node/network/echoes.h"
#include "node/network/netlink/routes.h"
#include "node/network/netlink/wireguard.h"
#include "node/network/rules/soundings.h"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace shoal::network {

struct TunnelPlan {
    std::string name{};
    TunnelEnd end{};
    Ipv4 gateway{};
    // A file for the subnets that are reached, so that a restart of the agent changes no way.
    std::string memory{};
};

struct TunnelState {
    std::string kind{};  // "kernel", "wireguard-go", "idle" or "off"
    unsigned uplink_mtu = 0;
    std::map<Subnet, std::string> detours{};  // of each peer: why it is not reached; empty: it is
};

class Tunnel {
public:
    explicit Tunnel(TunnelPlan plan);

    // `self`: where members know this node. True if ensure() has something to do.
    bool want(std::vector<Peer> peers, Ipv4 self);

    // Makes all as it is wanted, and says what others had removed. Nothing before want().
    [[nodiscard]] Result<std::string> ensure(Netlink& kernel);

    // For a few times a second. True if state() has changed.
    bool sound();

    [[nodiscard]] const std::vector<Subnet>& reached() const { return reached_; }

    // The peers whose subnets lead into the tunnel.
    [[nodiscard]] const std::vector<Peer>& routed() const { return routed_; }

    [[nodiscard]] TunnelState state() const;

    [[nodiscard]] bool is_enabled() const { return plan_.end.port != 0; }

    // `assumed_uplink` counts until ensure() has found the link to the other nodes.
    [[nodiscard]] unsigned mtu(unsigned assumed_uplink = 0) const;

private:
    [[nodiscard]] Result<std::string> build(Netlink& kernel);
    [[nodiscard]] Result<int> ensure_link(Netlink& kernel);
    [[nodiscard]] Result<void> open_echoes();
    void choose_peers(const std::vector<Route>& of_others);
    bool note_reached();

    TunnelPlan plan_;
    std::optional<std::vector<Peer>> wanted_;
    Ipv4 self_{};
    unsigned uplink_mtu_ = 0;
    std::vector<Peer> routed_;
    std::map<Subnet, std::string> obstacles_;  // why the others are not routed
    std::vector<Peer> written_;                // as WireGuard has them
    std::string link_kind_;                    // empty: there is no link
    std::string trouble_;                      // why the last ensure() failed
    std::optional<Echoes> echoes_;
    Soundings soundings_;
    std::vector<Subnet> reached_;
    std::vector<Subnet> ignoring_pings_;
};

}  // namespace shoal::network
