#include "node/host/features/replicas/node_records.h"

#include "node/host/core/node_names.h"
#include "node/host/features/replicas/all_nodes.h"

#include <utility>

namespace shoal::host {
namespace {

void add_node_record(NodeRecords& out, const std::string& node, const http::Response& response) {
    auto body = nlohmann::ordered_json::parse(response.body, nullptr, false);
    if (response.status == 200 && body.is_object()) return out.bodies.push_back(std::move(body));
    const auto trouble = api::read_response<api::ErrorResponse>(body).error;
    out.missing.push_back(
        {node, "failed", trouble ? trouble->message : "its response is unreadable"});
}

}  // namespace

void collect_node_records(const Call& call, const http::Request& request,
                          std::function<void(NodeRecords)> done) {
    const ClusterView& cluster = call.member().cluster();
    std::vector<api::NodeGap> gaps;
    std::vector<http::Request> requests;
    std::vector<std::string> names;
    for (const NodeId& node : all_nodes(cluster)) {
        const Standing standing = standing_of(cluster, node);
        if (standing == Standing::Left || cluster.trust().list().revoked().contains(node)) continue;
        const auto name = display_name(cluster, node);
        if (!present(standing)) {
            gaps.push_back({name, "absent", "its status is " + std::string{to_string(standing)}});
        } else {
            requests.push_back(request_to(request, node));
            names.push_back(name);
        }
    }
    ask_each(call.loop, call.ask, requests,
             [gaps, names, done = std::move(done)](const Responses& responses) {
                 NodeRecords out{.missing = gaps};
                 for (std::size_t i = 0; i < names.size(); ++i) {
                     add_node_record(out, names[i], responses[i]);
                 }
                 done(std::move(out));
             });
}

}  // namespace shoal::host
