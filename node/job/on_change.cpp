#include "node/job/on_change.h"

#include "node/job/words.h"

namespace shoal::job {

bool is_reload_signal(std::string_view text) {
    const int number = signal_number(text);
    return number != 0 && number != signal_number("KILL") && number != signal_number("STOP");
}

Result<void> validate(const OnChange& on_change) {
    const bool is_unused = !on_change.reloads() && !asks(on_change.check);
    if (!is_unused && !is_reload_signal(on_change.signal)) {
        return fail(Errc::Malformed, std::string{"on_change.signal: expected "} + kReloadSignals +
                                         ", got '" + on_change.signal.substr(0, 64) + "'");
    }
    if (!validate(on_change.check)) {
        return fail(Errc::Malformed,
                    R"(on_change.check: expected a command, such as ["CMD-SHELL", "nginx -t"])");
    }
    return {};
}

}  // namespace shoal::job
