// Different jobs can have the same name in Docker's terms, as "a/b-c" and "a-b/c" do.
#pragma once

#include "node/compat/docker/query.h"

#include <map>
#include <string>

namespace shoal::host::docker {

// `owners` has the ID and a description of each object that the name in the path can mean. If there
// are several, it responds with an error and returns true.
[[nodiscard]] inline bool refuse_ambiguous(const Query& query,
                                           const std::map<std::string, std::string>& owners) {
    if (owners.size() < 2) return false;
    auto message = "the name " + query.name + " is ambiguous; use an ID:";
    for (const auto& [id, owner] : owners) {
        message.append(" ").append(id, 0, 12).append(" (").append(owner).append(")");
    }
    query.refuse(400, message);
    return true;
}

}  // namespace shoal::host::docker
