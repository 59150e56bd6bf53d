// Services and checks as clients of Consul write them, in the words of the catalog.
#pragma once

#include "node/base/result.h"
#include "node/catalog/registration.h"

#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>

namespace shoal::host::consul {

struct CheckDefinition {
    catalog::Check check{};
    catalog::CheckResult initial{};
    std::string service{};  // its ServiceID
};

// The body of check/register. Malformed: names the field that is wrong or not supported.
[[nodiscard]] Result<CheckDefinition> check_in(const nlohmann::json& body);

// The body of service/register, likewise. Without an address, if the client names none.
[[nodiscard]] Result<catalog::Registration> registration_in(const nlohmann::json& body);

// "passing", "warning" or "critical".
[[nodiscard]] std::optional<catalog::Health> parse_health(std::string_view word);

}  // namespace shoal::host::consul
