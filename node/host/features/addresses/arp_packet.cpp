#include "node/host/features/addresses/arp_packet.h"

namespace shoal::host::addresses {
namespace {

struct ArpField {
    std::size_t at = 0;
    std::size_t size = 0;

    [[nodiscard]] std::uint64_t of(ByteView packet) const {
        std::uint64_t out = 0;
        for (const std::uint8_t byte : packet.subspan(at, size)) {
            out = out << 8U | byte;
        }
        return out;
    }

    void set(Bytes& packet, std::uint64_t value) const {
        for (std::size_t index = size; index > 0; --index, value >>= 8U) {
            packet.at(at + index - 1) = static_cast<std::uint8_t>(value);
        }
    }
};

constexpr ArpField kArpTypes{0, 6};
constexpr ArpField kArpOperation{6, 2};
constexpr ArpField kArpSenderMac{8, 6};
constexpr ArpField kArpSenderIp{kArpSenderIpAt, 4};
constexpr ArpField kArpTargetIp{24, 4};
constexpr std::uint64_t kEthernetAndIpv4 = 0x0001'0800'06'04;
constexpr std::uint64_t kArpRequest = 1;

}  // namespace

Bytes arp_request(placement::MacAddress mac, network::Ipv4 sender, network::Ipv4 target) {
    Bytes out(kArpBytes);
    kArpTypes.set(out, kEthernetAndIpv4);
    kArpOperation.set(out, kArpRequest);
    kArpSenderMac.set(out, mac);
    kArpSenderIp.set(out, sender.value);
    kArpTargetIp.set(out, target.value);
    return out;
}

std::optional<placement::ArpHeard> read_arp(ByteView packet, network::Ipv4 address) {
    if (packet.size() < kArpBytes || kArpTypes.of(packet) != kEthernetAndIpv4 ||
        kArpSenderIp.of(packet) != address.value) {
        return std::nullopt;
    }
    // Some hosts answer a probe with a reply in which both IP addresses are their own.
    const bool is_request = kArpOperation.of(packet) == kArpRequest;
    return placement::ArpHeard{kArpSenderMac.of(packet),
                               is_request && kArpTargetIp.of(packet) == address.value};
}

}  // namespace shoal::host::addresses
