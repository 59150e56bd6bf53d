#include "node/containerd/exec/exec_input.h"

#include "node/api/exec_frame.h"

#include <asio/buffer.hpp>
#include <asio/this_coro.hpp>
#include <asio/write.hpp>

#include <algorithm>
#include <chrono>

namespace shoal::host::ctrd {
namespace {

constexpr std::chrono::milliseconds kLookForReader{2};

}  // namespace

bool ExecInput::add(const std::string& bytes) {
    if (waiting_.size() + bytes.size() > api::kExecWindow) return false;
    waiting_ += bytes;
    changed_.open();
    return true;
}

void ExecInput::end() {
    over_ = true;
    changed_.open();
}

void ExecInput::stop() {
    unread_ = true;
    end();
    asio::error_code ignored;
    (void)pipe_.close(ignored);
}

// The shim opens its end a moment after the start. What is written before would be lost if this end
// were closed by then.
Awaitable<void> ExecInput::open() {
    while (!unread_ && !pipe_.is_open()) {
        const auto pipe = fifo_.open(Fifo::End::Write);
        if (pipe) {
            pipe_.assign(*pipe);
        } else if (pipe.error().code == Errc::Unavailable) {
            co_await pause(co_await asio::this_coro::executor, kLookForReader);
        } else {
            unread_ = true;
        }
    }
}

Awaitable<std::size_t> ExecInput::pass_on() {
    while (waiting_.empty() && !over_) {
        co_await changed_.wait();
    }
    co_await open();
    asio::error_code error;
    if (waiting_.empty()) {
        (void)pipe_.close(error);
        co_return 0;
    }
    const auto piece = waiting_.substr(0, std::min(waiting_.size(), api::kExecFrameMax));
    if (!unread_) {
        co_await asio::async_write(pipe_, asio::buffer(piece),
                                   asio::redirect_error(asio::use_awaitable, error));
        if (error) unread_ = true;
    }
    waiting_.erase(0, piece.size());
    co_return piece.size();
}

}  // namespace shoal::host::ctrd
