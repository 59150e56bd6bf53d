#include "node/platform/net/datagram.h"

#include "node/base/check.h"
#include "node/platform/net/octets.h"

#include <sodium.h>

#include <array>

namespace shoal::host {
namespace {

constexpr std::array<std::uint8_t, 4> kDatagramMagic{'s', 'h', 'd', 1};
constexpr std::size_t kHead = 10;
constexpr std::size_t kDatagramNonce = crypto_aead_xchacha20poly1305_ietf_NPUBBYTES;
constexpr std::size_t kDatagramTag = crypto_aead_xchacha20poly1305_ietf_ABYTES;
constexpr std::size_t kInside = 48;  // to, from, boot, counter
constexpr std::size_t kOverhead = kHead + kDatagramNonce + kInside + kDatagramTag;
static_assert(kOverhead + kDatagramPayloadMax == kDatagramBytes);

}  // namespace

Result<Bytes> seal_datagram(const Datagram& datagram, ProtoRange own, const KeyRing& keys) {
    if (datagram.payload.size() > kDatagramPayloadMax) {
        return fail(Errc::TooLarge,
                    "a datagram payload of " + std::to_string(datagram.payload.size()) + " bytes");
    }
    const auto [id, key] = keys.key_for(datagram.to);
    SHOAL_CHECK(key != nullptr);
    Bytes inside;
    inside.reserve(kInside + datagram.payload.size());
    OctetWriter{inside}
        .id(datagram.to)
        .id(datagram.from)
        .u64(datagram.boot)
        .u64(datagram.counter)
        .bytes(datagram.payload);
    Bytes out;
    out.reserve(kOverhead + datagram.payload.size());
    OctetWriter{out}.bytes(kDatagramMagic).u8(own.min).u8(own.max).u32(id);
    out.resize(kHead + kDatagramNonce + inside.size() + kDatagramTag);
    const std::span whole{out};
    fill_random(whole.subspan(kHead, kDatagramNonce));
    (void)crypto_aead_xchacha20poly1305_ietf_encrypt(
        whole.subspan(kHead + kDatagramNonce).data(), nullptr, inside.data(), inside.size(),
        whole.data(), kHead, nullptr, whole.subspan(kHead).data(), key->datagram.data());
    return out;
}

std::expected<Datagram, Stranger> open_datagram(ByteView bytes, ProtoRange own,
                                                const KeyRing& keys) {
    if (bytes.size() < kOverhead || bytes.size() > kDatagramBytes) {
        return std::unexpected{Stranger::Noise};
    }
    OctetReader head{bytes};
    if (head.array<4>() != kDatagramMagic) return std::unexpected{Stranger::Noise};
    const auto proto_min = head.u8();
    const auto proto_max = head.u8();
    const auto* key = head.u32() == kClusterKeyId ? keys.find(kClusterKeyId) : nullptr;
    if (key == nullptr) return std::unexpected{Stranger::WrongKey};
    const auto nonce = bytes.subspan(kHead, kDatagramNonce);
    const auto sealed = bytes.subspan(kHead + kDatagramNonce);
    Bytes inside(sealed.size() - kDatagramTag);
    const bool opened = crypto_aead_xchacha20poly1305_ietf_decrypt(
                            inside.data(), nullptr, nullptr, sealed.data(), sealed.size(),
                            bytes.data(), kHead, nonce.data(), key->datagram.data()) == 0;
    if (!opened) return std::unexpected{Stranger::WrongKey};
    if (proto_min > proto_max || !overlap(own, {proto_min, proto_max})) {
        return std::unexpected{Stranger::OtherProto};
    }
    OctetReader reader{inside};
    Datagram out{};
    out.to = reader.id();
    out.from = reader.id();
    out.boot = reader.u64();
    out.counter = reader.u64();
    out.payload.assign(reader.rest().begin(), reader.rest().end());
    return out;
}

}  // namespace shoal::host
