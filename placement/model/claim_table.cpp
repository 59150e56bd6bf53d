#include "placement/model/claim_table.h"

#include <algorithm>
#include <cstdint>
#include <span>

namespace shoal::placement {
namespace {

std::pair<std::uint32_t, SlotClaims::Owner> claim_order(const SlotClaims::Stored& stored) {
    return {stored.second->slot.index, stored.first};
}

// The claims at the beginning of `rest` that belong to this slot.
SlotClaims leading_claims(std::span<const SlotClaims::Stored> rest, std::uint32_t index) {
    const auto is_other = [&](const auto& stored) { return stored.second->slot.index != index; };
    return SlotClaims{{rest.begin(), std::ranges::find_if(rest, is_other)}};
}

}  // namespace

ClaimTable::Iterator::value_type ClaimTable::Iterator::operator*() const {
    const auto rest = std::span{job_->second}.subspan(position_);
    const SlotId& slot = rest.front().second->slot;
    return {slot, leading_claims(rest, slot.index)};
}

ClaimTable::Iterator& ClaimTable::Iterator::operator++() {
    position_ += (**this).second.size();
    if (position_ == job_->second.size()) *this = Iterator{std::next(job_)};
    return *this;
}

SlotClaims ClaimTable::at(const SlotId& slot) const {
    const auto job = jobs_.find(slot.job);
    if (job == jobs_.end()) return {};
    const auto first = std::ranges::partition_point(
        job->second, [&](const auto& stored) { return stored.second->slot.index < slot.index; });
    return leading_claims({first, job->second.end()}, slot.index);
}

ClaimTable::Range ClaimTable::of_job(const std::string& job) const {
    const auto [from, to] = jobs_.equal_range(job);
    return {Iterator{from}, Iterator{to}};
}

ClaimTable::Range ClaimTable::below(const std::string& parent) const {
    constexpr char kAfterSlash = '/' + 1;
    return {Iterator{jobs_.lower_bound(parent + '/')},
            Iterator{jobs_.lower_bound(parent + kAfterSlash)}};
}

void ClaimTable::set(const SlotId& slot, const SlotClaims::Owner& owner, Shared<Claim> claim) {
    if (claim->slot != slot) {  // The table has the slot only within the claim.
        Claim corrected = *claim;
        corrected.slot = slot;
        claim = std::move(corrected);
    }
    auto& claims = jobs_[slot.job];
    const std::pair key{slot.index, owner};
    const auto at = std::ranges::lower_bound(claims, key, {}, claim_order);
    if (at != claims.end() && claim_order(*at) == key) {
        at->second = std::move(claim);
        return;
    }
    const auto position = at - claims.begin();
    // Doubling would leave much memory unused, and smaller steps fragment the heap.
    if (claims.size() == claims.capacity()) claims.reserve(claims.size() * 5 / 4 + 1);
    claims.emplace(claims.begin() + position, owner, std::move(claim));
    ++size_;
}

void ClaimTable::erase(const SlotId& slot, const SlotClaims::Owner& owner) {
    if (!at(slot).contains(owner)) return;
    const auto job = jobs_.find(slot.job);
    auto& claims = job->second;
    claims.erase(std::ranges::lower_bound(claims, std::pair{slot.index, owner}, {}, claim_order));
    if (claims.empty()) jobs_.erase(job);
    --size_;
}

}  // namespace shoal::placement
