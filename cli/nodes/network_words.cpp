#include "cli/nodes/network_words.h"

#include "cli/text/text.h"

#include <fmt/format.h>

#include <utility>

namespace shoal::cli {

std::string network_line(const Json& network) {
    const auto tunnel = text_at(network, "tunnel");
    const auto subnet = text_at(network, "subnet");
    if (tunnel == "off") return subnet + ", no tunnel: other nodes are reached by host ports";
    auto out = fmt::format("{}, tunnel at {}/udp", subnet, count_at(network, "tunnel_port"));
    if (tunnel == "idle") out += " once there is a peer";
    if (tunnel == "wireguard-go") out += " by wireguard-go, which is slow";
    return out;
}

std::vector<Check> published_checks(const Json& status) {
    const auto address = text_at(status, "address");
    std::vector<Check> out;
    for (const auto& port : items_at(member(status, "network"), "ports")) {
        const auto reach = text_at(port, "reach");
        Check check{.name = text_at(port, "port"), .finding = text_at(port, "job")};
        if (reach == "all") {
            check.finding += " answers at every address of this host";
        } else if (reach == "cluster") {
            check.finding +=
                " answers at " + address.substr(0, address.rfind(':')) + " and loopback";
        } else {
            check.state = Check::State::Warning;
            check.finding += " does not answer here: " + text_at(port, "detail");
            check.fix = "connect to it on another node, or publish another port";
        }
        out.push_back(std::move(check));
    }
    return out;
}

std::string lines_of_ways(const Links& links) {
    std::string out;
    bool tunnel = false;
    for (const auto& from : links.nodes()) {
        for (const auto& to : links.nodes()) {
            const auto& link = link_between(from, to);
            const auto way = text_at(link, "way");
            tunnel = tunnel || way == "tunnel";
            if (way == "none") {
                out += printable(fmt::format(
                    "containers of {} cannot reach those of {}, because of --tunnel-only: {}",
                    from.name, to.name, text_at(link, "way_detail")));
                out += '\n';
            }
            if (way != "host-ports") continue;
            out += printable(fmt::format("containers of {} reach those of {} by host ports: {}",
                                         from.name, to.name, text_at(link, "way_detail"))) +
                   "\n";
        }
    }
    if (!tunnel) return out;
    return out + (out.empty() ? "" : "all other ") +
           "containers reach one another through the tunnel\n";
}

}  // namespace shoal::cli
