#include "node/manifests/selector.h"

#include <algorithm>

namespace shoal::manifests {

Requirement read_requirement(const Field& expression) {
    const auto values = expression["values"].texts();
    return {expression["key"].required_text(),
            expression["operator"].choice("In NotIn Exists DoesNotExist Gt Lt"),
            {values.begin(), values.end()}};
}

Selector read_selector(const Field& selector) {
    Selector out = read_label_map(selector["matchLabels"]);
    for (const Field& expression : selector["matchExpressions"].items()) {
        out.push_back(read_requirement(expression));
    }
    return out;
}

Selector read_label_map(const Field& labels) {
    Selector out;
    for (const auto& [key, value] : labels.text_map()) {
        out.push_back({.key = key, .values = {value}});
    }
    return out;
}

bool selects(const Selector& selector, const TextMap& labels) {
    return std::ranges::all_of(selector, [&](const Requirement& requirement) {
        const auto label = labels.find(requirement.key);
        const bool exists = label != labels.end();
        if (requirement.op.ends_with("In")) {
            return (exists && requirement.values.contains(label->second)) ==
                   (requirement.op == "In");
        }
        return exists == (requirement.op != "DoesNotExist");
    });
}

void LabelIndex::add(TextMap labels) {
    for (const auto& [key, value] : labels) {
        by_label_[{key, value}].push_back(labels_.size());
    }
    all_.push_back(labels_.size());
    labels_.push_back(std::move(labels));
}

std::vector<std::size_t> LabelIndex::find(const Selector& selector, const Field& origin) const {
    const std::vector<std::size_t>* candidates = &all_;
    for (const Requirement& requirement : selector) {
        if (requirement.op != "In" || requirement.values.size() != 1) continue;
        const auto found = by_label_.find({requirement.key, *requirement.values.begin()});
        if (found == by_label_.end()) return {};
        if (found->second.size() < candidates->size()) candidates = &found->second;
    }
    const auto cost = candidates->size() * (compose::kNodeCost + selector.size());
    if (!origin.report().charge(cost, origin.mark())) return {};
    auto out = *candidates;
    std::erase_if(out, [&](std::size_t index) { return !selects(selector, labels_[index]); });
    return out;
}

}  // namespace shoal::manifests
