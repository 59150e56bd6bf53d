// Services and checks as clients of Consul write them, in the words of the catalog.
#pragma once

#include "node/base/result.h"
#include "node/catalog/registration.h"

#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

namespace shoal::host::consul {

// Clients write members in upper or lower case; `name` is in lower case. Empty: there is none.
[[nodiscard]] std::string text_in(const nlohmann::json& object, std::string_view name);

// Malformed: a time cannot be read, or it is of a kind that no node runs. Without its check a dead
// service would be taken for well.
[[nodiscard]] Result<catalog::Check> check_in(const nlohmann::json& from);

// Without an address, if the client names none.
[[nodiscard]] Result<catalog::Registration> registration_in(const nlohmann::json& body);

}  // namespace shoal::host::consul
