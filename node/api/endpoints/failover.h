// What would happen if a node failed.
#pragma once

#include "node/api/endpoints/common.h"

namespace shoal::api {

inline constexpr const char* kSharedReplicasAdvice = "shared-replicas";
inline constexpr const char* kServiceDownAdvice = "service-down";

struct Weakness {
    std::string code{};
    std::string job{};  // empty if it is about an address
    std::string detail{};
    std::string fix{};
};

SHOAL_SCHEMA("Weakness", Weakness, ROW(code), ROW(job).names(Owner::Job).if_set(), ROW(detail),
             ROW(fix));

struct JobFailover {
    std::string job{};
    std::string outcome{};
    std::string detail{};  // the other fields in words, except the names of other jobs
    std::uint64_t lost = 0;
    std::uint64_t remaining = 0;
    std::uint64_t replaced = 0;
    std::uint64_t after_ms = 0;
    std::uint64_t data_loss_ms = 0;
    std::string to{};
    std::uint64_t preempted = 0;  // its replicas on other nodes that stop for a higher priority
    std::uint64_t queued = 0;     // the replacements that also wait for batch tasks to end
    std::vector<std::string> awaits{};    // the jobs of those tasks
    std::vector<std::string> preempts{};  // the jobs whose replicas stop for it
};

SHOAL_SCHEMA("JobFailover", JobFailover, ROW(job).names(Owner::Job), ROW(outcome), ROW(detail),
             ROW(lost), ROW(remaining), ROW(replaced), ROW(after_ms).if_set(),
             ROW(data_loss_ms).if_set(), ROW(to).if_set(), ROW(preempted).if_set(),
             ROW(queued).if_set(), ROW(awaits).names(Owner::Job).if_set(),
             ROW(preempts).names(Owner::Job).if_set());

struct AddressFailover {
    std::string address{};
    std::string node{};     // its holder; empty if it has none
    bool survives = false;  // the loss of its holder
};

SHOAL_SCHEMA("AddressFailover", AddressFailover, ROW(address), ROW(node), ROW(survives));

struct NodeFailover {
    std::string node{};
    std::string standing{};  // that the others would give it
    std::vector<JobFailover> jobs{};
    std::vector<Weakness> weaknesses{};
};

SHOAL_SCHEMA("NodeFailover", NodeFailover, ROW(node), ROW(standing), ROW(jobs), ROW(weaknesses));

struct Failover {
    std::vector<NodeFailover> nodes{};
    std::vector<std::string> omitted{};  // These nodes need a request of their own.
    std::vector<std::string> absent{};
    std::vector<AddressFailover> addresses{};
    std::vector<Weakness> advice{};  // These do not make a node's failure count as a weakness.
};

SHOAL_SCHEMA("Failover", Failover, ROW(nodes), ROW(omitted), ROW(absent), ROW(addresses),
             ROW(advice));

struct FailoverQuery {
    std::optional<std::string> of{};  // the only node whose failure is forecast
};

SHOAL_FIELDS(FailoverQuery, ROW(of));

inline constexpr Endpoint<Failover, None, FailoverQuery> kShowFailover{
    "GET", "/v1/failover", Permission::ViewState,
    "forecasts what the failure of each node would do"};

}  // namespace shoal::api
