#include "node/platform/sys/clock.h"

#include <array>
#include <ctime>

namespace shoal::host {

std::string show_time(WallTime time) {
    if (time.ms <= 0) return "";
    const auto seconds = static_cast<std::time_t>(time.ms / 1000);
    std::tm parts{};
    if (gmtime_r(&seconds, &parts) == nullptr) return "";
    std::array<char, 32> text{};
    const auto length = std::strftime(text.data(), text.size(), "%Y-%m-%dT%H:%M:%S", &parts);
    const auto ms = std::to_string(1000 + time.ms % 1000).substr(1);
    return std::string{text.data(), length} + "." + ms + "Z";
}

}  // namespace shoal::host
