// An instance as clients of Eureka register it, in the words of the catalog.
#pragma once

#include "node/base/result.h"
#include "node/catalog/registration.h"

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

namespace shoal::host::eureka {

// Reads {"instance": {..}}. `ignored` gets the fields that Eureka does not know either.
// Malformed: names the field.
[[nodiscard]] Result<catalog::Registration> registration_in(const nlohmann::json& body,
                                                            const std::string& app,
                                                            std::vector<std::string>& ignored);

}  // namespace shoal::host::eureka
