// Encrypts a secret so that only some nodes can read it. The value is encrypted once under a random
// key, and that key is put into a sealed box for each node (docs/decisions/secrets.md).
#pragma once

#include "node/base/bytes.h"
#include "node/base/id.h"
#include "node/base/result.h"
#include "node/base/signer.h"
#include "node/platform/identity/sodium_signer.h"
#include "placement/model/secret_record.h"

#include <map>
#include <optional>
#include <string>

namespace shoal::host {

// Replaces the value of the record by its ciphertext, and sets the boxes. `nodes` has the identity
// keys of the readers. The record is unchanged after an error.
[[nodiscard]] Result<void> encrypt_secret(const std::string& name,
                                          const std::map<NodeId, PublicKey>& nodes,
                                          placement::SecretRecord& record);

// Returns nothing if the record has no box for this node, or was made for another name or project.
[[nodiscard]] std::optional<Blob> decrypt_secret(const SodiumSigner& signer,
                                                 const std::string& name,
                                                 const placement::SecretRecord& record);

}  // namespace shoal::host
