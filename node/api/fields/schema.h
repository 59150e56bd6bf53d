// The OpenAPI schemas that follow from the tables of fields.
#pragma once

#include "node/api/fields/table.h"

namespace shoal::api {

// Both add the named schemas that they refer to to `named`, and add items to the struct's fields.
[[nodiscard]] nlohmann::json schema_of(const Table& table, nlohmann::json& named);
[[nodiscard]] nlohmann::json schema_of(const Row& row, nlohmann::json& named);

}  // namespace shoal::api
