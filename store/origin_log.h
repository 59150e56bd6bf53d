// One node's log as everybody holds it: newest record per key, and the signed head it stands at.
//
// A replica stands always exactly at a signed head: `apply` either leads from where we are to the
// delta's head, proven by its origin's signature, or changes nothing. Deleted facts stay as
// tombstones until the floor passes them; who is below the floor gets the whole log anew.
#pragma once

#include "node/base/signer.h"
#include "store/messages.h"
#include "store/records.h"

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace shoal::store {

// What a record counts in the budget of a log: a little more than it takes in a message.
[[nodiscard]] std::size_t weight(const std::string& key, const Blob& value);
[[nodiscard]] std::size_t weight(const Delta& delta);

class OriginLog {
public:
    struct Stored {
        Record record{};
        Digest digest{};  // of the record, computed once
    };

    enum class Applied : std::uint8_t {
        Done,
        Old,           // we stand there already, or further
        Gap,           // starts above us, or another epoch without a reset: ask for it
        Forged,        // signature or key do not fit
        Diverged,      // well signed, but does not lead there from what we hold
        Equivocation,  // a second, different head for where we stand, well signed
    };

    struct Change {
        std::string key{};
        bool gone = false;  // dropped altogether (reset, or a tombstone below the floor)
    };

    using Records = std::map<std::string, Stored>;
    using Tombstones = std::set<std::pair<std::uint64_t, std::string>>;  // the seq and the key

    // Copies of a log share this until one of them changes.
    struct State {
        Head head{};
        Records records{};
        Tombstones tombstones{};
        std::size_t weight = 0;  // of all records
        std::size_t tombstone_weight = 0;

        void put(const std::string& key, Stored stored);  // The key must be absent.
        void erase(const std::string& key);
    };

    // Lets simulated nodes hold one state for each head, by its signature. Each still verifies it.
    using Pool = std::map<Signature, std::weak_ptr<State>>;

    // On Done, `changes` lists the keys whose record is new or gone. All calls pass the same pool.
    Applied apply(const Delta& delta, const Signer& signer, std::vector<Change>& changes,
                  Pool* pool = nullptr);

    // From (log_epoch, after) to our head; a reset if that cannot be bridged.
    [[nodiscard]] Delta delta_from(std::uint64_t log_epoch, std::uint64_t after) const;

    [[nodiscard]] const Head& head() const { return state_->head; }

    [[nodiscard]] bool empty() const { return head().seq == 0 && head().log_epoch == 0; }

    [[nodiscard]] const Records& records() const { return state_->records; }

    [[nodiscard]] const Tombstones& tombstones() const { return state_->tombstones; }

    [[nodiscard]] std::size_t weight_of_tombstones() const { return state_->tombstone_weight; }

    [[nodiscard]] std::size_t live_keys() const { return records().size() - tombstones().size(); }

    [[nodiscard]] std::size_t live_weight() const {
        return state_->weight - weight_of_tombstones();
    }

    // Returns the keys of the tombstones at or below that floor, sorted.
    [[nodiscard]] std::vector<std::string> tombstones_below(std::uint64_t floor) const;

    // The weight of all records together, if that delta were applied.
    [[nodiscard]] std::size_t weight_with(const Delta& delta) const;

    // Applies a delta that this node signed itself, without checking it.
    void write(const Delta& delta, const Signer& signer, std::vector<Change>& changes);

    // Takes over what was on disk. False, and nothing is taken, if records and head do not belong
    // together.
    bool restore(const Head& head, std::map<std::string, Stored>& records, const Signer& signer);

private:
    [[nodiscard]] Applied authenticate(const Delta& delta, const Records& changed,
                                       const Signer& signer) const;
    [[nodiscard]] std::vector<Change> changes_of(const Delta& delta, const Records& changed) const;
    void take(const Delta& delta, Records changed, const std::vector<Change>& changes, Pool* pool);

    std::shared_ptr<State> state_ = std::make_shared<State>();
};

[[nodiscard]] bool verify(const Head& head, const Signer& signer);

// Digest over the digests of all records in key order; tombstones at or below the floor left out.
[[nodiscard]] Digest content_of(const std::map<std::string, OriginLog::Stored>& records,
                                const std::map<std::string, OriginLog::Stored>& changed,
                                std::uint64_t floor, const Signer& signer);

}  // namespace shoal::store
