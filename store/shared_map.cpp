#include "store/shared_map.h"

#include "node/base/hash.h"
#include "node/base/mutant.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <tuple>
#include <utility>

namespace shoal::store {
namespace {

constexpr HashKey kVersionKey{0x7368'6f61'6c76'6572ULL, 0x7369'6f6e'0000'0001ULL};
constexpr HashKey kKeyKey{0x7368'6f61'6c6b'6579ULL, 1};

// One version's part in the hash of its key's state: which version is held, and which of two copies
// of one submission stands for it.
std::uint64_t version_hash(VersionId id, const Version& version) {
    const auto wall = static_cast<std::uint64_t>(version.wall.ms);
    const std::uint64_t gen = version.gen * 2 + (version.tombstone ? 1 : 0);
    return mix(id ^ mix(gen ^ mix(wall ^ mix(version.author.low ^ version.author.high))));
}

std::uint64_t share(const std::string& key, std::uint64_t hash) {
    return mix(key_hash(key) ^ mix(hash));
}

}  // namespace

std::uint64_t key_hash(const std::string& key) {
    return siphash(kKeyKey,
                   ByteView{reinterpret_cast<const std::uint8_t*>(key.data()), key.size()});
}

std::strong_ordering precedence(const Version& a, const Version& b) {
    const auto order = [](const Version& v) {
        return std::tie(v.gen, v.tombstone, v.wall, v.author, v.submission);
    };
    return order(a) <=> order(b);
}

bool fits(const std::string& key, const Version& version) {
    return !key.empty() && key.size() <= kKeyBytesMax && version.body.size() <= kValueBytesMax &&
           version.gen > 0 && version.gen < kGenMax && version.settles.size() <= kVersionsKeptMax;
}

bool is_made_up(const Version& version, WallTime now) {
    constexpr std::int64_t kYear = 365LL * 24 * 3600 * 1000;
    constexpr std::int64_t kSound = 1'700'000'000'000;  // 2023: a clock before that was never set
    return now.ms > kSound && version.gen > static_cast<std::uint64_t>(now.ms + kYear);
}

VersionId version_id(const std::string& key, const Version& version) {
    Bytes bytes = to_bytes(key);
    const auto submission = to_bytes(version.submission);
    bytes.insert(bytes.end(), submission.begin(), submission.end());
    const auto id = siphash(kVersionKey, bytes);
    return id == 0 ? 1 : id;
}

SharedMap::Merged SharedMap::merge(const std::string& key, const Version& version) {
    Merged out;
    const VersionId id = version_id(key, version);
    Held& held = keys_[key];
    const auto known = held.versions.find(id);
    if (known != held.versions.end() && precedence(version, known->second) <= 0) return out;

    const VersionId winner_before = held.winner;
    const std::uint64_t share_before = winner_before == 0 ? 0 : share(key, held.hash);
    if (const auto before = deletion(key, held)) deleted_.erase(*before);
    if (known != held.versions.end()) {
        held.hash -= version_hash(id, known->second);
        bytes_ -= known->second.body.size();
    }
    held.versions.insert_or_assign(id, version);
    held.hash += version_hash(id, version);
    bytes_ += version.body.size();

    const auto lower = [&](const auto& a, const auto& b) {
        const auto order = precedence(a.second, b.second);
        return SHOAL_MUTANT(LowerVersionWins) ? order > 0 : order < 0;
    };
    if (held.versions.size() > kVersionsKeptMax + 1) {
        const auto lowest = std::min_element(held.versions.begin(), held.versions.end(), lower);
        out.dropped.push_back(lowest->first);
        held.hash -= version_hash(lowest->first, lowest->second);
        bytes_ -= lowest->second.body.size();
        held.versions.erase(lowest);
    }
    const auto highest = std::max_element(held.versions.begin(), held.versions.end(), lower);
    held.winner = highest->first;
    fingerprint_ += share(key, held.hash) - share_before;
    if (auto now = deletion(key, held)) deleted_.insert(std::move(*now));

    out.stored = out.dropped.empty() || out.dropped.front() != id;
    // A retry accepted by a second node can raise the winning version without changing its id. That
    // counts as a change, too.
    out.winner_changed = out.stored && (held.winner != winner_before || held.winner == id);
    const bool conflict = !strangers(held).empty();
    out.conflict_changed = std::exchange(held.conflict, conflict) != conflict;
    return out;
}

std::vector<SharedMap::Shed> SharedMap::shed(const std::string& key, bool keeps_replaced) {
    std::vector<Shed> out;
    Held& held = keys_.at(key);
    const Version& winner = held.versions.at(held.winner);
    for (auto& [id, version] : held.versions) {
        const bool stays =
            !winner.tombstone && (id == held.winner || (keeps_replaced && id == winner.parent));
        if (stays || version.body.empty()) continue;
        out.push_back({id, version.body.size()});
        bytes_ -= version.body.size();
        version.body = {};
        version.bare = true;
    }
    return out;
}

std::size_t SharedMap::replaced_bytes(const std::string& key) const {
    const Held* known = held(key);
    if (known == nullptr) return 0;
    const auto before = known->versions.find(known->versions.at(known->winner).parent);
    return before == known->versions.end() ? 0 : before->second.body.size();
}

std::optional<SharedMap::Deletion> SharedMap::deletion(const std::string& key, const Held& held) {
    const auto winner = held.versions.find(held.winner);
    if (winner == held.versions.end() || !winner->second.tombstone) return std::nullopt;
    return Deletion{winner->second.wall, key};
}

std::optional<SharedMap::Forgotten> SharedMap::forget_a_deleted() {
    if (deleted_.empty()) return std::nullopt;
    Forgotten out{.key = deleted_.begin()->second};
    deleted_.erase(deleted_.begin());
    const auto found = keys_.find(out.key);
    for (const auto& [id, version] : found->second.versions) {
        out.versions.push_back(id);
        bytes_ -= version.body.size();
    }
    fingerprint_ -= share(out.key, found->second.hash);
    keys_.erase(found);
    return out;
}

std::size_t SharedMap::deleted_before(WallTime before) const {
    const auto later = std::distance(deleted_.lower_bound({before, {}}), deleted_.end());
    return deleted_.size() - static_cast<std::size_t>(later);
}

bool SharedMap::has_deleted(std::size_t keys, WallTime before) const {
    if (keys == 0) return true;
    if (keys > deleted_.size()) return false;
    return std::next(deleted_.begin(), static_cast<std::ptrdiff_t>(keys - 1))->first < before;
}

const SharedMap::Held* SharedMap::held(const std::string& key) const {
    const auto found = keys_.find(key);
    return found == keys_.end() ? nullptr : &found->second;
}

const Version* SharedMap::find(const std::string& key) const {
    const Held* known = held(key);
    return known == nullptr ? nullptr : &known->versions.at(known->winner);
}

const Version* SharedMap::made_by(const SubmissionId& submission, const std::string& key) const {
    const Held* known = held(key);
    if (known == nullptr) return nullptr;
    const auto found = known->versions.find(version_id(key, Version{.submission = submission}));
    return found == known->versions.end() ? nullptr : &found->second;
}

// Every write asks this, so the usual history, one line, allocates nothing.
std::vector<VersionId> SharedMap::strangers(const Held& held) {
    std::array<VersionId, kVersionsKeptMax + 1> ancestors{};
    std::size_t count = 0;
    const auto is_ancestor = [&](VersionId id) {
        return std::find(ancestors.data(), ancestors.data() + count, id) !=
               ancestors.data() + count;
    };
    std::vector<VersionId> settled;
    const Version* oldest = nullptr;
    for (VersionId at = held.winner; count < ancestors.size(); at = oldest->parent) {
        const auto found = held.versions.find(at);
        if (found == held.versions.end() || is_ancestor(at)) break;
        ancestors.at(count++) = at;
        oldest = &found->second;
        settled.insert(settled.end(), oldest->settles.begin(), oldest->settles.end());
    }
    std::vector<VersionId> out;
    if (count == held.versions.size()) return out;
    const bool root = oldest != nullptr && oldest->parent == 0;
    for (const auto& [id, version] : held.versions) {
        if (is_ancestor(id) || std::find(settled.begin(), settled.end(), id) != settled.end()) {
            continue;
        }
        if (!root && precedence(version, *oldest) < 0) continue;
        out.push_back(id);
    }
    return out;
}

bool SharedMap::conflict(const std::string& key) const {
    const Held* known = held(key);
    return known != nullptr && known->conflict;
}

std::vector<VersionId> SharedMap::conflicting(const std::string& key) const {
    const Held* known = held(key);
    return known != nullptr && known->conflict ? strangers(*known) : std::vector<VersionId>{};
}

std::vector<Version> SharedMap::losing(const std::string& key) const {
    std::vector<Version> out;
    for (const VersionId id : conflicting(key)) {
        out.push_back(held(key)->versions.at(id));
    }
    std::sort(out.begin(), out.end(),
              [](const Version& a, const Version& b) { return precedence(a, b) > 0; });
    return out;
}

std::vector<MapPosition> SharedMap::positions() const {
    std::vector<MapPosition> out;
    out.reserve(keys_.size());
    for (const auto& [key, held] : keys_) {
        out.push_back({key_hash(key), held.hash});
    }
    return out;
}

}  // namespace shoal::store
