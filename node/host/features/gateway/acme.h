// The requests that the gateway makes to the outside: ACME (RFC 8555) and key sets. They block.
#pragma once

#include "node/base/result.h"
#include "node/gateway/certificates.h"
#include "node/host/features/gateway/stored.h"

#include <functional>
#include <string>

namespace shoal::host::gateway {

// Returns false once the result is no longer needed.
using StillWanted = std::function<bool()>;

using shoal::gateway::OrderFailure;

struct CertificateOrder {
    Settings settings{};
    std::string account_key{};
    AccountBinding binding{};
    std::string host{};
};

// Returns the chain and the key of a new certificate. Every gateway must already answer HTTP-01
// challenges for the host with the thumbprint of the account's key. After an error, `failure` says
// how to retry.
[[nodiscard]] Result<std::string> order_certificate(const CertificateOrder& order,
                                                    const StillWanted& wanted,
                                                    OrderFailure& failure);

// Requests a challenge from the host as a CA does, and returns true if a gateway has answered.
[[nodiscard]] bool leads_to_gateway(const std::string& host, const std::string& account_key);

// `ca` has further authorities to trust, as PEM.
[[nodiscard]] Result<std::string> fetch_key_set(const std::string& url, const std::string& ca,
                                                const StillWanted& wanted);

}  // namespace shoal::host::gateway
