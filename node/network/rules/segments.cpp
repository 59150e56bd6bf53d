#include "node/network/rules/segments.h"

#include <array>

namespace shoal::network {
namespace {

constexpr std::uint8_t kPlainIpv4 = 0x45;  // the version, and the length of a head without options
constexpr auto kTcpNumber = static_cast<std::uint32_t>(Protocol::Tcp);

// The sum of the halves of all words, as IP and TCP use it.
template <std::size_t Size>
std::uint32_t internet_checksum(const std::array<std::uint32_t, Size>& words) {
    std::uint32_t sum = 0;
    for (const std::uint32_t word : words) {
        sum += (word >> 16U) + (word & 0xffffU);
    }
    while (sum > 0xffffU) {
        sum = (sum >> 16U) + (sum & 0xffffU);
    }
    return ~sum & 0xffffU;
}

}  // namespace

Bytes segment(const Target& from, const Target& to, SegmentFlag flag, std::uint32_t sequence) {
    constexpr std::uint32_t kHeadBytes = kSegmentBytes / 2;
    constexpr std::uint32_t kTimeToLive = 64;
    constexpr std::uint32_t kWindow = 1024;
    const std::uint32_t source = from.address.value;
    const std::uint32_t destination = to.address.value;
    const std::uint32_t length = std::uint32_t{kPlainIpv4} << 24U | 2 * kHeadBytes;
    std::uint32_t protocol = kTimeToLive << 24U | kTcpNumber << 16U;
    protocol |= internet_checksum(std::array{length, protocol, source, destination});
    const std::uint32_t ports = std::uint32_t{from.port} << 16U | to.port;
    const std::uint32_t flags =
        kHeadBytes / 4 << 28U | static_cast<std::uint32_t>(flag) << 16U | kWindow;
    const std::uint32_t checksum = internet_checksum(
        std::array{source, destination, kTcpNumber, kHeadBytes, ports, sequence, flags});
    Bytes out;
    for (const std::uint32_t word :
         {length, 0U, protocol, source, destination, ports, sequence, 0U, flags, checksum << 16U}) {
        for (unsigned shift = 32; shift > 0; shift -= 8) {
            out.push_back(static_cast<std::uint8_t>(word >> (shift - 8)));
        }
    }
    return out;
}

std::optional<std::uint32_t> answered_sequence(ByteView packet) {
    constexpr std::size_t kProtocolAt = 9;
    constexpr std::size_t kAcknowledgedAt = 28;
    if (packet.size() < kSegmentBytes || packet[0] != kPlainIpv4 ||
        packet[kProtocolAt] != kTcpNumber) {
        return std::nullopt;
    }
    std::uint32_t acknowledged = 0;
    for (const std::uint8_t byte : packet.subspan(kAcknowledgedAt, 4)) {
        acknowledged = acknowledged << 8U | byte;
    }
    return acknowledged - 1;
}

}  // namespace shoal::network
