// Collects what each node has recorded for itself, such as its part of the timeline.
#pragma once

#include "node/api/endpoints/node_gap.h"
#include "node/host/router/call.h"

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace shoal::host {

struct NodeRecords {
    std::vector<nlohmann::ordered_json> bodies{};  // of the nodes that have answered
    std::vector<api::NodeGap> missing{};
};

// Sends the request to each member that is present.
void collect_node_records(const Call& call, const http::Request& request,
                          std::function<void(NodeRecords)> done);

}  // namespace shoal::host
