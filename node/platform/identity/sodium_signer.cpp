#include "node/platform/identity/sodium_signer.h"

#include "node/base/check.h"

#include <sodium.h>

#include <array>

namespace shoal::host {

Result<SodiumSigner> SodiumSigner::from_seed(const Secret& seed) {
    if (seed.size() != kSeedBytes) {
        return fail(Errc::Malformed, "an identity key of " + std::to_string(seed.size()) +
                                         " bytes instead of " + std::to_string(kSeedBytes));
    }
    PublicKey public_key{};
    Secret secret_key{std::size_t{crypto_sign_SECRETKEYBYTES}};
    const int made = crypto_sign_seed_keypair(public_key.bytes.data(), secret_key.writable().data(),
                                              seed.data());
    SHOAL_CHECK(made == 0);
    return SodiumSigner{public_key, std::move(secret_key)};
}

Signature SodiumSigner::sign(ByteView message) const {
    Signature out{};
    const int made = crypto_sign_detached(out.bytes.data(), nullptr, message.data(), message.size(),
                                          secret_key_.data());
    SHOAL_CHECK(made == 0);
    return out;
}

bool SodiumSigner::verify(const PublicKey& key, ByteView message,
                          const Signature& signature) const {
    return crypto_sign_verify_detached(signature.bytes.data(), message.data(), message.size(),
                                       key.bytes.data()) == 0;
}

Digest SodiumSigner::digest(ByteView message) const {
    Digest out{};
    (void)crypto_generichash(out.bytes.data(), out.bytes.size(), message.data(), message.size(),
                             nullptr, 0);
    return out;
}

Secret SodiumSigner::open_sealed_box(ByteView box) const {
    if (box.size() <= crypto_box_SEALBYTES) return {};
    std::array<std::uint8_t, crypto_box_PUBLICKEYBYTES> box_public{};
    Secret box_secret{std::size_t{crypto_box_SECRETKEYBYTES}};
    Secret out{box.size() - crypto_box_SEALBYTES};
    const bool opened =
        crypto_sign_ed25519_pk_to_curve25519(box_public.data(), public_key_.bytes.data()) == 0 &&
        crypto_sign_ed25519_sk_to_curve25519(box_secret.writable().data(), secret_key_.data()) ==
            0 &&
        crypto_box_seal_open(out.writable().data(), box.data(), box.size(), box_public.data(),
                             box_secret.data()) == 0;
    if (!opened) return {};
    return out;
}

TunnelKeys SodiumSigner::tunnel_keys() const {
    using Key = std::array<std::uint8_t, crypto_scalarmult_BYTES>;
    const auto in_base64 = [](const Key& key) {
        std::array<char, 64> text{};
        return std::string{sodium_bin2base64(text.data(), text.size(), key.data(), key.size(),
                                             sodium_base64_VARIANT_ORIGINAL)};
    };
    Key secret{};
    Key told{};
    (void)crypto_kdf_derive_from_key(secret.data(), secret.size(), 1, "shoal-wg",
                                     secret_key_.data());
    const int made = crypto_scalarmult_base(told.data(), secret.data());
    SHOAL_CHECK(made == 0);
    return {in_base64(secret), in_base64(told)};
}

bool SodiumSigner::key_exchange(const PublicKey& peer, std::span<std::uint8_t, 32> out) const {
    std::array<std::uint8_t, crypto_scalarmult_BYTES> theirs{};
    if (crypto_sign_ed25519_pk_to_curve25519(theirs.data(), peer.bytes.data()) != 0) return false;
    std::array<std::uint8_t, crypto_scalarmult_SCALARBYTES> own{};
    (void)crypto_sign_ed25519_sk_to_curve25519(own.data(), secret_key_.data());
    const int status = crypto_scalarmult(out.data(), own.data(), theirs.data());
    sodium_memzero(own.data(), own.size());
    return status == 0;
}

NodeId SodiumSigner::id_of(const PublicKey& key) const {
    std::array<std::uint8_t, 16> out{};
    (void)crypto_generichash(out.data(), out.size(), key.bytes.data(), key.bytes.size(), nullptr,
                             0);
    return id_from_bytes<NodeTag>(out);
}

}  // namespace shoal::host
