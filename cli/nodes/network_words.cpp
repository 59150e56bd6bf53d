#include "cli/nodes/network_words.h"

#include "cli/text/text.h"

#include <fmt/format.h>

#include <utility>

namespace shoal::cli {

std::string network_line(const api::Network& network) {
    if (network.tunnel == "off") return network.subnet + ", no tunnel";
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
                       "correct that, and check with 'shoal node reachability'"});
    }
    return out;
}

std::string missing_tunnel_text(const std::string& from, const std::string& to,
                                const api::Link& link) {
    return fmt::format("containers of {} cannot reach those of {}: {}", from, to, link.way_detail);
}

std::vector<Links::Trouble> tunnel_troubles(const Links& links) {
    std::vector<Links::Trouble> out;
    for (const auto& from : links.nodes()) {
        for (const auto& to : links.nodes()) {
            const auto& link = link_between(from, to);
            if (link.way != "none") continue;
            out.push_back(
                {"tunnel", from.name, to.name, missing_tunnel_text(from.name, to.name, link)});
        }
    }
    return out;
}

std::string lines_of_ways(const Links& links) {
    std::string out;
    bool tunnel = false;
    bool is_whole = true;
    for (const auto& from : links.nodes()) {
        for (const auto& to : links.nodes()) {
            const auto& link = link_between(from, to);
            tunnel = tunnel || link.way == "tunnel";
            is_whole = is_whole && link.way != "none";
            if (link.way != "host-ports") continue;
            out += printable(fmt::format(
                       "containers of {} reach those of {} by host ports, unencrypted: {}",
                       from.name, to.name, link.way_detail)) +
                   "\n";
        }
    }
    if (!tunnel) return out;
    return out + (is_whole && out.empty() ? "" : "all other ") +
           "containers reach one another through the tunnel\n";
}

}  // namespace shoal::cli
