// Connections that have left HTTP behind.
#pragma once

#include "node/platform/sys/pipe.h"

#include <asio/io_context.hpp>

#include <functional>
#include <memory>

namespace shoal::host::http {

// Bytes that came with the last message of HTTP are read first, then those of `pipe`. `gone` is
// called later, when nobody holds the connection any more.
[[nodiscard]] std::shared_ptr<Pipe> upgraded(asio::io_context& loop, std::shared_ptr<Pipe> pipe,
                                             Bytes first, std::function<void()> gone);

// Passes on what each says to the other, until both have finished or one breaks. A slow reader
// slows the other's writer down.
void join(const std::shared_ptr<Pipe>& one, const std::shared_ptr<Pipe>& other);

}  // namespace shoal::host::http
