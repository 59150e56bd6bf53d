// Asks the agent which of Docker's containers write to the data of jobs, and words the result.
#pragma once

#include "cli/frame/context.h"
#include "cli/nodes/checks.h"
#include "node/api/endpoints/imports.h"

#include <string>
#include <vector>

namespace shoal::cli {

// Sends POST /v1/docker/check. Fails with Exit::Conflict if the agent is too old for it, or would
// not answer this caller.
Outcome<Received<api::DockerReport>> ask_about_docker(Context& context,
                                                      const api::DockerCheck& query);

[[nodiscard]] std::string describe_docker_writer(const api::DockerWriter& writer);

// The commands that stop these writers permanently, and delete no data.
[[nodiscard]] std::string docker_stop_commands(const std::vector<api::DockerWriter>& writers);

// The rows of `doctor`. There are none unless the node has Docker and writes to a host directory.
[[nodiscard]] std::vector<Check> docker_writer_checks(Context& context);

}  // namespace shoal::cli
