// Finds what an import has to copy and to stop, or why it would lose data. It changes nothing.
#pragma once

#include "node/host/features/imports/docker_client.h"
#include "node/host/features/imports/records.h"
#include "node/job/spec.h"

namespace shoal::host::imports {

struct Request {
    std::string name{};  // of a project, or of `volume`
    std::string step{};
    std::optional<job::VolumeId> volume{};
    std::string path{};                                // the source of `volume`
    std::vector<job::Spec> jobs{};                     // each after those that it depends on
    std::map<std::string, std::string> directories{};  // the volumes that are host directories
    SubmissionId release{};                            // An import that has begun keeps its own.
    std::string docker_config{};
};

struct Survey {
    std::vector<Container> containers{};  // in the order of their jobs
    std::map<job::VolumeId, std::string> sources{};
    std::vector<job::Spec> jobs{};        // with their anonymous volumes
    std::set<std::string> differences{};  // between the file and what Docker runs
};

[[nodiscard]] Result<DockerClient> connect_to_docker(const std::string& config,
                                                     std::chrono::seconds patience);

// Blocks. `release` decides the names of anonymous volumes.
[[nodiscard]] Result<Survey> survey(const Request& request, const SubmissionId& release,
                                    const NodeId& self);

// Fails unless each job fits on a node, and on this one if it has data.
[[nodiscard]] Result<void> check_placement(const placement::View& view, const Request& request,
                                           const Survey& found);

}  // namespace shoal::host::imports
