// What fits into a job, for those who want to know before a node says no.
#pragma once

#include <cstddef>

namespace shoal::api {

inline constexpr std::size_t kJobTextMax = std::size_t{64} * 1024;
inline constexpr std::size_t kJobItemsMax = 1024;  // variables, or labels

// The body of a request that submits a job: 8 MiB of files in base64, and the rest.
inline constexpr std::size_t kJobBodyMax = std::size_t{12} << 20U;

}  // namespace shoal::api
