// Writes to a blocking descriptor despite short writes and signals.
#pragma once

#include <cerrno>
#include <string_view>
#include <unistd.h>

namespace shoal::os {

// After a failure, errno has the cause.
[[nodiscard]] inline bool write_all(int descriptor, std::string_view bytes) {
    while (!bytes.empty()) {
        const auto written = ::write(descriptor, bytes.data(), bytes.size());
        if (written < 0 && errno == EINTR) continue;
        if (written <= 0) return false;
        bytes.remove_prefix(static_cast<std::size_t>(written));
    }
    return true;
}

}  // namespace shoal::os
