// Reads the lines of HAProxy's access log from a pipe. Under load it reads at intervals, so that a
// request does not wake the agent.
#pragma once

#include "node/os/descriptor.h"
#include "node/platform/sys/alarm.h"

#include <asio/io_context.hpp>
#include <asio/posix/stream_descriptor.hpp>

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

namespace shoal::host::gateway {

class LogPipe : public std::enable_shared_from_this<LogPipe> {
public:
    using OnLine = std::function<void(std::string_view)>;

    LogPipe(asio::io_context& loop, os::Descriptor pipe, OnLine on_line)
        : pipe_(std::move(pipe)), waiting_(loop), pause_(loop), on_line_(std::move(on_line)) {}

    // Discards what was logged while no agent ran, because those lines have no time.
    void begin();

private:
    [[nodiscard]] std::string drain() const;
    void read();

    // One of these two has the descriptor. Each write wakes the loop while the second one has it.
    os::Descriptor pipe_;
    asio::posix::stream_descriptor waiting_;
    Alarm pause_;
    OnLine on_line_;
};

}  // namespace shoal::host::gateway
