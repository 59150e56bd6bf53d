// Writes and removes the values of the key-value store, for any API.
#pragma once

#include "node/agent/facts.h"
#include "node/host/core/access.h"
#include "node/host/core/member.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

namespace shoal::host::values {

inline constexpr std::size_t kKeyMax = store::kKeyBytesMax - agent::kKvPrefix.size();
inline constexpr std::size_t kValueMax = 64U << 10U;

struct PutRequest {
    std::string key{};
    Bytes value{};
    // The generation that the key must still have; 0 for a key that does not exist.
    std::optional<std::uint64_t> if_generation{};
};

// TooLarge: the key or the value. Conflict: a condition of the request does not hold.
void put(Member& member, const Caller& caller, PutRequest request, const WriteOptions& options,
         const WriteCallback& done);

// NotFound: the key has no value.
void remove(Member& member, const Caller& caller, const std::string& key,
            const WriteOptions& options, const WriteCallback& done);

[[nodiscard]] OperationError no_such_value(const std::string& key);

}  // namespace shoal::host::values
