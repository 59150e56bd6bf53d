// One sealed connection, from dial or accept to its end.
//
// The handshake (handshake.h) runs under one deadline, and then frames follow; nothing from a
// stranger reaches the owner. Whatever way it ends, the owner is told once, by on_end, unless the
// owner dropped it itself. Writing queues and never blocks; the owner bounds the queue by looking
// at queued().
#pragma once

#include "node/platform/net/handshake.h"
#include "node/platform/net/inbox.h"

#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>
#include <asio/steady_timer.hpp>

#include <deque>
#include <functional>
#include <memory>
#include <optional>

namespace shoal::host {

// What all connections of one transport share; outlives them.
struct StreamContext : HandshakeContext {
    asio::io_context& loop;
    TransportCounters& counters;
    // Called for every connection that opens, before the handler of its owner.
    std::function<void(const StreamSession&, const Endpoint&)> authenticated;
};

class Stream : public std::enable_shared_from_this<Stream> {
public:
    struct Handlers {
        std::function<void(Stream&)> on_open{};
        std::function<void(Stream&, Bytes)> on_data{};
        std::function<void(Stream&)> on_goodbye{};  // the peer will send nothing more
        std::function<void(Stream&)> on_drained{};  // all that was queued is with the kernel
        std::function<void(Stream&, const StreamEnd&)> on_end{};
        std::function<void()> on_dropped{};    // by drop(); for the owner who did not call it
        std::function<void()> on_connected{};  // the TCP handshake of dial() is complete
    };

    // Starts at once; handlers are called later.
    static std::shared_ptr<Stream> dial(const StreamContext& context, const Endpoint& at,
                                        const NodeId& wanted, Purpose purpose,
                                        std::chrono::milliseconds timeout, Handlers handlers);
    static std::shared_ptr<Stream> accept(const StreamContext& context,
                                          asio::ip::tcp::socket socket, const Endpoint& source,
                                          Handlers handlers);

    void send(Bytes payload);
    void goodbye();
    // Ends it at once without telling the owner.
    void drop();
    // Delivers and accepts nothing more. The owner's on_end follows from the loop.
    void deny(std::string why);
    // Sets the handlers late, for a stream whose use is known only once it is open.
    void set_handlers(Handlers handlers);
    // Ends it when all that is queued is written and the peer has gone, or after a while.
    void linger();
    // While paused nothing is read, so the peer's writes back up into its own queue.
    void pause();
    void resume();

    [[nodiscard]] bool is_open() const { return open_; }

    // It takes nothing more to send.
    [[nodiscard]] bool is_closing() const {
        return ended_ || ending_.has_value() || goodbye_queued_;
    }

    [[nodiscard]] std::size_t queued() const { return queued_; }

    // Zero until the introduction.
    [[nodiscard]] const NodeId& peer() const { return session_.peer.from; }

    [[nodiscard]] const Intro& introduction() const { return session_.peer; }

    [[nodiscard]] const StreamSession& session() const { return session_; }

    [[nodiscard]] const Endpoint& at() const { return at_; }

    [[nodiscard]] std::chrono::steady_clock::time_point last_used() const { return last_used_; }

    Stream(const StreamContext& context, asio::ip::tcp::socket socket, Endpoint at,
           Handlers handlers);  // for dial and accept only

private:
    // The way to being open; stream_handshake.cpp.
    void start_timer(std::chrono::milliseconds timeout);
    void connect();
    void on_handshake(ByteView message);
    void opened();

    // Bytes; stream.cpp.
    void tune();
    void keep_alive();
    void shut();
    void read_frames();
    [[nodiscard]] Result<std::size_t> next_size() const;
    void take_frames();
    void on_frame(ByteView sealed);
    void pump();
    void on_written(std::size_t bytes);
    void end(StreamEnd end);
    void end_by(const std::error_code& error);
    void garbled(std::string why);
    void maybe_over();

    const StreamContext& context_;
    asio::ip::tcp::socket socket_;
    asio::steady_timer timer_;
    Endpoint at_;
    std::shared_ptr<const Handlers> handlers_;  // shared: one may drop the stream it is called by

    StreamSession session_;
    Handshake handshake_;
    Inbox inbox_;

    struct Queued {
        FrameType type = FrameType::Data;
        Bytes payload{};
    };

    std::deque<Queued> queue_;
    std::size_t queued_ = 0;  // payload bytes not with the kernel yet
    Bytes raw_;               // messages of the handshake
    Bytes writing_;

    bool open_ = false;
    bool ended_ = false;
    bool busy_writing_ = false;
    bool paused_ = false;
    bool reading_ = false;
    bool lingering_ = false;
    bool goodbye_queued_ = false;
    bool goodbye_written_ = false;
    bool goodbye_read_ = false;
    std::optional<StreamEnd> ending_;  // once what is queued is written
    std::chrono::steady_clock::time_point last_used_{};
};

}  // namespace shoal::host
