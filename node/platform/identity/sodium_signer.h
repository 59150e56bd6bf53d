// The daemon's Signer: Ed25519 and BLAKE2b of libsodium, under the node's own key.
#pragma once

#include "node/base/result.h"
#include "node/base/signer.h"
#include "node/platform/sys/secret.h"

#include <cstdint>
#include <span>
#include <string>

namespace shoal::host {

// In base64, as WireGuard takes them.
struct TunnelKeys {
    std::string secret{};
    std::string told{};  // the public one
};

class SodiumSigner final : public Signer {
public:
    // The 32 bytes an Ed25519 key pair is made from; what identity.key holds.
    static constexpr std::size_t kSeedBytes = 32;

    static Result<SodiumSigner> from_seed(const Secret& seed);

    [[nodiscard]] PublicKey public_key() const override { return public_key_; }

    [[nodiscard]] Signature sign(ByteView message) const override;
    [[nodiscard]] bool verify(const PublicKey& key, ByteView message,
                              const Signature& signature) const override;
    [[nodiscard]] Digest digest(ByteView message) const override;  // BLAKE2b-256
    [[nodiscard]] NodeId id_of(const PublicKey& key) const override;

    [[nodiscard]] NodeId id() const { return id_of(public_key_); }

    // Opens what crypto_box_seal() has encrypted for this node's key. Empty if that fails.
    [[nodiscard]] Secret open_sealed_box(ByteView box) const;

    // Derived from the node's key, which cannot be found from them.
    [[nodiscard]] TunnelKeys tunnel_keys() const;

    // The X25519 secret of this key and the peer's, both converted from Ed25519. The result must
    // be hashed before use. False: the peer's key is invalid.
    [[nodiscard]] bool key_exchange(const PublicKey& peer, std::span<std::uint8_t, 32> out) const;

private:
    SodiumSigner(PublicKey public_key, Secret secret_key)
        : public_key_(public_key), secret_key_(std::move(secret_key)) {}

    PublicKey public_key_;
    Secret secret_key_;
};

}  // namespace shoal::host
