// The architecture for which this program was built.
#pragma once

#include <string>

namespace shoal::os {

// "amd64" or "arm64". Tests of mixed clusters override it with SHOAL_TEST_ARCHITECTURE.
[[nodiscard]] const std::string& architecture();

}  // namespace shoal::os
