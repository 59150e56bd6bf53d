// Compares the directories and volumes that jobs use with those of Docker.
#pragma once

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
    std::string directory{};  // of the project
};

// A container that writes to one of the paths, or to the namesake of one of the new volumes.
struct DockerWriter {
    std::string container{};
    std::string service{};
    bool running = false;  // otherwise it starts again with the daemon
    bool blocks = false;   // otherwise it deserves only a warning
    std::string source{};  // what the container mounts
    std::string path{};    // Exactly one of `path` and `volume` is set.
    std::string volume{};
};

struct DockerReport {
    bool found = false;     // There are signs of Docker on this machine.
    std::string problem{};  // why the lists may be incomplete
    std::vector<DockerWriter> writers{};
    DockerVolumes idle_volumes{};  // the namesakes of new volumes that have data and no writer
};

// Blocks on Docker until the deadline at most, and on disks without a limit.
[[nodiscard]] DockerReport check_docker(const DockerQuery& query, DockerClient::Deadline deadline);

}  // namespace shoal::host
