#include "placement/addresses/serving_faults.h"

#include "node/base/ascii.h"

#include <algorithm>
#include <vector>

namespace shoal::placement {

std::string firewall_problem(const std::set<std::uint16_t>& closed) {
    if (closed.empty()) return {};
    std::vector<std::string> numbers;
    numbers.reserve(closed.size());
    for (const auto port : closed) {
        numbers.push_back(std::to_string(port));
    }
    return std::string{"has a firewall that blocks the TCP port"} +
           (closed.size() == 1 ? " " : "s ") + shoal::join(numbers, ", ");
}

bool has_better_node(const AddressStep& step) {
    const auto& own = step.host.closed_ports;
    if (own.empty()) return false;
    return std::ranges::any_of(step.address.nodes, [&](const auto& other) {
        const auto& [node, state] = other;
        if (node == step.view.self || !step.view.is_present(node) || !state.fit) return false;
        const auto& closed = state.closed_ports;
        return closed.size() < own.size() && std::ranges::includes(own, closed);
    });
}

}  // namespace shoal::placement
