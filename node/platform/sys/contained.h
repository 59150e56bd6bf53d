// For work on a thread of its own. An exception there would end the process, so it becomes an error
// that the waiting caller gets.
#pragma once

#include "node/base/result.h"
#include "node/platform/sys/contain.h"

#include <new>
#include <string>
#include <type_traits>

namespace shoal::host {

// Calls `what` and returns what it returns. If it throws, that is logged, and the result says so.
template <class What>
std::invoke_result_t<What> contained(std::string_view work, What&& what) {
    try {
        return what();
    } catch (...) {
        log_exception(work);
        try {
            return fail(Errc::Io, std::string{work} + " failed: see this node's log for the cause");
        } catch (const std::bad_alloc&) {
            return fail(Errc::Io, "out of memory");  // This text is too short to be allocated.
        }
    }
}

}  // namespace shoal::host
