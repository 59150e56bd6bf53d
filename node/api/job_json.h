// A job as JSON (docs/reference/api.md, "Jobs"), by the table of its members in node/job/members.h.
#pragma once

#include "node/base/result.h"
#include "node/job/spec.h"

#include <functional>
#include <nlohmann/json.hpp>

namespace shoal::api {

// Malformed or TooLarge: says which member is wrong and what would be right, as in
// "process.user: expected text".
[[nodiscard]] Result<job::Spec> parse_job(const nlohmann::json& job);

// Adds to the JSON of a file what is told of its content.
using TellContent = std::function<void(const job::File&, nlohmann::ordered_json&)>;

// The members in the order of the table. Only `linger_ms`, `priority` and `preempts` are left out
// while they have their defaults.
[[nodiscard]] nlohmann::ordered_json to_json(const job::Spec& spec,
                                             const TellContent& tell_content);

// The members that differ from their defaults.
[[nodiscard]] nlohmann::ordered_json to_json(const job::Route& route);

}  // namespace shoal::api
