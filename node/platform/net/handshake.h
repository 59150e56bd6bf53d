// The messages that open a connection, as a state machine without a socket.
//
//     greeting, Noise, Intro, summary, records, end of the records
//
// Both sides send each of these messages. Each Intro signs a hash that covers both greetings. See
// docs/decisions/transport.md.
#pragma once

#include "node/base/signer.h"
#include "node/platform/net/frame.h"
#include "node/platform/net/intro.h"
#include "node/platform/net/keyring.h"
#include "node/platform/net/noise.h"
#include "node/platform/net/transport_types.h"

#include <functional>
#include <optional>
#include <string>

namespace shoal::host {

struct HandshakeContext {
    const TransportConfig& config;
    const KeyRing& keys;
    const Signer& signer;
    std::function<bool(const NodeId&)> heard;  // whether a datagram of that node arrived recently
};

enum class EndKind : std::uint8_t {
    Orderly,      // both sides said goodbye
    Broken,       // the peer's side closed or reset, or stopped acknowledging
    Garbled,      // bytes that do not open: a stranger, damage, or an attack
    TimedOut,     // not introduced in time
    Refused,      // nobody listens there
    Unreachable,  // could not connect for another reason
    Rejected,     // turned away, see reject
    WrongNode,    // another node than the one asked for, see peer()
    NotForUs,     // the caller wanted another node
    Ourselves,    // the connection leads back to this very process
    Denied,       // this node does not allow the connection
};

struct StreamEnd {
    EndKind kind = EndKind::Broken;
    std::string why{};
    Reject reject = Reject::None;
    ProtoRange theirs{};
    std::optional<Stranger> stranger{};  // at the accepting side
};

// The parameters of one connection. A caller sets the first three, and the handshake sets the rest.
struct StreamSession {
    bool caller = false;
    NodeId wanted{};  // zero: any node
    Purpose purpose = Purpose::Gossip;
    std::uint32_t key_id = kClusterKeyId;
    SessionId id{};
    std::optional<FrameSeal> seal{};
    std::optional<FrameSeal> unseal{};
    Intro peer{};
};

// The functions append the bytes for the peer to `out`.
class Handshake {
public:
    // Has a value if the connection must end, after `out` is written.
    using Failure = std::optional<StreamEnd>;

    // Both arguments must outlive the handshake.
    Handshake(const HandshakeContext& context, StreamSession& session)
        : context_(context), session_(session) {}

    // The first step of a caller.
    void call(Bytes& out);

    // The size of the next message, as far as `received`, its beginning, shows it.
    [[nodiscard]] Result<std::size_t> next_size(ByteView received) const;

    // Processes one complete message. It must not be called after a failure, or once done.
    [[nodiscard]] Failure receive(ByteView message, Bytes& out);

    [[nodiscard]] bool done() const { return stage_ == Stage::Done; }

private:
    // The message that is expected next.
    enum class Stage : std::uint8_t { Greeting, Noise, Intro, Summary, Records, Done };

    [[nodiscard]] Failure on_call(ByteView message, Bytes& out);
    [[nodiscard]] Failure on_answer(ByteView message, Bytes& out);
    [[nodiscard]] Failure start_session(const TransportKey& key, Bytes& out);
    [[nodiscard]] Failure write_noise(Bytes& out);
    [[nodiscard]] Failure on_noise(ByteView message, Bytes& out);
    [[nodiscard]] Failure on_frame(ByteView sealed, Bytes& out);
    void send_intro(Bytes& out);
    [[nodiscard]] Failure on_intro(ByteView payload, Bytes& out);
    [[nodiscard]] Failure check_peer() const;
    [[nodiscard]] Failure send_summary(Bytes& out);
    void send_records(ByteView summary, Bytes& out);
    [[nodiscard]] Failure on_record(ByteView record, Bytes& out);
    [[nodiscard]] Failure finish(Bytes& out);

    [[nodiscard]] ProtoRange own_range() const;
    [[nodiscard]] const TrustHooks& trust() const;
    [[nodiscard]] StreamEnd garbled(std::string why) const;

    const HandshakeContext& context_;
    StreamSession& session_;
    Stage stage_ = Stage::Greeting;
    HelloBytes call_{};
    HelloBytes answer_{};
    std::optional<NoiseHandshake> noise_;
    std::size_t record_bytes_sent_ = 0;
    std::size_t record_bytes_received_ = 0;
    bool is_end_withheld_ = false;  // see send_records()
};

}  // namespace shoal::host
