// A map that finds what is due without looking at everything in it.
//
// Each thing says when it is due: `Instant due() const`. Whoever may change a thing gets it by
// change(); its time is then worked out anew before the next question.
#pragma once

#include "node/base/time.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <vector>

namespace shoal::placement {

template <class Key, class Thing>
class Agenda {
public:
    // To read, not to change.
    [[nodiscard]] const std::map<Key, Thing>& all() const { return things_; }

    [[nodiscard]] const Thing* find(const Key& key) const {
        const auto found = things_.find(key);
        return found == things_.end() ? nullptr : &found->second;
    }

    // Makes the thing if there is none. Do not keep the reference beyond the step.
    [[nodiscard]] Thing& change(const Key& key) {
        changed_.insert(key);
        return things_[key];
    }

    template <class Change>
    void change_all(const Change& change) {
        for (auto& [key, thing] : things_) {
            change(thing);
            changed_.insert(changed_.end(), key);
        }
    }

    void erase(const Key& key) {
        things_.erase(key);
        changed_.insert(key);
    }

    // When the first of them is due.
    [[nodiscard]] Instant next() const {
        catch_up();
        return order_.empty() ? kNever : order_.begin()->first;
    }

    // What is due, in the order of the keys. It stays due until it is changed.
    [[nodiscard]] std::vector<Key> due(Instant now) const {
        catch_up();
        std::vector<Key> out;
        for (const auto& [at, key] : order_) {
            if (at > now) break;
            out.push_back(key);
        }
        std::sort(out.begin(), out.end());
        return out;
    }

private:
    void catch_up() const {
        for (const Key& key : changed_) {
            const auto thing = things_.find(key);
            const Instant at = thing == things_.end() ? kNever : thing->second.due();
            const auto known = times_.find(key);
            if (known != times_.end()) {
                if (known->second == at) continue;
                order_.erase({known->second, key});
                times_.erase(known);
            }
            if (at == kNever) continue;
            times_.emplace(key, at);
            order_.emplace(at, key);
        }
        changed_.clear();
    }

    std::map<Key, Thing> things_;
    // The times of all things that are ever due. Right for all but those in changed_, which
    // catch_up() brings up to date.
    mutable std::set<Key> changed_;
    mutable std::map<Key, Instant> times_;
    mutable std::set<std::pair<Instant, Key>> order_;
};

}  // namespace shoal::placement
