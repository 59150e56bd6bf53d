// The name of a job for clients that know no projects.
#pragma once

#include <algorithm>
#include <map>
#include <string>

namespace shoal::job {

// Returns "shop-web" for "shop/web", or what the label `shoal.name` of its containers says.
[[nodiscard]] inline std::string plain_name_of(const std::string& job,
                                               const std::map<std::string, std::string>& labels) {
    const auto said = labels.find("shoal.name");
    if (said != labels.end() && !said->second.empty()) return said->second;
    auto out = job;
    std::replace(out.begin(), out.end(), '/', '-');
    return out;
}

}  // namespace shoal::job
