// What runs where beside a project, and which of its ports are in the way.
//
// A look for a person before something is done, no more: the nodes decide, and what is said here
// may have changed by then.
#pragma once

#include "cli/frame/context.h"
#include "cli/jobs/project_plan.h"

#include <string>
#include <vector>

namespace shoal::cli {

struct Neighbours {
    std::vector<ClusterNode> nodes{};
    std::vector<Job> jobs{};
    std::vector<Replica> slots{};
};

// What a node does not answer for stays empty: then nothing is in the way that anybody knows of.
[[nodiscard]] Neighbours look_around(Context& context);

// A sentence for each fixed port of the host that is free on fewer nodes than there are replicas.
[[nodiscard]] std::vector<std::string> collisions(const std::vector<Step>& steps,
                                                  const Neighbours& around);

// A warning for each host port that two of the jobs publish.
[[nodiscard]] std::vector<std::string> ports_published_twice(const std::vector<Job>& jobs);

// A warning for each host port that a step publishes together with a job outside the plan.
[[nodiscard]] std::vector<std::string> ports_shared_with_others(const std::vector<Step>& steps,
                                                                const Neighbours& around);

// The first constraint of the job that the node does not satisfy; empty if there is none.
[[nodiscard]] std::string unmet_constraint(const Job& job, const api::Node& node);

// Is there a node that runs what reaches beyond its container?
[[nodiscard]] bool allows_privileges(const std::vector<ClusterNode>& nodes);

}  // namespace shoal::cli
