// An unexpected exception ends only the piece of work that threw it, never the process: this node's
// containers and the other nodes need it.
#pragma once

#include "node/platform/sys/turn.h"

#include <string>
#include <string_view>

namespace shoal::host {

// For a catch of one's own: logs what was thrown, the same at most once in ten seconds. `work` is
// what kind of work it was, "a request"; `which` says more of this one. From any thread.
void log_exception(std::string_view work, std::string_view which = {}) noexcept;

// Text from outside, made fit for the log: short and on one line.
[[nodiscard]] std::string in_one_line(std::string_view text);

// False if `what` threw, which then is in the log.
template <class What>
bool contain(std::string_view work, What&& what) {
    const Turn turn{work};
    try {
        what();
        return true;
    } catch (...) {
        log_exception(work);
        return false;
    }
}

}  // namespace shoal::host
