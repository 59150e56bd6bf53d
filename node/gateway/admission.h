// Refuses jobs and settings that conflict with the routes or the ports of the gateway.
#pragma once

#include "node/gateway/table.h"

namespace shoal::gateway {

// Checks what a write adds to the stored job, so that a job that is already in conflict can still
// be deployed, scaled and stopped. Conflict: another job has one of its routes, or the job and the
// gateway need the same port. Malformed: a route cannot be served. `is_change` is true for an
// action such as `scale`, and false if a client has sent the whole job.
[[nodiscard]] Result<void> admit_job(const Cluster& cluster, const job::Spec& spec,
                                     bool is_change = false);

[[nodiscard]] bool is_in_use(const Cluster& cluster);

// The jobs that want replicas on a port of the gateway, each with that port.
[[nodiscard]] std::map<std::string, std::uint16_t> port_rivals(const Cluster& cluster);

// Checks settings that are about to be written, and are those of `cluster`.
[[nodiscard]] Result<void> admit_settings(const Cluster& cluster);

// Refuses a zone of `acme-dns` that has no effect, and the removal of one that a route needs.
[[nodiscard]] Result<void> admit_dns_zones(const Cluster& cluster, const Settings& before);

}  // namespace shoal::gateway
