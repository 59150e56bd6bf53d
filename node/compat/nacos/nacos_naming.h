// The requests below /nacos/v1/ns. A client sends each one to a random node, so a beat or a
// deregistration is relayed to the node that holds the instance.
#pragma once

#include "node/api/endpoints/services.h"
#include "node/compat/face.h"
#include "node/compat/nacos/nacos_instance.h"
#include "node/host/router/typed_call.h"

#include <optional>
#include <set>
#include <string>

namespace shoal::host::nacos {

inline constexpr int kListAgainMs = 3'000;

struct HostQuery {
    ServiceName name{};
    std::string clusters{};  // separated by commas; empty means all
    bool healthy_only = false;
    std::set<NodeId> restarting{};
};

// The nodes whose agents have just stopped. The instances that they hold stay healthy meanwhile.
[[nodiscard]] std::set<NodeId> restarting_nodes(const Node& node);
[[nodiscard]] bool is_in_clusters(const std::string& cluster, const std::string& clusters);
// Like Nacos, it leaves out disabled instances.
[[nodiscard]] nlohmann::json hosts_of(const catalog::Service& service, const HostQuery& query);

// Finds the lease of an instance on any node, unless the caller may not change it. The lease of a
// replica has another ID than `what`.
[[nodiscard]] std::optional<catalog::Lease> find_lease(const FaceCall& call,
                                                       const catalog::Registration& what);
// Registers the instance with this node, which takes it over from any other, and returns its ID.
[[nodiscard]] OperationResult<std::string> add_instance(const FaceCall& call,
                                                        catalog::Registration what);
void remove_instance(const FaceCall& call, const catalog::Lease& lease);
void apply_relayed_update(const CallOf<api::kUpdateNacosInstance>& call);

void register_instance(const FaceCall& call);
void update_instance(const FaceCall& call);
void deregister_instance(const FaceCall& call);
void take_beat(const FaceCall& call);
void list_instances(const FaceCall& call);
void list_service_names(const FaceCall& call);

}  // namespace shoal::host::nacos
