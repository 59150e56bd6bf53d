#include "node/host/features/gateway/issuer.h"

#include "node/agent/secret_content.h"
#include "node/gateway/text.h"
#include "node/host/features/gateway/acme.h"
#include "node/job/route_rules.h"

#include <spdlog/spdlog.h>

#include <algorithm>

namespace shoal::host::gateway {
namespace {

using placement::CertificateStatus;

// A write has reached this node's snapshot long before this.
constexpr std::chrono::seconds kWritePause{3};
// After this time, all gateways answer the challenges for a new host or account.
constexpr std::chrono::seconds kChallengeDelay{2};
constexpr std::chrono::seconds kKeySetInterval{600};
// How often a host that does not lead here is tried: after the first failed order, and later.
constexpr std::chrono::seconds kNewHostInterval{3};
constexpr std::chrono::seconds kHostInterval{60};
constexpr std::size_t kStoredErrorMax = 400;

bool has_source(const Snapshot& snapshot, job::RouteTls source) {
    return std::ranges::any_of(snapshot.certificates,
                               [&](const auto& item) { return item.second.source == source; });
}

CertificateStatus stored_status(const placement::View& view, const std::string& host) {
    const auto found = view.certificates.find(host);
    return found == view.certificates.end() ? CertificateStatus{} : found->second;
}

// Returns the status with the dates of the certificate that the host has.
CertificateStatus actual_status(CertificateStatus status, const Derived& derived,
                                const std::string& host, bool is_custom) {
    const auto found = derived.certificates.find(host);
    const bool is_known = found != derived.certificates.end();
    if (is_custom)
        status = {.error = is_known && !found->second ? found->second.error().detail : ""};
    const Certificate certificate =
        is_known ? found->second.value_or(Certificate{}) : Certificate{};
    status.not_before = certificate.not_before;
    status.not_after = certificate.not_after;
    return status;
}

bool lacks_replica_names(const std::string& host, const Snapshot& snapshot,
                         const Derived& derived) {
    const auto found = derived.certificates.find(host);
    return snapshot.certificates.at(host).with_replicas && found != derived.certificates.end() &&
           found->second && !found->second->covers_replicas;
}

// The newest ones stay, so that a rollback works while their server is down.
void delete_unused_key_sets(Member& member, const Snapshot& snapshot) {
    constexpr std::size_t kUnusedKept = 8;
    const auto& cluster = member.cluster();
    if (!cluster.view().reaches_half()) return;
    std::vector<std::string> unused;
    for (const auto& [hash, body] : read_entries(cluster, kKeySetPrefix)) {
        unused.push_back(kKeySetPrefix + hash);
    }
    for (const auto& [key, entry] : snapshot.wanted.table.entries) {
        std::erase(unused, key_set_key(entry.route.auth.jwt_keys));
    }
    std::ranges::sort(unused, {}, [&](const auto& key) { return cluster.store().find(key)->wall; });
    for (std::size_t i = 0; i + kUnusedKept < unused.size(); ++i) {
        write_entry(member, unused[i], std::nullopt);
    }
}

}  // namespace

void Issuer::check(const Snapshot& snapshot, const Derived& derived) {
    const auto now = member_.clock().now();
    std::erase_if(next_turns_, [&](const auto& turn) { return turn.second <= now; });
    std::erase_if(due_since_,
                  [&](const auto& host) { return !snapshot.pems.contains(host.first); });
    if (has_source(snapshot, job::RouteTls::Internal)) {
        const auto suffixes = ca_suffixes(snapshot.wanted.settings);
        (void)ensure_secret(kCaSecret, join(suffixes, ","),
                            [suffixes, wall = snapshot.now] { return make_ca(suffixes, wall); });
    }
    if (has_source(snapshot, job::RouteTls::Auto) &&
        !ensure_secret(kAccountSecret, "", [] { return private_pem(generate_key()); })) {
        return due_since_.clear();
    }
    for (const auto& [key, entry] : snapshot.wanted.table.entries) {
        if (job::is_key_url(entry.route.auth.jwt_keys))
            check_key_set(entry.route.auth.jwt_keys, snapshot);
    }
    for (const auto& [host, pem] : snapshot.pems) {
        check_host(host, snapshot, derived);
    }
    dns_orders_.cancel_outdated([&](const std::string& host) {
        return snapshot.pems.contains(host) ? attempt_tag_of(host, snapshot) : "";
    });
    dns_orders_.remove_unused_values();
    delete_expired(snapshot);
    // This comes last, so that hosts which do not answer cannot keep orders from starting.
    for (const auto& [host, pem] : snapshot.pems) {
        watch_host(host, snapshot);
    }
}

std::string Issuer::tag_of(const std::string& settings) const {
    return shoal::gateway::hash_text(settings) + revocation_suffix(member_.cluster());
}

bool Issuer::takes_turn(const std::string& subject, std::chrono::seconds interval,
                        const std::string& task) {
    return !is_busy_ && !next_turns_.contains(task + subject) &&
           shoal::gateway::is_responsible(member_.cluster().view(), subject) &&
           next_turns_.emplace(task + subject, member_.clock().now() + interval).second;
}

void Issuer::run(Work work, Done done, const std::string& own_thread) {
    if (own_thread.empty()) is_busy_ = true;
    member_.birth().disks->run(
        {.place = "gateway certificates" + own_thread, .what = "getting a certificate"},
        std::move(work),
        [weak = weak_from_this(), own_thread,
         done = std::move(done)](const Result<std::string>& result) {
            const auto self = weak.lock();
            if (!self) return;
            if (own_thread.empty()) self->is_busy_ = false;
            done(result);
        });
}

void Issuer::write_secret(const std::string& name, const OwnSecret& secret) {
    write_entry(
        member_, agent::secret_key(name),
        Blob{placement::encode_secret({.project = secret.tag, .value = to_blob(secret.value)})});
}

void Issuer::write_status(const std::string& host, const CertificateStatus& status) {
    write_entry(member_, std::string{placement::kCertificatePrefix} + host,
                Blob{placement::encode_certificate_status(status)});
}

// Returns true if the secret exists and is current.
bool Issuer::ensure_secret(const std::string& name, const std::string& settings, Work make) {
    const auto tag = tag_of(settings);
    if (read_own_secret(member_.cluster(), name).tag == tag) return true;
    if (!takes_turn(name, kWritePause)) return false;
    run(std::move(make), [this, name, tag](const Result<std::string>& made) {
        if (made) return write_secret(name, {*made, tag});
        spdlog::warn("gateway: {}", made.error().detail);
    });
    return false;
}

void Issuer::check_host(const std::string& host, const Snapshot& snapshot, const Derived& derived) {
    const auto& settings = snapshot.wanted.settings;
    const bool is_custom = snapshot.certificates.at(host).source == job::RouteTls::Custom;
    const auto stored = stored_status(member_.cluster().view(), host);
    const auto status = actual_status(stored, derived, host, is_custom);
    if (status != stored) {
        if (takes_turn(host, kWritePause)) write_status(host, status);
        return;
    }
    if (is_custom) return;
    const auto tag = read_own_secret(member_.cluster(), kCertificateSecretPrefix + host).tag;
    const shoal::gateway::RenewalFacts facts{
        .is_outdated =
            tag != tag_of(settings.acme_directory) || lacks_replica_names(host, snapshot, derived),
        .attempt_tag = attempt_tag_of(host, snapshot)};
    const auto now = member_.clock().now();
    if (!is_order_due(status, facts, member_.clock().wall())) {
        due_since_.erase(host);
    } else if (now - due_since_.try_emplace(host, now).first->second >= kChallengeDelay &&
               (dns_zone_of(settings, host) == nullptr || dns_orders_.can_begin(host)) &&
               takes_turn(host, kWritePause)) {
        order(host, snapshot, facts.attempt_tag);
    }
}

// All nodes must get the same tag, or each would retry at once after a failure of another. So it
// has the time of a provider's secret, which not all can read.
std::string Issuer::attempt_tag_of(const std::string& host, const Snapshot& snapshot) const {
    const auto& settings = snapshot.wanted.settings;
    const auto binding =
        read_account_binding(member_.cluster(), settings).value_or(AccountBinding{});
    const auto common =
        to_text(encode_settings(settings).view()) + binding.key_id + binding.hmac_key;
    const auto* zone = dns_zone_of(settings, host);
    if (zone == nullptr) return tag_of(common);
    const auto* secret = member_.cluster().store().find(
        agent::secret_key(std::string{job::kProviderSecretPrefix} + zone->provider));
    return tag_of(fmt::format("{} {} {} {} {}", common, zone->provider, zone->alias,
                              secret == nullptr || secret->tombstone ? 0 : secret->wall.ms,
                              snapshot.certificates.at(host).with_replicas));
}

void Issuer::order(const std::string& host, const Snapshot& snapshot,
                   const std::string& attempt_tag) {
    const auto& settings = snapshot.wanted.settings;
    const auto binding = read_account_binding(member_.cluster(), settings);
    if (!binding) return record_failure(host, {binding.error().detail}, attempt_tag);
    CertificateOrder request{settings, snapshot.account_key, *binding, host};
    request.wanted = [is_wanted = is_wanted_] { return is_wanted->load(); };
    if (const auto* zone = dns_zone_of(settings, host)) {
        auto provider = providers::load_provider(member_, zone->provider);
        if (!provider) {
            return record_failure(host,
                                  {.error = provider.error().detail,
                                   .is_local = true,
                                   .uses_dns = true,
                                   .lacks_provider = true},
                                  attempt_tag);
        }
        request.with_replicas = snapshot.certificates.at(host).with_replicas;
        request.txt_name =
            zone->alias.empty() ? "_acme-challenge." + std::string{trim(host, "*.")} : zone->alias;
        request.provider = std::move(*provider);
        request.wanted = dns_orders_.begin(host, attempt_tag);
        request.failure->uses_dns = true;
    }
    run_order(request, [this, request, attempt_tag,
                        tag = tag_of(settings.acme_directory)](const Result<std::string>& pem) {
        const auto issued = pem ? read_certificate(*pem, request.host) : fail(pem.error());
        next_turns_[request.host] = member_.clock().now() + kWritePause;
        due_since_.erase(request.host);
        if (issued) {
            store_certificate(request.host, *issued, tag, attempt_tag);
        } else if (request.wanted()) {
            request.failure->error = issued.error().detail;
            record_failure(request.host, *request.failure, attempt_tag);
        }
        if (!request.txt_name.empty()) dns_orders_.end(request.host);
    });
}

// Between the two steps of the order, the loop records the TXT values.
void Issuer::run_order(const CertificateOrder& request, const Done& done) {
    const auto thread = request.txt_name.empty() ? "" : " of " + request.host;
    const auto opened = std::make_shared<OpenOrder>();
    auto open = [request, opened] {
        return open_order(request).transform([&](OpenOrder order) {
            *opened = std::move(order);
            return request.host;
        });
    };
    auto finish = [weak = weak_from_this(), opened, done, thread](bool is_recorded) {
        const auto self = weak.lock();
        if (!self) return;
        if (!is_recorded) return done(fail(Errc::Full, "the cluster state has refused a write"));
        self->run(std::move(opened->finish), done, thread);
    };
    auto record = [this, request, opened, done, finish](const Result<std::string>& result) {
        if (!result) return done(result);
        dns_orders_.record(request, opened->txt_values, finish);
    };
    run(std::move(open), std::move(record), thread);
}

void Issuer::store_certificate(const std::string& host, const Certificate& issued,
                               const std::string& tag, const std::string& attempt_tag) {
    spdlog::info("gateway: the certificate of {} is valid until {}", host,
                 show_time(issued.not_after));
    write_secret(kCertificateSecretPrefix + host, {issued.pem, tag});
    // A wrong clock or a full store must not use up the CA's rate limit.
    const auto pause =
        std::min<std::int64_t>((issued.not_after.ms - issued.not_before.ms) / 2, 3'600'000);
    write_status(host, {.not_before = issued.not_before,
                        .not_after = issued.not_after,
                        .retry_at = {member_.clock().wall().ms + pause},
                        .attempt_tag = attempt_tag});
}

void Issuer::record_failure(const std::string& host, OrderFailure failure,
                            const std::string& attempt_tag) {
    spdlog::warn("gateway: no certificate for {}: {}", host, failure.error);
    const auto& view = member_.cluster().view();
    const auto before = stored_status(view, host);
    const bool is_long = failure.error.size() > kStoredErrorMax;
    failure.error = failure.error.substr(0, kStoredErrorMax) +
                    (is_long ? "... (the rest is in the log of node " : " (on node ") +
                    view.name_of(view.self) + ")";
    const bool has_error = !before.error.empty();
    if (failure.lacks_provider && has_error && !before.cut_off.empty())
        failure.error = before.error;
    if (auto passed = shoal::gateway::passed_on(view, host, before); failure.is_local && passed) {
        // It is normal that some nodes lack the provider, so that alone is not reported yet.
        if (failure.uses_dns && (has_error || !failure.lacks_provider))
            passed->error = failure.error;
        return write_status(host, *passed);
    }
    const auto wall = member_.clock().wall();
    const auto status = after_failure(before, failure, attempt_tag, wall);
    spdlog::info("gateway: the next attempt for {} is in {} s", host,
                 (status.retry_at.ms - wall.ms) / 1000);
    write_status(host, status);
}

// This only shortens the wait for the next order. It is no condition for one, because a node behind
// NAT may be unable to reach its own public address.
void Issuer::watch_host(const std::string& host, const Snapshot& snapshot) {
    const auto status = stored_status(member_.cluster().view(), host);
    const auto interval = status.failures > 1 ? kHostInterval : kNewHostInterval;
    if (!status.awaits_host || !takes_turn(host, interval, "watch ")) return;
    auto work = [host, account = snapshot.account_key]() -> Result<std::string> {
        if (leads_to_gateway(host, account)) return host;
        return fail(Errc::Unavailable, "no gateway has answered");
    };
    run(std::move(work), [this, host, status](const Result<std::string>& answered) {
        if (!answered || stored_status(member_.cluster().view(), host) != status) return;
        spdlog::info("gateway: {} now leads to this cluster", host);
        write_status(host, shoal::gateway::after_host_arrived(status));
    });
}

void Issuer::check_key_set(const std::string& url, const Snapshot& snapshot) {
    const auto* stored = member_.cluster().store().find(key_set_key(url));
    const bool is_missing = stored == nullptr || stored->tombstone;
    if (!takes_turn(url, kKeySetInterval) &&
        !(is_missing && takes_turn(url, kWritePause, "missing ")))
        return;
    if (is_missing) delete_unused_key_sets(member_, snapshot);
    auto work = [url, ca = snapshot.ca, other = snapshot.wanted.settings.acme_ca,
                 is_wanted = is_wanted_] {
        return fetch_key_set(url, chain_of(ca) + other, [&] { return is_wanted->load(); });
    };
    run(std::move(work), [this, url](const Result<std::string>& body) {
        const auto before = read_key_set(member_.cluster(), url);
        const auto after = body ? KeySet{*body} : KeySet{before.body, body.error().detail};
        if (!body) next_turns_[url] = member_.clock().now() + std::chrono::seconds{5};
        if (after != before) write_entry(member_, key_set_key(url), encode_key_set(after));
    });
}

// The certificate of a removed route stays until it expires, because CAs limit new ones.
void Issuer::delete_expired(const Snapshot& snapshot) {
    for (const auto& [host, status] : member_.cluster().view().certificates) {
        if (snapshot.pems.contains(host) ||
            std::max(status.not_after, status.retry_at) > snapshot.now ||
            !takes_turn(host, kWritePause)) {
            continue;
        }
        const auto name = host;  // The writes may change the view.
        const auto secret = kCertificateSecretPrefix + name;
        if (!read_own_secret(member_.cluster(), secret).value.empty()) {
            write_entry(member_, agent::secret_key(secret), std::nullopt);
        }
        return write_entry(member_, std::string{placement::kCertificatePrefix} + name,
                           std::nullopt);
    }
}

}  // namespace shoal::host::gateway
