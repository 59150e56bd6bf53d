// One deadline at a time, for owners that may end at any moment: a timer of asio that had come due
// when it was called off, or destroyed, still calls back as if nothing had happened.
#pragma once

#include "node/base/time.h"  // also: asio must not be what a source sees first (CMakeLists.txt)
#include "node/platform/sys/contain.h"

#include <asio/io_context.hpp>
#include <asio/steady_timer.hpp>

#include <chrono>
#include <functional>
#include <memory>
#include <utility>

namespace shoal::host {

class Alarm {
public:
    explicit Alarm(asio::io_context& loop) : timer_(loop) {}

    // Calls `then` once, on the loop, unless it is set anew, called off or destroyed before. Work
    // that throws is done again later: much of it sets the next alarm at its end.
    void set_at(std::chrono::steady_clock::time_point at, std::function<void()> then) {
        then_ = std::make_shared<std::function<void()>>(std::move(then));
        timer_.expires_at(at);
        timer_.async_wait([this, weak = std::weak_ptr{then_}](const std::error_code& /*error*/) {
            auto due = weak.lock();
            if (!due || contain("a timer callback", *due)) return;
            auto again = *due;
            due.reset();
            if (!weak.expired()) set_in(kAgain, std::move(again));
        });
    }

    void set_in(std::chrono::steady_clock::duration wait, std::function<void()> then) {
        set_at(std::chrono::steady_clock::now() + wait, std::move(then));
    }

    void call_off() {
        then_.reset();
        timer_.cancel();
    }

private:
    static constexpr std::chrono::seconds kAgain{5};

    asio::steady_timer timer_;
    std::shared_ptr<std::function<void()>> then_;
};

}  // namespace shoal::host
