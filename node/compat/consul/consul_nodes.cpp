#include "node/compat/consul/consul_nodes.h"

#include "node/base/version.h"
#include "node/compat/consul/consul_words.h"
#include "node/host/core/node_names.h"

#include <string>

namespace shoal::host::consul {
namespace {

using nlohmann::json;

// Clients compare it with Consul's own versions to decide what they may ask.
constexpr const char* kConsulVersion = "1.20.0";

// An id in the form that clients take for one.
std::string uuid_of(const NodeId& id) {
    auto out = to_hex(id);
    for (const std::size_t at : {20U, 16U, 12U, 8U}) {
        out.insert(at, 1, '-');
    }
    return out;
}

// As serf numbers them.
int status_of(Standing standing) {
    constexpr int kAlive = 1;
    constexpr int kLeft = 3;
    constexpr int kFailed = 4;
    if (standing == Standing::Left) return kLeft;
    return present(standing) ? kAlive : kFailed;
}

// `consul members` ends in a panic without the tags.
json member_json(const std::string& name, const Endpoint& at, Standing standing) {
    return {{"Name", name},
            {"Addr", at.ip},
            {"Port", at.port},
            {"Status", status_of(standing)},
            {"Tags", {{"role", "consul"}, {"dc", kDatacenter}, {"vsn", "2"}}}};
}

}  // namespace

json self_of(const ClusterView& cluster) {
    const auto name = display_name(cluster, cluster.self());
    const auto self = cluster.membership().find(cluster.self());
    const auto revision = "shoal " + build_version();
    return {
        {"Config",
         {{"Datacenter", kDatacenter},
          {"PrimaryDatacenter", kDatacenter},
          {"NodeName", name},
          {"NodeID", uuid_of(cluster.self())},
          {"Server", true},
          {"Revision", revision},
          {"Version", kConsulVersion}}},
        {"Member", member_json(name, self ? self->claim.endpoint : Endpoint{}, Standing::Alive)},
        {"Stats", {{"build", {{"version", kConsulVersion}, {"revision", revision}}}}},
        {"Meta", listed_node(cluster, cluster.self()).labels}};
}

json version_json() {
    return {{"HumanVersion", kConsulVersion}, {"SHA", "shoal " + build_version()}};
}

json members_of(const ClusterView& cluster) {
    json out = json::array();
    for (const auto& member : cluster.membership().members()) {
        out.push_back(member_json(display_name(cluster, member.claim.about), member.claim.endpoint,
                                  member.standing));
    }
    return out;
}

json node_of(const Listing& listing, const NodeId& id) {
    const ListedNode& node = listing.nodes().at(id);
    return {{"ID", uuid_of(id)},
            {"Node", node.name},
            {"Address", node.address},
            {"Datacenter", kDatacenter},
            {"TaggedAddresses", {{"lan", node.address}, {"wan", node.address}}},
            {"Meta", node.labels},
            {"CreateIndex", 1},
            {"ModifyIndex", 1}};
}

json nodes_of(const Listing& listing) {
    json out = json::array();
    for (const auto& [id, node] : listing.nodes()) {
        if (node.is_present) out.push_back(node_of(listing, id));
    }
    return out;
}

}  // namespace shoal::host::consul
