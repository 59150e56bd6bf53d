#include "cli/nodes/network_words.h"

#include "cli/text/text.h"

#include <fmt/format.h>

#include <utility>

namespace shoal::cli {

std::string network_line(const api::Network& network) {
    if (network.tunnel == "off")
        return network.subnet + ", no tunnel: other nodes are reached by host ports";
    auto out = fmt::format("{}, tunnel at {}/udp", network.subnet, network.tunnel_port);
    if (network.tunnel == "idle") out += " once there is a peer";
    if (network.tunnel == "wireguard-go") out += " by wireguard-go, which is slow";
    return out;
}

std::vector<Check> published_checks(const Status& status) {
    std::vector<Check> out;
    for (const auto& port : or_empty(status.network).ports) {
        Check check{.name = port.port, .finding = port.job};
        if (port.reach == "all") {
            check.finding += " answers at every address of this host";
        } else if (port.reach == "cluster") {
            check.finding += " answers at " + status.address.substr(0, status.address.rfind(':')) +
                             " and loopback";
        } else {
            check.state = Check::State::Warning;
            check.finding += " does not answer here: " + port.detail;
            check.fix = "connect to it on another node, or publish another port";
        }
        out.push_back(std::move(check));
    }
    for (const auto& warning : status.warning_details) {
        if (warning.kind != "tunnel") continue;
        out.push_back({"tunnel-links", Check::State::Warning, warning.text,
                       "allow the tunnel's UDP port and pings between the nodes, on both hosts"});
    }
    return out;
}

std::string lines_of_ways(const Links& links) {
    std::string out;
    bool tunnel = false;
    for (const auto& from : links.nodes()) {
        for (const auto& to : links.nodes()) {
            const auto& link = link_between(from, to);
            tunnel = tunnel || link.way == "tunnel";
            if (link.way == "none") {
                out += printable(fmt::format(
                    "containers of {} cannot reach those of {}, because of --tunnel-only: {}",
                    from.name, to.name, link.way_detail));
                out += '\n';
            }
            if (link.way != "host-ports") continue;
            out += printable(fmt::format("containers of {} reach those of {} by host ports: {}",
                                         from.name, to.name, link.way_detail)) +
                   "\n";
        }
    }
    if (!tunnel) return out;
    return out + (out.empty() ? "" : "all other ") +
           "containers reach one another through the tunnel\n";
}

}  // namespace shoal::cli
