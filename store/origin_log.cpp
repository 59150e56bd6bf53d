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
                                    std::vector<Change>& changes) {
    const Head& to = delta.head;
    if (!names_a_place(to)) return Applied::Forged;
    const auto theirs = std::tie(to.log_epoch, to.seq);
    const auto ours = std::tie(head_.log_epoch, head_.seq);
    if (!empty() && theirs == ours) {
        if (to.content == head_.content) return Applied::Old;
        return verify(to, signer) ? Applied::Equivocation : Applied::Forged;
    }
    if (!empty() && theirs < ours) return Applied::Old;
    const bool bridges =
        to.log_epoch == head_.log_epoch && delta.from <= head_.seq && head_.seq >= to.floor;
    if (!delta.reset && !bridges && !(SHOAL_MUTANT(SkipFloorCheck) && delta.from <= head_.seq)) {
        return Applied::Gap;
    }

    std::map<std::string, Stored> changed;
    for (const Record& record : delta.records) {
        const bool sane = record.seq <= to.seq && record.key.size() <= kKeyBytesMax &&
                          record.value.size() <= kValueBytesMax;
        if (!sane) return Applied::Forged;
        if (!delta.reset && record.seq <= head_.seq) continue;  // This or a newer version is held.
        changed.insert_or_assign(record.key, Stored{record, signer.digest(hashed_part(record))});
    }
    const std::map<std::string, Stored> nothing;
    const auto& base = delta.reset ? nothing : records_;
    if (!SHOAL_MUTANT(AcceptUnsignedHead)) {
        if (!verify(to, signer)) return Applied::Forged;
        if (content_of(base, changed, to.floor, signer) != to.content) return Applied::Diverged;
    }

    take(delta, std::move(changed), changes);
    return Applied::Done;
}

void OriginLog::write(const Delta& delta, const Signer& signer, std::vector<Change>& changes) {
    Records changed;
    for (const Record& record : delta.records) {
        changed.insert_or_assign(record.key, Stored{record, signer.digest(hashed_part(record))});
    }
    take(delta, std::move(changed), changes);
}

void OriginLog::take(const Delta& delta, Records changed, std::vector<Change>& changes) {
    if (delta.reset) {
        for (const auto& [key, stored] : records_) {
            if (!changed.contains(key)) changes.push_back({key, true});
        }
        *this = {};
    }
    for (auto& [key, stored] : changed) {
        changes.push_back({key, false});
        put(key, std::move(stored));
    }
    for (const auto& key : tombstones_below(delta.head.floor)) {
        changes.push_back({key, true});
        erase(key);
    }
    head_ = delta.head;
}

void OriginLog::put(const std::string& key, Stored stored) {
    erase(key);
    const Record& record = records_.emplace(key, std::move(stored)).first->second.record;
    weight_ += weight(key, record.value);
    if (!record.tombstone) return;
    tombstone_weight_ += weight(key, record.value);
    tombstones_.emplace(record.seq, key);
}

void OriginLog::erase(const std::string& key) {
    const auto gone = records_.extract(key);
    if (!gone) return;
    const Record& record = gone.mapped().record;
    weight_ -= weight(key, record.value);
    if (!record.tombstone) return;
    tombstone_weight_ -= weight(key, record.value);
    tombstones_.erase({record.seq, key});
}

std::vector<std::string> OriginLog::tombstones_below(std::uint64_t floor) const {
    std::vector<std::string> out;
    for (const auto& [seq, key] : tombstones_) {
        if (seq > floor) break;
        out.push_back(key);
    }
    std::sort(out.begin(), out.end());
    return out;
}

Delta OriginLog::delta_from(std::uint64_t log_epoch, std::uint64_t after) const {
    Delta out{.head = head_};
    out.reset =
        log_epoch != head_.log_epoch || (after < head_.floor && !SHOAL_MUTANT(SkipFloorCheck));
    out.from = out.reset ? 0 : after;
    for (const auto& [key, stored] : records_) {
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
    std::size_t stays = weight_;
    for (const auto& key : tombstones_below(delta.head.floor)) {
        if (!fresh.contains(key)) stays -= weight(key, records_.at(key).record.value);
    }
    for (const auto& [key, bytes] : fresh) {
        const auto old = records_.find(std::string{key});
        if (old != records_.end()) stays -= weight(old->first, old->second.record.value);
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
    head_ = head;
    for (auto& [key, stored] : std::exchange(records, {})) {
        put(key, std::move(stored));
    }
    return true;
}

}  // namespace shoal::store
