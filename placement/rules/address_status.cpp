#include "placement/rules/address_status.h"

#include "node/base/ascii.h"

#include <algorithm>

namespace shoal::placement {
namespace {

// Of the nodes that say that they hold the address, a present one counts first, and then the
// latest.
std::optional<NodeId> latest_address_holder(const View& view, const FloatingAddress& address) {
    std::optional<std::tuple<bool, WallTime, NodeId>> best;
    for (const auto& [node, state] : address.nodes) {
        if (!state.holds) continue;
        best = std::max(best, std::optional{std::tuple{view.is_present(node), state.since, node}});
    }
    return best ? std::optional{std::get<NodeId>(*best)} : std::nullopt;
}

bool answers_without_agent(const View& view, const FloatingAddress& address, const NodeId& node) {
    if (!address.spec.value().uses_arp()) {
        const auto peer = view.peers.find(node);
        return peer != view.peers.end() && peer->second.standing == Standing::AgentDown;
    }
    return std::ranges::any_of(address.nodes, [&](const auto& other) {
        return view.is_present(other.first) && other.second.answered &&
               other.second.foreign.empty();
    });
}

bool have_all_confirmed(const View& view, const FloatingAddress& address) {
    return std::ranges::all_of(view.facts, [&](const auto& node) {
        if (!view.is_present(node.first)) return true;
        const auto found = address.nodes.find(node.first);
        if (found == address.nodes.end()) return false;
        const AddressState& state = found->second;
        return !address.spec.value().uses_arp() || !state.candidate || state.holds ||
               state.answered;
    });
}

bool has_other_fit_node(const AddressStatus& status, const NodeId& node) {
    return status.foreign.empty() &&
           std::ranges::any_of(status.fit, [&](const NodeId& other) { return other != node; });
}

bool needs_majority(const AddressSpec& spec) {
    return !spec.provider.empty() && !spec.unwitnessed;
}

}  // namespace

AddressStatus address_status(const View& view, const FloatingAddress& address) {
    AddressStatus out{.holder = latest_address_holder(view, address)};
    for (const auto& [node, state] : address.nodes) {
        if (!view.is_present(node)) continue;
        if (state.holds) out.holders.push_back(node);
        if (state.fit) out.fit.push_back(node);
        if (!state.foreign.empty()) out.foreign = state.foreign;
    }
    if (out.holder && out.holders.empty() && !answers_without_agent(view, address, *out.holder)) {
        out.holder.reset();
    }
    out.is_settled = out.holder && out.holders.size() <= 1 && have_all_confirmed(view, address);
    return out;
}

std::string address_conflict(const View& view, const AddressStatus& status) {
    if (!status.foreign.empty()) return "it is used by " + status.foreign;
    if (status.holders.size() < 2) return {};
    std::vector<std::string> names;
    names.reserve(status.holders.size());
    for (const NodeId& node : status.holders) {
        names.push_back(view.name_of(node));
    }
    std::ranges::sort(names);
    return "several nodes hold it: " + shoal::join(names, ", ");
}

bool survives_loss_of(const View& view, const FloatingAddress& address, const NodeId& node) {
    const auto status = address_status(view, address);
    if (status.holder && *status.holder != node) return true;
    // A drained node is not fit, but takes an address that nobody else answers for.
    for (const auto& [other, state] : address.nodes) {
        const bool is_spare = other != node && state.candidate && view.is_present(other) &&
                              view.drained.contains(other);
        if (is_spare && address.spec.value().uses_arp()) return status.foreign.empty();
    }
    const std::size_t remaining = view.present_peers + (view.is_present(node) ? 0 : 1);
    return has_other_fit_node(status, node) &&
           (!needs_majority(address.spec.value()) || 2 * remaining > view.members());
}

bool can_hand_over(const View& view, const FloatingAddress& address, const NodeId& node) {
    if (!address.spec || address.spec->external) return false;
    const auto status = address_status(view, address);
    return status.holders == std::vector{node} && has_other_fit_node(status, node) &&
           (!needs_majority(*address.spec) || view.reaches_majority());
}

bool has_address_to_hand_over(const View& view, const NodeId& node) {
    return std::ranges::any_of(
        view.addresses, [&](const auto& one) { return can_hand_over(view, one.second, node); });
}

std::vector<std::string> served_addresses(const View& view) {
    std::vector<std::string> out;
    for (const auto& [name, address] : view.addresses) {
        const auto own = address.nodes.find(view.self);
        if (!address.spec || own == address.nodes.end()) continue;
        if (!own->second.candidate && !own->second.holds) continue;
        out.push_back(name);
        if (!own->second.target.empty()) out.push_back(own->second.target);
    }
    return out;
}

}  // namespace shoal::placement
