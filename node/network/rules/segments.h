// IPv4 packets with an empty TCP segment, which the node sends without having a connection. Pure.
#pragma once

#include "node/base/bytes.h"
#include "node/network/rules/services.h"

#include <cstdint>
#include <optional>

namespace shoal::network {

inline constexpr std::size_t kSegmentBytes = 40;

enum class SegmentFlag : std::uint8_t { Syn = 0x02, Ack = 0x10 };

[[nodiscard]] Bytes segment(const Target& from, const Target& to, SegmentFlag flag,
                            std::uint32_t sequence = 0);

// The sequence number of the SYN that the packet accepts or resets, if it is such a packet.
[[nodiscard]] std::optional<std::uint32_t> answered_sequence(ByteView packet);

}  // namespace shoal::network
