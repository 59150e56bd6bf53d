#include "cli/nodes/links.h"

#include "cli/text/text.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace shoal::cli {
namespace {

using Node = Links::Node;
using Trouble = Links::Trouble;

// "10.0.0.1:7373" -> "7373"
std::string port_of(const Node& node) {
    return node.address.substr(node.address.rfind(':') + 1);
}

// How the last probe ended. One never probed yet is no trouble.
bool reaches(const Node& from, const Node& to) {
    const auto answer = link_between(from, to).answer;
    return answer.empty() || answer == "answered";
}

// In a large cluster, the last probe of a lost node can be older than the news of its loss.
bool still_reaches(const Node& from, const Node& to) {
    const auto& link = link_between(from, to);
    const bool is_lost = link.standing == "dead" || link.standing == "agent-down";
    return !is_lost && reaches(from, to);
}

std::string first_names(std::vector<std::string> names) {
    constexpr std::size_t kNamesMax = 8;
    if (names.size() <= kNamesMax) return join(names, ", ");
    const auto others = names.size() - kNamesMax;
    names.resize(kNamesMax);
    return fmt::format("{} and {} more", join(names, ", "), others);
}

Trouble one_way(const Node& from, const Node& to) {
    const bool refused = link_between(from, to).answer == "refused";
    const auto hint = refused ? "the host of {0} refuses connections to port {1}"
                              : "open port {1}, UDP and TCP, on the host of {0}";
    return {"one-way", from.name, to.name,
            fmt::format("{0} does not reach {1}, {1} reaches {0}: one-way; ", from.name, to.name) +
                fmt::format(fmt::runtime(hint), to.name, port_of(to))};
}

// Either end may have noticed.
bool loses_udp(const Node& from, const Node& to) {
    return link_between(from, to).udp_blocked == "out" ||
           link_between(to, from).udp_blocked == "in";
}

// Only who calls can notice.
bool loses_tcp(const Node& from, const Node& to) {
    return link_between(from, to).tcp_blocked == "out";
}

// `lost`, `passes`: UDP and TCP, or the other way round.
Trouble half_open(const Node& from, const Node& to, const char* kind, const char* lost,
                  const char* passes) {
    return {kind, from.name, to.name,
            fmt::format("{} from {} does not arrive at {}, {} does; open port {}/{} on the host "
                        "of {}",
                        lost, from.name, to.name, passes, port_of(to), kind, to.name)};
}

Trouble no_udp(const Node& from, const Node& to) {
    return half_open(from, to, "udp", "UDP", "TCP");
}

Trouble no_tcp(const Node& from, const Node& to) {
    return half_open(from, to, "tcp", "TCP", "UDP");
}

void add_tcp_troubles(const std::vector<Node>& nodes, const Node& silent,
                      std::vector<Trouble>& out) {
    for (const Node& node : nodes) {
        if (node.address_warning.empty() && loses_tcp(node, silent))
            out.push_back(no_tcp(node, silent));
    }
}

void judge_pair(const Node& one, const Node& other, std::vector<Trouble>& out) {
    // A lost address explains every failure, and advice about firewalls would mislead.
    if (!one.address_warning.empty() || !other.address_warning.empty()) return;
    const bool there = reaches(one, other);
    const bool back = reaches(other, one);
    if (!there && !back) {
        out.push_back({"cut", one.name, other.name,
                       fmt::format("{} and {} do not reach each other, though both run: is there a "
                                   "firewall between them?",
                                   one.name, other.name)});
    } else if (!there) {
        out.push_back(one_way(one, other));
    } else if (!back) {
        out.push_back(one_way(other, one));
    } else {
        if (loses_udp(one, other)) out.push_back(no_udp(one, other));
        if (loses_udp(other, one)) out.push_back(no_udp(other, one));
        if (loses_tcp(one, other)) out.push_back(no_tcp(one, other));
        if (loses_tcp(other, one)) out.push_back(no_tcp(other, one));
    }
}

}  // namespace

const Received<api::LinkTo>& link_between(const Links::Node& from, const Links::Node& to) {
    static const Received<api::LinkTo> kNothing;
    const auto found = from.to.find(to.id);
    return found == from.to.end() ? kNothing : found->second;
}

void Links::answered(const api::Node& node, const Json& links) {
    Node one{node.id, node.name, node.address, {}, {}};
    one.address_warning = api::read_response<api::NodeLinks>(links).address_warning;
    for (const auto& link : read_list<Received<api::LinkTo>>(member(links, "links"))) {
        one.to.emplace(link.id, link);
    }
    nodes_.push_back(std::move(one));
}

void Links::silent(const api::Node& node, const std::string& why) {
    nodes_.push_back({node.id, node.name, node.address, why, {}});
}

std::size_t Links::pairs() const {
    const auto asked = static_cast<std::size_t>(std::count_if(
        nodes_.begin(), nodes_.end(), [](const Node& node) { return node.silence.empty(); }));
    return asked < 2 ? 0 : asked * (asked - 1) / 2;
}

Trouble Links::judge(const Node& silent) const {
    std::vector<std::string> reached_by;
    std::vector<std::string> lost_to;
    for (const auto& node : nodes_) {
        if (!node.silence.empty()) continue;
        (still_reaches(node, silent) ? reached_by : lost_to).push_back(node.name);
    }
    std::string others = "no node reaches it";
    if (!reached_by.empty()) {
        others = "reached by " + first_names(reached_by);
        if (!lost_to.empty()) others += ", not by " + first_names(lost_to);
    }
    return {"no-answer",
            {},
            silent.name,
            fmt::format("{} cannot be queried: {}; {}", silent.name, silent.silence, others)};
}

std::vector<Trouble> Links::troubles() const {
    std::vector<Trouble> out;
    for (auto one = nodes_.begin(); one != nodes_.end(); ++one) {
        if (!one->address_warning.empty())
            out.push_back({"address", {}, one->name, one->address_warning});
        if (!one->silence.empty()) {
            out.push_back(judge(*one));
            add_tcp_troubles(nodes_, *one, out);
            continue;
        }
        for (auto other = std::next(one); other != nodes_.end(); ++other) {
            if (other->silence.empty()) judge_pair(*one, *other, out);
        }
    }
    return out;
}

}  // namespace shoal::cli
