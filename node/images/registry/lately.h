// Which servers failed a moment ago: each dead mirror would cost its time for every blob. For
// several threads.
#pragma once

#include <chrono>
#include <map>
#include <mutex>
#include <string>

namespace shoal::host::registry {

class Lately {
public:
    using Clock = std::chrono::steady_clock;

    // Remembers a failure for as long as `lasts`.
    void note(const std::string& what, std::chrono::seconds lasts);
    void forget(const std::string& what);
    // For how long the note still counts; 0: it does not.
    [[nodiscard]] std::chrono::seconds left(const std::string& what);

private:
    std::mutex mutex_{};
    std::map<std::string, Clock::time_point> until_{};
};

}  // namespace shoal::host::registry
