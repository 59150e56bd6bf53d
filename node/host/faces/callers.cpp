#include "node/host/faces/callers.h"

#include "node/base/ascii.h"
#include "node/catalog/answers.h"
#include "node/host/core/network_views.h"
#include "node/host/sys/address.h"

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

void attribute_to_job(const FaceCall& call, catalog::Registration& wish) {
    const auto& view = call.cluster().view();
    for (const auto& name : jobs_named(call.cluster().view(), wish.name)) {
        for (const auto& replica : catalog::candidates_for(view, name)) {
            if (comes_from(call, *view.spec(name), replica)) wish.job = name;
        }
    }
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
