#include "placement/addresses/serving_faults.h"

#include "node/base/ascii.h"

#include <algorithm>
#include <vector>

namespace shoal::placement {
namespace {

constexpr std::string_view kFirewallBlocks = "has a firewall that blocks the TCP port";

std::set<std::uint16_t> closed_ports_in(std::string_view problem) {
    std::set<std::uint16_t> out;
    if (!problem.starts_with(kFirewallBlocks)) return out;
    for (const auto word : split(problem, ' ')) {
        if (const auto port = parse_number<std::uint16_t>(trim(word, ","))) out.insert(*port);
    }
    return out;
}

}  // namespace

std::string firewall_problem(const std::set<std::uint16_t>& closed) {
    if (closed.empty()) return {};
    std::vector<std::string> numbers;
    numbers.reserve(closed.size());
    for (const auto port : closed) {
        numbers.push_back(std::to_string(port));
    }
    return std::string{kFirewallBlocks} + (closed.size() == 1 ? " " : "s ") +
           shoal::join(numbers, ", ");
}

bool is_serving_fault(std::string_view problem) {
    return problem == kHungGateway || problem.starts_with(kFirewallBlocks);
}

bool has_better_node(const AddressStep& step) {
    const auto& own = step.host.closed_ports;
    if (own.empty()) return false;
    return std::ranges::any_of(step.address.nodes, [&](const auto& other) {
        const auto& [node, state] = other;
        if (node == step.view.self || !step.view.is_present(node) || !state.fit) return false;
        const auto closed = closed_ports_in(state.problem);
        return closed.size() < own.size() && std::ranges::includes(own, closed);
    });
}

}  // namespace shoal::placement
