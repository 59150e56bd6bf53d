// The virtual addresses in the logs of the nodes: one record for each project on each node.
#pragma once

#include "node/agent/virtual_addresses.h"
#include "placement/model/view.h"
#include "store/store_view.h"

#include <set>
#include <string>
#include <vector>

namespace shoal::agent {

// Leaves out the names that do not fit into one record.
[[nodiscard]] Bytes write_address_record(const ProjectAddresses& addresses);
// A malformed record has no addresses.
[[nodiscard]] ProjectAddresses read_address_record(ByteView bytes);

// This node and all others that have not left. An absent node may return with its containers.
[[nodiscard]] std::set<NodeId> address_publishers(const placement::View& view);

// Reads the records of the projects in `changed` again, or those of all projects if it is null.
void update_published(PublishedAddresses& published, store::StoreView store,
                      const placement::View& view, const std::set<std::string>* changed = nullptr);

// Two present nodes have different addresses for a service that exists.
struct AddressDisagreement {
    std::string project{};
    std::string service{};
    NodeId first{};
    NodeId second{};
};

[[nodiscard]] std::vector<AddressDisagreement> address_disagreements(store::StoreView store,
                                                                     const placement::View& view);

}  // namespace shoal::agent
