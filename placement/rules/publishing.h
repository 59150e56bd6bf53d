// Shared ports: all replicas of a job answer at one number, on every node.
//
// The node that accepts a job decides which of its ports are shared, and writes that into the job.
// So all nodes agree, and a job does not change because the cluster has.
#pragma once

#include "placement/model/ledger.h"
#include "placement/model/view.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::placement {

inline constexpr std::string_view kNoRoutes =
    "cannot share a port among replicas: its containers have no network of their own";

// Whether every member knows shared ports, and every one that runs containers can have them.
[[nodiscard]] bool can_share_ports(const View& view, Instant now);

// Marks the ports that are shared; to be called after imply(). A job that is as it was `before`
// stays so, or its containers would be replaced for nothing.
void share_ports(job::Spec& spec, const job::Spec* before, bool cluster_can);

[[nodiscard]] bool any_shared(const std::vector<PortWish>& ports);

// Whether a replica has this number of its host, and is reached by another one.
[[nodiscard]] bool shares_port(const Claim& claim, std::uint16_t port);

// These return the members of a Claim. The first host port of each published wish,
[[nodiscard]] std::vector<std::uint16_t> published_ports(const Promise& promise);
// how many ports each of them has,
[[nodiscard]] std::vector<std::uint16_t> published_port_counts(const Promise& promise);
// and the ports that other nodes reach: all of a job with siblings, else the shared ones.
[[nodiscard]] std::vector<ServedPort> served_ports(const Promise& promise);

// Which of the ports that `job` wants to share are shared by another job on this node.
// Ledger::lacking() tells all else that keeps a port from a replica.
[[nodiscard]] std::vector<Reason> shared_by_others(const Ledger& ledger, const std::string& job,
                                                   const std::vector<PortWish>& ports);

}  // namespace shoal::placement
