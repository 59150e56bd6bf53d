// Makes the CA and the ACME account, orders certificates, and fetches key sets. It does this only
// for the subjects for which this node is responsible, and one thing at a time, except that
// each DNS-01 order has a thread of its own.
#pragma once

#include "node/gateway/certificates.h"
#include "node/host/features/gateway/dns_orders.h"
#include "node/host/features/gateway/materials.h"
#include "node/host/features/gateway/stored.h"

#include <atomic>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <string>

namespace shoal::host::gateway {

class Issuer : public std::enable_shared_from_this<Issuer> {
public:
    explicit Issuer(Member& member) : member_(member), dns_orders_(member) {}

    ~Issuer() { *is_wanted_ = false; }

    Issuer(const Issuer&) = delete;
    Issuer& operator=(const Issuer&) = delete;

    // Starts what is due. Both arguments must reflect the current cluster state.
    void check(const Snapshot& snapshot, const Derived& derived);

private:
    using Work = std::function<Result<std::string>()>;
    using Done = std::function<void(const Result<std::string>&)>;

    [[nodiscard]] std::string tag_of(const std::string& settings) const;
    // Returns true at most once in the interval, and only on the responsible node. Each `task` for
    // a subject has its own interval.
    [[nodiscard]] bool takes_turn(const std::string& subject, std::chrono::seconds interval,
                                  const std::string& task = {});
    void run(Work work, Done done, const std::string& own_thread = {});
    void write_secret(const std::string& name, const OwnSecret& secret);
    void write_status(const std::string& host, const placement::CertificateStatus& status);

    [[nodiscard]] bool ensure_secret(const std::string& name, const std::string& settings,
                                     Work make);
    void check_host(const std::string& host, const Snapshot& snapshot, const Derived& derived);
    [[nodiscard]] std::string attempt_tag_of(const std::string& host,
                                             const Snapshot& snapshot) const;
    void order(const std::string& host, const Snapshot& snapshot, const std::string& attempt_tag);
    void run_order(const CertificateOrder& request, const Done& done);
    void store_certificate(const std::string& host, const Certificate& issued,
                           const std::string& tag, const std::string& attempt_tag);
    void record_failure(const std::string& host, shoal::gateway::OrderFailure failure,
                        const std::string& attempt_tag);
    void watch_host(const std::string& host, const Snapshot& snapshot);
    void check_key_set(const std::string& url, const Snapshot& snapshot);
    void delete_expired(const Snapshot& snapshot);

    Member& member_;
    DnsOrders dns_orders_;
    std::shared_ptr<std::atomic<bool>> is_wanted_ = std::make_shared<std::atomic<bool>>(true);
    bool is_busy_ = false;
    std::map<std::string, Instant> next_turns_;  // by subject
    std::map<std::string, Instant> due_since_;   // by host
};

}  // namespace shoal::host::gateway
