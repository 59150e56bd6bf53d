// How a connection becomes open: it connects, and then runs the handshake.
#include "node/platform/net/stream.h"
#include "node/platform/sys/address.h"

#include <asio/post.hpp>

#include <netinet/in.h>
#include <sys/socket.h>
#include <utility>

namespace shoal::host {
namespace {

// A node told to listen on one address is known by it, and calls from it too: what counts callers
// by where they come from would else take all nodes of a host for one. Best effort.
void speak_from_own_address(asio::ip::tcp::socket& socket, const std::vector<Endpoint>& bind,
                            const asio::ip::tcp& protocol) {
    for (const auto& own : bind) {
        const auto address = to_address(own.ip);
        if (!address || address->is_unspecified()) continue;
        const asio::ip::tcp::endpoint from{*address, 0};
        if (from.protocol() != protocol) continue;
        asio::error_code ignored;
        socket.open(protocol, ignored);
        // The port is chosen when it connects: else no two connections could share one.
        const int late = 1;
        (void)::setsockopt(socket.native_handle(), IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, &late,
                           sizeof late);
        socket.bind(from, ignored);
        return;
    }
}

}  // namespace

std::shared_ptr<Stream> Stream::dial(const StreamContext& context, const Endpoint& at,
                                     const NodeId& wanted, Purpose purpose,
                                     std::chrono::milliseconds timeout, Handlers handlers) {
    auto out = std::make_shared<Stream>(context, asio::ip::tcp::socket{context.loop}, at,
                                        std::move(handlers));
    out->session_.caller = true;
    out->session_.wanted = wanted;
    out->session_.purpose = purpose;
    // The time starts with the attempt, which an overloaded loop can delay beyond the timeout.
    asio::post(context.loop, [out, timeout] {
        if (out->ended_) return;
        out->start_timer(timeout);
        out->connect();
    });
    return out;
}

std::shared_ptr<Stream> Stream::accept(const StreamContext& context, asio::ip::tcp::socket socket,
                                       const Endpoint& source, Handlers handlers) {
    auto out = std::make_shared<Stream>(context, std::move(socket), source, std::move(handlers));
    out->tune();
    out->start_timer(context.config.limits.hello_timeout);
    out->read_frames();
    return out;
}

void Stream::start_timer(std::chrono::milliseconds timeout) {
    timer_.expires_after(timeout);
    timer_.async_wait([self = shared_from_this()](const std::error_code& error) {
        // One that had come due when it was called off is no deadline.
        const bool due = std::chrono::steady_clock::now() >= self->timer_.expiry();
        if (error || self->ended_ || !due) return;
        if (self->goodbye_written_ || self->lingering_) {
            return self->end({EndKind::Orderly, "goodbye, unanswered", {}, {}, {}});
        }
        StreamEnd told{EndKind::TimedOut, "no answer in time", {}, {}, {}};
        if (!self->session_.caller) told.stranger = Stranger::Stalled;
        self->end(std::move(told));
    });
}

void Stream::connect() {
    const auto address = to_address(at_.ip);
    if (!address) return end({EndKind::Unreachable, address.error().detail, {}, {}, {}});
    const asio::ip::tcp::endpoint target{*address, at_.port};
    speak_from_own_address(socket_, context_.config.bind, target.protocol());
    socket_.async_connect(target, [self = shared_from_this()](const std::error_code& error) {
        if (self->ended_) return;
        if (error == asio::error::connection_refused) {
            return self->end({EndKind::Refused, error.message(), {}, {}, {}});
        }
        if (error) return self->end({EndKind::Unreachable, error.message(), {}, {}, {}});
        self->tune();
        self->handshake_.call(self->raw_);
        self->pump();
        self->read_frames();
        const auto handlers = self->handlers_;
        if (!self->ended_ && handlers->on_connected) handlers->on_connected();
    });
}

void Stream::on_handshake(ByteView message) {
    auto failure = handshake_.receive(message, raw_);
    if (ended_ || ending_) return;  // A hook has closed the connection.
    if (!failure) {
        if (handshake_.done()) opened();
        return;
    }
    if (failure->kind == EndKind::Rejected && !session_.caller) {
        ++context_.counters.streams_turned_away;
    }
    ending_ = std::move(failure);
    pump();
    if (!busy_writing_) end(std::move(*ending_));
}

void Stream::opened() {
    timer_.expires_at(std::chrono::steady_clock::time_point::max());
    open_ = true;
    if (session_.purpose == Purpose::Relay) keep_alive();
    last_used_ = std::chrono::steady_clock::now();
    context_.authenticated(session_, at_);
    pump();  // A probe closes the connection in on_open, and its records must be written before.
    const auto handlers = handlers_;
    if (handlers->on_open) handlers->on_open(*this);
}

}  // namespace shoal::host
