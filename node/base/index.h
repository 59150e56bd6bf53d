// Finds the items that are listed under a key, so that nobody has to walk over all items.
#pragma once

#include <map>
#include <set>
#include <vector>

namespace shoal {

template <class Key, class Item>
class Index {
public:
    // Lists the item under the keys `after` instead of `before`. Returns the keys that got their
    // first item or lost their last one.
    std::vector<Key> move(const Item& item, const std::set<Key>& before,
                          const std::set<Key>& after) {
        std::vector<Key> out;
        for (const Key& key : before) {
            const auto list = lists_.find(key);
            if (list == lists_.end() || after.contains(key)) continue;
            list->second.erase(item);
            if (!list->second.empty()) continue;
            lists_.erase(list);
            out.push_back(key);
        }
        for (const Key& key : after) {
            if (!contains(key)) out.push_back(key);
            lists_[key].insert(item);
        }
        return out;
    }

    [[nodiscard]] bool contains(const Key& key) const { return lists_.contains(key); }

    // The set is empty for an unknown key.
    [[nodiscard]] const std::set<Item>& at(const Key& key) const {
        static const std::set<Item> kNone{};
        const auto list = lists_.find(key);
        return list == lists_.end() ? kNone : list->second;
    }

private:
    std::map<Key, std::set<Item>> lists_;
};

}  // namespace shoal
