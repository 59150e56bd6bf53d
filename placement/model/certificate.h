// The status of a host's certificate, which the gateway writes to the shared map under
// "certificate/HOST". The certificate and its key are a secret, and placement never sees them.
#pragma once

#include "node/base/bytes.h"
#include "node/base/fields.h"
#include "node/base/id.h"
#include "node/base/result.h"
#include "node/base/time.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace shoal::placement {

inline constexpr std::string_view kCertificatePrefix = "certificate/";

struct CertificateStatus {
    static constexpr std::size_t kReleasedFields = 7;  // see fields_in_use()
    WallTime not_before{};
    WallTime not_after{};  // 0: the host has no certificate
    std::string error{};   // of the last attempt to get one
    std::uint32_t failures = 0;
    WallTime retry_at{};
    std::string attempt_tag{};  // identifies the settings with which the attempts have failed
    bool renewal_requested = false;
    std::vector<NodeId> cut_off{};  // the nodes that could not reach the CA; others take their turn
    bool awaits_host = false;       // The challenge failed, and the host may not lead here yet.
    friend bool operator==(const CertificateStatus&, const CertificateStatus&) = default;
};

auto fields(Is<CertificateStatus> auto& v) {
    return std::tie(v.not_before, v.not_after, v.error, v.failures, v.retry_at, v.attempt_tag,
                    v.renewal_requested, v.cut_off, v.awaits_host);
}

[[nodiscard]] Bytes encode_certificate_status(const CertificateStatus& status);
[[nodiscard]] Result<CertificateStatus> decode_certificate_status(ByteView bytes);

// Returns an empty string unless the certificate cannot be had, has expired, or is in the last 14
// days and the last sixth of its life. A renewal begins earlier, at the last third.
[[nodiscard]] std::string certificate_problem(const std::string& host,
                                              const CertificateStatus& status, WallTime wall);

// An input: the current status of a host's certificate, or its removal.
struct CertificateChanged {
    std::string host{};
    std::optional<CertificateStatus> status{};
};

auto fields(Is<CertificateChanged> auto& v) {
    return std::tie(v.host, v.status);
}

}  // namespace shoal::placement
