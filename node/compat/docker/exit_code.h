// How a container has ended, in Docker's terms.
#pragma once

#include "node/compat/docker/snapshot.h"

#include <cstdint>

namespace shoal::host::docker {

[[nodiscard]] inline bool has_failed_to_start(const Container& container) {
    return container.claim.state == placement::ClaimState::Failed && container.claim.exit_code == 0;
}

[[nodiscard]] inline std::int32_t last_exit_code(const Container& container) {
    constexpr std::int32_t kNotStarted = 128;
    return has_failed_to_start(container) ? kNotStarted : container.claim.exit_code;
}

}  // namespace shoal::host::docker
