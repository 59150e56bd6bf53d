// What goes into the API and comes out of it, in a short notation, and the JSON schema it means.
//
//     name:text replicas:number ready:flag    an object with these members
//     hint?:text                              a member that may be missing
//     copy!:flag                              in a query: for other nodes of the cluster alone
//     id:text|null                            text or null
//     nodes:[text] labels:{text}              a list; an object of any names
//     Slot                                    the shape with that name
//     Slot job:text                           the same with one member more
//     {}                                      an object without members
//     bytes                                   no JSON at all
//
// These types are texts that tell response_filter.h what an access token may see:
//
//     job replica volume project key          names the owner of its object, or is an item of a
//     list service entry subject warning           the same for a service, a key of the cluster
//     state,
//                                             the subject of an event, and the text of a warning
//     secret                                  only for those who may deploy the owning job
//     status                                  likewise from its first quotation on; needs `Cause`
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::host {

struct NamedType {
    std::string name{};  // empty: members of another shape
    std::string type{};
    bool optional = false;
    bool for_nodes = false;
};

[[nodiscard]] std::vector<NamedType> parse_members(std::string_view text);

// Whether that is an object of JSON, with members or without.
[[nodiscard]] bool takes_json(std::string_view text);

[[nodiscard]] nlohmann::json schema_of_type(std::string_view type);
[[nodiscard]] nlohmann::json schema_of(std::string_view text);

}  // namespace shoal::host
