// The requests that the gateway makes to the outside: ACME (RFC 8555) and key sets. They block.
#pragma once

#include "node/base/result.h"
#include "node/gateway/certificates.h"
#include "node/host/features/gateway/stored.h"
#include "node/host/providers/provider.h"

#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace shoal::host::gateway {

// Returns false once the result is no longer needed.
using StillWanted = std::function<bool()>;

using shoal::gateway::OrderFailure;

struct CertificateOrder {
    Settings settings{};
    std::string account_key{};
    AccountBinding binding{};
    std::string host{};
    bool with_replicas = false;  // The certificate also covers "*.HOST".
    std::string txt_name{};      // of the DNS-01 challenges; empty: the order uses HTTP-01
    providers::Provider provider{};
    StillWanted wanted{};
    // After an error, it says how to retry.
    std::shared_ptr<OrderFailure> failure = std::make_shared<OrderFailure>();
};

struct OpenOrder {
    std::vector<std::string> txt_values{};  // `finish` adds them, and the caller removes them.
    // Answers the challenges, and returns the chain and the key of the new certificate.
    std::function<Result<std::string>()> finish{};
};

// For HTTP-01, every gateway must already answer challenges for the host with the thumbprint of the
// account's key.
[[nodiscard]] Result<OpenOrder> open_order(const CertificateOrder& order);

// Requests a challenge from the host as a CA does, and returns true if a gateway has answered.
[[nodiscard]] bool leads_to_gateway(const std::string& host, const std::string& account_key);

// `ca` has further authorities to trust, as PEM.
[[nodiscard]] Result<std::string> fetch_key_set(const std::string& url, const std::string& ca,
                                                const StillWanted& wanted);

}  // namespace shoal::host::gateway
