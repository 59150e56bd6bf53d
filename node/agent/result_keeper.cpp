#include "node/agent/result_keeper.h"

#include "node/agent/facts.h"
#include "node/base/mutant.h"
#include "placement/rules/older_nodes.h"

namespace shoal::agent {
namespace {

// A job's results are packed once it has so many unpacked ones, so that packs change rarely.
constexpr std::size_t kResultsPackedTogether = 32;
constexpr std::size_t kEighthsForTasks = 7;

const store::Record* find_log_record(const store::OriginLog* log, const std::string& key) {
    if (log == nullptr) return nullptr;
    const auto found = log->records().find(key);
    return found == log->records().end() ? nullptr : &found->second.record;
}

const Blob* find_live_fact(const store::OriginLog* log, const std::string& key) {
    const store::Record* record = find_log_record(log, key);
    return record == nullptr || record->tombstone ? nullptr : &record->value;
}

}  // namespace

const TaskResults& ResultKeeper::read_pack(const NodeId& origin, const std::string& key) const {
    static const TaskResults kNoResults;
    const Blob* pack = find_live_fact(store_.log(origin), key);
    if (pack == nullptr) return kNoResults;
    if (last_read_.key != key || last_read_.bytes != *pack)
        last_read_ = {key, *pack, decode_pack(key, pack->view())};
    return last_read_.results;
}

std::optional<std::vector<store::FactChanged>> ResultKeeper::see(
    const store::FactChanged& changed) {
    if (changed.key.starts_with(kPackPrefix)) return see_pack(changed);
    if (changed.value && changed.origin != view_.self) return std::nullopt;
    const auto key = placement::parse_claim_key(changed.key);
    if (!key) return std::nullopt;
    if (changed.value) {
        if (placement::packs_results(view_, key->slot.job) && unpacked_result(changed.key))
            review(key->slot.job);
        return std::nullopt;
    }
    const TaskResults& pack = read_pack(changed.origin, pack_key(key->slot));
    const auto packed = pack.find({key->slot, key->epoch});
    if (packed == pack.end() || SHOAL_MUTANT(ForgetPackedResults)) return std::nullopt;
    const Blob value{placement::encode_claim(packed->second)};
    return std::vector{store::FactChanged{changed.origin, changed.key, value, changed.seq}};
}

std::vector<store::FactChanged> ResultKeeper::see_pack(const store::FactChanged& changed) {
    const auto known = packs_.extract({changed.origin, changed.key});
    TaskResults before = known ? decode_pack(changed.key, known.mapped().view()) : TaskResults{};
    if (changed.value) packs_[{changed.origin, changed.key}] = *changed.value;
    const store::OriginLog* log = store_.log(changed.origin);
    std::vector<store::FactChanged> out;
    const auto tell = [&](const placement::ContainerId& id, std::optional<Blob> value) {
        auto key = placement::claim_key(id.slot, id.epoch);
        if (find_live_fact(log, key) != nullptr || store_.is_in_epitaph(changed.origin, key))
            return;
        // As the store numbers a key, with or without its tombstone.
        const store::Record* tombstone = find_log_record(log, key);
        const auto head_seq = log == nullptr ? changed.seq : log->head().seq;
        out.push_back({changed.origin, std::move(key), std::move(value),
                       tombstone == nullptr ? head_seq : tombstone->seq});
    };
    for (const auto& [id, claim] : read_pack(changed.origin, changed.key)) {
        const auto old = before.extract(id);
        if (!old || old.mapped() != claim) tell(id, Blob{placement::encode_claim(claim)});
    }
    for (const auto& [id, claim] : before) {
        tell(id, std::nullopt);
    }
    return out;
}

std::optional<placement::Claim> ResultKeeper::unpacked_result(const std::string& key) const {
    const Blob* value = find_live_fact(&store_.own_log(), key);
    if (value == nullptr || value->size() > kPackedClaimBytesMax) return std::nullopt;
    auto claim = placement::decode_claim(value->view());
    const bool has_ended = claim && (claim->state == placement::ClaimState::Complete ||
                                     claim->state == placement::ClaimState::Failed);
    if (!has_ended || store_.is_pending(key)) return std::nullopt;
    return std::move(*claim);
}

ResultKeeper::Ids ResultKeeper::unpacked_results(const std::string& job) const {
    const auto prefix = std::string{kClaimPrefix} + job + "/";
    const auto& records = store_.own_log().records();
    Ids out;
    for (auto at = records.lower_bound(prefix);
         at != records.end() && at->first.starts_with(prefix); ++at) {
        if (at->second.record.tombstone) continue;
        const auto claim = unpacked_result(at->first);
        if (claim && claim->slot.job == job) out.insert({claim->slot, claim->epoch});
    }
    return out;
}

// Takes the claims out of the pack, and puts in those that are unpacked results.
void ResultKeeper::rewrite(const std::string& key, const Ids& ids,
                           std::vector<store::Fact>& out) const {
    TaskResults kept = read_pack(view_.self, key);
    const bool has_shrunk =
        std::erase_if(kept, [&](const auto& result) { return ids.contains(result.first); }) != 0;
    const Blob* before = find_live_fact(&store_.own_log(), key);
    std::size_t freed = before == nullptr ? 0 : store::weight(key, *before);
    TaskResults grown = kept;
    std::vector<store::Fact> deletions;
    for (const placement::ContainerId& id : ids) {
        auto own_key = placement::claim_key(id.slot, id.epoch);
        auto claim = unpacked_result(own_key);
        if (!claim || grown.size() == kPackedClaimsMax) continue;
        grown.emplace(id, std::move(*claim));
        freed += store::weight(own_key, *find_live_fact(&store_.own_log(), own_key));
        deletions.push_back({std::move(own_key), std::nullopt});
    }
    const Blob pack = deletions.empty() ? Blob{} : Blob{encode_pack(grown)};
    // Even a full log must take the pack after the deletions, or the results would be lost.
    if (!pack.empty() && store::weight(key, pack) <= freed &&
        pack.size() <= store::kValueBytesMax) {
        out.insert(out.end(), deletions.begin(), deletions.end());
        out.push_back({key, pack});
    } else if (has_shrunk) {
        out.push_back({key, kept.empty() ? std::nullopt : std::optional{Blob{encode_pack(kept)}}});
    }
}

std::vector<store::Fact> ResultKeeper::take_edits() {
    for (const auto& job : std::exchange(reviews_, {})) {
        const Ids ids = placement::packs_results(view_, job) ? unpacked_results(job) : Ids{};
        if (ids.size() < kResultsPackedTogether) continue;
        for (const placement::ContainerId& id : ids) {
            due_[pack_key(id.slot)].insert(id);
        }
    }
    std::vector<store::Fact> out;
    std::erase_if(due_, [&](const auto& due) {
        if (store_.is_pending(due.first)) return false;  // The log has an older version of it.
        rewrite(due.first, due.second, out);
        return true;
    });
    return out;
}

std::optional<placement::LogSpace> ResultKeeper::take_space_change() {
    const store::OriginLog& log = store_.own_log();
    const auto& limits = store_.config().own;
    const bool is_low = 8 * log.live_keys() >= kEighthsForTasks * limits.live_keys ||
                        8 * log.live_weight() >= kEighthsForTasks * limits.live_bytes;
    if (std::exchange(was_log_low_, is_low) == is_low) return std::nullopt;
    return placement::LogSpace{is_low};
}

}  // namespace shoal::agent
