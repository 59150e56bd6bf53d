#include "placement/model/certificate.h"

#include <algorithm>

namespace shoal::placement {

std::string certificate_problem(const std::string& host, const CertificateStatus& status,
                                WallTime wall) {
    constexpr std::uint64_t kDayMs = 86'400'000;
    constexpr std::uint64_t kLongestLifeMs = std::uint64_t{6} * 14 * kDayMs;
    const auto cause = status.error.empty() ? std::string{} : ": " + status.error;
    if (status.not_after.ms == 0) return cause.empty() ? "" : host + " has no certificate" + cause;
    if (status.not_after <= wall) return "the certificate of " + host + " has expired" + cause;
    const Duration left = time_until(status.not_after, wall, kLongestLifeMs);
    if (left * 6 > time_until(status.not_after, status.not_before, kLongestLifeMs)) return {};
    const auto days = left / std::chrono::hours{24};
    return "the certificate of " + host + " expires " +
           (days < 2 ? "within 2 days" : "in " + std::to_string(days) + " days") + cause;
}

}  // namespace shoal::placement
