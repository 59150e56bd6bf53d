// The claims of all slots. Each job has one sorted array, in which a claim takes 40 bytes besides
// its value. A loop visits the slots that have a claim, in the order of their IDs.
#pragma once

#include "placement/model/slot_claims.h"

#include <cstddef>
#include <iterator>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace shoal::placement {

class ClaimTable {
public:
    using ByJob = std::map<std::string, std::vector<SlotClaims::Stored>>;  // No array is empty.

    class Iterator {
    public:
        using iterator_category = std::forward_iterator_tag;
        using difference_type = std::ptrdiff_t;
        using value_type = std::pair<const SlotId&, SlotClaims>;
        using reference = value_type;
        using pointer = void;

        Iterator() = default;

        explicit Iterator(ByJob::const_iterator job) : job_(job) {}

        value_type operator*() const;
        Iterator& operator++();

        Iterator operator++(int) { return std::exchange(*this, ++Iterator{*this}); }

        friend bool operator==(const Iterator&, const Iterator&) = default;

    private:
        ByJob::const_iterator job_{};
        std::size_t position_ = 0;  // of the slot's first claim
    };

    struct Range {
        Iterator from{};
        Iterator to{};

        [[nodiscard]] Iterator begin() const { return from; }

        [[nodiscard]] Iterator end() const { return to; }

        [[nodiscard]] bool empty() const { return from == to; }
    };

    [[nodiscard]] Iterator begin() const { return Iterator{jobs_.begin()}; }

    [[nodiscard]] Iterator end() const { return Iterator{jobs_.end()}; }

    // The number of claims.
    [[nodiscard]] std::size_t size() const { return size_; }

    [[nodiscard]] bool empty() const { return size_ == 0; }

    [[nodiscard]] SlotClaims at(const SlotId& slot) const;
    [[nodiscard]] Range of_job(const std::string& job) const;
    // The slots of the jobs whose names begin with `parent` and a slash.
    [[nodiscard]] Range below(const std::string& parent) const;

    void set(const SlotId& slot, const SlotClaims::Owner& owner, Shared<Claim> claim);
    void erase(const SlotId& slot, const SlotClaims::Owner& owner);

private:
    ByJob jobs_{};
    std::size_t size_ = 0;
};

}  // namespace shoal::placement
