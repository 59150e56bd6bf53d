// The protocol between the two copiers of a round (node/volumes/copier).
#pragma once

namespace shoal::api {

inline constexpr const char* kRoundProtocol = "shoal-round";

}  // namespace shoal::api
