// The requests that the gateway makes to the outside: ACME (RFC 8555) and key sets. They block.
#pragma once

#include "node/base/result.h"
#include "node/gateway/settings.h"

#include <functional>
#include <string>

namespace shoal::host::gateway {

// Returns false once the result is no longer needed.
using StillWanted = std::function<bool()>;

// Returns the chain and the key of a new certificate. Every gateway must already answer HTTP-01
// challenges for the host with the thumbprint of the account's key.
[[nodiscard]] Result<std::string> order_certificate(const shoal::gateway::Settings& settings,
                                                    const std::string& account_key,
                                                    const std::string& host,
                                                    const StillWanted& wanted);

// `ca` has further authorities to trust, as PEM.
[[nodiscard]] Result<std::string> fetch_key_set(const std::string& url, const std::string& ca,
                                                const StillWanted& wanted);

}  // namespace shoal::host::gateway
