// What the faces for Consul and Eureka share: who a caller is, and what it sent in vain.
#pragma once

#include "node/catalog/registration.h"
#include "node/host/faces/face.h"

#include <string>
#include <vector>

namespace shoal::host {

// Whether the caller runs on this node's host, and so can reach its loopback by itself.
[[nodiscard]] bool is_local_caller(const FaceCall& call);

// Sets `wish.job` if the service has the name of a job, and the caller is a replica of that job.
void attribute_to_job(const FaceCall& call, catalog::Registration& wish);

// The parameters of the query that are not among `known`, which spaces separate.
[[nodiscard]] std::vector<std::string> unknown_parameters(const FaceCall& call,
                                                          const std::string& known);

}  // namespace shoal::host
