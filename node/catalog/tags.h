// The tags that Consul's clients see on the replicas of a job.
#pragma once

#include <algorithm>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::catalog {

// Returns the tags that the label `consul.tags` lists, separated by commas.
[[nodiscard]] inline std::vector<std::string> tags_in(
    const std::map<std::string, std::string>& labels) {
    std::vector<std::string> out;
    const auto label = labels.find("consul.tags");
    if (label == labels.end()) return out;
    for (std::string_view rest = label->second; !rest.empty();) {
        const auto comma = std::min(rest.find(','), rest.size());
        if (comma > 0) out.emplace_back(rest.substr(0, comma));
        rest.remove_prefix(std::min(comma + 1, rest.size()));
    }
    return out;
}

}  // namespace shoal::catalog
