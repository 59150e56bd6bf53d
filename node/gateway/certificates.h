// Which hosts need a certificate, which node requests it, and when.
#pragma once

#include "node/gateway/table.h"

#include <map>
#include <string>
#include <string_view>

namespace shoal::gateway {

struct WantedCertificate {
    job::RouteTls source = job::RouteTls::Auto;  // Auto means ACME
    std::string job{};
    std::string cert{};  // the secrets of RouteTls::Custom
    std::string key{};
    bool with_replicas = false;  // It also covers "*.HOST".
};

// By host. If the routes of a host differ, a certificate of the user wins.
[[nodiscard]] std::map<std::string, WantedCertificate> wanted_certificates(const Table& table);

// Whether this node is the first present one for the subject. Both sides of a partition may have
// such a node, which does no harm: the later result counts.
[[nodiscard]] bool is_responsible(const placement::View& view, std::string_view subject);

struct RenewalFacts {
    bool is_outdated = false;   // The CA or the members have changed since it was issued.
    std::string attempt_tag{};  // of the current settings
};

// A certificate is renewed when a third of its life is left.
[[nodiscard]] bool is_order_due(const placement::CertificateStatus& status,
                                const RenewalFacts& facts, WallTime now);

// The next attempt follows after one minute. The delay doubles up to six hours, and starts again
// when the settings change.
[[nodiscard]] placement::CertificateStatus after_failure(placement::CertificateStatus status,
                                                         const std::string& error,
                                                         const std::string& attempt_tag,
                                                         WallTime now);

}  // namespace shoal::gateway
