#include "node/platform/net/noise.h"

#include "node/base/check.h"

#include <sodium.h>

#include <algorithm>
#include <string_view>

namespace shoal::host {
namespace {

// The name is longer than a hash, so the specification starts from its hash.
constexpr std::string_view kNoiseName = "Noise_NNpsk0_25519_ChaChaPoly_SHA256";
constexpr std::size_t kNoiseKeyBytes = crypto_scalarmult_BYTES;
constexpr std::size_t kNoiseTagBytes = crypto_aead_chacha20poly1305_ietf_ABYTES;
static_assert(kNoiseMessageBytes == kNoiseKeyBytes + kNoiseTagBytes);
// In this pattern every payload is the first and only one under its key.
constexpr std::array<std::uint8_t, crypto_aead_chacha20poly1305_ietf_NPUBBYTES> kNoiseNonce{};

SessionKey noise_hmac(const SessionKey& key, ByteView first, ByteView second) {
    SessionKey out;
    crypto_auth_hmacsha256_state state;
    (void)crypto_auth_hmacsha256_init(&state, key.data(), key.view().size());
    (void)crypto_auth_hmacsha256_update(&state, first.data(), first.size());
    (void)crypto_auth_hmacsha256_update(&state, second.data(), second.size());
    (void)crypto_auth_hmacsha256_final(&state, out.writable().data());
    sodium_memzero(&state, sizeof state);
    return out;
}

template <std::size_t Count>
std::array<SessionKey, Count> noise_hkdf(const SessionKey& chaining_key, ByteView material) {
    const SessionKey extracted = noise_hmac(chaining_key, material, {});
    std::array<SessionKey, Count> out{};
    ByteView previous;
    std::array<std::uint8_t, 1> number{};
    for (SessionKey& key : out) {
        ++number[0];
        key = noise_hmac(extracted, previous, number);
        previous = key.view();
    }
    return out;
}

}  // namespace

NoiseHandshake::NoiseHandshake(ByteView prologue, const Secret& psk, const SessionKey& ephemeral)
    : ephemeral_(ephemeral) {
    SHOAL_CHECK(psk.size() == kNoiseKeyBytes);
    const Bytes name = to_bytes(kNoiseName);
    (void)crypto_hash_sha256(hash_.data(), name.data(), name.size());
    std::copy(hash_.begin(), hash_.end(), chaining_key_.writable().begin());
    mix_hash(prologue);
    // The token "psk". Its cipher key is not needed, because the token "e" replaces it.
    const auto derived = noise_hkdf<2>(chaining_key_, psk.view());
    chaining_key_ = derived[0];
    mix_hash(derived[1].view());
}

void NoiseHandshake::mix_hash(ByteView data) {
    crypto_hash_sha256_state state;
    (void)crypto_hash_sha256_init(&state);
    (void)crypto_hash_sha256_update(&state, hash_.data(), hash_.size());
    (void)crypto_hash_sha256_update(&state, data.data(), data.size());
    (void)crypto_hash_sha256_final(&state, hash_.data());
}

void NoiseHandshake::mix_key(ByteView material) {
    const auto derived = noise_hkdf<2>(chaining_key_, material);
    chaining_key_ = derived[0];
    cipher_key_ = derived[1];
}

// The token "e", and in the second message also the token "ee".
Result<void> NoiseHandshake::mix_ephemeral(ByteView public_key) {
    SHOAL_CHECK(messages_ < 2);
    mix_hash(public_key);
    mix_key(public_key);
    if (messages_ == 0) return {};
    SessionKey shared;
    const int status =
        crypto_scalarmult(shared.writable().data(), ephemeral_.data(), remote_ephemeral_.data());
    if (status != 0) return fail(Errc::Denied, "a key exchange with an invalid public key");
    mix_key(shared.view());
    return {};
}

Result<Bytes> NoiseHandshake::write(ByteView payload) {
    Bytes out(kNoiseMessageBytes + payload.size());
    const int status = crypto_scalarmult_base(out.data(), ephemeral_.data());
    SHOAL_CHECK(status == 0);
    const auto mixed = mix_ephemeral(ByteView{out}.first(kNoiseKeyBytes));
    if (!mixed) return fail(mixed.error());
    const auto ciphertext = std::span{out}.subspan(kNoiseKeyBytes);
    (void)crypto_aead_chacha20poly1305_ietf_encrypt(
        ciphertext.data(), nullptr, payload.data(), payload.size(), hash_.data(), hash_.size(),
        nullptr, kNoiseNonce.data(), cipher_key_.data());
    mix_hash(ciphertext);
    ++messages_;
    return out;
}

Result<Bytes> NoiseHandshake::read(ByteView message) {
    if (message.size() < kNoiseMessageBytes) {
        return fail(Errc::Malformed, "a truncated key exchange");
    }
    std::copy_n(message.begin(), kNoiseKeyBytes, remote_ephemeral_.begin());
    const auto mixed = mix_ephemeral(remote_ephemeral_);
    if (!mixed) return fail(mixed.error());
    const auto ciphertext = message.subspan(kNoiseKeyBytes);
    Bytes payload(ciphertext.size() - kNoiseTagBytes);
    const int status = crypto_aead_chacha20poly1305_ietf_decrypt(
        payload.data(), nullptr, nullptr, ciphertext.data(), ciphertext.size(), hash_.data(),
        hash_.size(), kNoiseNonce.data(), cipher_key_.data());
    if (status != 0) return fail(Errc::Denied, "a key exchange that was modified or replayed");
    mix_hash(ciphertext);
    ++messages_;
    return payload;
}

NoiseKeys NoiseHandshake::split() const {
    SHOAL_CHECK(messages_ == 2);
    const auto derived = noise_hkdf<2>(chaining_key_, {});
    return {derived[0], derived[1], hash_};
}

}  // namespace shoal::host
