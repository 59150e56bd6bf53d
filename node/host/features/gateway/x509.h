// Makes and checks certificates. Each PEM text has the chain, followed by the private key.
#pragma once

#include "node/base/result.h"
#include "node/base/time.h"
#include "node/host/features/gateway/keys.h"

#include <string>
#include <vector>

namespace shoal::host::gateway {

struct Certificate {
    std::string pem{};  // It has nothing but the chain and the key.
    std::string issuer{};
    WallTime not_before{};
    WallTime not_after{};
    bool covers_replicas = false;  // read_certificate() has found it valid for "*.HOST" too.
};

// Checks what HAProxy would check, and that the certificate is for the host.
[[nodiscard]] Result<Certificate> read_certificate(const std::string& pem, const std::string& host);

// Returns the certificates of a PEM text, without its key.
[[nodiscard]] std::string chain_of(const std::string& pem);

// A CA for ten years that can issue only for names below these suffixes.
[[nodiscard]] Result<std::string> make_ca(const std::vector<std::string>& suffixes, WallTime now);

// A certificate for 90 days. It is self-signed if `ca` is empty.
[[nodiscard]] Result<Certificate> issue_certificate(const std::string& ca,
                                                    const std::vector<std::string>& names,
                                                    WallTime now);

// A certificate signing request in DER.
[[nodiscard]] Result<std::string> signing_request(const Key& key,
                                                  const std::vector<std::string>& hosts);

}  // namespace shoal::host::gateway
