// The claims of one slot, ordered by node and epoch. It is read like a map. A slot nearly always
// has one claim, so they are kept in a vector, and their values can be shared.
#pragma once

#include "node/base/id.h"
#include "node/base/shared.h"
#include "placement/model/claim.h"

#include <cstddef>
#include <iterator>
#include <utility>
#include <vector>

namespace shoal::placement {

class SlotClaims {
public:
    using Owner = std::pair<NodeId, Epoch>;

    // Its references are valid until the slot changes.
    struct Entry {
        const Owner& first;
        const Claim& second;

        const Entry* operator->() const { return this; }
    };

    class Iterator {
    public:
        using iterator_category = std::forward_iterator_tag;
        using difference_type = std::ptrdiff_t;
        using value_type = Entry;
        using reference = Entry;
        using pointer = Entry;

        Iterator() = default;

        explicit Iterator(const std::pair<Owner, Shared<Claim>>* at) : at_(at) {}

        Entry operator*() const { return {at_->first, *at_->second}; }

        Entry operator->() const { return **this; }

        Iterator& operator++() {
            ++at_;
            return *this;
        }

        Iterator operator++(int) { return Iterator{at_++}; }

        friend bool operator==(const Iterator&, const Iterator&) = default;

    private:
        const std::pair<Owner, Shared<Claim>>* at_ = nullptr;
    };

    [[nodiscard]] Iterator begin() const { return Iterator{entries_.data()}; }

    [[nodiscard]] Iterator end() const { return Iterator{entries_.data() + entries_.size()}; }

    [[nodiscard]] std::size_t size() const { return entries_.size(); }

    [[nodiscard]] bool empty() const { return entries_.empty(); }

    [[nodiscard]] bool contains(const Owner& owner) const { return find(owner) != end(); }

    [[nodiscard]] Iterator find(const Owner& owner) const;
    [[nodiscard]] Iterator lower_bound(const Owner& owner) const;

    void set(const Owner& owner, Shared<Claim> claim);
    void erase(const Owner& owner);

private:
    [[nodiscard]] std::ptrdiff_t position(const Owner& owner) const;

    std::vector<std::pair<Owner, Shared<Claim>>> entries_{};
};

}  // namespace shoal::placement
