// `network_mode: service:NAME`: reading it, and refusing what cannot hold for a container that runs
// in the replicas of another service. pods.h builds the jobs.
#pragma once

#include "node/compose/project.h"

namespace shoal::compose {

void read_companion(const Value& keys, const Surroundings& around, Service& out,
                    Problems& problems);

// Sets Service::companion of each companion. `ignored` are the paths of --allow-ignored.
// The restart policies and the dependencies of the services must be settled.
void settle_companions(Project& project, const std::vector<Path>& ignored, Problems& problems);

}  // namespace shoal::compose
