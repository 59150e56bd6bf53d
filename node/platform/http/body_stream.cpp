#include "node/platform/http/body_stream.h"

#include <array>
#include <charconv>
#include <utility>

namespace shoal::host::http {
namespace {

constexpr std::size_t kChunkMax = 64U << 10U;

std::string encode_chunk(std::string_view text) {
    std::array<char, 16> size{};
    char* end = std::to_chars(size.data(), size.data() + size.size(), text.size(), 16).ptr;
    return std::string{size.data(), end}.append("\r\n").append(text).append("\r\n");
}

}  // namespace

void BodyStream::watch(Events events) {
    events_ = std::move(events);
    read();
}

void BodyStream::send(std::string_view text) {
    if (is_finished_ || text.empty()) return;
    if (backlog_ > kBacklogMax) return pipe_->close();
    for (std::size_t at = 0; at < text.size(); at += kChunkMax) {
        enqueue(encode_chunk(text.substr(at, kChunkMax)));
    }
}

void BodyStream::finish() {
    if (std::exchange(is_finished_, true)) return;
    enqueue(encode_chunk({}));
}

void BodyStream::enqueue(const std::string& bytes) {
    const bool is_idle = backlog_ == 0;
    backlog_ += bytes.size();
    queue_.push_back(to_bytes(bytes));
    if (is_idle) write_next();
}

void BodyStream::write_next() {
    auto bytes = std::move(queue_.front());
    queue_.pop_front();
    const auto size = bytes.size();
    pipe_->write(std::move(bytes), [self = shared_from_this(), size](const Result<void>& written) {
        // After a failure the backlog stays, so nothing is written any more.
        if (written) self->backlog_ -= size;
        self->on_written(written);
    });
}

void BodyStream::on_written(const Result<void>& written) {
    if (!written) return pipe_->close();
    if (!queue_.empty()) return write_next();
    if (is_finished_) return pipe_->finish();
    if (events_.drained) events_.drained();
}

// Closing the pipe fails this read, so every end of the connection is reported here.
void BodyStream::read() {
    pipe_->read([weak = weak_from_this()](const Result<Bytes>& got) {
        const auto self = weak.lock();
        if (!self) return;
        if (got && !got->empty()) return self->read();
        self->pipe_->close();
        if (!std::exchange(self->is_finished_, true) && self->events_.closed)
            self->events_.closed();
    });
}

Response streamed(std::string content_type,
                  std::function<void(std::shared_ptr<BodyStream>)> begin) {
    Upgrade upgrade{.begin = [next = std::move(begin)](std::shared_ptr<Pipe> pipe) {
        next(std::make_shared<BodyStream>(std::move(pipe)));
    }};
    return {.content_type = std::move(content_type),
            .upgrade = std::make_shared<const Upgrade>(std::move(upgrade))};
}

}  // namespace shoal::host::http
