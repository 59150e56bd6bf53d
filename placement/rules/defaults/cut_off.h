// What a node tells its users while it is cut off (View::is_cut_off()).
#pragma once

#include "placement/model/view.h"

#include <string>

namespace shoal::placement {

inline constexpr const char* kWayOutOfIsolation =
    "reconnect the nodes, or run 'shoal node forget' for those that are gone";

// "n3 reaches only 1 of 3 nodes"
[[nodiscard]] inline std::string describe_reach(const View& view) {
    return view.name_of(view.self) + " reaches only " + std::to_string(1 + view.present_peers) +
           " of " + std::to_string(view.members()) + " nodes";
}

// Follows the words of describe_reach().
[[nodiscard]] inline std::string effects_of_isolation() {
    return std::string{", so it starts no scheduled runs and accepts no conditional writes; "} +
           kWayOutOfIsolation;
}

}  // namespace shoal::placement
