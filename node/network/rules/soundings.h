// Which subnets the tunnel reaches, by the echoes of their gateways. Pure.
#pragma once

#include "node/network/rules/ipv4.h"

#include <map>
#include <set>
#include <vector>

namespace shoal::network {

class Soundings {
public:
    // Forgets all others. A new one is not reached until it answers, unless it was `trusted`.
    void watch(const std::vector<Subnet>& subnets, const std::vector<Subnet>& trusted);

    // For a few times a second: takes who has answered a ping since, and who has refused a
    // datagram. Returns whom to ask now.
    [[nodiscard]] std::vector<Ipv4> round(const std::set<Ipv4>& answered,
                                          const std::set<Ipv4>& refused = {});

    [[nodiscard]] std::vector<Subnet> reached() const;

    // Those that answer no ping, although their refusals pass the tunnel.
    [[nodiscard]] std::vector<Subnet> ignoring_pings() const;

private:
    struct Sounding {
        bool reached = false;
        unsigned unanswered = 0;
        std::size_t rest = 0;  // rounds until it is asked again
        unsigned refusal_counts_for = 0;  // further questions
    };

    std::map<Subnet, Sounding> all_;
};

}  // namespace shoal::network
