// Replicas as a table: what runs where, how long, and what is wrong with it.
#pragma once

#include "cli/frame/context.h"

#include <string>
#include <string_view>
#include <vector>

namespace shoal::cli {

// The slots of one job as /v1/slots lists them, with "job".
[[nodiscard]] std::vector<Json> slots_of(const Json& job);

// A canary has the name of the replica that it runs beside, followed by this suffix.
inline constexpr std::string_view kCanarySuffix = "-canary";

// Returns the slot as its canary describes it, or null if the slot has no canary.
[[nodiscard]] Json canary_of(const Json& slot);

// "web.0" for each slot, and "web.0-canary" for each canary.
[[nodiscard]] std::vector<std::string> names_of(const std::vector<Json>& slots);

[[nodiscard]] std::string replica_table(const Context& context, const std::vector<Json>& slots);

// "8080,9000": what a slot listens on, or what a job publishes.
[[nodiscard]] std::string ports_of(const Json& item);

}  // namespace shoal::cli
