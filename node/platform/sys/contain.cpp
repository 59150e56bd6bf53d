#include "node/platform/sys/contain.h"

#include "node/platform/sys/clock.h"
#include "node/platform/sys/limited_log.h"

#include <spdlog/spdlog.h>

#include <exception>
#include <mutex>
#include <string>

namespace shoal::host {
namespace {

std::string cause() {
    try {
        throw;
    } catch (const std::exception& thrown) {
        return thrown.what();
    } catch (...) {
        return "unknown";
    }
}

void say(std::string_view work, std::string_view which) {
    static const Clock clock;
    static std::mutex mutex;
    static LimitedLog log{[](const std::string& line) { spdlog::error("{}", line); }};
    const auto why = in_one_line(cause());
    const std::string kind{work};
    const std::lock_guard lock{mutex};
    log.say(clock.now(), kind + ": " + why,
            kind + (which.empty() ? "" : " (" + in_one_line(which) + ")") +
                " failed unexpectedly: " + why + "; this node keeps running");
}

}  // namespace

std::string in_one_line(std::string_view text) {
    std::string out{text.substr(0, 200)};
    for (char& c : out) {
        if (static_cast<unsigned char>(c) < 0x20 || c == 0x7f) c = '?';
    }
    return out;
}

void log_exception(std::string_view work, std::string_view which) noexcept {
    try {
        say(work, which);
    } catch (...) {
        (void)0;  // Without memory even for a line, going on counts for more.
    }
}

}  // namespace shoal::host
