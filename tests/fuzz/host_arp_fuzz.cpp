// Any host on the LAN can send ARP packets. They must cause only a bounded stream of facts.
#include "node/base/check.h"
#include "node/host/features/addresses/arp_packet.h"
#include "placement/addresses/address_machine.h"

#include <algorithm>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace shoal;  // NOLINT(google-build-using-namespace)
    constexpr network::Ipv4 kAddress{0xC0000205};
    placement::View view{.self = {1, 1}};
    view.facts[view.self].routes = true;
    view.addresses["192.0.2.5"].spec = placement::AddressSpec{};
    const placement::AddressHost own{
        .is_settled = true, .macs = {5}, .is_configured = size % 2 == 0};
    placement::AddressMachine machine{"192.0.2.5"};
    std::ptrdiff_t facts = 0;
    for (std::size_t at = 0; at < size; at += host::addresses::kArpBytes) {
        const auto heard = host::addresses::read_arp(ByteView{data, size}.subspan(at), kAddress);
        if (!heard) continue;
        const Instant now = Instant{} + std::chrono::seconds{1 + static_cast<int>(5 * at / size)};
        facts += std::ranges::count(machine.hear({view, own, now, {1}}, *heard),
                                    placement::AddressEffect::Kind::Publish,
                                    &placement::AddressEffect::kind);
    }
    SHOAL_CHECK(facts <= 8);
    return 0;
}
