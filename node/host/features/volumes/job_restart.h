// A container that was running when a volume's directory was replaced still writes to the earlier
// one. The agent restarts its job, so that this does not depend on the client staying connected.
#pragma once

#include "node/host/router/call.h"

#include <string>
#include <vector>

namespace shoal::host {

struct JobRestart {
    Ask ask{};
    http::Request request{};  // carries the caller's credentials
    std::vector<std::string> jobs{};
};

// Selects the jobs that run on this node with the group of the volume.
[[nodiscard]] JobRestart plan_job_restart(const Call& call, const job::VolumeId& id);

// Tries every job, and then responds with `outcome`, or with an error if one was not restarted.
void restart_jobs(JobRestart restart, const http::Response& outcome, const Respond& respond);

}  // namespace shoal::host
