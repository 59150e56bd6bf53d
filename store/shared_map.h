// The part of the registry that everybody may write, such as jobs and values. It holds some
// versions of each key, of which the highest wins.
//
// `merge` is a join: it takes the union by version and keeps the highest few, so any order, any
// repetition and any path lead to the same state. Nothing is retracted; a deleted key may be
// forgotten altogether.
//
// Two versions with one submission id are one write, accepted twice by a client's retry: they share
// a VersionId and the higher of the two stands for both.
#pragma once

#include "node/base/bytes.h"
#include "store/messages.h"
#include "store/records.h"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace shoal::store {

class SharedMap {
public:
    struct Held {
        std::map<VersionId, Version> versions{};
        VersionId winner = 0;
        std::uint64_t hash = 0;  // over all versions
        bool conflict = false;   // follows from them; every write asks several times
    };

    struct Merged {
        bool stored = false;  // something changed
        bool winner_changed = false;
        bool conflict_changed = false;
        std::vector<VersionId> dropped{};  // beyond the number kept
    };

    Merged merge(const std::string& key, const Version& version);

    struct Shed {
        VersionId id = 0;
        std::size_t bytes = 0;
    };

    // Drops the values that nobody can ask for: all but those of the winner and of the version it
    // replaced, if `keeps_replaced`. A deleted key keeps none.
    std::vector<Shed> shed(const std::string& key, bool keeps_replaced);

    struct Forgotten {
        std::string key{};
        std::vector<VersionId> versions{};
    };

    // Forgets the key that was deleted longest ago; nothing if there is no deleted key. Nodes that
    // hold the same number of keys forget the same ones.
    std::optional<Forgotten> forget_a_deleted();

    [[nodiscard]] std::size_t deleted() const { return deleted_.size(); }

    [[nodiscard]] std::size_t deleted_before(WallTime before) const;

    // True if at least that many keys were deleted before then.
    [[nodiscard]] bool has_deleted(std::size_t keys, WallTime before) const;

    // What all values take in memory, and how much of that shed() frees after the next write of a
    // key.
    [[nodiscard]] std::size_t bytes() const { return bytes_; }

    [[nodiscard]] std::size_t replaced_bytes(const std::string& key) const;

    [[nodiscard]] const Held* held(const std::string& key) const;
    // The winner, tombstone or not; null if nothing was ever written.
    [[nodiscard]] const Version* find(const std::string& key) const;
    // The version that this submission made of the key, whichever node accepted it; null if none.
    [[nodiscard]] const Version* made_by(const SubmissionId& submission,
                                         const std::string& key) const;
    // True if some version is neither an ancestor of the winner nor settled by one. Versions below
    // the oldest known ancestor count as ancestors: their link to the winner is no longer known.
    [[nodiscard]] bool conflict(const std::string& key) const;
    // The versions in conflict with the winner.
    [[nodiscard]] std::vector<VersionId> conflicting(const std::string& key) const;
    // The same with author, time and value, to show people whose write did not count. The highest
    // comes first.
    [[nodiscard]] std::vector<Version> losing(const std::string& key) const;

    [[nodiscard]] std::uint64_t fingerprint() const { return fingerprint_; }

    [[nodiscard]] const std::map<std::string, Held>& all() const { return keys_; }

    [[nodiscard]] std::vector<MapPosition> positions() const;

private:
    [[nodiscard]] static std::vector<VersionId> strangers(const Held& held);

    using Deletion = std::pair<WallTime, std::string>;  // when, and of which key
    [[nodiscard]] static std::optional<Deletion> deletion(const std::string& key, const Held& held);

    std::map<std::string, Held> keys_;
    std::set<Deletion> deleted_;  // all keys whose winner is a tombstone
    std::uint64_t fingerprint_ = 0;
    std::size_t bytes_ = 0;
};

[[nodiscard]] std::uint64_t key_hash(const std::string& key);

}  // namespace shoal::store
