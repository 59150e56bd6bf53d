// Label selectors, and an index that finds the sets of labels which one matches.
#pragma once

#include "node/manifests/field.h"

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace shoal::manifests {

struct Requirement {
    std::string key{};
    std::string op = "In";
    std::set<std::string> values{};
};

using Selector = std::vector<Requirement>;

// Reads one entry of `matchExpressions`.
[[nodiscard]] Requirement read_requirement(const Field& expression);

// Reads `matchLabels` and `matchExpressions`.
[[nodiscard]] Selector read_selector(const Field& selector);

// Reads a plain map of labels, as in a Service.
[[nodiscard]] Selector read_label_map(const Field& labels);

[[nodiscard]] bool selects(const Selector& selector, const TextMap& labels);

class LabelIndex {
public:
    void add(TextMap labels);

    // Returns positions in the order of add(). The work is charged to `origin`.
    [[nodiscard]] std::vector<std::size_t> find(const Selector& selector,
                                                const Field& origin) const;

private:
    std::vector<TextMap> labels_{};
    std::vector<std::size_t> all_{};
    std::map<std::pair<std::string, std::string>, std::vector<std::size_t>> by_label_{};
};

}  // namespace shoal::manifests
