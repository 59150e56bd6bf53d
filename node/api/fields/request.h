// The body and the query of a request, by the tables of their structs. Unlike a response, a request
// is validated. A missing field keeps its default, so a handler checks the fields that it requires.
#pragma once

#include "node/api/fields/table.h"
#include "node/base/result.h"

namespace shoal::api {

// By default, names match in any case and with or without underscores, null counts as missing, and
// an unknown field is refused if it has more than a zero value. Some released endpoints differ.
struct BodyRules {
    bool is_exact = false;  // names must be equal, null is invalid, and each unknown field counts
    bool ignores_unknown = false;
};

// Malformed: the first invalid field, as "NAME: expected ...".
[[nodiscard]] Result<void> read_body(const Table& table, const nlohmann::json& body,
                                     const BodyRules& rules);

// Ignores unknown parameters. A boolean without a value is true. Malformed: as for a body.
[[nodiscard]] Result<void> read_query(const Table& table,
                                      const std::map<std::string, std::string>& query);

// Leaves out empty, zero and false values, except those in a std::optional.
[[nodiscard]] std::vector<std::pair<std::string, std::string>> write_query(const Table& table);

// Returns the rows, with the rows of each nested struct that has no name in its place.
[[nodiscard]] std::vector<Row> flat_rows(const Table& table);

// Returns the name in lower case and without underscores.
[[nodiscard]] std::string canonical_field(std::string_view name);

// Whether clients send this value for a field that their user has not set.
[[nodiscard]] bool is_zero_value(const nlohmann::json& value);

}  // namespace shoal::api
