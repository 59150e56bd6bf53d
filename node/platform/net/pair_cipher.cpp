#include "node/platform/net/pair_cipher.h"

#include "node/platform/net/octets.h"

#include <sodium.h>

#include <algorithm>
#include <array>

namespace shoal::host {
namespace {

using KeyCheck = std::array<std::uint8_t, 4>;

constexpr std::array<std::uint8_t, 4> kPairMagic{'s', 'h', 'd', 2};
constexpr std::size_t kPairHeader = 42;
constexpr std::size_t kPairNonce = crypto_aead_xchacha20poly1305_ietf_NPUBBYTES;
constexpr std::size_t kPairTag = crypto_aead_xchacha20poly1305_ietf_ABYTES;
constexpr std::size_t kPairCounters = 16;  // boot and counter
constexpr std::size_t kPairOverhead = kPairHeader + kPairNonce + kPairCounters + kPairTag;
static_assert(kPairOverhead + kDatagramPayloadMax == kDatagramBytes);

KeyCheck key_check(const TransportKey& cluster_key, const PublicKey& sender) {
    std::array<std::uint8_t, 32> hash{};
    derive(cluster_key.pair, "shoal key check 2", sender.bytes, hash);
    return OctetReader{hash}.array<4>();
}

}  // namespace

bool is_pair_datagram(ByteView bytes) {
    return OctetReader{bytes}.array<4>() == kPairMagic;
}

// Evicting a peer is harmless, because its next datagram restores the entry.
PairCipher::Peer& PairCipher::entry(const NodeId& id) {
    const bool full = !peers_.empty() && peers_.size() >= config_.limits.senders_max;
    if (full && !peers_.contains(id)) peers_.erase(peers_.begin());
    return peers_[id];
}

void PairCipher::note_identity(const PublicKey& identity) {
    entry(signer_.id_of(identity)).identity = identity;
}

std::optional<PublicKey> PairCipher::recipient_identity(const NodeId& id) const {
    const auto found = peers_.find(id);
    if (found != peers_.end() && found->second.identity) return found->second.identity;
    if (!config_.identity_of) return std::nullopt;
    const auto identity = config_.identity_of(id);
    if (!identity || signer_.id_of(*identity) != id) return std::nullopt;
    return identity;
}

const SessionKey* PairCipher::pair_key(const TransportKey& cluster_key, const NodeId& id,
                                       const PublicKey& identity) {
    Peer& peer = entry(id);
    if (peer.key) return &*peer.key;
    SessionKey shared;
    if (!config_.key_exchange || !config_.key_exchange(identity, shared.writable())) return nullptr;
    Bytes material;
    material.reserve(3 * sizeof(NodeId) + shared.view().size());
    OctetWriter{material}
        .bytes(to_bytes(config_.cluster))
        .id(std::min(config_.self, id))
        .id(std::max(config_.self, id))
        .bytes(shared.view());
    peer.identity = identity;
    peer.key = SessionKey{};
    derive(cluster_key.pair, "shoal pair key 2", material, peer.key->writable());
    wipe(material);
    return &*peer.key;
}

std::optional<Bytes> PairCipher::seal(const Datagram& datagram) {
    const auto* cluster_key = keys_.find(kClusterKeyId);
    if (cluster_key == nullptr || datagram.payload.size() > kDatagramPayloadMax) {
        return std::nullopt;
    }
    const auto recipient = recipient_identity(datagram.to);
    if (!recipient) return std::nullopt;
    const SessionKey* key = pair_key(*cluster_key, datagram.to, *recipient);
    if (key == nullptr) return std::nullopt;
    Bytes plaintext;
    plaintext.reserve(kPairCounters + datagram.payload.size());
    OctetWriter{plaintext}.u64(datagram.boot).u64(datagram.counter).bytes(datagram.payload);
    const PublicKey sender = signer_.public_key();
    Bytes out;
    out.reserve(kPairOverhead + datagram.payload.size());
    OctetWriter{out}
        .bytes(kPairMagic)
        .u8(config_.proto.min)
        .u8(config_.proto.max)
        .bytes(key_check(*cluster_key, sender))
        .bytes(sender.bytes);
    out.resize(kPairOverhead + datagram.payload.size());
    const auto rest = std::span{out}.subspan(kPairHeader);
    fill_random(rest.first(kPairNonce));
    (void)crypto_aead_xchacha20poly1305_ietf_encrypt(
        rest.subspan(kPairNonce).data(), nullptr, plaintext.data(), plaintext.size(), out.data(),
        kPairHeader, nullptr, rest.data(), key->data());
    return out;
}

std::expected<Datagram, Stranger> PairCipher::open(ByteView bytes) {
    if (bytes.size() < kPairOverhead || bytes.size() > kDatagramBytes || !is_pair_datagram(bytes)) {
        return std::unexpected{Stranger::Noise};
    }
    OctetReader header{bytes.subspan(kPairMagic.size())};
    const auto proto_min = header.u8();
    const auto proto_max = header.u8();
    const KeyCheck check = header.array<4>();
    const PublicKey sender{header.array<32>()};
    const auto* cluster_key = keys_.find(kClusterKeyId);
    if (cluster_key == nullptr ||
        sodium_memcmp(check.data(), key_check(*cluster_key, sender).data(), check.size()) != 0) {
        return std::unexpected{Stranger::WrongKey};
    }
    Datagram out{config_.self, signer_.id_of(sender)};
    if (!config_.trust.allows(out.from)) return std::unexpected{Stranger::NotMember};
    const SessionKey* key = pair_key(*cluster_key, out.from, sender);
    if (key == nullptr) return std::unexpected{Stranger::Noise};
    const auto nonce = header.bytes(kPairNonce);
    const auto ciphertext = header.rest();
    Bytes plaintext(ciphertext.size() - kPairTag);
    const int status = crypto_aead_xchacha20poly1305_ietf_decrypt(
        plaintext.data(), nullptr, nullptr, ciphertext.data(), ciphertext.size(), bytes.data(),
        kPairHeader, nonce.data(), key->data());
    if (status != 0) return std::unexpected{Stranger::Misaddressed};
    if (proto_min > proto_max || !overlap(config_.proto, {proto_min, proto_max})) {
        return std::unexpected{Stranger::OtherProto};
    }
    OctetReader reader{plaintext};
    out.boot = reader.u64();
    out.counter = reader.u64();
    out.payload.assign(reader.rest().begin(), reader.rest().end());
    return out;
}

}  // namespace shoal::host
