// Where data is stored: PersistentVolumeClaims, PersistentVolumes, host paths and NFS shares.
#pragma once

#include "node/job/spec.h"
#include "node/manifests/objects.h"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace shoal::manifests {

struct Storage {
    job::Mount mount{};  // without a target
    std::vector<job::Constraint> constraints{};
};

// Reads the sources that a pod's volume and a PersistentVolume have in common. Returns nothing if
// the volume has none of them, or one that is refused.
[[nodiscard]] std::optional<job::Mount> read_storage_source(const Field& volume);

// Reads the `spec` of a claim template, which cannot be bound to a PersistentVolume.
void read_claim_template(const Field& spec);

// Returns the storage of each claim by its name. A claim that no PersistentVolume of the manifests
// satisfies becomes the shared volume PROJECT_CLAIM.
[[nodiscard]] std::map<std::string, Storage> read_claims(const Objects& objects,
                                                         const std::string& project);

}  // namespace shoal::manifests
