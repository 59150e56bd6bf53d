// The apps of a Marathon group, with those of its subgroups, or of a list.
#pragma once

#include "node/api/marathon_app.h"

#include <string>
#include <vector>

namespace shoal::api::marathon {

struct ListedApp {
    std::string path{};         // such as "groups[0].apps[1]."
    nlohmann::json definition;  // with an absolute id
};

// `notes` gets the refusals and remarks about the groups themselves.
[[nodiscard]] std::vector<ListedApp> apps_of(const nlohmann::json& group_or_list, App& notes);

}  // namespace shoal::api::marathon
