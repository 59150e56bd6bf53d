// An exception in a coroutine must reach the log, and whoever waits for that coroutine.
// asio::detached drops it silently.
#pragma once

#include "node/base/result.h"
#include "node/containerd/client/await.h"
#include "node/platform/sys/contain.h"

#include <exception>
#include <string>
#include <utility>

namespace shoal::host::ctrd {

// The completion handler for a spawned coroutine. `work` says what it does: "a health check".
struct LogsException {
    const char* work = "";

    void operator()(const std::exception_ptr& thrown) const {
        try {
            if (thrown) std::rethrow_exception(thrown);
        } catch (...) {
            log_exception(work);
        }
    }
};

[[nodiscard]] inline Error unexpected_failure(const char* work) {
    return {Errc::Io, std::string{work} + " failed: see this node's log for the cause"};
}

// Returns the result of `what`. If that throws, the exception is logged and the result is
// `otherwise`.
template <class T>
Awaitable<T> guarded(const char* work, Awaitable<T> what, T otherwise) {
    try {
        auto out = co_await std::move(what);
        co_return out;
    } catch (...) {
        log_exception(work);
    }
    co_return otherwise;
}

// The same for a result, which then is an error.
template <class T>
Awaitable<Result<T>> guarded(const char* work, Awaitable<Result<T>> what) {
    return guarded(work, std::move(what), Result<T>{fail(unexpected_failure(work))});
}

}  // namespace shoal::host::ctrd
