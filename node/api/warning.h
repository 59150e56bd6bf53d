// A warning in the status of a node.
#pragma once

#include <string>
#include <vector>

namespace shoal::api {

// A warning that names a job or a volume must set that member: an access token sees it only if it
// covers them. A warning without either is about the cluster, and every token sees it.
struct Warning {
    std::string kind{};  // a code for programs, such as "standby"
    std::string text{};
    std::string job{};
    std::string volume{};  // without the index
};

using Warnings = std::vector<Warning>;

inline void append(Warnings& all, const Warnings& more) {
    all.insert(all.end(), more.begin(), more.end());
}

}  // namespace shoal::api
