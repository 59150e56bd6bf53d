// Tracks this node's DNS-01 orders, and removes the TXT values that no order needs any more. Each
// value is in the cluster state before it is in DNS, so another node can remove it after a failure.
#pragma once

#include "node/host/features/gateway/acme.h"
#include "node/host/providers/runner.h"

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>

namespace shoal::host::gateway {

class DnsOrders {
public:
    explicit DnsOrders(Member& member) : member_(member), runner_(member) {}

    [[nodiscard]] bool can_begin(const std::string& host) const;
    // The returned function tells any thread whether the order is still wanted.
    [[nodiscard]] StillWanted begin(const std::string& host, const std::string& attempt_tag);
    // `done` gets false if the cluster state has refused a value.
    void record(const CertificateOrder& order, const std::vector<std::string>& values,
                const std::function<void(bool)>& done);
    void end(const std::string& host);

    // An order can wait for minutes, which must not delay one with corrected settings.
    void cancel_outdated(const std::function<std::string(const std::string&)>& attempt_tag_of);
    void remove_unused_values();

private:
    void remove(const std::string& key, const PendingTxt& txt);

    Member& member_;
    providers::Runner runner_;
    // The attempt tags by host. A cancelled order has null until its thread has ended.
    std::map<std::string, std::shared_ptr<const std::string>> running_;
    std::set<std::string> removing_;                // hosts
    std::map<std::string, Instant> next_removals_;  // by key
};

}  // namespace shoal::host::gateway
