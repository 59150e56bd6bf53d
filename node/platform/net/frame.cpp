#include "node/platform/net/frame.h"

#include "node/base/check.h"
#include "node/platform/net/aead.h"
#include "node/platform/net/octets.h"

#include <sodium.h>

#include <algorithm>

namespace shoal::host {
namespace {

constexpr std::size_t kNonce = Aead::kNonceBytes;
constexpr std::size_t kTag = Aead::kTagBytes;
static_assert(kFrameOverhead == kNonce + 1 + kTag);

}  // namespace

FrameSeal::FrameSeal(const SessionKey& key, const SessionId& session, Direction direction)
    : key_(key), session_(session), direction_(direction) {}

std::array<std::uint8_t, 45> FrameSeal::associated(std::size_t length) const {
    std::array<std::uint8_t, 45> out{};
    Bytes bytes;
    bytes.reserve(out.size());
    OctetWriter{bytes}
        .bytes(session_)
        .u8(static_cast<std::uint8_t>(direction_))
        .u64(counter_)
        .u32(static_cast<std::uint32_t>(length));
    std::copy(bytes.begin(), bytes.end(), out.begin());
    return out;
}

void FrameSeal::seal(FrameType type, ByteView payload, Bytes& out) {
    const auto length = payload.size() + kFrameOverhead;
    SHOAL_CHECK(payload.size() <= kStreamPayloadMax);
    std::array<std::uint8_t, kNonce> nonce{};
    fill_random(nonce);
    std::array<std::uint8_t, kTag> tag{};
    const auto extra = associated(length);
    if (out.empty()) out.reserve(kFrameHead + length);
    OctetWriter writer{out};
    writer.u32(static_cast<std::uint32_t>(length)).bytes(nonce);
    writer.u8(static_cast<std::uint8_t>(type)).bytes(payload);
    Aead{key_.writable(), nonce, extra}.seal(std::span{out}.last(1 + payload.size()), tag);
    writer.bytes(tag);
    ++counter_;
}

Result<Frame> FrameSeal::open(ByteView rest) {
    if (rest.size() < kFrameOverhead) return fail(Errc::Malformed, "a truncated frame");
    const auto extra = associated(rest.size());
    Bytes inside(rest.begin() + kNonce, rest.end() - kTag);
    if (!Aead{key_.writable(), rest.first<kNonce>(), extra}.open(inside, rest.last<kTag>())) {
        return fail(Errc::Denied, "a frame that was modified, replayed, reordered or dropped");
    }
    ++counter_;
    if (inside[0] > static_cast<std::uint8_t>(FrameType::Record)) {
        return fail(Errc::Malformed, "a frame of unknown type " + std::to_string(inside[0]));
    }
    Frame out{static_cast<FrameType>(inside[0]), {}};
    inside.erase(inside.begin());
    out.payload = std::move(inside);
    return out;
}

Result<std::size_t> frame_length(const std::array<std::uint8_t, kFrameHead>& head,
                                 std::size_t max) {
    const std::size_t length = OctetReader{head}.u32();
    if (length < kFrameOverhead)
        return fail(Errc::Malformed, "a frame shorter than its authentication tag");
    if (length > max) {
        return fail(Errc::TooLarge, "a frame of " + std::to_string(length) +
                                        " bytes, over the limit of " + std::to_string(max));
    }
    return length;
}

Result<std::size_t> frame_size(ByteView received, std::size_t max) {
    if (received.size() < kFrameHead) return kFrameHead;
    const auto length = frame_length(OctetReader{received}.array<kFrameHead>(), max);
    if (!length) return fail(length.error());
    return kFrameHead + *length;
}

}  // namespace shoal::host
