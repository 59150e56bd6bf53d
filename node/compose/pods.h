// Services and hooks that become additional containers of another service's replicas: a service
// with `network_mode: service:NAME`, which is called a companion, and `per_replica` hooks.
#pragma once

#include "node/compose/service.h"

#include <string>
#include <vector>

namespace shoal::compose {

// Returns the service whose job runs this service's container.
[[nodiscard]] inline const std::string& pod_name(const Service& service) {
    return service.companion_of.empty() ? service.name : service.companion_of;
}

// Returns the services that become jobs, with their companions and init containers in them.
[[nodiscard]] std::vector<Service> assemble_pods(const std::vector<Service>& services);

// The name that the service's container has in a pod.
[[nodiscard]] std::string container_name_of(const std::string& service);

}  // namespace shoal::compose
