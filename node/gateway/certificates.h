// Which hosts need a certificate, which node requests it, and when.
#pragma once

#include "node/gateway/table.h"

#include <chrono>
#include <map>
#include <optional>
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
// such a node, which does no harm: the later result counts. For a host, the nodes that could not
// reach the CA or use the provider come last.
[[nodiscard]] bool is_responsible(const placement::View& view, std::string_view subject);

// This node had a local failure. Returns the status that makes the next node responsible, or
// nothing if all nodes have tried.
[[nodiscard]] std::optional<placement::CertificateStatus> passed_on(
    const placement::View& view, const std::string& host, placement::CertificateStatus status);

struct RenewalFacts {
    bool is_outdated = false;   // The CA or the members have changed since it was issued.
    std::string attempt_tag{};  // of the current settings
};

// A certificate is renewed when a third of its life is left.
[[nodiscard]] bool is_order_due(const placement::CertificateStatus& status,
                                const RenewalFacts& facts, WallTime now);

struct OrderFailure {
    std::string error{};
    std::chrono::seconds retry_after{0};  // as the CA has demanded
    bool is_local =
        false;  // The CA is unreachable or the provider fails; another node may succeed.
    bool awaits_host = false;  // The challenge failed, and the host does not lead to a gateway.
    bool uses_dns = false;
    bool lacks_provider = false;  // This node has not tried, so the error of another one says more.
};

// The next attempt follows after one minute. The delay doubles up to six hours, and starts again
// when the settings change.
[[nodiscard]] placement::CertificateStatus after_failure(placement::CertificateStatus status,
                                                         const OrderFailure& failure,
                                                         const std::string& attempt_tag,
                                                         WallTime now);

// The host has begun to lead to a gateway, so the next attempt is due. The CA may still have the
// old address, and therefore the delay after that attempt is at most 16 minutes.
[[nodiscard]] placement::CertificateStatus after_host_arrived(placement::CertificateStatus status);

}  // namespace shoal::gateway
