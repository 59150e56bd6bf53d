// Moving in from Docker: finds the containers and volumes of Docker that have the data of a job.
// It only reads, and only on request, so the start of a replica never depends on Docker.
#pragma once

#include "node/host/router/feature.h"
#include "node/host/sys/disks.h"

#include <string>

namespace shoal::host {

class ImportsFeature : public Feature {
public:
    ImportsFeature(asio::io_context& loop, const AgentOptions& options);

    void check(const Call& call);

private:
    std::string docker_config_;  // empty if Docker is not checked
    Disks threads_;
};

}  // namespace shoal::host
