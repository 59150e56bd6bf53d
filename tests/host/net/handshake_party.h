// One side of a handshake, without a socket, for tests and fuzz targets.
#pragma once

#include "node/platform/identity/sodium_signer.h"
#include "node/platform/net/handshake.h"

#include <cstdint>
#include <span>
#include <utility>

namespace shoal::host::tests {

inline Secret filled_secret(std::uint8_t value) {
    const Bytes bytes(32, value);
    return Secret{ByteView{bytes}};
}

// It refers to its own fields, so it must not be copied or moved.
struct Party {
    explicit Party(std::uint8_t seed, std::uint8_t cluster_seed = 7)
        : identity(*SodiumSigner::from_seed(filled_secret(seed))),
          keys(filled_secret(cluster_seed)) {
        config.self = identity.id();
        config.cluster = ClusterId{1, 2};
        config.key_exchange = [this](const PublicKey& peer, std::span<std::uint8_t, 32> out) {
            ++key_exchanges;
            return identity.key_exchange(peer, out);
        };
    }

    void call() {
        session.caller = true;
        handshake.call(output);
    }

    // Processes every message that is complete with these bytes.
    void receive(ByteView bytes) {
        input.insert(input.end(), bytes.begin(), bytes.end());
        ByteView rest{input};
        while (!failure && !handshake.done()) {
            const auto size = handshake.next_size(rest);
            if (!size) failure = StreamEnd{EndKind::Garbled, size.error().detail};
            if (!size || *size > rest.size()) break;
            failure = handshake.receive(rest.first(*size), output);
            rest = rest.subspan(*size);
        }
        input = Bytes(rest.begin(), rest.end());
    }

    [[nodiscard]] Bytes take_output() { return std::exchange(output, Bytes{}); }

    SodiumSigner identity;
    ClusterKeyRing keys;
    TransportConfig config{};
    HandshakeContext context{config, keys, identity, [](const NodeId&) { return false; }};
    StreamSession session{};
    Handshake handshake{context, session};
    Bytes input{};
    Bytes output{};
    Handshake::Failure failure{};
    int key_exchanges = 0;
};

// Delivers the caller's pending bytes, and then the reply to them.
inline void round_trip(Party& caller, Party& answerer) {
    answerer.receive(caller.take_output());
    caller.receive(answerer.take_output());
}

// Delivers bytes until neither side has anything to send.
inline void finish_handshake(Party& caller, Party& answerer) {
    while (!caller.output.empty() || !answerer.output.empty()) {
        round_trip(caller, answerer);
    }
}

}  // namespace shoal::host::tests
