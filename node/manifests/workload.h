// A Deployment, a StatefulSet, a Job or their like, and the job that it becomes.
#pragma once

#include "node/compose/service.h"
#include "node/manifests/inventory.h"

#include <cstdint>
#include <map>
#include <string>

namespace shoal::manifests {

struct Workload {
    const Object* object;
    Field metadata;  // of its pods
    Field pod;       // their `spec`
    TextMap labels{};
    TextMap own_labels{};  // that Kubernetes adds; a value may be a template
    std::map<std::string, job::PlainPort> named_ports{};
    std::map<std::string, Storage> claim_templates{};
    std::string pod_name = "{{.Replica.Hostname}}";
    compose::Service service{};
    std::uint32_t deadline_ms = 0;
};

[[nodiscard]] Workload read_workload(const Object& object, const Inventory& inventory);

// Reads standbys and backups, once the workload has its mounts.
void read_protection_annotation(Workload& workload);

}  // namespace shoal::manifests
