// The body of a response that is sent in chunks, for as long as its writer likes.
//
// The head goes out at once, no timeout applies, and the connection closes after the last chunk.
#pragma once

#include "node/platform/http/message.h"
#include "node/platform/sys/pipe.h"

#include <cstddef>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

namespace shoal::host::http {

class BodyStream : public std::enable_shared_from_this<BodyStream> {
public:
    static constexpr std::size_t kBacklogMax = std::size_t{1} << 20U;

    // These are called from the loop, never within a call to the stream, and not after finish().
    struct Events {
        std::function<void()> closed{};   // The client has hung up, or was too slow.
        std::function<void()> drained{};  // The kernel has taken all that was sent.
    };

    explicit BodyStream(std::shared_ptr<Pipe> pipe) : pipe_(std::move(pipe)) {}

    // Begins to watch for the client to hang up.
    void watch(Events events);

    // Closes the connection instead if the backlog is over kBacklogMax already.
    void send(std::string_view text);

    // Sends the last chunk after all others, even if the stream is dropped meanwhile. A stream that
    // is dropped without this call ends as a broken response.
    void finish();

    // The bytes that wait for the client to read.
    [[nodiscard]] std::size_t backlog() const { return backlog_; }

private:
    void enqueue(const std::string& bytes);
    void write_next();
    void on_written(const Result<void>& written);
    void read();

    std::shared_ptr<Pipe> pipe_;
    Events events_;
    std::deque<Bytes> queue_;
    std::size_t backlog_ = 0;  // of the queue, and of the write that is in progress
    bool is_finished_ = false;
};

// `begin` gets the stream after the head was sent. It is not called for a HEAD request, nor if the
// client has gone before.
[[nodiscard]] Response streamed(std::string content_type,
                                std::function<void(std::shared_ptr<BodyStream>)> begin);

[[nodiscard]] inline bool is_streamed(const Response& response) {
    return response.upgrade && response.upgrade->protocol.empty();
}

}  // namespace shoal::host::http
