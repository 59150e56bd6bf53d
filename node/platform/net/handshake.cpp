#include "node/platform/net/handshake.h"

#include "node/base/check.h"
#include "node/platform/net/octets.h"

#include <algorithm>
#include <utility>

namespace shoal::host {
namespace {

Direction sending_direction(const StreamSession& session) {
    return session.caller ? Direction::FromCaller : Direction::FromAnswerer;
}

Direction receiving_direction(const StreamSession& session) {
    return session.caller ? Direction::FromAnswerer : Direction::FromCaller;
}

Stranger stranger_for(Reject reject) {
    if (reject == Reject::WrongCluster) return Stranger::WrongCluster;
    return reject == Reject::WrongKey ? Stranger::WrongKey : Stranger::OtherProto;
}

}  // namespace

// Protocol 1 has only datagrams.
ProtoRange Handshake::own_range() const {
    ProtoRange range = context_.config.proto;
    range.min = std::max(range.min, kProtocol2);
    return range;
}

// The holder of a join token is not a member yet, so its connection bypasses the hooks.
const TrustHooks& Handshake::trust() const {
    static const TrustHooks kNoHooks{};
    return session_.key_id == kClusterKeyId ? context_.config.trust : kNoHooks;
}

StreamEnd Handshake::garbled(std::string why) const {
    StreamEnd end{EndKind::Garbled, std::move(why)};
    if (!session_.caller) end.stranger = Stranger::Noise;
    return end;
}

void Handshake::call(Bytes& out) {
    const auto key = context_.keys.key_for(session_.wanted);
    session_.key_id = key.id;
    call_ = make_call(context_.config.cluster, own_range(), key);
    OctetWriter{out}.bytes(call_);
}

Result<std::size_t> Handshake::next_size(ByteView received) const {
    if (stage_ == Stage::Greeting) return kHelloBytes;
    if (stage_ == Stage::Noise) return kNoiseMessageBytes;
    if (stage_ == Stage::Intro) return frame_size(received, kIntroFrameMax);
    return frame_size(received, std::min(kFrameMax, kRecordBytesMax - record_bytes_received_));
}

Handshake::Failure Handshake::receive(ByteView message, Bytes& out) {
    SHOAL_CHECK(!done());
    if (stage_ == Stage::Noise) return on_noise(message, out);
    if (stage_ != Stage::Greeting) return on_frame(message.subspan(kFrameHead), out);
    return session_.caller ? on_answer(message, out) : on_call(message, out);
}

Handshake::Failure Handshake::on_call(ByteView message, Bytes& out) {
    const auto hello = parse_hello(message);
    if (!hello || hello->kind != HelloKind::Call) return garbled("not a shoal handshake");
    call_ = OctetReader{message}.array<kHelloBytes>();
    session_.key_id = hello->key_id;
    const auto reply =
        answer_call(call_, *hello, context_.config.cluster, own_range(), context_.keys);
    answer_ = reply.bytes;
    OctetWriter{out}.bytes(answer_);
    if (reply.reject != Reject::None) {
        return StreamEnd{EndKind::Rejected, "connection rejected", reply.reject, hello->proto,
                         stranger_for(reply.reject)};
    }
    return start_session(*context_.keys.find(session_.key_id), out);
}

Handshake::Failure Handshake::on_answer(ByteView message, Bytes& out) {
    const auto hello = parse_hello(message);
    if (!hello) return garbled("the peer is not a shoal agent");
    if (hello->kind == HelloKind::Rejection) {
        return StreamEnd{EndKind::Rejected, "connection rejected", hello->reject, hello->proto};
    }
    answer_ = OctetReader{message}.array<kHelloBytes>();
    const auto* key = context_.keys.find(session_.key_id);
    if (hello->kind != HelloKind::Answer || key == nullptr ||
        !answer_is_genuine(call_, answer_, *key)) {
        return garbled("the peer does not have the cluster's key");
    }
    if (!overlap(own_range(), hello->proto)) return garbled("no protocol version in common");
    return start_session(*key, out);
}

Handshake::Failure Handshake::start_session(const TransportKey& key, Bytes& out) {
    Bytes prologue;
    OctetWriter{prologue}.bytes(call_).bytes(answer_);
    SessionKey ephemeral;
    fill_random(ephemeral.writable());
    noise_.emplace(prologue, key.psk, ephemeral);
    stage_ = Stage::Noise;
    if (!session_.caller) return std::nullopt;
    return write_noise(out);
}

Handshake::Failure Handshake::write_noise(Bytes& out) {
    const auto message = noise_->write({});
    if (!message) return garbled(message.error().detail);
    OctetWriter{out}.bytes(*message);
    return std::nullopt;
}

Handshake::Failure Handshake::on_noise(ByteView message, Bytes& out) {
    if (const auto read = noise_->read(message); !read) return garbled(read.error().detail);
    if (!session_.caller) {
        if (auto failure = write_noise(out)) return failure;
    }
    const NoiseKeys keys = noise_->split();
    noise_.reset();  // Forward secrecy requires that the ephemeral key is wiped.
    session_.id = keys.handshake_hash;
    session_.seal.emplace(session_.caller ? keys.from_initiator : keys.from_responder, session_.id,
                          sending_direction(session_));
    session_.unseal.emplace(session_.caller ? keys.from_responder : keys.from_initiator,
                            session_.id, receiving_direction(session_));
    stage_ = Stage::Intro;
    if (!session_.caller) return std::nullopt;
    send_intro(out);
    return send_summary(out);
}

Handshake::Failure Handshake::on_frame(ByteView sealed, Bytes& out) {
    const auto frame = session_.unseal->open(sealed);
    if (!frame) return garbled(frame.error().detail);
    if (stage_ == Stage::Intro) {
        if (frame->type != FrameType::Intro) return garbled("the peer did not identify itself");
        return on_intro(frame->payload, out);
    }
    if (frame->type == FrameType::Goodbye && session_.caller) {
        return StreamEnd{EndKind::Denied, "the peer does not accept this node as a member"};
    }
    if (frame->type != FrameType::Record) return garbled("the peer did not finish the handshake");
    record_bytes_received_ += sealed.size();
    if (stage_ == Stage::Records) return on_record(frame->payload, out);
    if (trust().accept_summary && !trust().accept_summary(session_.peer.from, frame->payload)) {
        return StreamEnd{EndKind::Denied, "the peer has a different member list"};
    }
    send_records(frame->payload, out);
    stage_ = Stage::Records;
    return std::nullopt;
}

void Handshake::send_intro(Bytes& out) {
    Intro intro{session_.purpose, 0, context_.config.boot, session_.wanted};
    if (!session_.caller) {
        intro.to = session_.peer.from;
        if (context_.heard(session_.peer.from)) intro.flags = kHeardDatagrams;
    } else if (context_.config.asks_for_call_back) {
        intro.flags = kAsksForCallBack;
    }
    session_.seal->seal(
        FrameType::Intro,
        encode_intro(intro, session_.id, sending_direction(session_), context_.signer), out);
}

Handshake::Failure Handshake::on_intro(ByteView payload, Bytes& out) {
    const auto intro =
        decode_intro(payload, session_.id, receiving_direction(session_), context_.signer);
    if (!intro) return garbled(intro.error().detail);
    session_.peer = *intro;
    if (!session_.caller) {
        session_.purpose = intro->purpose;
        send_intro(out);  // A caller that wanted another node learns who is here instead.
    }
    if (auto failure = check_peer()) return failure;
    stage_ = Stage::Summary;
    if (session_.caller) return std::nullopt;
    return send_summary(out);
}

Handshake::Failure Handshake::check_peer() const {
    const Intro& peer = session_.peer;
    const TransportConfig& config = context_.config;
    const bool ourselves = peer.from == config.self && peer.boot == config.boot;
    if (!session_.caller) {
        if (!ourselves && (peer.to.is_zero() || peer.to == config.self)) return std::nullopt;
        return StreamEnd{EndKind::NotForUs, "the connection is meant for another node"};
    }
    if (ourselves) return StreamEnd{EndKind::Ourselves, "the address belongs to this node"};
    if (session_.wanted.is_zero() || peer.from == session_.wanted) return std::nullopt;
    return StreamEnd{EndKind::WrongNode, "a different node is at that address"};
}

Handshake::Failure Handshake::send_summary(Bytes& out) {
    const Bytes summary = trust().summary ? trust().summary() : Bytes{};
    if (summary.size() > kStreamPayloadMax) {
        return StreamEnd{EndKind::Denied, "the summary of this node's records is too large"};
    }
    session_.seal->seal(FrameType::Record, summary, out);
    record_bytes_sent_ = summary.size() + kFrameOverhead;
    return std::nullopt;
}

// An empty frame ends the records. Those that exceed the limit are left for a later connection.
// That frame opens the connection for the caller. So an answerer that does not know the caller as a
// member sends it only after the caller's records, or a refused probe would count as answered.
void Handshake::send_records(ByteView summary, Bytes& out) {
    const auto records =
        trust().missing_records ? trust().missing_records(summary) : std::vector<Bytes>{};
    for (const Bytes& record : records) {
        const std::size_t size = record.size() + kFrameOverhead;
        if (size > kFrameMax || record_bytes_sent_ + size + kFrameOverhead > kRecordBytesMax) break;
        if (record.empty()) continue;
        session_.seal->seal(FrameType::Record, record, out);
        record_bytes_sent_ += size;
    }
    is_end_withheld_ = !session_.caller && !trust().allows(session_.peer.from);
    if (!is_end_withheld_) session_.seal->seal(FrameType::Record, {}, out);
}

Handshake::Failure Handshake::on_record(ByteView record, Bytes& out) {
    if (record.empty()) return finish(out);
    if (!trust().accept_record || trust().accept_record(record)) return std::nullopt;
    return garbled("the peer sent an invalid record");
}

Handshake::Failure Handshake::finish(Bytes& out) {
    const bool allowed = session_.key_id == kClusterKeyId ? trust().allows(session_.peer.from)
                                                          : session_.purpose == Purpose::Relay;
    if (is_end_withheld_) {
        session_.seal->seal(allowed ? FrameType::Record : FrameType::Goodbye, {}, out);
    }
    if (!allowed) {
        StreamEnd end{EndKind::Denied, "the peer is not a member of this cluster"};
        if (!session_.caller) end.stranger = Stranger::NotMember;
        return end;
    }
    stage_ = Stage::Done;
    return std::nullopt;
}

}  // namespace shoal::host
