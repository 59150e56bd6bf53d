// The published test vector for Noise_NNpsk0_25519_ChaChaPoly_SHA256, in hexadecimal.
//
// It comes unchanged from vectors/cacophony.txt of Cacophony, a Haskell implementation of Noise
// (https://github.com/haskell-cryptography/cacophony, commit 8ee9d41e). Its authors released it
// into the public domain under the Unlicense.
#pragma once

#include <array>
#include <string_view>

namespace shoal::host::tests::cacophony {

struct Message {
    std::string_view payload;
    std::string_view ciphertext;
};

inline constexpr std::string_view kPrologue = "4a6f686e2047616c74";
inline constexpr std::string_view kPsk =
    "54686973206973206d7920417573747269616e20706572737065637469766521";
inline constexpr std::string_view kInitiatorEphemeral =
    "893e28b9dc6ca8d611ab664754b8ceb7bac5117349a4439a6b0569da977c464a";
inline constexpr std::string_view kResponderEphemeral =
    "bbdb4cdbd309f1a1f2e1456967fe288cadd6f712d65dc7b7793d5e63da6b375b";
inline constexpr std::string_view kHandshakeHash =
    "f4d03dc34495c95729ea6de9e1b59004b59733102488b3e24bc441e0be208eaf";

// The initiator and the responder take turns. The first two messages are the handshake.
inline constexpr std::array<Message, 6> kMessages{{
    {"4c756477696720766f6e204d69736573",
     "ca35def5ae56cec33dc2036731ab14896bc4c75dbb07a61f879f8e3afa4c7944"
     "79b962b8aff8485742ac32f905ba45369e2465fb59e138a93d67a0d1266b6a54"},
    {"4d757272617920526f746862617264",
     "95ebc60d2b1fa672c1f46a8aa265ef51bfe38e7ccb39ec5be34069f144808843"
     "d6062704d5a9c422a8e834423f8c1feada7e8d0d910a1a2cd030fb584221e3"},
    {"462e20412e20486179656b", "e632c3763d7669067383433197a3baddf146e9e70ad4b4e9e59e0f"},
    {"4361726c204d656e676572", "64c6bee32ea91c8474bb4c21d7a700109ad45af77b29764ba5eb1e"},
    {"4a65616e2d426170746973746520536179",
     "e2fa0bed0603b62d3ccac2ecabbf3fe33f3e86514909b323361626266cb2471c"
     "c8"},
    {"457567656e2042f6686d20766f6e2042617765726b",
     "0c01dc9cec1fe4ddd692e8dd32188aa351088dc91183639a53b57aa4692b5ebd"
     "ef8b8ca111"},
}};

}  // namespace shoal::host::tests::cacophony
