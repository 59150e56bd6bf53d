#include "node/manifests/network_policy.h"

#include "node/base/ascii.h"

#include <algorithm>

namespace shoal::manifests {
namespace {

bool admits_port(const Field& rule, const job::PlainPort& port, const Workload& workload) {
    const auto covers = [&](const Field& entry) {
        const auto protocol = entry.peek("protocol").text("TCP");
        if (protocol != (port.protocol == job::Protocol::Udp ? "UDP" : "TCP")) return false;
        const auto text = entry.peek("port").text();
        if (workload.named_ports.contains(text)) return workload.named_ports.at(text) == port;
        const auto first = parse_number<std::uint16_t>(text);
        if (!first) return text.empty();
        return *first <= port.number && port.number <= entry.peek("endPort").number(*first);
    };
    return rule["ports"].is_empty() || std::ranges::any_of(rule["ports"].items(), covers);
}

bool names_peers(const Field& rule, const char* key) {
    for (const Field& entry : rule["ports"].items()) {
        entry.accept_keys("port endPort protocol");
    }
    return !rule[key].is_empty();
}

bool allows_all_egress(const Field& rule) {
    return !names_peers(rule, "to") && rule["ports"].is_empty();
}

// Returns what the policy forbids, or an empty string. The work is charged to `origin`.
std::string restriction_of(const Field& spec, const Field& origin, const LabelIndex& index,
                           const std::vector<Workload>& workloads) {
    const auto types = spec["policyTypes"].texts();
    const auto ingress = spec["ingress"].items();
    const auto egress = spec["egress"].items();
    const auto selected = index.find(read_selector(spec["podSelector"]), origin);
    if ((std::ranges::count(types, "Egress") != 0 || !egress.empty()) &&
        std::ranges::none_of(egress, allows_all_egress)) {
        return "restricts outgoing connections";
    }
    if (types == std::vector<std::string>{"Egress"}) return {};
    const auto has_peers = [](const Field& rule) { return names_peers(rule, "from"); };
    if (ingress.empty() || std::ranges::any_of(ingress, has_peers)) return "excludes peers";
    for (const std::size_t position : selected) {
        const Workload& workload = workloads[position];
        for (const job::PortWish& own : workload.service.job.container.ports) {
            if (!origin.report().charge(cost_of(spec.value()), origin.mark())) return {};
            const job::PlainPort port{own.container_port, own.protocol};
            const auto admits = [&](const Field& rule) {
                return admits_port(rule, port, workload);
            };
            if (std::ranges::any_of(ingress, admits)) continue;
            return "closes port " + to_string(port) + " of " + shown(workload.service.name);
        }
    }
    return {};
}

}  // namespace

void report_network_policy(const Object& policy, const LabelIndex& index,
                           const std::vector<Workload>& workloads) {
    // A mistake in the policy is only a refusal, so that --allow-ignored covers it.
    Report own;
    const Field spec{own, at(policy.root.value(), "spec"), {"spec"}, {}};
    auto why = restriction_of(spec, policy.root, index, workloads);
    own.report_unknown_keys();
    if (!own.problems.empty()) why = "is not valid (" + own.problems.take().front().what + ")";
    if (why.empty()) {
        return policy.root.warn(
            "it admits every peer to the declared ports; shoal leaves the other ports open too");
    }
    policy.root.refuse("it " + why + ", and " + std::string{kPolicyNotEnforced});
}

}  // namespace shoal::manifests
