#include "node/platform/net/stream.h"

#include <asio/buffer.hpp>
#include <asio/post.hpp>
#include <asio/write.hpp>

#include <netinet/tcp.h>
#include <sys/socket.h>
#include <utility>

namespace shoal::host {
namespace {

// Sealed together into one write; more would delay the first of them.
constexpr std::size_t kWriteBatch = 256U << 10U;
// Each queued message costs this much besides its bytes.
constexpr std::size_t kQueueOverhead = 64;
// After both goodbyes the peer closes; one that does not is closed.
constexpr std::chrono::milliseconds kGoodbyeTimeout{3000};

void set_option(int fd, int level, int name, int value) {
    // Best effort: without it a silent peer is noticed later, by membership.
    (void)::setsockopt(fd, level, name, &value, sizeof value);
}

}  // namespace

Stream::Stream(const StreamContext& context, asio::ip::tcp::socket socket, Endpoint at,
               Handlers handlers)
    : context_(context),
      socket_(std::move(socket)),
      timer_(context.loop),
      at_(std::move(at)),
      handlers_(std::make_shared<const Handlers>(std::move(handlers))),
      handshake_(context, session_),
      last_used_(std::chrono::steady_clock::now()) {}

void Stream::tune() {
    const int fd = socket_.native_handle();
    const auto timeout = static_cast<int>(context_.config.limits.peer_timeout.count());
    set_option(fd, IPPROTO_TCP, TCP_NODELAY, 1);
    set_option(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, timeout);
}

// Keep-alive packets are sent only on streams where a caller waits for the peer. Gossip streams
// lead to every node, and membership notices silent peers anyway.
void Stream::keep_alive() {
    const int fd = socket_.native_handle();
    set_option(fd, SOL_SOCKET, SO_KEEPALIVE, 1);
    set_option(fd, IPPROTO_TCP, TCP_KEEPIDLE, 5);
    set_option(fd, IPPROTO_TCP, TCP_KEEPINTVL, 2);
    set_option(fd, IPPROTO_TCP, TCP_KEEPCNT, 3);
}

void Stream::send(Bytes payload) {
    if (is_closing()) return;
    last_used_ = std::chrono::steady_clock::now();
    queued_ += payload.size() + kQueueOverhead;
    queue_.push_back({FrameType::Data, std::move(payload)});
    pump();
}

void Stream::goodbye() {
    if (ended_ || goodbye_queued_) return;
    goodbye_queued_ = true;
    queued_ += kQueueOverhead;
    queue_.push_back({FrameType::Goodbye, {}});
    pump();
}

void Stream::drop() {
    if (ended_) return;
    const auto handlers = handlers_;
    shut();
    if (handlers->on_dropped) handlers->on_dropped();
}

void Stream::deny(std::string why) {
    if (ended_ || ending_) return;
    ending_ = StreamEnd{EndKind::Denied, std::move(why)};
    asio::post(context_.loop, [self = shared_from_this()] {
        if (!self->ended_) self->end(std::move(*self->ending_));
    });
}

void Stream::shut() {
    ended_ = true;
    open_ = false;
    timer_.cancel();
    asio::error_code ignored;
    socket_.close(ignored);
    handlers_ = std::make_shared<const Handlers>();
    queue_.clear();
    queued_ = 0;
}

void Stream::set_handlers(Handlers handlers) {
    handlers_ = std::make_shared<const Handlers>(std::move(handlers));
}

void Stream::linger() {
    if (ended_) return;
    goodbye();
    lingering_ = true;
    start_timer(kGoodbyeTimeout);
    resume();
}

void Stream::pause() {
    paused_ = true;
}

void Stream::resume() {
    paused_ = false;
    if (open_ && !reading_ && !goodbye_read_) read_frames();
}

// How many bytes the inbox needs for the next message, as far as that is known yet.
Result<std::size_t> Stream::next_size() const {
    return open_ ? frame_size(inbox_.held(), kFrameMax) : handshake_.next_size(inbox_.held());
}

void Stream::read_frames() {
    reading_ = true;
    const auto size = next_size();
    if (!size || *size <= inbox_.held().size()) {
        // A pause left frames behind. Whoever resumes is not called back from
        // within that call.
        asio::post(context_.loop, [self = shared_from_this()] { self->take_frames(); });
        return;
    }
    const auto room = inbox_.room(*size);
    socket_.async_read_some(
        asio::buffer(room.data(), room.size()),
        [self = shared_from_this()](const std::error_code& error, std::size_t got) {
            if (self->ended_) return;
            if (error) return self->end_by(error);
            self->inbox_.filled(got);
            self->take_frames();
        });
}

void Stream::take_frames() {
    while (!ended_ && !ending_ && !paused_ && !goodbye_read_) {
        const auto size = next_size();
        if (!size) return garbled(size.error().detail);
        if (*size > inbox_.held().size()) {
            if (!open_) pump();  // The replies to all handshake messages so far share one write.
            return read_frames();
        }
        const auto message = inbox_.held().first(*size);
        inbox_.used(*size);
        if (open_) {
            on_frame(message.subspan(kFrameHead));
        } else {
            on_handshake(message);
        }
    }
    reading_ = false;
}

void Stream::on_frame(ByteView sealed) {
    auto frame = session_.unseal->open(sealed);
    if (!frame) return garbled(frame.error().detail);
    context_.counters.stream_bytes_received += sealed.size() + kFrameHead;
    last_used_ = std::chrono::steady_clock::now();
    const auto handlers = handlers_;
    switch (frame->type) {
        case FrameType::Intro:
            return garbled("a second identity message");
        case FrameType::Record:
            return garbled("a record after the handshake");
        case FrameType::Data:
            if (handlers->on_data) handlers->on_data(*this, std::move(frame->payload));
            break;
        case FrameType::Goodbye:
            goodbye_read_ = true;
            if (handlers->on_goodbye) handlers->on_goodbye(*this);
            maybe_over();
            return;
    }
}

void Stream::pump() {
    if (busy_writing_ || ended_) return;
    writing_.clear();
    writing_.swap(raw_);
    std::size_t taken = 0;
    while (open_ && !queue_.empty() && writing_.size() < kWriteBatch) {
        auto& next = queue_.front();
        session_.seal->seal(next.type, next.payload, writing_);
        taken += next.payload.size() + kQueueOverhead;
        if (next.type == FrameType::Goodbye) goodbye_written_ = true;
        queue_.pop_front();
    }
    if (writing_.empty()) return;
    busy_writing_ = true;
    asio::async_write(
        socket_, asio::buffer(writing_),
        [self = shared_from_this(), taken](const std::error_code& error, std::size_t) {
            if (self->ended_) return;
            if (error) return self->end_by(error);
            self->on_written(taken);
        });
}

void Stream::on_written(std::size_t bytes) {
    busy_writing_ = false;
    queued_ -= bytes;
    context_.counters.stream_bytes_sent += writing_.size();
    if (writing_.capacity() > kWriteBatch) writing_ = {};
    if (!raw_.empty() || (open_ && !queue_.empty())) return pump();
    if (ending_) return end(std::move(*ending_));
    const auto handlers = handlers_;
    if (bytes > 0 && handlers->on_drained) handlers->on_drained(*this);
    maybe_over();
}

void Stream::maybe_over() {
    if (ended_ || busy_writing_ || !goodbye_written_) return;
    if (goodbye_read_) return end({EndKind::Orderly, "goodbye", {}, {}, {}});
    // The peer's goodbye may take as long as it likes on a relay, whose answer is still to come.
    if (session_.purpose == Purpose::Gossip) start_timer(kGoodbyeTimeout);
}

void Stream::end(StreamEnd end) {
    if (ended_) return;
    const auto alive = shared_from_this();
    const auto handlers = handlers_;
    shut();
    if (handlers->on_end) handlers->on_end(*this, end);
}

void Stream::end_by(const std::error_code& error) {
    const bool stopped = error == asio::error::operation_aborted;
    if (stopped) return;
    // Somebody who connects and goes without a word is a scanner, not worth a line.
    end({EndKind::Broken,
         error == asio::error::eof ? "the peer closed the connection" : error.message(),
         {},
         {},
         {}});
}

void Stream::garbled(std::string why) {
    StreamEnd told{EndKind::Garbled, std::move(why), {}, {}, {}};
    if (!session_.caller && !open_) told.stranger = Stranger::Noise;
    end(std::move(told));
}

}  // namespace shoal::host
