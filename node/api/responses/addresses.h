// Floating addresses, as the API returns them.
#pragma once

#include "node/api/responses/codec.h"

namespace shoal::api {

struct AddressNode {
    std::string node{};
    std::string state{};    // "fit", "unfit", "ineligible", "checking" or "absent"
    std::string problem{};  // It follows the name of the node.
    std::string target{};   // with a provider
};

struct FloatingAddress {
    std::string address{};
    std::vector<std::string> constraints{};
    std::string provider{};
    bool unwitnessed = false;
    bool external = false;
    std::string state{};  // "up", "moving", "split", "conflict" or "down"
    std::string node{};
    std::string since{};
    std::string note{};  // what needs attention
    std::vector<AddressNode> nodes{};
};

}  // namespace shoal::api
