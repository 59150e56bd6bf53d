// What would happen if a node failed, as GET /v1/failover returns it.
#pragma once

#include "node/api/responses/codec.h"

namespace shoal::api {

struct Weakness {
    std::string code{};
    std::string job{};  // empty if it is about an address
    std::string detail{};
    std::string fix{};
};

struct JobFailover {
    std::string job{};
    std::string outcome{};
    std::string detail{};  // the other fields in words
    std::uint64_t lost = 0;
    std::uint64_t remaining = 0;
    std::uint64_t replaced = 0;
    std::uint64_t after_ms = 0;
    std::uint64_t data_loss_ms = 0;
    std::string to{};
};

struct AddressFailover {
    std::string address{};
    std::string node{};     // its holder; empty if it has none
    bool survives = false;  // the loss of its holder
};

struct NodeFailover {
    std::string node{};
    std::string standing{};  // that the others would give it
    std::vector<JobFailover> jobs{};
    std::vector<Weakness> weaknesses{};
};

struct Failover {
    std::vector<NodeFailover> nodes{};
    std::vector<std::string> omitted{};  // These nodes need a request of their own.
    std::vector<std::string> absent{};
    std::vector<AddressFailover> addresses{};
    std::vector<Weakness> advice{};  // Something outside the cluster may already cover these.
};

}  // namespace shoal::api
