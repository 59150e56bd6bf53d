// Our own connections to peers.
#include "node/platform/net/transport_impl.h"

#include <asio/post.hpp>

#include <algorithm>
#include <utility>

namespace shoal::host {
namespace {

// Only where so much waits for one peer is it worth adding up what waits for all.
constexpr std::size_t kMuch = 1U << 20U;

}  // namespace

void Transport::Impl::send_stream(const NodeId& to, const Endpoint& at, Bytes payload) {
    if (stopped_) return;
    const Serial serial = connection_to({to, to.is_zero() ? at : Endpoint{}}, at);
    const auto& stream = streams_.at(serial);
    const bool fits = payload.size() <= kStreamPayloadMax &&
                      stream->queued() + payload.size() <= config_.limits.queue_bytes;
    if (!fits) return overflow(serial, to);
    stream->send(std::move(payload));
    if (stream->queued() > kMuch) give_up_slowest();
}

void Transport::Impl::give_up_slowest() {
    std::size_t all = 0;
    const Stream* slowest = nullptr;
    Serial serial = 0;
    for (const auto& [number, stream] : streams_) {
        all += stream->queued();
        if (slowest != nullptr && stream->queued() <= slowest->queued()) continue;
        slowest = stream.get();
        serial = number;
    }
    if (all <= config_.limits.queue_bytes_all) return;
    const auto own = std::find_if(outgoing_.begin(), outgoing_.end(),
                                  [&](const auto& one) { return one.second == serial; });
    overflow(serial, own == outgoing_.end() ? NodeId{} : own->first.first);
}

Transport::Impl::Serial Transport::Impl::connection_to(const PeerKey& key, const Endpoint& at) {
    const auto own = outgoing_.find(key);
    if (own != outgoing_.end()) {
        if (streams_.at(own->second)->at() == at) return own->second;
        retire(key);  // The peer has moved.
    }
    const Serial theirs = opened_by(key.first, at);
    return theirs != 0 ? theirs : dial(key, at);
}

// The connection the peer called us on: one serves both. 0: there is none.
Transport::Impl::Serial Transport::Impl::opened_by(const NodeId& peer, const Endpoint& at) const {
    Serial latest = 0;  // Those of earlier boots are corpses.
    for (auto one = gossip_from_.lower_bound({peer, 0});
         one != gossip_from_.end() && one->first.first == peer; ++one) {
        latest = std::max(latest, one->second);
    }
    if (latest == 0) return 0;
    const auto& stream = streams_.at(latest);
    return stream->is_closing() || stream->at().ip != at.ip ? 0 : latest;
}

Transport::Impl::Serial Transport::Impl::dial(const PeerKey& key, const Endpoint& at) {
    const Serial serial = ++last_;
    Stream::Handlers handlers{};
    handlers.on_open = [this](Stream& /*stream*/) { ++counters_.streams_opened; };
    handlers.on_data = [this](Stream& stream, Bytes payload) {
        tell(events_.on_stream, stream.peer(), stream.at(), std::move(payload));
    };
    handlers.on_goodbye = [this, serial, key](Stream& stream) {
        const auto own = outgoing_.find(key);
        if (own != outgoing_.end() && own->second == serial) outgoing_.erase(own);
        stream.goodbye();
    };
    handlers.on_end = [this, serial, key](Stream& stream, const StreamEnd& end) {
        outgoing_end(serial, key, stream, end);
    };
    streams_.emplace(serial, Stream::dial(context_, at, key.first, Purpose::Gossip,
                                          config_.limits.connect_timeout, std::move(handlers)));
    outgoing_[key] = serial;
    return serial;
}

void Transport::Impl::retire(const PeerKey& key) {
    const auto found = outgoing_.find(key);
    if (found == outgoing_.end()) return;
    const auto stream = streams_.at(found->second);
    outgoing_.erase(found);
    stream->goodbye();
}

void Transport::Impl::outgoing_end(Serial serial, const PeerKey& key, const Stream& stream,
                                   const StreamEnd& end) {
    streams_.erase(serial);
    const auto own = outgoing_.find(key);
    if (own != outgoing_.end() && own->second == serial) outgoing_.erase(own);
    if (end.kind == EndKind::Orderly) {
        ++counters_.streams_finished;
        return;
    }
    explain(stream, key.first, end);
    const auto peer = key.first.is_zero() ? stream.peer() : key.first;
    if (!peer.is_zero() && end.kind != EndKind::Ourselves) broken(peer);
}

void Transport::Impl::explain(const Stream& stream, const NodeId& wanted, const StreamEnd& end) {
    if (end.kind == EndKind::Rejected) {
        tell(events_.on_reject, stream.at(), end.reject, end.theirs);
    } else if (end.kind == EndKind::WrongNode) {
        tell(events_.on_wrong_node, stream.at(), wanted, stream.peer());
    } else if (stream.peer().is_zero() || end.kind == EndKind::Ourselves ||
               end.kind == EndKind::Denied) {
        tell(events_.on_unreachable, stream.at(), end.why);
    }
}

void Transport::Impl::overflow(Serial serial, const NodeId& to) {
    const auto peer = to.is_zero() ? streams_.at(serial)->peer() : to;
    forget(serial);
    if (peer.is_zero()) return;
    asio::post(loop_, [weak = weak_from_this(), peer] {
        if (const auto self = weak.lock()) self->broken(peer);
    });
}

// Removes a connection without a word to the peer.
void Transport::Impl::forget(Serial serial) {
    const auto stream = streams_.at(serial);
    streams_.erase(serial);
    incoming_.erase(serial);
    std::erase_if(outgoing_, [&](const auto& one) { return one.second == serial; });
    std::erase_if(gossip_from_, [&](const auto& one) { return one.second == serial; });
    stream->drop();
}

void Transport::Impl::broken(const NodeId& peer) {
    ++counters_.streams_broken;
    tell(events_.on_stream_broken, peer);
}

}  // namespace shoal::host
