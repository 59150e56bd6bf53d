// Reads and checks a request to store a secret, which comes alone or with a project's release.
#pragma once

#include "node/api/endpoints/secrets.h"
#include "node/host/router/requests.h"
#include "placement/model/secret_record.h"

namespace shoal::host {

[[nodiscard]] std::vector<std::string> secret_constraints(const placement::SecretRecord& record);

// The record for the name of the call. `project` may be empty. Nothing is written.
[[nodiscard]] OperationResult<placement::SecretRecord> requested_secret(const Call& call,
                                                                        const api::SecretBody& body,
                                                                        const std::string& project);

}  // namespace shoal::host
