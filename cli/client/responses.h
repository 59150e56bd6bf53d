// Responses as the structs of node/api/endpoints, and the requests for the common ones.
#pragma once

#include "cli/client/client.h"
#include "node/api/endpoints/jobs.h"
#include "node/api/endpoints/nodes.h"
#include "node/api/endpoints/replicas.h"
#include "node/api/endpoints/status.h"
#include "node/api/endpoints/volumes.h"
#include "node/api/progress.h"

namespace shoal::cli {

using Job = Received<api::JobDetails>;
using JobLine = Received<api::JobLine>;
using Replica = Received<api::JobSlot>;
using ClusterNode = Received<api::Node>;
using Status = Received<api::Status>;
using Drain = Received<api::Drain>;
using Volume = Received<api::Volume>;
using api::or_empty;

// The value of a key, or an empty one.
template <class T>
[[nodiscard]] T value_in(const std::map<std::string, T>& map, const std::string& key) {
    const auto found = map.find(key);
    return found == map.end() ? T{} : found->second;
}

// `wanted` is that of Request.
Outcome<Job> fetch_job(Client& client, const std::string& name, const std::string& wanted = {});
Outcome<std::vector<JobLine>> fetch_jobs(Client& client,
                                         const std::string& wanted = "list the jobs");
Outcome<std::vector<Replica>> fetch_slots(Client& client, const std::string& wanted);
Outcome<std::vector<ClusterNode>> fetch_nodes(Client& client,
                                              const std::string& wanted = "list the nodes");
Outcome<std::vector<Volume>> fetch_volumes(Client& client,
                                           const std::string& wanted = "list the volumes");
Outcome<Received<api::NodeDetails>> fetch_node(Client& client, const std::string& name,
                                               const std::string& wanted);
Outcome<Status> fetch_status(Client& client, const std::string& wanted);

}  // namespace shoal::cli
