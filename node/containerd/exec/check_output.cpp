#include "node/containerd/exec/check_output.h"

#include "node/base/utf8.h"
#include "node/job/health.h"

#include <asio/buffer.hpp>
#include <asio/error_code.hpp>

#include <algorithm>
#include <unistd.h>
#include <utility>

namespace shoal::host::ctrd {
namespace {

// Nothing that a terminal or JSON would stumble over, and no blank end.
std::string as_text(std::string bytes) {
    const bool text = is_utf8(bytes);
    for (char& one : bytes) {
        const auto byte = static_cast<unsigned char>(one);
        const bool odd = (byte < 0x20 && one != '\n' && one != '\t') || byte == 0x7f;
        if (odd || (!text && byte >= 0x80)) one = '?';
    }
    bytes.erase(bytes.find_last_not_of(" \n\t") + 1);
    return bytes;
}

}  // namespace

Result<std::shared_ptr<CheckOutput>> CheckOutput::open(const asio::any_io_executor& executor,
                                                       const std::string& folder,
                                                       const std::string& name) {
    auto fifo = Fifo::make(folder, name);
    if (!fifo) return fail(fifo.error());
    // Also opened for writing: as long as one end can write, reading never ends early.
    const auto pipe = fifo->open(Fifo::End::Both);
    if (!pipe) return fail(pipe.error());
    std::shared_ptr<CheckOutput> out{new CheckOutput{executor, std::move(*fifo), *pipe}};
    out->read();
    return out;
}

CheckOutput::CheckOutput(const asio::any_io_executor& executor, Fifo fifo, int pipe)
    : pipe_(executor, pipe), fifo_(std::move(fifo)) {}

void CheckOutput::read() {
    pipe_.async_read_some(
        asio::buffer(buffer_),
        [weak = weak_from_this()](const asio::error_code& error, std::size_t size) {
            const auto self = weak.lock();
            if (!self || error) return;
            self->take(size);
            if (!self->is_too_much()) return self->read();
            if (const auto end = std::exchange(self->end_, nullptr)) end();
        });
}

void CheckOutput::on_too_much(std::function<void()> end) {
    if (is_too_much()) return end();
    end_ = std::move(end);
}

void CheckOutput::take(std::size_t size) {
    said_ += size;
    tail_.append(buffer_.data(), size);
    if (tail_.size() > job::kCheckOutputMax) {
        tail_.erase(0, tail_.size() - job::kCheckOutputMax);
    }
}

std::string CheckOutput::finish() {
    asio::error_code ignored;
    (void)pipe_.cancel(ignored);
    // What is in the pipe is still read, and no more: a process that writes on would keep this
    // going.
    for (int left = 64; left > 0; --left) {
        const auto size = ::read(pipe_.native_handle(), buffer_.data(), buffer_.size());
        if (size <= 0) break;
        take(static_cast<std::size_t>(size));
    }
    (void)pipe_.close(ignored);
    fifo_.remove();
    return as_text(std::move(tail_));
}

}  // namespace shoal::host::ctrd
