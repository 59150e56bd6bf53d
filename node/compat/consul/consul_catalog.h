// Services and checks of the cluster in the shapes that clients of Consul read.
#pragma once

#include "node/host/features/services/directory.h"

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

namespace shoal::host::consul {

// One instance of one service, with what Consul says of it in various places.
struct Entry {
    nlohmann::json node{};     // ID, Node, Address, ..
    nlohmann::json service{};  // ID, Service, Tags, Address, Port, ..
    nlohmann::json checks{};   // an array, that of the node first
    std::string status{};      // the worst of them: "passing", "warning" or "critical"
};

// What a request narrows its answer to. An empty member allows everything. Names and tags match
// in any case.
struct Selection {
    std::string service{};
    std::string node{};                    // its name or ID
    std::vector<std::string> tags{};       // all of them
    std::vector<std::string> node_meta{};  // all of them, each as "KEY:VALUE"
    bool passing = false;
    std::string near{};         // the node that comes first
    bool shows_output = false;  // the status texts of replicas, which can quote their commands
};

[[nodiscard]] bool is_named(const nlohmann::json& node, const std::string& name);
[[nodiscard]] bool is_selected(const nlohmann::json& node, const Selection& selection);

// By the name of the service, and then always in the same order.
[[nodiscard]] std::vector<Entry> entries_of(const Listing& listing, const Selection& selection);

// The same, and an entry with only the node's check for each selected node that has no instance.
[[nodiscard]] std::vector<Entry> entries_of_nodes(const Listing& listing,
                                                  const Selection& selection);

// The names of all services on the selected nodes, with the tags that any instance has.
[[nodiscard]] nlohmann::json names_of(const Listing& listing, const Selection& selection);

// As /v1/catalog/service has it: all in one object.
[[nodiscard]] nlohmann::json flat(const Entry& entry);

}  // namespace shoal::host::consul
