// What a node tells of a job: as the API has it (node/api/job_json.h), without what is in its
// files.
#pragma once

#include "node/api/endpoints/nodes.h"
#include "node/job/spec.h"
#include "store/store_view.h"

#include <nlohmann/json.hpp>

namespace shoal::host {

// Whether answers list the job's port ranges one port at a time. They do so for a service of a
// Compose file with up to kPortsMax ports, as release 0.2.0 did, which took ranges in no other way.
[[nodiscard]] bool lists_single_ports(const job::Spec& spec);

[[nodiscard]] nlohmann::json to_json(const job::Spec& spec);

// With the digests of its stored files, as far as their content has arrived.
[[nodiscard]] nlohmann::json to_json(job::Spec spec, store::StoreView store);

[[nodiscard]] api::Resources view_resources(const job::Resources& resources);

[[nodiscard]] const char* to_word(job::Health health);

}  // namespace shoal::host
