#include "store/own_log.h"

#include "node/base/check.h"
#include "store/codec.h"

#include <algorithm>
#include <tuple>
#include <utility>

namespace shoal::store {
namespace {

constexpr std::size_t kBootsKept = 64;

}  // namespace

OwnLog::OwnLog(NodeId self, const Signer& signer, const Limits& limits)
    : self_(self), signer_(signer), limits_(limits) {}

void OwnLog::restore(OriginLog log, std::vector<Boot> boots) {
    log_ = std::move(log);
    boots_ = std::move(boots);
    if (log_.empty()) return;
    for (const auto& [key, stored] : log_.records()) {
        if (!stored.record.tombstone) resize(key, weight(key, stored.record.value));
    }
    epoch_ = log_.head().log_epoch;
    seq_above_ = log_.head().seq;
    floor_ = log_.head().floor;
}

void OwnLog::boot(Instant now, std::uint64_t incarnation, std::uint64_t boot_nonce) {
    incarnation_ = incarnation;
    boot_ = boot_nonce;
    boots_.push_back({boot_nonce, log_.head().log_epoch, log_.head().seq});
    if (boots_.size() > kBootsKept) {
        boots_.erase(boots_.begin(), boots_.end() - std::ptrdiff_t{kBootsKept});
    }
    touched_ = true;
    for (const auto& [key, stored] : log_.records()) {
        if (stored.record.tombstone) buried_.set(key, now);
    }
}

void OwnLog::resize(const std::string& key, std::size_t size) {
    std::size_t& known = sizes_[key];
    live_bytes_ += size - known;
    known = size;
}

// The value of a fact once the batch under way is written; nothing if there is none.
std::optional<Blob> OwnLog::said(const std::string& key) const {
    const auto value_of = [](const Record& record) {
        return record.tombstone ? std::nullopt : std::optional{record.value};
    };
    if (staged_) {
        const auto& staged = staged_->delta.records;
        const auto found = std::find_if(staged.begin(), staged.end(),
                                        [&](const Record& record) { return record.key == key; });
        if (found != staged.end()) return value_of(*found);
    }
    const auto known = log_.records().find(key);
    return known == log_.records().end() ? std::nullopt : value_of(known->second.record);
}

bool OwnLog::is_pending(const std::string& key) const {
    if (queue_.contains(key) || waiting_.contains(key)) return true;
    return staged_ && std::any_of(staged_->delta.records.begin(), staged_->delta.records.end(),
                                  [&](const Record& record) { return record.key == key; });
}

bool OwnLog::fits(const std::string& key, const std::optional<Blob>& value) const {
    if (!value) return true;
    const auto before = sizes_.find(key);
    if (before == sizes_.end() && sizes_.size() >= limits_.live_keys) return false;
    const std::size_t freed = before == sizes_.end() ? 0 : before->second;
    const std::size_t size = weight(key, *value);
    // A fact that shrinks is always taken: that is the way back into the budget.
    return size <= freed || live_bytes_ - freed + size <= limits_.live_bytes;
}

void OwnLog::say(const std::string& key, const std::optional<Blob>& value) {
    resize(key, value ? weight(key, *value) : 0);
    if (!value) sizes_.erase(key);
    if (value == said(key)) {
        queue_.erase(key);
    } else {
        queue_.insert_or_assign(key, value);
    }
}

// Whether one more fact may wait for room. At most as much waits as fits into a log.
bool OwnLog::may_wait(const std::string& key, const Blob& value) const {
    std::size_t bytes = weight(key, value);
    for (const auto& [other, theirs] : waiting_) {
        bytes += weight(other, theirs);
    }
    return waiting_.size() < limits_.live_keys && bytes <= limits_.live_bytes;
}

std::vector<std::string> OwnLog::publish(const std::vector<Fact>& facts) {
    std::vector<std::string> refused;
    for (const Fact& fact : facts) {
        const std::size_t size = fact.value ? fact.value->size() : 0;
        if (fact.key.empty() || fact.key.size() > kKeyBytesMax || size > kValueBytesMax) {
            refused.push_back(fact.key);
            continue;
        }
        waiting_.erase(fact.key);
        if (fits(fact.key, fact.value)) {
            say(fact.key, fact.value);
            continue;
        }
        refused.push_back(fact.key);
        if (may_wait(fact.key, *fact.value)) waiting_.emplace(fact.key, *fact.value);
    }
    std::erase_if(waiting_, [this](const auto& fact) {
        if (!fits(fact.first, fact.second)) return false;
        say(fact.first, fact.second);
        return true;
    });
    return refused;
}

// Forgets the oldest tombstones beyond the budget, before a batch is made. Tombstones of the new
// batch count too, but are kept: nobody has heard of them yet.
void OwnLog::forget_surplus_tombstones() {
    const auto& records = log_.records();
    std::size_t bytes = log_.weight_of_tombstones();
    for (const auto& [key, value] : queue_) {
        if (!value) bytes += weight(key, {});
        const auto old = records.find(key);
        if (old == records.end() || !old->second.record.tombstone) continue;
        bytes -= weight(key, old->second.record.value);
    }
    for (const auto& [seq, key] : log_.tombstones()) {
        if (bytes <= limits_.tombstone_bytes) break;
        if (queue_.contains(key)) continue;
        floor_ = std::max(floor_, seq);
        bytes -= weight(key, records.at(key).record.value);
    }
    // Other nodes refuse a log over its budget. A log in a new epoch has no tombstones.
    if (live_bytes_ + bytes > limits_.live_bytes + limits_.tombstone_bytes) {
        raise_above(log_.head());
    }
}

Batch OwnLog::stage(Instant now) {
    SHOAL_CHECK(ready());
    if (!reset_) forget_surplus_tombstones();
    Staged next;
    std::uint64_t seq = std::max(log_.head().seq, seq_above_);
    std::map<std::string, OriginLog::Stored> changed;
    const auto put = [&](Record record) {
        const auto digest = signer_.digest(hashed_part(record));
        changed.insert_or_assign(record.key, OriginLog::Stored{record, digest});
        next.delta.records.push_back(std::move(record));
    };
    if (reset_) {
        for (const auto& [key, stored] : log_.records()) {
            if (stored.record.tombstone) {
                next.rows.push_back(erased_record_row(self_, key));
            } else if (!queue_.contains(key)) {
                put({key, ++seq, false, stored.record.value});
            }
        }
        floor_ = 0;
    }
    for (const auto& [key, value] : queue_) {
        if (reset_ && !value) {
            next.rows.push_back(erased_record_row(self_, key));
            continue;
        }
        put({key, ++seq, !value, value.value_or(Blob{})});
        if (value) {
            buried_.erase(key);
        } else {
            buried_.set(key, now);
        }
    }
    if (next.delta.records.empty()) ++seq;  // A head without records still needs a seq of its own.
    const std::map<std::string, OriginLog::Stored> nothing;
    Head head{.origin = self_,
              .key = signer_.public_key(),
              .log_epoch = epoch_,
              .seq = seq,
              .floor = floor_,
              .content = content_of(reset_ ? nothing : log_.records(), changed, floor_, signer_),
              .incarnation = incarnation_,
              .boot = boot_};
    head.signature = signer_.sign(signed_part(head));
    next.delta.from = reset_ ? 0 : log_.head().seq;
    next.delta.reset = reset_ || log_.empty();
    next.delta.head = head;
    for (const Record& record : next.delta.records) {
        next.rows.push_back(record_row(self_, record));
    }
    for (const auto& key : log_.tombstones_below(floor_)) {
        if (!changed.contains(key)) next.rows.push_back(erased_record_row(self_, key));
    }
    next.rows.push_back(head_row(head));
    next.rows.push_back({Table::Meta, "store/boots", Blob{encode_boots(boots_)}});
    queue_.clear();
    touched_ = false;
    reset_ = false;
    staged_ = std::move(next);
    return staged_->rows;
}

Batch OwnLog::staged_rows() const {
    return staged_ ? staged_->rows : Batch{};
}

OwnLog::Committed OwnLog::commit() {
    SHOAL_CHECK(staged_.has_value());
    Committed out{.delta = std::move(staged_->delta)};
    staged_.reset();
    log_.write(out.delta, signer_, out.changes);
    for (const auto& change : out.changes) {
        if (change.gone) buried_.erase(change.key);
    }
    return out;
}

// Whether this node signed that head, and did so with the journal it has now.
bool OwnLog::remembers(const Head& seen) const {
    const auto at = std::tie(seen.log_epoch, seen.seq);
    for (auto boot = boots_.rbegin(); boot != boots_.rend(); ++boot) {
        if (at <= std::tie(boot->log_epoch, boot->seq)) continue;
        return boot->nonce == seen.boot;
    }
    return false;
}

bool OwnLog::forgot(const Head& seen) const {
    const Head& ours = staged_ ? staged_->delta.head : log_.head();
    const auto theirs = std::tie(seen.log_epoch, seen.seq);
    const auto mine = std::tie(ours.log_epoch, ours.seq);
    if (theirs > mine) return true;
    if (theirs == mine) return seen.content != ours.content;
    return seen.log_epoch == ours.log_epoch && !remembers(seen);
}

void OwnLog::raise_above(const Head& seen) {
    epoch_ = std::max(epoch_, seen.log_epoch) + 1;
    seq_above_ = std::max(seq_above_, seen.seq);
    touched_ = true;
    reset_ = true;
}

void OwnLog::rise_from(std::uint64_t buried_epoch) {
    if (epoch_ <= buried_epoch) raise_above(Head{.log_epoch = buried_epoch});
}

Instant OwnLog::next_sweep() const {
    const auto* oldest = buried_.oldest();
    return oldest == nullptr ? kNever : oldest->first + limits_.tombstones_for;
}

void OwnLog::sweep(Instant now) {
    while (buried_.oldest() != nullptr && next_sweep() <= now) {
        const std::string key = buried_.oldest()->second;
        const auto record = log_.records().find(key);
        if (record != log_.records().end() && record->second.record.tombstone) {
            floor_ = std::max(floor_, record->second.record.seq);
            touched_ = true;
        }
        buried_.erase(key);
    }
}

}  // namespace shoal::store
