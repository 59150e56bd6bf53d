// The pre-shared keys of a transport.
//
// A greeting names its key by an ID. ID 0 is the cluster key. Any other ID is a join token, which
// is valid only for connections that lead to TransportEvents::on_token_stream.
#pragma once

#include "node/base/id.h"
#include "node/platform/sys/secret.h"

#include <array>
#include <cstdint>
#include <span>
#include <string_view>

namespace shoal::host {

inline constexpr std::uint32_t kClusterKeyId = 0;

// A key for one connection or one peer, which is wiped when it is destroyed. It is not a Secret,
// whose guard pages would cost more than the rest of a connection.
class SessionKey {
public:
    SessionKey() = default;
    ~SessionKey();
    SessionKey(const SessionKey&) = default;
    SessionKey& operator=(const SessionKey&) = default;

    [[nodiscard]] const std::uint8_t* data() const { return bytes_.data(); }

    [[nodiscard]] ByteView view() const { return bytes_; }

    [[nodiscard]] std::span<std::uint8_t, 32> writable() { return bytes_; }

private:
    std::array<std::uint8_t, 32> bytes_{};
};

// The keys made from one secret, one per use, so that no two uses ever share one.
struct TransportKey {
    explicit TransportKey(const Secret& secret);

    Secret datagram;  // XChaCha20-Poly1305
    Secret hello;     // keyed BLAKE2b
    Secret psk;       // the pre-shared key of Noise
    Secret pair;      // root of the pair keys
};

// BLAKE2b-256 keyed by `key` over the label and the context.
void derive(const Secret& key, std::string_view label, ByteView context,
            std::span<std::uint8_t, 32> out);

class KeyRing {
public:
    struct Named {
        std::uint32_t id = 0;
        const TransportKey* key = nullptr;
    };

    virtual ~KeyRing() = default;

    // Never null. `peer` zero: a seed whose id is not known.
    [[nodiscard]] virtual Named key_for(const NodeId& peer) const = 0;
    // Null: no such key.
    [[nodiscard]] virtual const TransportKey* find(std::uint32_t id) const = 0;
};

class ClusterKeyRing final : public KeyRing {
public:
    explicit ClusterKeyRing(const Secret& cluster_key) : key_(cluster_key) {}

    [[nodiscard]] Named key_for(const NodeId& /*peer*/) const override {
        return {kClusterKeyId, &key_};
    }

    [[nodiscard]] const TransportKey* find(std::uint32_t id) const override {
        return id == kClusterKeyId ? &key_ : nullptr;
    }

private:
    TransportKey key_;
};

}  // namespace shoal::host
