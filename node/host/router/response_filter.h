// Limits a response to what an access token may see, by the owners and the confidential fields that
// its table declares (node/api/fields/table.h). A field that its schema lacks is removed.
#pragma once

#include "node/access/grant.h"
#include "node/host/router/route_table.h"
#include "node/platform/http/message.h"
#include "node/platform/view/cluster_view.h"

#include <map>
#include <string>

namespace shoal::host {

// The part of a schema that the filter needs. A list has the rule of its items.
struct FieldRule {
    std::string owner{};  // the type of a text that names an owner
    bool is_secret = false;
    bool is_status = false;
    bool is_restricted = false;                  // one of the above applies, here or in a member
    std::map<std::string, FieldRule> members{};  // "*" stands for any name
};

// Returns the rules for the responses of all GET routes that have a restriction, by their paths.
[[nodiscard]] std::map<std::string, FieldRule> response_rules(const RouteTable& table);

[[nodiscard]] http::Response filter_response(const access::Grant& grant, const ClusterView& cluster,
                                             const FieldRule& rule, http::Response response);

}  // namespace shoal::host
