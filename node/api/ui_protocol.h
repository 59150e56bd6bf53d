// The upgrade with which `shoal ui` hands a browser's connection to an agent.
#pragma once

namespace shoal::api {

// After it, the connection carries HTTP again, and each request needs an access token.
inline constexpr const char* kUiProtocol = "shoal-ui";

}  // namespace shoal::api
