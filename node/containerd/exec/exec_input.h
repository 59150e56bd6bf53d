// What a command in a container is given to read, on its way into a named pipe.
#pragma once

#include "node/containerd/client/gate.h"
#include "node/containerd/exec/fifo.h"

#include <asio/posix/stream_descriptor.hpp>

#include <cstddef>
#include <string>

namespace shoal::host::ctrd {

class ExecInput {
public:
    ExecInput(const asio::any_io_executor& executor, Fifo fifo)
        : fifo_(std::move(fifo)), pipe_(executor), changed_(executor) {}

    // Takes over `pipe`, a write end that is open already.
    ExecInput(const asio::any_io_executor& executor, int pipe)
        : fifo_(std::string{}), pipe_(executor, pipe), changed_(executor) {}

    // False: more waits by now than a caller may send ahead.
    [[nodiscard]] bool add(const std::string& bytes);
    // No more comes.
    void end();
    // Nobody reads any more.
    void stop();

    // True after stop(), and once the reader has closed the pipe.
    [[nodiscard]] bool is_unread() const { return unread_; }

    // Waits for bytes, and until the pipe has taken some; returns how many. 0: no more come, and
    // this end of the pipe is closed.
    Awaitable<std::size_t> pass_on();

private:
    Awaitable<void> open();

    Fifo fifo_;
    asio::posix::stream_descriptor pipe_;
    Gate changed_;
    std::string waiting_;
    bool over_ = false;
    bool unread_ = false;  // what still comes is thrown away
};

}  // namespace shoal::host::ctrd
