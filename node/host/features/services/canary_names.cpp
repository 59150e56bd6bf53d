#include "node/host/features/services/canary_names.h"

#include "node/base/ascii.h"
#include "node/host/features/services/registrations.h"
#include "node/host/router/field_reader.h"
#include "node/job/templates.h"
#include "node/runtime/host_name.h"

#include <set>
#include <string>

namespace shoal::host {
namespace {

std::set<NodeId> nodes_with_canaries(const placement::View& view) {
    std::set<NodeId> out;
    for (const auto& [slot, claims] : view.claims) {
        for (const auto& [owner, claim] : claims) {
            if (claim.canary) out.insert(owner.first);
        }
    }
    return out;
}

bool is_canary_under_slot_name(const placement::View& view, const catalog::Lease& lease,
                               const catalog::Binding& binding) {
    const placement::SlotId slot{binding.job, binding.index};
    const auto& claims = view.claims_at(slot);
    const auto claim = claims.find({lease.node, binding.epoch});
    const job::Spec* spec = view.spec(slot.job);
    if (spec == nullptr || claim == claims.end() || !claim->second.canary) return false;
    const auto host = stored_fields(lease.what.eureka).value("hostName", lease.what.address);
    const auto name = lower(host.substr(0, host.find('.')));
    return name == hostname_of(slot) || name == lower(job::templated_slot_name(*spec, slot.index));
}

}  // namespace

api::Warnings canary_name_warnings(const ClusterView& cluster) {
    const auto nodes = nodes_with_canaries(cluster.view());
    if (nodes.empty()) return {};
    auto records = registrations_in(cluster);
    std::erase_if(records, [&](const auto& record) { return !nodes.contains(record.first); });
    std::set<std::string> jobs;
    for (const auto& lease : catalog::leases_in(records)) {
        const auto& binding = lease.what.binding;
        if (binding && is_canary_under_slot_name(cluster.view(), lease, *binding)) {
            jobs.insert(binding->job);
        }
    }
    api::Warnings out;
    for (const auto& name : jobs) {
        std::string text = "a canary of " + name;
        text.append(
                " gets no calls through the registry: it registered its host name while the "
                "tunnel was not in use, and that name leads to the old replica; make the "
                "tunnel work, then: shoal restart ")
            .append(name);
        out.push_back({.kind = "canary-name", .text = std::move(text), .job = name});
    }
    return out;
}

}  // namespace shoal::host
