// These draws are what the parts of the generator have in common.
#pragma once

#include "node/base/random.h"

#include <cstdint>
#include <initializer_list>
#include <utility>
#include <vector>

namespace shoal::chaos::ops {

class Dice {
public:
    explicit Dice(std::uint64_t seed) : random_(seed) {}

    bool percent(std::uint64_t chance) { return random_.below(100) < chance; }

    // Both ends are included.
    std::uint32_t between(std::uint32_t low, std::uint32_t high) {
        return low + static_cast<std::uint32_t>(random_.below(high - low + 1));
    }

    template <class T>
    T one_of(const std::vector<T>& items) {
        return items.at(random_.below(items.size()));
    }

    template <class T>
    T one_of(std::initializer_list<T> items) {
        return one_of(std::vector<T>{items});
    }

    template <class T>
    T weighted(std::initializer_list<std::pair<T, std::uint32_t>> items) {
        std::vector<T> all;
        for (const auto& [item, weight] : items) {
            all.insert(all.end(), weight, item);
        }
        return one_of(all);
    }

    template <class T>
    void shuffle(std::vector<T>& items) {
        random_.shuffle(std::span{items});
    }

private:
    Random random_;
};

}  // namespace shoal::chaos::ops
