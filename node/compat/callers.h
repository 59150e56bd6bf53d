// What the faces for Consul, Eureka and Nacos share: who a caller is, and what it sent in vain.
#pragma once

#include "node/catalog/binding.h"
#include "node/compat/face.h"

#include <string>
#include <vector>

namespace shoal::host {

// Whether the caller runs on this node's host, and so can reach its loopback by itself.
[[nodiscard]] bool is_local_caller(const FaceCall& call);

[[nodiscard]] catalog::Requester requester_of(const FaceCall& call);

// Returns an empty string if the caller is not a container of this node.
[[nodiscard]] std::string job_of_caller(const FaceCall& call);

[[nodiscard]] ReachedProjects projects_reached_by(const FaceCall& call);

// Sets `wish.job` if the service has the name of a job, and the caller is a replica of that job. If
// the caller registers its own container, this also binds the registration and changes `wish.id`.
void attribute_to_job(const FaceCall& call, catalog::Registration& wish);

// The registration that the caller means by an ID, among those that `is_eligible` accepts. Of
// several records, this node's counts, and then that of a node that answers.
[[nodiscard]] std::optional<catalog::Lease> find_registration(
    const FaceCall& call, const std::string& id,
    const std::function<bool(const catalog::Registration&)>& is_eligible);

// The parameters of the query that are not among `known`, which spaces separate.
[[nodiscard]] std::vector<std::string> unknown_parameters(const FaceCall& call,
                                                          const std::string& known);

}  // namespace shoal::host
