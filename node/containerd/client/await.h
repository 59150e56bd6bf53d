// Waiting, in coroutines of asio, for something that happens on another thread.
//
// gRPC calls back from threads of its own. A Wake may be called from any of them, once: it posts
// the coroutine back to where it runs. Never called but destroyed, it takes the coroutine with it.
#pragma once

#include "node/platform/sys/turn.h"

#include <asio/any_io_executor.hpp>
#include <asio/associated_executor.hpp>
#include <asio/async_result.hpp>
#include <asio/awaitable.hpp>
#include <asio/post.hpp>
#include <asio/use_awaitable.hpp>

#include <functional>
#include <utility>

namespace shoal::host::ctrd {

template <class T>
using Awaitable = asio::awaitable<T>;

class Wake {
public:
    template <class Handler>
    explicit Wake(Handler handler)
        : post_([handler = std::move(handler)] mutable { post(std::move(handler)); }) {}

    void operator()() {
        if (auto once = std::exchange(post_, nullptr)) once();
    }

private:
    template <class Handler>
    static void post(Handler handler) {
        const auto executor = asio::get_associated_executor(handler);
        asio::post(executor, [handler = std::move(handler)] mutable {
            const Turn turn{"handling a response from containerd or a disk"};
            auto resume = std::move(handler);
            std::move(resume)();
        });
    }

    std::move_only_function<void()> post_;
};

// Runs `start(Wake)` at once; goes on after the Wake was called. What `start` refers to must live
// until then.
template <class Start>
Awaitable<void> suspend(Start start) {
    return asio::async_initiate<const asio::use_awaitable_t<>&, void()>(
        [start = std::move(start)](auto handler) mutable { start(Wake{std::move(handler)}); },
        asio::use_awaitable);
}

}  // namespace shoal::host::ctrd
