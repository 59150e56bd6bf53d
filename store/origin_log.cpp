#include "store/origin_log.h"

#include "node/base/mutant.h"
#include "store/codec.h"

#include <algorithm>
#include <numeric>
#include <string_view>
#include <tuple>
#include <utility>

namespace shoal::store {
namespace {

bool below_floor(const Record& record, std::uint64_t floor) {
    return record.tombstone && record.seq <= floor;
}

// Every log begins with epoch 1 and seq 1. (0, 0) stands for holding nothing of it.
bool names_a_place(const Head& head) {
    return head.log_epoch > 0 && head.seq > 0;
}

// What a record takes besides key and value: more than this in memory, less in a message.
constexpr std::size_t kRecordOverhead = 64;

}  // namespace

std::size_t weight(const std::string& key, const Blob& value) {
    return key.size() + value.size() + kRecordOverhead;
}

std::size_t weight(const Delta& delta) {
    return std::accumulate(delta.records.begin(), delta.records.end(), kRecordOverhead,
                           [](std::size_t sum, const Record& record) {
                               return sum + weight(record.key, record.value);
                           });
}

bool verify(const Head& head, const Signer& signer) {
    return signer.id_of(head.key) == head.origin &&
           signer.verify(head.key, signed_part(head), head.signature);
}

Digest content_of(const std::map<std::string, OriginLog::Stored>& records,
                  const std::map<std::string, OriginLog::Stored>& changed, std::uint64_t floor,
                  const Signer& signer) {
    Bytes all((records.size() + changed.size()) * sizeof(Digest::bytes));
    auto end = all.begin();
    const auto add = [&](const OriginLog::Stored& stored) {
        if (below_floor(stored.record, floor)) return;
        end = std::copy(stored.digest.bytes.begin(), stored.digest.bytes.end(), end);
    };
    auto old = records.begin();
    const auto add_up_to = [&](auto last) {
        for (; old != last; ++old) {
            add(old->second);
        }
    };
    for (const auto& [key, stored] : changed) {
        add_up_to(records.lower_bound(key));
        if (old != records.end() && old->first == key) ++old;
        add(stored);
    }
    add_up_to(records.end());
    all.erase(end, all.end());
    return signer.digest(all);
}

OriginLog::Applied OriginLog::apply(const Delta& delta, const Signer& signer,
                                    std::vector<Change>& changes, Pool* pool) {
    const Head& to = delta.head;
    if (!names_a_place(to)) return Applied::Forged;
    const auto theirs = std::tie(to.log_epoch, to.seq);
    const auto ours = std::tie(head().log_epoch, head().seq);
    if (!empty() && theirs == ours) {
        if (to.content == head().content) return Applied::Old;
        return verify(to, signer) ? Applied::Equivocation : Applied::Forged;
    }
    if (!empty() && theirs < ours) return Applied::Old;
    const bool bridges =
        to.log_epoch == head().log_epoch && delta.from <= head().seq && head().seq >= to.floor;
    if (!delta.reset && !bridges && !(SHOAL_MUTANT(SkipFloorCheck) && delta.from <= head().seq)) {
        return Applied::Gap;
    }

    std::map<std::string, Stored> changed;
    for (const Record& record : delta.records) {
        const bool sane = record.seq <= to.seq && record.key.size() <= kKeyBytesMax &&
                          record.value.size() <= kValueBytesMax;
        if (!sane) return Applied::Forged;
        if (!delta.reset && record.seq <= head().seq) continue;  // This or a newer version is held.
        changed.insert_or_assign(record.key, Stored{record, signer.digest(hashed_part(record))});
    }
    const Applied verdict =
        SHOAL_MUTANT(AcceptUnsignedHead) ? Applied::Done : authenticate(delta, changed, signer);
    if (verdict != Applied::Done) return verdict;
    changes = changes_of(delta, changed);
    take(delta, std::move(changed), changes, pool);
    return Applied::Done;
}

// A delta that the origin has signed for the content held here needs no digest of the whole log.
OriginLog::Applied OriginLog::authenticate(const Delta& delta, const Records& changed,
                                           const Signer& signer) const {
    const Head& to = delta.head;
    if (delta.signature && !empty() && delta.from == head().seq && to.key == head().key) {
        if (SHOAL_MUTANT(AcceptUnsignedDelta)) return Applied::Done;
        if (signer.verify(to.key, signed_part(head().content, delta), *delta.signature))
            return Applied::Done;
    }
    if (!verify(to, signer)) return Applied::Forged;
    const Records nothing;
    const auto content = content_of(delta.reset ? nothing : records(), changed, to.floor, signer);
    return content == to.content ? Applied::Done : Applied::Diverged;
}

void OriginLog::write(const Delta& delta, const Signer& signer, std::vector<Change>& changes) {
    Records changed;
    for (const Record& record : delta.records) {
        changed.insert_or_assign(record.key, Stored{record, signer.digest(hashed_part(record))});
    }
    changes = changes_of(delta, changed);
    take(delta, std::move(changed), changes, nullptr);
}

std::vector<OriginLog::Change> OriginLog::changes_of(const Delta& delta,
                                                     const Records& changed) const {
    std::vector<Change> out;
    std::vector<std::string> expired;
    if (delta.reset) {
        for (const auto& [key, stored] : records()) {
            if (!changed.contains(key)) out.push_back({key, true});
        }
    } else {
        expired = tombstones_below(delta.head.floor);
        std::erase_if(expired, [&](const std::string& key) { return changed.contains(key); });
    }
    for (const auto& [key, stored] : changed) {
        out.push_back({key, false});
        if (below_floor(stored.record, delta.head.floor)) expired.push_back(key);
    }
    for (auto& key : expired) {
        out.push_back({std::move(key), true});
    }
    return out;
}

void OriginLog::take(const Delta& delta, Records changed, const std::vector<Change>& changes,
                     Pool* pool) {
    auto* pooled = pool == nullptr ? nullptr : &(*pool)[delta.head.signature];
    if (pooled != nullptr && !pooled->expired()) {
        state_ = pooled->lock();
        return;
    }
    if (pooled != nullptr || state_.use_count() > 1) state_ = std::make_shared<State>(*state_);
    for (const auto& [key, gone] : changes) {
        state_->erase(key);
        if (!gone) state_->put(key, std::move(changed.at(key)));
    }
    state_->head = delta.head;
    if (pooled != nullptr) *pooled = state_;
}

void OriginLog::State::put(const std::string& key, Stored stored) {
    const Record& record = records.emplace(key, std::move(stored)).first->second.record;
    weight += store::weight(key, record.value);
    if (!record.tombstone) return;
    tombstone_weight += store::weight(key, record.value);
    tombstones.emplace(record.seq, key);
}

void OriginLog::State::erase(const std::string& key) {
    const auto gone = records.extract(key);
    if (!gone) return;
    const Record& record = gone.mapped().record;
    weight -= store::weight(key, record.value);
    if (!record.tombstone) return;
    tombstone_weight -= store::weight(key, record.value);
    tombstones.erase({record.seq, key});
}

std::vector<std::string> OriginLog::tombstones_below(std::uint64_t floor) const {
    std::vector<std::string> out;
    for (const auto& [seq, key] : tombstones()) {
        if (seq > floor) break;
        out.push_back(key);
    }
    std::sort(out.begin(), out.end());
    return out;
}

Delta OriginLog::delta_from(std::uint64_t log_epoch, std::uint64_t after) const {
    Delta out{.head = head()};
    out.reset =
        log_epoch != head().log_epoch || (after < head().floor && !SHOAL_MUTANT(SkipFloorCheck));
    out.from = out.reset ? 0 : after;
    for (const auto& [key, stored] : records()) {
        if (out.reset || stored.record.seq > after) out.records.push_back(stored.record);
    }
    return out;
}

std::size_t OriginLog::weight_with(const Delta& delta) const {
    std::map<std::string_view, std::size_t> fresh;
    for (const Record& record : delta.records) {
        fresh[record.key] = weight(record.key, record.value);
    }
    const auto add = [](std::size_t sum, const auto& one) { return sum + one.second; };
    const auto changed = std::accumulate(fresh.begin(), fresh.end(), delta.head.zone.size(), add);
    if (delta.reset) return changed;
    std::size_t stays = state_->weight;
    for (const auto& key : tombstones_below(delta.head.floor)) {
        if (!fresh.contains(key)) stays -= weight(key, records().at(key).record.value);
    }
    for (const auto& [key, bytes] : fresh) {
        const auto old = records().find(std::string{key});
        if (old != records().end()) stays -= weight(old->first, old->second.record.value);
    }
    return changed + stays;
}

bool OriginLog::restore(const Head& head, std::map<std::string, Stored>& records,
                        const Signer& signer) {
    if (!names_a_place(head) || !verify(head, signer)) return false;
    for (auto& [key, stored] : records) {
        stored.digest = signer.digest(hashed_part(stored.record));
    }
    if (content_of(records, {}, head.floor, signer) != head.content) return false;
    *this = {};
    state_->head = head;
    for (auto& [key, stored] : std::exchange(records, {})) {
        state_->put(key, std::move(stored));
    }
    return true;
}

}  // namespace shoal::store
