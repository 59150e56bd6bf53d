// Compares the directories and volumes that jobs use with those of Docker.
#pragma once

#include "node/api/endpoints/imports.h"
#include "node/base/time.h"
#include "node/host/features/imports/docker_client.h"

#include <set>
#include <string>
#include <vector>

namespace shoal::host {

struct DockerQuery {
    std::string config{};                    // the path of Docker's daemon.json
    std::vector<std::string> own_sockets{};  // where this agent serves its Docker API
    std::set<std::string> paths{};           // the host paths that the jobs write to
    std::set<std::string> new_volumes{};
    std::string project{};
    std::string directory{};                         // of the project
    std::map<std::string, WallTime> held_volumes{};  // when shoal got each
};

using api::DockerReport;
using api::DockerWriter;

// Blocks on Docker until the deadline at most, and on disks without a limit.
[[nodiscard]] DockerReport check_docker(const DockerQuery& query, DockerClient::Deadline deadline);

}  // namespace shoal::host
