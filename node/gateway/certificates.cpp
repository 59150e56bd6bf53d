#include "node/gateway/certificates.h"

#include "node/base/rendezvous.h"

#include <algorithm>

namespace shoal::gateway {

std::map<std::string, WantedCertificate> wanted_certificates(const Table& table) {
    std::map<std::string, WantedCertificate> out;
    for (const auto& [key, entry] : table.entries) {
        const job::Route& route = entry.route;
        if (route.tls == job::RouteTls::Off) continue;
        const WantedCertificate own{route.tls, entry.job, route.cert, route.key};
        WantedCertificate& wanted = out.try_emplace(route.host, own).first->second;
        const bool with_replicas = wanted.with_replicas || route.replica_hosts;
        if (own.source == job::RouteTls::Custom && wanted.source != own.source) wanted = own;
        wanted.with_replicas = with_replicas;
    }
    return out;
}

bool is_responsible(const placement::View& view, std::string_view subject) {
    const auto own = std::pair{rendezvous_score(subject, view.self), view.self};
    return !view.excluded && std::ranges::none_of(view.peers, [&](const auto& peer) {
        const NodeId& node = peer.first;
        return view.is_present(node) && view.facts.contains(node) && !view.older.contains(node) &&
               std::pair{rendezvous_score(subject, node), node} > own;
    });
}

bool is_order_due(const placement::CertificateStatus& status, const RenewalFacts& facts,
                  WallTime now) {
    constexpr std::uint64_t kLongestMs = std::uint64_t{10} * 365 * 86'400'000;
    if (status.attempt_tag == facts.attempt_tag && now < status.retry_at) return false;
    return facts.is_outdated || status.renewal_requested ||
           time_until(status.not_after, now, kLongestMs) * 3 <=
               time_until(status.not_after, status.not_before, kLongestMs);
}

placement::CertificateStatus after_failure(placement::CertificateStatus status,
                                           const std::string& error, const std::string& attempt_tag,
                                           WallTime now) {
    constexpr std::int64_t kFirstDelayMs = 60'000;
    constexpr std::int64_t kLongestDelayMs = std::int64_t{6} * 3'600'000;
    const auto earlier = status.attempt_tag == attempt_tag ? std::min(status.failures, 16U) : 0U;
    status.error = error.substr(0, 400);
    status.failures = earlier + 1;
    status.retry_at = {now.ms + std::min(kFirstDelayMs << earlier, kLongestDelayMs)};
    status.attempt_tag = attempt_tag;
    return status;
}

}  // namespace shoal::gateway
