// How agents reach one another: sealed datagrams and sealed streams on one port.
//
// Everything is encrypted and authenticated; there is no mode without. On streams both ends prove
// by a signature which node they are. A datagram proves its sender if it uses a pair key, but until
// require_protocol_2() any holder of the cluster key can claim any sender in a datagram of protocol
// 1. The formats are in docs/decisions/transport.md.
//
// One own connection per peer for sending; what peers send arrives on theirs. A connection that
// ends without a goodbye, whoever opened it, is told at once by on_stream_broken: a process that
// dies closes its sockets, and that is the fastest news of a death there is. Probes and relays have
// connections of their own, so a full queue never delays the question whether a peer lives.
//
// Runs wholly on the thread of the io_context; no call blocks. Everything a stranger can make grow
// is bounded by TransportLimits. Destroying it closes everything and calls nothing.
#pragma once

#include "node/base/signer.h"
#include "node/platform/net/keyring.h"
#include "node/platform/net/transport_types.h"
#include "node/platform/sys/pipe.h"

#include <asio/io_context.hpp>

#include <chrono>
#include <memory>
#include <vector>

namespace shoal::host {

class Transport {
public:
    using Relayed = std::function<void(Result<std::shared_ptr<Pipe>>)>;

    // `keys` and `signer` must outlive the transport.
    Transport(asio::io_context& loop, TransportConfig config, const KeyRing& keys,
              const Signer& signer, TransportEvents events);
    ~Transport();
    Transport(const Transport&) = delete;
    Transport& operator=(const Transport&) = delete;

    // Binds and listens. Conflict: the port is in use (names it and the flag to change).
    [[nodiscard]] Result<void> start();

    // Closes everything without goodbyes, so that peers notice; no more events.
    void stop();

    // Where it listens, with the real port; valid after start().
    [[nodiscard]] std::vector<Endpoint> local() const;

    // At most kDatagramPayloadMax bytes; larger ones are counted as unsent. `to` zero: whoever is
    // there.
    void send_datagram(const NodeId& to, const Endpoint& at, ByteView payload);

    // Queues on the own connection to the peer, opened if there is none. `to` zero: whoever answers
    // at `at`. Loss is told by on_stream_broken.
    void send_stream(const NodeId& to, const Endpoint& at, Bytes payload);

    // Opens a fresh connection, answered by exactly one on_probe unless stopped.
    void probe(const NodeId& peer, const Endpoint& at, std::uint64_t question);

    // A pipe to the peer's on_relay handler. Denied: the peer rejects this node's join token.
    // Conflict: the peer speaks only an older protocol.
    void open_relay(const NodeId& peer, const Endpoint& at, Relayed done);

    // Closes all connections, including relays, with the peers that TrustHooks::is_member now
    // refuses, as if they had broken.
    void close_untrusted_streams();

    // From now on, sends datagrams only with pair keys.
    // Datagrams with the cluster key are accepted for `grace` longer. A datagram without a
    // recipient's ID is sent only after a probe of its address. A later call only ends the
    // grace period, if its `grace` is zero.
    void require_protocol_2(std::chrono::milliseconds grace);

    [[nodiscard]] const TransportCounters& counters() const;

private:
    class Impl;
    std::shared_ptr<Impl> impl_;
};

}  // namespace shoal::host
