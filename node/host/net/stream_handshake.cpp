// How a connection becomes open: connect, greet, introduce.
#include "node/host/net/stream.h"
#include "node/host/sys/address.h"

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
    out->caller_ = true;
    out->wanted_ = wanted;
    out->purpose_ = purpose;
    out->start_timer(timeout);
    asio::post(context.loop, [out] { out->connect(); });
    return out;
}

std::shared_ptr<Stream> Stream::accept(const StreamContext& context, asio::ip::tcp::socket socket,
                                       const Endpoint& source, Handlers handlers) {
    auto out = std::make_shared<Stream>(context, std::move(socket), source, std::move(handlers));
    out->tune();
    out->start_timer(context.config.limits.hello_timeout);
    out->read_hello(&Stream::on_call);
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
        if (!self->caller_) told.stranger = Stranger::Stalled;
        self->end(std::move(told));
    });
}

void Stream::connect() {
    if (ended_) return;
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
        self->call();
    });
}

void Stream::call() {
    call_ =
        make_call(context_.config.cluster, context_.config.proto, context_.keys.key_for(wanted_));
    write_raw(call_);
    read_hello(&Stream::on_answer);
}

void Stream::on_answer() {
    const auto answer = parse_hello(answer_);
    if (!answer) return garbled("the peer is not a shoal agent");
    if (answer->kind == HelloKind::Rejection) {
        return end({EndKind::Rejected, "connection rejected", answer->reject, answer->proto, {}});
    }
    const auto* key = context_.keys.key_for(wanted_).key;
    if (answer->kind != HelloKind::Answer || !answer_is_genuine(call_, answer_, *key)) {
        return garbled("the peer does not have the cluster's key");
    }
    if (!overlap(context_.config.proto, answer->proto)) {
        return garbled("no protocol version in common");
    }
    agree(*key);
    send_intro(0);
    read_frames();
}

void Stream::on_call() {
    const auto call = parse_hello(call_);
    if (!call || call->kind != HelloKind::Call) return garbled("not a shoal handshake");
    const auto reply =
        answer_call(call_, *call, context_.config.cluster, context_.config.proto, context_.keys);
    if (reply.reject != Reject::None) return turn_away(*call, reply);
    answer_ = reply.bytes;
    agree(*context_.keys.find(call->key_id));
    write_raw(answer_);
    read_frames();
}

void Stream::turn_away(const Hello& call, const HelloReply& reply) {
    ++context_.counters.streams_turned_away;
    StreamEnd told{EndKind::Rejected, "connection rejected", reply.reject, call.proto, {}};
    told.stranger = reply.reject == Reject::WrongCluster ? Stranger::WrongCluster
                    : reply.reject == Reject::WrongKey   ? Stranger::WrongKey
                                                         : Stranger::OtherProto;
    ending_ = std::move(told);
    write_raw(reply.bytes);
}

void Stream::agree(const TransportKey& key) {
    session_ = session_id(call_, answer_);
    FrameSeal from_caller{key, session_, Direction::FromCaller};
    FrameSeal from_answerer{key, session_, Direction::FromAnswerer};
    seal_.emplace(std::move(caller_ ? from_caller : from_answerer));
    unseal_.emplace(std::move(caller_ ? from_answerer : from_caller));
}

void Stream::send_intro(std::uint8_t flags) {
    const auto direction = caller_ ? Direction::FromCaller : Direction::FromAnswerer;
    const auto bytes =
        encode_intro({purpose_, flags, context_.config.boot, caller_ ? wanted_ : peer_.from, {}},
                     session_, direction, context_.signer);
    Bytes frame;
    seal_->seal(FrameType::Intro, bytes, frame);
    write_raw(frame);
}

void Stream::on_intro(ByteView sealed) {
    const auto frame = unseal_->open(sealed);
    if (!frame) return garbled(frame.error().detail);
    if (frame->type != FrameType::Intro) return garbled("the peer did not identify itself");
    const auto direction = caller_ ? Direction::FromAnswerer : Direction::FromCaller;
    const auto intro = decode_intro(frame->payload, session_, direction, context_.signer);
    if (!intro) return garbled(intro.error().detail);
    peer_ = *intro;
    if (caller_) {
        check_answerer();
    } else {
        check_caller();
    }
}

bool Stream::is_ourselves() const {
    return peer_.from == context_.config.self && peer_.boot == context_.config.boot;
}

void Stream::check_caller() {
    purpose_ = peer_.purpose;
    send_intro(context_.heard(peer_.from) ? kHeardDatagrams : std::uint8_t{0});
    const bool meant = peer_.to.is_zero() || peer_.to == context_.config.self;
    if (!meant || is_ourselves()) {
        // The introduction above tells the caller who is here instead.
        ending_ =
            StreamEnd{EndKind::NotForUs, "the connection is meant for another node", {}, {}, {}};
        if (!busy_writing_) end(std::move(*ending_));
        return;
    }
    opened();
}

void Stream::check_answerer() {
    if (is_ourselves()) {
        return end({EndKind::Ourselves, "the address belongs to this node", {}, {}, {}});
    }
    if (!wanted_.is_zero() && peer_.from != wanted_) {
        return end({EndKind::WrongNode, "a different node is at that address", {}, {}, {}});
    }
    opened();
}

void Stream::opened() {
    timer_.expires_at(std::chrono::steady_clock::time_point::max());
    open_ = true;
    if (purpose_ == Purpose::Relay) keep_alive();
    last_used_ = std::chrono::steady_clock::now();
    const auto alive = shared_from_this();
    const auto handlers = handlers_;
    if (handlers->on_open) handlers->on_open(*this);
    if (ended_) return;
    pump();
    if (!paused_ && !reading_) read_frames();
}

}  // namespace shoal::host
