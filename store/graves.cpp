// Logs of nodes that were declared gone for good.
#include "node/base/mutant.h"
#include "store/codec.h"
#include "store/store.h"

#include <algorithm>

namespace shoal::store {
namespace {

// No log gets this far, and a returning node must find higher epochs.
constexpr std::uint64_t kEpochBuriedMax = std::uint64_t{1} << 62U;

}  // namespace

bool Store::is_buried(const Head& head) const {
    const auto grave = graves_.find(head.origin);
    return grave != graves_.end() && head.log_epoch <= grave->second;
}

void Store::on(Instant /*now*/, const Bury& bury, Effects& out) {
    if (bury.up_to > kEpochBuriedMax) return;
    if (bury.origin == self_) {
        own_.rise_from(bury.up_to);
        return;
    }
    if (graves_.size() >= config_.origins_max && !graves_.contains(bury.origin)) return;
    std::uint64_t& depth = graves_[bury.origin];
    depth = std::max(depth, bury.up_to);
    const auto found = logs_.find(bury.origin);
    const bool is_known = found != logs_.end();
    if (is_known && (found->second.head().log_epoch > depth || SHOAL_MUTANT(KeepBuriedLogs))) {
        return;
    }
    for (const Fact& fact : bury.remains) {
        remains_[bury.origin].insert(fact.key);
    }
    if (is_known) lose(found, out);
    for (const Fact& fact : bury.remains) {
        out.push_back(FactChanged{.origin = bury.origin, .key = fact.key, .value = fact.value});
    }
}

// The node is back and has a log of its own again: what stood in its place goes.
void Store::clear_remains(const OriginLog& log, Effects& out) {
    const auto found = remains_.find(log.head().origin);
    if (found == remains_.end()) return;
    for (const std::string& key : found->second) {
        if (log.records().contains(key)) continue;
        out.push_back(FactChanged{.origin = log.head().origin, .key = key, .seq = log.head().seq});
    }
    remains_.erase(found);
}

void Store::lose(std::map<NodeId, OriginLog>::iterator log, Effects& out) {
    const Head head = log->second.head();
    const auto records = log->second.records();
    logs_.erase(log);
    foreign_fingerprint_ -= position_hash({head.origin, head.log_epoch, head.seq});
    Batch rows{{Table::Heads, head_row(head).key, std::nullopt}};
    for (const auto& [key, stored] : records) {
        rows.push_back(erased_record_row(head.origin, key));
        // Facts that remain must not seem gone for a moment: placement would act on it.
        if (is_in_epitaph(head.origin, key)) continue;
        out.push_back(FactChanged{.origin = head.origin, .key = key, .seq = head.seq});
    }
    persist_lazily(std::move(rows), out);
}

}  // namespace shoal::store
