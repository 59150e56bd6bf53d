#include "node/os/architecture.h"

#include <cstdlib>

namespace shoal::os {

const std::string& architecture() {
    static const std::string kName = [] {
        const char* name = std::getenv("SHOAL_TEST_ARCHITECTURE");  // NOLINT(concurrency-mt-unsafe)
        if (name != nullptr && *name != '\0') return name;
#if defined(__aarch64__)
        name = "arm64";
#elif defined(__x86_64__)
        name = "amd64";
#else
#error "shoal supports only amd64 and arm64"
#endif
        return name;
    }();
    return kName;
}

}  // namespace shoal::os
