// The claims of one slot, ordered by node and epoch. It is read like a map. It refers to a
// ClaimTable, and is valid until a claim of its job changes.
#pragma once

#include "node/base/id.h"
#include "node/base/shared.h"
#include "placement/model/claim.h"

#include <cstddef>
#include <iterator>
#include <span>
#include <utility>

namespace shoal::placement {

class SlotClaims {
public:
    using Owner = std::pair<NodeId, Epoch>;
    using Stored = std::pair<Owner, Shared<Claim>>;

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

        explicit Iterator(const Stored* at) : at_(at) {}

        Entry operator*() const { return {at_->first, *at_->second}; }

        Entry operator->() const { return **this; }

        Iterator& operator++() {
            ++at_;
            return *this;
        }

        Iterator operator++(int) { return Iterator{at_++}; }

        friend bool operator==(const Iterator&, const Iterator&) = default;

    private:
        const Stored* at_ = nullptr;
    };

    SlotClaims() = default;

    explicit SlotClaims(std::span<const Stored> entries) : entries_(entries) {}

    [[nodiscard]] Iterator begin() const { return Iterator{entries_.data()}; }

    [[nodiscard]] Iterator end() const { return Iterator{entries_.data() + entries_.size()}; }

    [[nodiscard]] std::size_t size() const { return entries_.size(); }

    [[nodiscard]] bool empty() const { return entries_.empty(); }

    [[nodiscard]] bool contains(const Owner& owner) const { return find(owner) != end(); }

    [[nodiscard]] Iterator find(const Owner& owner) const;
    [[nodiscard]] Iterator lower_bound(const Owner& owner) const;

private:
    std::span<const Stored> entries_{};
};

}  // namespace shoal::placement
