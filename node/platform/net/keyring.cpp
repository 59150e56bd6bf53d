#include "node/platform/net/keyring.h"

#include "node/base/check.h"

#include <sodium.h>

namespace shoal::host {
namespace {

Secret derive_root(const Secret& key, std::string_view label) {
    Secret out{32};
    derive(key, label, {}, out.writable().first<32>());
    return out;
}

}  // namespace

void derive(const Secret& key, std::string_view label, ByteView context,
            std::span<std::uint8_t, 32> out) {
    crypto_generichash_state state;
    const auto bytes = to_bytes(label);
    // The label's length keeps ("ab", "c") apart from ("a", "bc").
    const auto length = static_cast<std::uint8_t>(label.size());
    SHOAL_CHECK(crypto_generichash_init(&state, key.data(), key.size(), out.size()) == 0);
    (void)crypto_generichash_update(&state, &length, 1);
    (void)crypto_generichash_update(&state, bytes.data(), bytes.size());
    (void)crypto_generichash_update(&state, context.data(), context.size());
    (void)crypto_generichash_final(&state, out.data(), out.size());
    sodium_memzero(&state, sizeof state);
}

TransportKey::TransportKey(const Secret& secret)
    : datagram(derive_root(secret, "shoal datagram 1")),
      hello(derive_root(secret, "shoal hello 1")),
      psk(derive_root(secret, "shoal psk 2")),
      pair(derive_root(secret, "shoal pair 2")) {}

SessionKey::~SessionKey() {
    sodium_memzero(bytes_.data(), bytes_.size());
}

}  // namespace shoal::host
