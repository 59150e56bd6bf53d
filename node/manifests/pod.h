// The `spec` of a pod, as the template of a job.
#pragma once

#include "node/manifests/workload.h"

#include <string>

namespace shoal::manifests {

// The label, and the annotation, with the index of a replica of an indexed Job.
inline constexpr const char* kCompletionIndex = "batch.kubernetes.io/job-completion-index";

// "SERVICE.NAMESPACE.svc.cluster.local", or an empty string if there is no service.
[[nodiscard]] std::string domain_of(const Field& service, const std::string& name_space);

// Completes the job of a workload. A host name that the workload has set stays.
void read_pod(const Inventory& inventory, Workload& workload);

}  // namespace shoal::manifests
