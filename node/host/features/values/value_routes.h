// The part of the API about the registry: values under keys, which every node has.
#pragma once

#include "node/agent/facts.h"
#include "node/host/router/call.h"

#include <cstddef>

namespace shoal::host {

inline constexpr std::size_t kKeyMax = store::kKeyBytesMax - agent::kKvPrefix.size();
inline constexpr std::size_t kValueMax = 64U << 10U;

void list_values(const Call& call);
void show_value(const Call& call);
void show_history(const Call& call);
void put_value(const Call& call);
void delete_value(const Call& call);

}  // namespace shoal::host
