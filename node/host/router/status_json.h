// A status text in a response: the sentence, with the members of the shape `Cause` beside it.
#pragma once

#include "node/base/status_text.h"

#include <nlohmann/json.hpp>
#include <string>

namespace shoal::host {

void put_status(nlohmann::json& object, const std::string& name, const StatusText& status);

[[nodiscard]] StatusText status_at(const nlohmann::json& object, const std::string& name);

}  // namespace shoal::host
