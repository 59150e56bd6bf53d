// The output of one check, read through a named pipe, of which the end is kept. A file could fill
// the disk. A check that writes too much is ended, or it would keep the loop busy.
#pragma once

#include "node/base/result.h"
#include "node/containerd/exec/fifo.h"

#include <asio/any_io_executor.hpp>
#include <asio/posix/stream_descriptor.hpp>

#include <array>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>

namespace shoal::host::ctrd {

class CheckOutput : public std::enable_shared_from_this<CheckOutput> {
public:
    // Makes the pipe `name` below `folder`, and reads from it until finish().
    [[nodiscard]] static Result<std::shared_ptr<CheckOutput>> open(
        const asio::any_io_executor& executor, const std::string& folder, const std::string& name);
    CheckOutput(const CheckOutput&) = delete;
    CheckOutput& operator=(const CheckOutput&) = delete;

    static constexpr std::size_t kMost = 1U << 20U;

    [[nodiscard]] const std::string& path() const { return fifo_.path(); }

    // Called once, as soon as more than kMost was said. Nothing is read from then on.
    void on_too_much(std::function<void()> end);

    [[nodiscard]] bool is_too_much() const { return said_ > kMost; }

    // The end of what was said, as text of at most kCheckOutputMax bytes. Removes the pipe.
    [[nodiscard]] std::string finish();

private:
    CheckOutput(const asio::any_io_executor& executor, Fifo fifo, int pipe);

    void read();
    void take(std::size_t size);

    asio::posix::stream_descriptor pipe_;
    Fifo fifo_;
    std::array<char, 4096> buffer_{};
    std::string tail_{};
    std::size_t said_ = 0;
    std::function<void()> end_{};
};

}  // namespace shoal::host::ctrd
