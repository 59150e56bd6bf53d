// A pack: one fact that holds the claims of ended tasks, for one job and 256 consecutive indexes.
//
// The common fields of the claims are stored once, so a task takes about 20 bytes, not 200.
// Nothing of a claim is lost.
#pragma once

#include "node/base/bytes.h"
#include "placement/model/claim.h"
#include "placement/model/container.h"

#include <cstddef>
#include <map>
#include <string>
#include <string_view>

namespace shoal::agent {

using TaskResults = std::map<placement::ContainerId, placement::Claim>;

// These bound what a pack expands to. A slot can have the results of several runs.
inline constexpr std::size_t kPackedClaimsMax = 1024;
inline constexpr std::size_t kPackedClaimBytesMax = 1024;

[[nodiscard]] std::string pack_key(const placement::SlotId& slot);

// The results must have one pack_key(), and be within the limits above.
[[nodiscard]] Bytes encode_pack(const TaskResults& results);

// Returns no results if the key or the bytes are malformed.
[[nodiscard]] TaskResults decode_pack(std::string_view key, ByteView bytes);

}  // namespace shoal::agent
