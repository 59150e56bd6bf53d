// Limits that both the nodes and their clients need to know.
#pragma once

#include <cstddef>

namespace shoal::api {

inline constexpr std::size_t kJobTextMax = std::size_t{64} * 1024;
inline constexpr std::size_t kJobItemsMax = 1024;  // variables, or labels

// The body of a request that submits a job: 8 MiB of files in base64, and the rest.
inline constexpr std::size_t kJobBodyMax = std::size_t{12} << 20U;

// A longer list of the nodes that lack a write may be incomplete, so messages do not show it.
inline constexpr std::size_t kMissingNodesShownMax = 8;

}  // namespace shoal::api
