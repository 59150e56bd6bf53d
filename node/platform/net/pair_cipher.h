// The datagrams of protocol 2, which are encrypted with a key that only two nodes can compute.
//
//     0   4  "shd" 2       4  proto_min   5  proto_max   6  4  key check
//     10 32  public key of the sender     42 24  nonce
//     66  sealed { boot 8, counter 8, payload }, tag 16
//
// The first 42 bytes are authenticated with the rest. The pair key is a hash of the cluster's ID,
// both node IDs and the X25519 secret of the two identity keys, keyed by the cluster key. It is
// computed once per peer. Because a datagram carries the sender's public key, a node that has just
// restarted can decrypt it. The key check is a hash of that public key, keyed by the cluster key,
// so that a stranger cannot make a node compute pair keys.
#pragma once

#include "node/base/signer.h"
#include "node/platform/net/datagram.h"

#include <cstdint>
#include <map>
#include <optional>

namespace shoal::host {

[[nodiscard]] bool is_pair_datagram(ByteView bytes);

class PairCipher {
public:
    // The arguments must outlive the cipher.
    PairCipher(const TransportConfig& config, const KeyRing& keys, const Signer& signer)
        : config_(config), keys_(keys), signer_(signer) {}

    void note_identity(const PublicKey& identity);

    // Returns nothing if the payload is too large, or if the recipient's public key is unknown.
    [[nodiscard]] std::optional<Bytes> seal(const Datagram& datagram);

    [[nodiscard]] std::expected<Datagram, Stranger> open(ByteView bytes);

private:
    struct Peer {
        std::optional<PublicKey> identity{};
        std::optional<SessionKey> key{};
    };

    [[nodiscard]] Peer& entry(const NodeId& id);
    [[nodiscard]] std::optional<PublicKey> recipient_identity(const NodeId& id) const;
    // Null if `identity` is not a valid public key.
    [[nodiscard]] const SessionKey* pair_key(const TransportKey& cluster_key, const NodeId& id,
                                             const PublicKey& identity);

    const TransportConfig& config_;
    const KeyRing& keys_;
    const Signer& signer_;
    std::map<NodeId, Peer> peers_;
};

}  // namespace shoal::host
