#include "node/host/core/isolation_policy.h"

#include "node/base/wire.h"
#include "node/job/one_off.h"

#include <algorithm>

namespace shoal::host::isolation {
namespace {

// Release 0.3.0 calls itself 0.2.0+1269. The version is needed besides the fact, because a new
// node publishes that a moment after it has joined.
bool is_older_release(const std::string& version) {
    return version.starts_with("0.1.") || version.starts_with("0.2.");
}

// Returns 0 if no deletion is known.
std::uint64_t generation_of_last_deletion(const store::SharedMap::Held& held) {
    std::uint64_t out = 0;
    for (const auto& [id, version] : held.versions) {
        if (version.tombstone) out = std::max(out, version.gen);
    }
    return out;
}

// Returns the oldest known version since the last deletion, or null if the key is deleted.
const store::Version* first_version(const store::SharedMap::Held& held) {
    const auto deleted = generation_of_last_deletion(held);
    const store::Version* out = nullptr;
    for (const auto& [id, version] : held.versions) {
        if (version.gen > deleted && (out == nullptr || version.gen < out->gen)) out = &version;
    }
    return out;
}

}  // namespace

Blob encode_record(const LegacyRecord& record) {
    return Blob{wire::encode(record)};
}

Policy::Policy(const ClusterView& cluster) : cluster_(cluster) {
    const auto& view = cluster.view();
    for (const auto& [node, facts] : view.facts) {
        if (node != view.self && is_older_release(facts.version) && !view.has_left(node)) {
            older_nodes_.push_back(node);
        }
    }
    is_upgrading_ = (!older_nodes_.empty() || !is_isolating(cluster.self())) && !has(kEnforcedKey);
    const auto& entries = cluster.store().map().all();
    const auto first = entries.lower_bound(kPrefix);
    has_entries_ = first != entries.end() && first->first.starts_with(kPrefix);
}

Exemption Policy::exemption_of(const std::string& job) const {
    if (!has_entries_ && !is_upgrading_) return Exemption::None;
    const auto subject = subject_of(job);
    if (has(kAllowedJobPrefix + subject) ||
        has(kAllowedProjectPrefix + std::string{job::project_of(job)})) {
        return Exemption::Allowed;
    }
    return record_of(subject) || predates_isolation(subject) ? Exemption::Legacy : Exemption::None;
}

std::string Policy::subject_of(const std::string& job) const {
    if (job::is_one_off(job)) return job::service_of_one_off(job);
    const job::Spec* spec = cluster_.view().spec(job);
    if (spec == nullptr || !job::is_hook(*spec)) return job;
    // The hook job "web/pre-1" is in the project "web", which need not own the job "web".
    auto service = job::service_of_hook(*spec);
    if (job::project_of(service) != job::project_of(job)) return job;
    return service;
}

std::optional<LegacyRecord> Policy::record_of(const std::string& job) const {
    const auto* stored = cluster_.store().find(kLegacyPrefix + job);
    if (stored == nullptr || stored->tombstone || has(kEnforcedKey)) return std::nullopt;
    const auto record = wire::decode<LegacyRecord>(stored->body.view());
    if (!record) return std::nullopt;
    const auto* held = cluster_.store().map().held(job::key_of(job));
    if (held != nullptr && generation_of_last_deletion(*held) >= record->generation) {
        return std::nullopt;
    }
    return *record;
}

bool Policy::predates_isolation(const std::string& job) const {
    const auto* held = is_upgrading_ ? cluster_.store().map().held(job::key_of(job)) : nullptr;
    const store::Version* first = held == nullptr ? nullptr : first_version(*held);
    if (first == nullptr) return false;
    if (!is_isolating(first->author)) return true;
    // It ran here under the older release, so it may depend on the access that it had.
    return !is_isolating(cluster_.self()) && !cluster_.ledger().of_job(job).empty();
}

std::vector<std::string> Policy::names_below(const std::string& prefix) const {
    std::vector<std::string> out;
    const auto& entries = cluster_.store().map().all();
    for (auto at = entries.lower_bound(prefix);
         at != entries.end() && at->first.starts_with(prefix); ++at) {
        const auto& held = at->second;
        if (!held.versions.at(held.winner).tombstone)
            out.push_back(at->first.substr(prefix.size()));
    }
    return out;
}

bool Policy::has(const std::string& key) const {
    const auto* stored = cluster_.store().find(key);
    return stored != nullptr && !stored->tombstone;
}

bool Policy::is_isolating(const NodeId& node) const {
    const auto store = cluster_.store();
    const bool is_self = node == cluster_.self();
    if (is_self && store.is_pending(agent::kIsolatingFact)) return true;
    const auto* log = is_self ? &store.own_log() : store.log(node);
    if (log == nullptr) return false;
    const auto found = log->records().find(agent::kIsolatingFact);
    return found != log->records().end() && !found->second.record.tombstone;
}

}  // namespace shoal::host::isolation
