#include "node/platform/identity/limited_secret.h"

#include "node/base/check.h"
#include "node/platform/sys/secret.h"

#include <sodium.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

namespace shoal::host {
namespace {

constexpr std::size_t kValueKeyBytes = crypto_aead_xchacha20poly1305_ietf_KEYBYTES;
constexpr std::size_t kValueTagBytes = crypto_aead_xchacha20poly1305_ietf_ABYTES;
// Each key encrypts exactly one value, so the nonce can be constant.
constexpr std::array<std::uint8_t, crypto_aead_xchacha20poly1305_ietf_NPUBBYTES> kValueNonce{};

// Binds the ciphertext to its name and project, neither of which can contain a newline.
Bytes secret_associated_data(const std::string& name, const placement::SecretRecord& record) {
    return to_bytes("shoal-secret\n" + name + "\n" + record.project);
}

}  // namespace

Result<void> encrypt_secret(const std::string& name, const std::map<NodeId, PublicKey>& nodes,
                            placement::SecretRecord& record) {
    const auto key = Secret::random(kValueKeyBytes);
    std::vector<placement::SecretKeyBox> boxes;
    for (const auto& [node, identity] : nodes) {
        std::array<std::uint8_t, crypto_box_PUBLICKEYBYTES> recipient{};
        Bytes box(key.size() + crypto_box_SEALBYTES);
        if (crypto_sign_ed25519_pk_to_curve25519(recipient.data(), identity.bytes.data()) != 0 ||
            crypto_box_seal(box.data(), key.data(), key.size(), recipient.data()) != 0) {
            return fail(Errc::Conflict, "node " + to_short(node) + " has an invalid public key");
        }
        boxes.push_back({node, Blob{std::move(box)}});
    }
    const auto associated = secret_associated_data(name, record);
    const auto value = record.value.view();
    Bytes encrypted(value.size() + kValueTagBytes);
    const int made = crypto_aead_xchacha20poly1305_ietf_encrypt(
        encrypted.data(), nullptr, value.data(), value.size(), associated.data(), associated.size(),
        nullptr, kValueNonce.data(), key.data());
    SHOAL_CHECK(made == 0);
    record.value = Blob{std::move(encrypted)};
    record.boxes = std::move(boxes);
    return {};
}

std::optional<Blob> decrypt_secret(const SodiumSigner& signer, const std::string& name,
                                   const placement::SecretRecord& record) {
    const NodeId self = signer.id();
    const auto box = std::find_if(record.boxes.begin(), record.boxes.end(),
                                  [&](const auto& one) { return one.node == self; });
    const auto encrypted = record.value.view();
    if (box == record.boxes.end() || encrypted.size() <= kValueTagBytes) return std::nullopt;
    const auto key = signer.open_sealed_box(box->key.view());
    if (key.size() != kValueKeyBytes) return std::nullopt;
    const auto associated = secret_associated_data(name, record);
    Bytes value(encrypted.size() - kValueTagBytes);
    const int opened = crypto_aead_xchacha20poly1305_ietf_decrypt(
        value.data(), nullptr, nullptr, encrypted.data(), encrypted.size(), associated.data(),
        associated.size(), kValueNonce.data(), key.data());
    if (opened != 0) return std::nullopt;
    return Blob{std::move(value)};
}

}  // namespace shoal::host
