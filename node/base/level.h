// What a node understands of what others write, as a number that it tells all others.
//
// A new field or state has the level of the first version that knows it, and is written only while
// every member of the cluster is at that level. So a cluster upgrades node by node.
//
// Include this file only in sources, so that a new level rebuilds little.
#pragma once

#include <cstdint>

namespace shoal {

// The level of the last release. A cluster upgrades from no older one.
inline constexpr std::uint32_t kSupportedLevel = 6;
inline constexpr const char* kSupportedRelease = "0.5.0";

// This level is open: no release has it, so new fields and states belong to it.
inline constexpr std::uint32_t kLevel = 7;

}  // namespace shoal
