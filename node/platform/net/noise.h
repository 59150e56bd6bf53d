// The handshake Noise_NNpsk0_25519_ChaChaPoly_SHA256 (The Noise Protocol Framework, revision 34),
// built from the primitives of libsodium.
//
//     -> psk, e
//     <- e, ee
//
// Only holders of the pre-shared key can complete it. The resulting keys also depend on two
// ephemeral keys, so a recording stays secret if the pre-shared key is stolen later. The handshake
// does not identify the peer: the Intro does that, by signing the handshake hash.
#pragma once

#include "node/base/result.h"
#include "node/platform/net/keyring.h"

#include <array>
#include <cstddef>
#include <cstdint>

namespace shoal::host {

// The size of a message without a payload: an ephemeral public key and an authentication tag.
inline constexpr std::size_t kNoiseMessageBytes = 32 + 16;

struct NoiseKeys {
    SessionKey from_initiator{};
    SessionKey from_responder{};
    std::array<std::uint8_t, 32> handshake_hash{};
};

// The initiator calls write() and then read(), the responder read() and then write(). After an
// error, the handshake must be discarded.
class NoiseHandshake {
public:
    // `ephemeral` is a random X25519 private key that is used for nothing else.
    NoiseHandshake(ByteView prologue, const Secret& psk, const SessionKey& ephemeral);

    [[nodiscard]] Result<Bytes> write(ByteView payload);
    // Returns the payload.
    [[nodiscard]] Result<Bytes> read(ByteView message);

    // Requires that both messages have succeeded.
    [[nodiscard]] NoiseKeys split() const;

private:
    void mix_hash(ByteView data);
    void mix_key(ByteView material);
    [[nodiscard]] Result<void> mix_ephemeral(ByteView public_key);

    SessionKey ephemeral_;
    std::array<std::uint8_t, 32> remote_ephemeral_{};
    SessionKey chaining_key_;
    SessionKey cipher_key_;
    std::array<std::uint8_t, 32> hash_{};
    int messages_ = 0;  // how many have succeeded
};

}  // namespace shoal::host
