#include "node/compat/callers.h"

#include "node/base/ascii.h"
#include "node/catalog/answers.h"
#include "node/host/core/network_views.h"
#include "node/host/core/node_names.h"
#include "node/host/features/services/own_replicas.h"
#include "node/platform/sys/address.h"

#include <algorithm>
#include <variant>

namespace shoal::host {
namespace {

std::string caller_ip(const FaceCall& call) {
    const auto* peer = std::get_if<http::TcpPeer>(&call.request.peer);
    return peer == nullptr ? std::string{} : peer->address.ip;
}

bool comes_from(const FaceCall& call, const job::Spec& spec, const catalog::Candidate& replica) {
    const auto& cluster = call.cluster();
    const auto ip = caller_ip(call);
    if (is_local_caller(call)) {
        return spec.container.process.host_network && *replica.node == cluster.self();
    }
    // A container's connection to another node has the address of its own node.
    const auto* node = cluster.membership().endpoint_of(*replica.node);
    return !ip.empty() && ((node != nullptr && node->ip == ip) ||
                           view_address(cluster, {*replica.node, *replica.claim}) == ip);
}

}  // namespace

bool is_local_caller(const FaceCall& call) {
    const auto ip = caller_ip(call);
    const auto address = to_address(ip);
    if (!address) return false;
    const auto& faces = call.node.options().faces;
    return address->is_loopback() || ip == call.node.advertised().ip ||
           std::any_of(faces.begin(), faces.end(),
                       [&](const FaceOptions& face) { return face.at.ip == ip; });
}

catalog::Requester requester_of(const FaceCall& call) {
    if (is_local_caller(call)) return {};
    const auto ip = caller_ip(call);
    if (auto replica = replica_at(call.node, ip)) return {std::move(replica)};
    // The owner of a registration decides what a caller with a token may change.
    if (call.caller.has_token) return {};
    const auto has_address = [&](const auto& member) { return member.claim.endpoint.ip == ip; };
    return {.may_be_replica =
                std::ranges::any_of(call.cluster().membership().members(), has_address)};
}

std::string job_of_caller(const FaceCall& call) {
    const auto replica = replica_at(call.node, caller_ip(call));
    return replica ? replica->slot.job : std::string{};
}

ReachedProjects projects_reached_by(const FaceCall& call) {
    return projects_reached_by(call.cluster(), job_of_caller(call));
}

void attribute_to_job(const FaceCall& call, catalog::Registration& wish) {
    const auto caller = replica_at(call.node, caller_ip(call));
    if (caller && !wish.binding) bind_if_own(call.node, *caller, call.caller.face, wish);
    const auto& view = call.cluster().view();
    for (const auto& name : jobs_named(call.cluster().view(), wish.name)) {
        if (caller && caller->slot.job == name) wish.job = name;
        for (const auto& replica : catalog::candidates_for(view, name)) {
            if (comes_from(call, *view.spec(name), replica)) wish.job = name;
        }
    }
}

std::optional<catalog::Lease> find_registration(
    const FaceCall& call, const std::string& id,
    const std::function<bool(const catalog::Registration&)>& is_eligible) {
    const auto requester = requester_of(call);
    std::optional<catalog::Lease> out;
    if (const auto* own = call.leases().find_for(requester, id, is_eligible)) {
        out = catalog::Lease{call.cluster().self(), *own};
        if (!own->binding || is_bound_to(requester, *own)) return out;
    }
    for (auto& lease : call.leases().elsewhere(id)) {
        if (!is_eligible(lease.what) || !may_change(requester, lease.what)) continue;
        const bool is_alive = standing_of(call.cluster(), lease.node) == Standing::Alive;
        if (!out || (is_alive && !is_listed_first(out->what, lease.what))) out = std::move(lease);
    }
    return out;
}

std::vector<std::string> unknown_parameters(const FaceCall& call, const std::string& known) {
    const auto list = " " + known + " ";
    std::vector<std::string> out;
    for (const auto& parameter : call.request.query) {
        if (list.find(" " + parameter.first + " ") == std::string::npos) {
            out.push_back(parameter.first);
        }
    }
    return out;
}

}  // namespace shoal::host
