// Node selectors, affinities and spreading, as the constraints of a job.
#pragma once

#include "node/job/spec.h"
#include "node/manifests/field.h"

#include <vector>

namespace shoal::manifests {

// Reads the `nodeSelectorTerms` of a pod or a PersistentVolume.
[[nodiscard]] std::vector<job::Constraint> read_node_terms(const Field& required);

// `labels` are those of the pod.
void read_scheduling(const Field& pod, const TextMap& labels, job::Spec& out);

// The terms of the pod's required anti-affinity.
[[nodiscard]] std::vector<Field> anti_affinity_terms(const Field& pod);

}  // namespace shoal::manifests
