// What a node knows of jobs, as the JSON of docs/api.md. Changes nothing.
#pragma once

#include "node/agent/agent.h"

#include <nlohmann/json.hpp>
#include <optional>
#include <string>

namespace shoal::host {

// Images that would go with one node, although jobs need them.
[[nodiscard]] nlohmann::json view_lone_images(const agent::Agent& agent);

// jobs, replicas_wanted, replicas_healthy
void add_totals(const agent::Agent& agent, nlohmann::json& status);

[[nodiscard]] nlohmann::json view_jobs(const agent::Agent& agent);
// Every slot of every job, as in view_job, with the job's name.
[[nodiscard]] nlohmann::json view_slots(const agent::Agent& agent);
// Nothing: there is no such job.
[[nodiscard]] std::optional<nlohmann::json> view_job(const agent::Agent& agent,
                                                     const std::string& name);
// Who finds places for the job's replicas now, as this node sees it.
[[nodiscard]] NodeId coordinator_of(const placement::View& view, const std::string& job);
[[nodiscard]] std::optional<nlohmann::json> view_explain(const agent::Agent& agent, Instant now,
                                                         const std::string& name);

}  // namespace shoal::host
