#include "node/gateway/certificates.h"

#include "node/base/level.h"
#include "node/base/rendezvous.h"

#include <algorithm>

namespace shoal::gateway {
namespace {

NodeId first_node_for(const placement::View& view, std::string_view subject,
                      const std::vector<NodeId>& last) {
    const auto rank = [&](const NodeId& node) {
        return std::tuple{std::ranges::count(last, node) == 0, rendezvous_score(subject, node),
                          node};
    };
    auto best = rank(view.self);
    for (const auto& [node, peer] : view.peers) {
        if (view.is_present(node) && view.facts.contains(node) &&
            !view.is_below(node, kSupportedLevel)) {
            best = std::max(best, rank(node));
        }
    }
    return std::get<NodeId>(best);
}

}  // namespace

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
    const auto status = view.certificates.find(std::string{subject});
    const auto last =
        status == view.certificates.end() ? std::vector<NodeId>{} : status->second.cut_off;
    return !view.excluded && first_node_for(view, subject, last) == view.self;
}

std::optional<placement::CertificateStatus> passed_on(const placement::View& view,
                                                      const std::string& host,
                                                      placement::CertificateStatus status) {
    status.cut_off.push_back(view.self);
    const NodeId next = first_node_for(view, host, status.cut_off);
    if (std::ranges::count(status.cut_off, next) != 0) return std::nullopt;
    return status;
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
                                           const OrderFailure& failure,
                                           const std::string& attempt_tag, WallTime now) {
    constexpr std::int64_t kFirstDelayMs = 60'000;
    constexpr std::int64_t kLongestDelayMs = std::int64_t{6} * 3'600'000;
    const auto earlier = status.attempt_tag == attempt_tag ? std::min(status.failures, 16U) : 0U;
    status.error = failure.error;
    status.failures = earlier + 1;
    const auto delay = std::min(kFirstDelayMs << earlier, kLongestDelayMs);
    status.retry_at = {now.ms + std::max<std::int64_t>(delay, failure.retry_after.count() * 1000)};
    status.attempt_tag = attempt_tag;
    status.awaits_host = failure.awaits_host;
    if (failure.is_local) status.cut_off.clear();  // All nodes try again.
    return status;
}

placement::CertificateStatus after_host_arrived(placement::CertificateStatus status) {
    status.awaits_host = false;
    status.retry_at = {};
    status.failures = std::min(status.failures, 4U);
    return status;
}

}  // namespace shoal::gateway
