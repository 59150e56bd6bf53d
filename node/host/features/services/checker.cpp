#include "node/host/features/services/checker.h"

#include "node/host/features/services/check_targets.h"

#include <asio/post.hpp>

#include <chrono>
#include <string>
#include <utility>

namespace shoal::host {
namespace {

using catalog::Health;

constexpr std::size_t kUnderWayMax = 512;

Finding finding_of(const catalog::Check& check, const registry::ProbeResult& result) {
    if (check.kind == catalog::Check::Kind::Tcp) {
        const auto subject = "TCP to " + check.target;
        if (!result.error.empty()) return {.output = subject + ": " + result.error};
        return {Health::Passing, subject + " is accepted"};
    }
    if (!result.error.empty()) return {.output = result.error};
    // As Consul has it: "too many requests" is a warning.
    const bool good = result.status >= 200 && result.status < 300;
    return {good                   ? Health::Passing
            : result.status == 429 ? Health::Warning
                                   : Health::Critical,
            "HTTP " + std::to_string(result.status)};
}

}  // namespace

bool Checker::look(const catalog::Check& check, const ReplicaHost& host,
                   std::function<void(Finding)> done) {
    if (*under_way_ == kUnderWayMax) return false;
    ++*under_way_;
    auto report = [&loop = loop_, check, weak = std::weak_ptr{under_way_},
                   done = std::move(done)](const registry::ProbeResult& result) {
        asio::post(loop, [weak, done, finding = finding_of(check, result)] {
            const auto under_way = weak.lock();
            if (!under_way) return;
            --*under_way;
            done(finding);
        });
    };
    const auto url = url_of(check);
    if (!url) {
        report({.error = url.error().detail});
        return true;
    }
    prober_.start({.url = *url,
                   .headers = check.headers,
                   .timeout = std::chrono::milliseconds{check.timeout_ms},
                   .connect_only = check.kind == catalog::Check::Kind::Tcp,
                   .head = check.head,
                   .follow_redirects = !check.no_redirects,
                   .insecure = check.insecure,
                   .guard = [no_loopback = check.no_loopback](
                                const std::string& ip) { return why_forbidden(ip, no_loopback); },
                   .names = host.names,
                   .address_of_names = host.address},
                  std::move(report));
    return true;
}

}  // namespace shoal::host
