#include "node/platform/net/noise.h"

#include "node/base/ascii.h"
#include "tests/host/net/noise_vector.h"

#include <gtest/gtest.h>
#include <sodium.h>

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

namespace shoal::host::tests {
namespace {

Bytes vector_bytes(std::string_view hex) {
    Bytes out(hex.size() / 2);
    const int status =
        sodium_hex2bin(out.data(), out.size(), hex.data(), hex.size(), nullptr, nullptr, nullptr);
    EXPECT_EQ(status, 0);
    return out;
}

NoiseHandshake vector_side(std::string_view ephemeral_hex,
                           std::string_view prologue = cacophony::kPrologue,
                           std::string_view psk = cacophony::kPsk) {
    const Bytes bytes = vector_bytes(ephemeral_hex);
    SessionKey ephemeral;
    std::copy(bytes.begin(), bytes.end(), ephemeral.writable().begin());
    const Bytes key = vector_bytes(psk);
    return {vector_bytes(prologue), Secret{ByteView{key}}, ephemeral};
}

void expect_handshake_message(NoiseHandshake& sender, NoiseHandshake& receiver,
                              const cacophony::Message& expected) {
    const auto written = sender.write(vector_bytes(expected.payload));
    ASSERT_TRUE(written);
    EXPECT_EQ(hex_encode(*written), expected.ciphertext);
    const auto payload = receiver.read(vector_bytes(expected.ciphertext));
    ASSERT_TRUE(payload);
    EXPECT_EQ(hex_encode(*payload), expected.payload);
}

// Frames have a format of their own, so the test encrypts as Noise does to check the keys.
std::string transport_message(const SessionKey& key, std::size_t counter, const Bytes& payload) {
    std::array<std::uint8_t, crypto_aead_chacha20poly1305_ietf_NPUBBYTES> nonce{};
    nonce[4] = static_cast<std::uint8_t>(counter);
    Bytes out(payload.size() + crypto_aead_chacha20poly1305_ietf_ABYTES);
    (void)crypto_aead_chacha20poly1305_ietf_encrypt(out.data(), nullptr, payload.data(),
                                                    payload.size(), nullptr, 0, nullptr,
                                                    nonce.data(), key.data());
    return hex_encode(out);
}

void expect_published_keys(const NoiseKeys& keys) {
    EXPECT_EQ(hex_encode(keys.handshake_hash), cacophony::kHandshakeHash);
    for (std::size_t i = 2; i < cacophony::kMessages.size(); ++i) {
        const auto& message = cacophony::kMessages.at(i);
        const SessionKey& key = i % 2 == 0 ? keys.from_initiator : keys.from_responder;
        EXPECT_EQ(transport_message(key, i / 2 - 1, vector_bytes(message.payload)),
                  message.ciphertext);
    }
}

TEST(NoiseProtocol, MatchesThePublishedVector) {
    auto initiator = vector_side(cacophony::kInitiatorEphemeral);
    auto responder = vector_side(cacophony::kResponderEphemeral);
    ASSERT_NO_FATAL_FAILURE(
        expect_handshake_message(initiator, responder, cacophony::kMessages[0]));
    ASSERT_NO_FATAL_FAILURE(
        expect_handshake_message(responder, initiator, cacophony::kMessages[1]));
    expect_published_keys(initiator.split());
    expect_published_keys(responder.split());
}

TEST(NoiseProtocol, RequiresTheSamePrologueAndPreSharedKey) {
    const Bytes message = vector_bytes(cacophony::kMessages[0].ciphertext);
    EXPECT_FALSE(vector_side(cacophony::kResponderEphemeral, "00").read(message));
    EXPECT_FALSE(
        vector_side(cacophony::kResponderEphemeral, cacophony::kPrologue, cacophony::kHandshakeHash)
            .read(message));
}

TEST(NoiseProtocol, RefusesATruncatedMessage) {
    const auto responder = vector_side(cacophony::kResponderEphemeral);
    const Bytes message = vector_bytes(cacophony::kMessages[0].ciphertext);
    for (std::size_t size = 0; size < message.size(); ++size) {
        auto copy = responder;
        EXPECT_FALSE(copy.read(ByteView{message}.first(size))) << size;
    }
}

TEST(NoiseProtocol, RefusesAnEphemeralKeyOfLowOrder) {
    auto initiator = vector_side(cacophony::kInitiatorEphemeral);
    ASSERT_TRUE(initiator.write({}));
    const auto payload = initiator.read(Bytes(kNoiseMessageBytes, 0));
    ASSERT_FALSE(payload);
    EXPECT_EQ(payload.error().detail, "a key exchange with an invalid public key");
}

}  // namespace
}  // namespace shoal::host::tests
