// How many keys and bytes there is room for, and which deleted keys are forgotten for new ones.
#include "node/base/mutant.h"
#include "store/codec.h"
#include "store/horizon.h"
#include "store/store.h"

#include <algorithm>

namespace shoal::store {
namespace {

// The last sixteenth of the room is for small values, so that jobs can still be changed when large
// values have filled the rest.
constexpr std::size_t kSmall = std::size_t{4} * 1024;
constexpr std::size_t kShareOfSmall = 16;

bool is_latest_only(const Config& config, const std::string& key) {
    return config.latest_only_of && key.starts_with(*config.latest_only_of);
}

// The number of keys in use from which a new key like this one is refused.
std::size_t key_limit(const Config& config, const std::string& key) {
    std::size_t reserved = 0;
    for (const auto& prefix : config.minor_prefixes) {
        reserved += config.keys_max / 32;
        if (key.starts_with(prefix)) return config.keys_max - reserved;
    }
    return config.keys_max;
}

Row row_of(const SharedMap& map, const std::string& key, VersionId id) {
    return version_row(key, id, map.held(key)->versions.at(id));
}

// Erases the row before writing it again without the value: an erasure makes the journal remove the
// old row from its files, too.
void erase_body(const SharedMap& map, const std::string& key, VersionId id, Batch& rows) {
    if (SHOAL_MUTANT(KeepDeletedBodies)) return;
    rows.push_back(erased_version_row(key, id));
    rows.push_back(row_of(map, key, id));
}

}  // namespace

// How many deleted keys have to be forgotten before there is room for this one. Writes that are
// accepted but not on disk yet count as well; otherwise all writes of one sync would find the last
// place free.
std::size_t Store::places_lacking(const std::string& key) const {
    if (map_.held(key) != nullptr) return 0;
    const auto accepted = write_queue_.size() + (writes_ ? writes_->writes.size() : 0);
    const auto limit = key_limit(config_, key);
    if (map_.all().size() + accepted < limit) return 0;
    const auto is_new = [&](const Write& write) { return map_.held(write.key) == nullptr; };
    auto taken = map_.all().size();
    taken +=
        static_cast<std::size_t>(std::count_if(write_queue_.begin(), write_queue_.end(), is_new));
    if (writes_) {
        for (const auto& [write, version] : writes_->writes) {
            if (is_new(write)) ++taken;
        }
    }
    return taken < limit ? 0 : taken + 1 - limit;
}

std::size_t Store::keys_in_use(Instant now, WallTime wall) const {
    return map_.all().size() - map_.deleted_before(known_to_all_before(now, wall));
}

// Every member knows of deletions before this time, so they may be forgotten. A member that had not
// heard of one would otherwise bring the key back.
WallTime Store::known_to_all_before(Instant now, WallTime wall) const {
    Duration behind{};
    for (const auto& [peer, standing] : peers_) {
        if (standing == Standing::Left) continue;
        behind = std::max(behind, in_step_.lag(peer, now, wall, config_.deletion_remembered));
    }
    const auto back = std::min(behind + config_.deletion_spreads, config_.deletion_remembered);
    return {wall.ms - std::chrono::duration_cast<std::chrono::milliseconds>(back).count()};
}

// A full registry forgets deleted keys, but a node that was away may still know the last version of
// one. If the key is made anew, its first generation has to be above that one. The clock's
// milliseconds are: no key was written every millisecond.
std::uint64_t Store::first_generation(WallTime wall) const {
    const bool is_full = map_.all().size() >= config_.keys_max;
    return is_full && wall.ms > 0 ? static_cast<std::uint64_t>(wall.ms) : horizon_of(map_).gen + 1;
}

// Forgets deleted keys beyond the limit or behind the horizon. Both are the same on all nodes.
void Store::forget_surplus(Batch& rows) {
    const WallTime horizon = horizon_of(map_).time;
    while (map_.all().size() > config_.keys_max ||
           (horizon.ms > 0 && map_.has_deleted(1, horizon))) {
        const auto gone = map_.forget_a_deleted();
        if (!gone) return;
        for (const VersionId id : gone->versions) {
            rows.push_back(erased_version_row(gone->key, id));
        }
    }
}

// Whether there is room for the value. There always is for deletions and for values no larger than
// what they replace.
bool Store::has_bytes_for(const Write& write) const {
    const std::size_t bytes = write.body ? write.body->size() : 0;
    const Version* erased = is_latest_only(config_, write.key) ? map_.find(write.key) : nullptr;
    const std::size_t freed =
        erased != nullptr ? erased->body.size() : map_.replaced_bytes(write.key);
    if (bytes <= freed || write.makes_room || SHOAL_MUTANT(FillTheRegistry)) return true;
    std::size_t taken = map_.bytes() + bytes - freed;
    for (const Write& waiting : write_queue_) {
        taken += waiting.body ? waiting.body->size() : 0;
    }
    if (writes_) {
        for (const auto& [staged, version] : writes_->writes) {
            taken += version.body.size();
        }
    }
    const auto reserved = bytes <= kSmall ? 0 : config_.bytes_max / kShareOfSmall;
    return taken <= config_.bytes_max - reserved ||
           map_.made_by(write.submission, write.key) != nullptr;
}

// Removes values that the key no longer needs from memory. Those that the history covers stay on
// disk, as long as there is room.
void Store::shed(const std::string& key, Batch& rows) {
    if (SHOAL_MUTANT(KeepOldBodies)) return;
    const bool is_deleted = map_.find(key)->tombstone;
    const bool is_remembered =
        !is_deleted && config_.history_of && key.starts_with(*config_.history_of);
    const bool keeps_replaced = !is_latest_only(config_, key) || SHOAL_MUTANT(KeepReplacedSecret);
    for (const auto& gone : map_.shed(key, keeps_replaced)) {
        if (!is_remembered) {
            erase_body(map_, key, gone.id, rows);
            continue;
        }
        const Version& version = map_.held(key)->versions.at(gone.id);
        for (const auto& [whose, id] : history_.add(key, gone.id, version, gone.bytes)) {
            rows.push_back(row_of(map_, whose, id));
        }
    }
    if (!is_deleted) return;
    for (const VersionId id : history_.take(key)) {
        erase_body(map_, key, id, rows);
    }
}

}  // namespace shoal::store
