// Divides a list into runs of items that have the same key, in the order of the keys, so that one
// run can be replaced without looking at the others. Pure.
#pragma once

#include <algorithm>
#include <iterator>
#include <span>
#include <vector>

namespace shoal::host {

// Every call passes the same list, which begins empty and which nothing else changes.
template <class Key>
class Runs {
public:
    template <class Item>
    [[nodiscard]] std::span<const Item> of(const std::vector<Item>& list, const Key& key) const {
        const auto [first, last] = std::equal_range(keys_.begin(), keys_.end(), key);
        return {list.begin() + (first - keys_.begin()), list.begin() + (last - keys_.begin())};
    }

    // Returns whether the list has changed.
    template <class Item>
    bool replace(std::vector<Item>& list, const Key& key, std::vector<Item> run) {
        const auto [first, last] = std::equal_range(keys_.begin(), keys_.end(), key);
        const auto begin = list.begin() + (first - keys_.begin());
        const auto end = begin + (last - first);
        if (std::equal(begin, end, run.begin(), run.end())) return false;
        if (last - first == std::ssize(run)) {
            std::move(run.begin(), run.end(), begin);
            return true;
        }
        keys_.insert(keys_.erase(first, last), run.size(), key);
        list.insert(list.erase(begin, end), std::make_move_iterator(run.begin()),
                    std::make_move_iterator(run.end()));
        return true;
    }

private:
    std::vector<Key> keys_;  // of each item
};

}  // namespace shoal::host
