// Replicas as a table: what runs where, how long, and what is wrong with it.
#pragma once

#include "cli/frame/context.h"

#include <string>
#include <string_view>
#include <vector>

namespace shoal::cli {

// The slots of one job as api::kListSlots lists them, with "job".
[[nodiscard]] std::vector<Replica> slots_of(const Job& job);

// A canary has the name of the replica that it runs beside, followed by this suffix.
inline constexpr std::string_view kCanarySuffix = "-canary";

// Returns the slot as its canary describes it, or null if the slot has no canary.
[[nodiscard]] Replica canary_of(const Replica& slot);

// "web.0" for each slot, and "web.0-canary" for each canary.
[[nodiscard]] std::vector<std::string> names_of(const std::vector<Replica>& slots);

[[nodiscard]] std::string replica_table(const Context& context, const std::vector<Replica>& slots);

// "8080,9000": what a slot listens on, or what a job publishes.
[[nodiscard]] std::string ports_of(const api::Slot& item);

}  // namespace shoal::cli
