// Services that containers of one project reach by name: what the network is told of them, and what
// it makes of that.
//
// Each service has an address of its own on this node, which no interface bears: a packet of a
// container of the same project to it is translated to one of the replicas. So a program that keeps
// an answer for ever is right for ever, whatever replicas come and go.
#pragma once

#include "node/network/rules/publication.h"

#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

namespace shoal::network {

// A port of a replica on another node, and the port of that node which leads to it.
struct FarPort {
    Protocol protocol = Protocol::Tcp;
    std::uint16_t container_port = 0;
    std::uint16_t host_port = 0;

    friend auto operator<=>(const FarPort&, const FarPort&) = default;
};

using Port = std::pair<Protocol, std::uint16_t>;

struct Replica {
    std::string container{};       // of this node: any port is reached; empty: elsewhere
    Ipv4 node{};                   // elsewhere: its address,
    std::vector<FarPort> ports{};  // and all that is reached there
    Ipv4 address{};  // elsewhere: its own, where the tunnel reaches any port; any: it has none
    std::uint32_t canary_weight = 0;  // see Target
    // The port of the replica for each port of the service that its job lists. A port that any
    // replica lists leads only to those that list it, and to those that list none.
    std::map<Port, std::uint16_t> targets{};
    bool needs_tunnel = false;  // elsewhere: `ports` must not be used

    friend bool operator==(const Replica&, const Replica&) = default;
};

struct Service {
    std::string name{};
    std::vector<Replica> replicas{};  // those to send to; none: whoever asks is refused
    std::vector<Replica> staying{};   // get nothing new, and keep the flows they have

    friend bool operator==(const Service&, const Service&) = default;
};

struct Project {
    std::string name{};
    std::vector<std::string> containers{};  // of this node; they alone reach its services
    std::vector<Service> services{};
    std::vector<Ipv4> addresses{};  // of its containers on other nodes

    friend bool operator==(const Project&, const Project&) = default;
};

// A port of this host that all replicas of a job share, wherever they run.
struct Entrance {
    Port port{};
    std::uint16_t container_port = 0;
    bool everywhere = false;  // at all addresses of the host; else at the one that members know
    Service service{};
};

// ---- what follows from it

// Where packets may be sent; port 0: to the one they were sent to.
struct Target {
    Ipv4 address{};
    std::uint16_t port = 0;
    // Of a canary: the percentage of new connections that all canaries of its service get. It is
    // not compared, so a flow keeps its target when the weight changes.
    std::uint32_t canary_weight = 0;

    [[nodiscard]] bool is_canary() const { return canary_weight != 0; }

    friend std::strong_ordering operator<=>(const Target& a, const Target& b) {
        return std::tie(a.address, a.port) <=> std::tie(b.address, b.port);
    }

    friend bool operator==(const Target& a, const Target& b) {
        return a.address == b.address && a.port == b.port;
    }
};

// Where a flow is answered. Port 0: at any port.
struct Answerer {
    Protocol protocol = Protocol::Tcp;
    Target at{};

    friend auto operator<=>(const Answerer&, const Answerer&) = default;
};

// The translation of one service.
struct Translation {
    Ipv4 address{};                               // of the service; any: these are the entrances
    std::size_t project = 0;                      // whose containers are translated
    std::map<Port, std::vector<Target>> ports{};  // known ones, wherever the replicas are
    std::vector<Target> any{};                    // the others: what has an address of its own
    std::set<Answerer> staying{};  // their flows go on, whether new ones are sent there or not

    friend bool operator==(const Translation&, const Translation&) = default;
};

// What is reached at its own address.
struct Ways {
    std::map<std::string, Ipv4> here{};  // containers that are attached
    std::vector<Subnet> tunnelled{};
    std::vector<Mapping> mappings{};  // the host ports of the containers here
    std::vector<Subnet> routed{};     // into the tunnel, whether it answers or not
};

// The translation omits replicas that are not attached. If that leaves none, connections go into
// a tunnel that does not answer, and succeed if it recovers in time.
[[nodiscard]] Translation translation_of(const Service& service, const Ways& ways);

// One for all of them, by the port of the host. Without a way to a replica, it leads to the same
// published port of the replica's node.
[[nodiscard]] Translation translation_of(const std::vector<Entrance>& entrances, const Ways& ways);

// For each port that has a target within `near`, sends nothing new to the others. Canaries are
// compared only with canaries, so they keep their share wherever they run.
void prefer(const std::vector<Subnet>& near, Translation& translation);

// Sends no connection to one of `silent` while another replica has the port.
void pass_over(const std::set<Target>& silent, Translation& translation);

}  // namespace shoal::network
