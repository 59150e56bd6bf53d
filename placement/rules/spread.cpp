#include "placement/rules/spread.h"

#include "placement/rules/slots.h"

namespace shoal::placement {

Spread::Spread(const View& view, const job::Spec& spec)
    : view_(view), attributes_(spec.spread), counts_(spec.spread.size()), group_(view) {
    for (const auto& [slot, claims] : view_.claims_of_job(spec.name)) {
        for (const auto& [owner, claim] : claims) {
            if (is_live(claim.state) && view_.is_present(owner.first)) took(owner.first);
        }
    }
}

std::string Spread::value_at(std::size_t attribute, const NodeId& node) const {
    const auto facts = view_.facts.find(node);
    if (facts == view_.facts.end()) return {};
    return attribute_of(attributes_[attribute], facts->second).value_or("");
}

void Spread::took(const NodeId& node) {
    ++nodes_[node].all;
    for (std::size_t i = 0; i < attributes_.size(); ++i) {
        ++counts_[i][value_at(i, node)];
    }
}

void Spread::gives_up(const NodeId& node) {
    Count& count = nodes_[node];
    if (count.ending == count.all) return;  // It is gone already, and was not counted.
    ++count.ending;
    for (std::size_t i = 0; i < attributes_.size(); ++i) {
        --counts_[i][value_at(i, node)];
    }
}

Spread::Count Spread::at(const NodeId& node) const {
    const auto found = nodes_.find(node);
    return found == nodes_.end() ? Count{} : found->second;
}

std::uint64_t Spread::has(const NodeId& node) const {
    return at(node).all;
}

std::uint64_t Spread::keeps(const NodeId& node) const {
    const auto [all, ending] = at(node);
    return all - ending;
}

std::vector<std::uint64_t> Spread::crowd(const NodeId& node) const {
    std::vector<std::uint64_t> out;
    for (std::size_t i = 0; i < attributes_.size(); ++i) {
        const auto found = counts_[i].find(value_at(i, node));
        out.push_back(found == counts_[i].end() ? 0 : found->second);
    }
    return out;
}

}  // namespace shoal::placement
