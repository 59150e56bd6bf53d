// What another node says of its subnet ends in routes, and in a file of WireGuard.
#include "node/agent/address_choice.h"
#include "node/agent/address_records.h"
#include "node/agent/subnets.h"
#include "node/base/wire.h"
#include "tests/fuzz/feed.h"

#include <string>

namespace {

using namespace shoal;  // NOLINT(google-build-using-namespace)

void take(ByteView bytes) {
    const auto claim = agent::read_subnet_claim(bytes);
    if (!claim) return;
    SHOAL_CHECK(claim->overlaps(*claim) && !claim->contains(claim->base - 1));
    SHOAL_CHECK(claim->port == 0 || claim->key.find_first_of("\n\r [#") == std::string::npos);
    SHOAL_CHECK(agent::read_subnet_claim(wire::encode(*claim)) == claim);
}

// Whatever a node publishes, each name gets an address of its own within the range.
void take_addresses(ByteView bytes) {
    constexpr agent::AddressRange kRange{0, 16};
    const auto votes = std::make_shared<agent::AddressVotes>();
    for (const auto& [name, one] : agent::read_address_record(bytes)) {
        (*votes)[name][one.address] = 1;
    }
    agent::VirtualAddresses own;
    (void)assign_virtual_addresses(own, kRange, {{"p", {"a", "b"}}}, {.projects = {{"p", votes}}});
    const auto a = own["p"]["a"].address;
    const auto b = own["p"]["b"].address;
    SHOAL_CHECK(a != b && kRange.contains(a) && kRange.contains(b));
}

}  // namespace

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer decides the name.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    take({data, size});
    fuzz::Feed feed{data, size};
    const agent::SubnetClaim sound{0x0AC0'0100, 24, 1, std::string(43, 'A') + "=", 7374, 1500};
    take(feed.damaged(wire::encode(sound)));
    take(wire::encode(feed.any<agent::SubnetClaim>()));
    take_addresses({data, size});
    take_addresses(feed.damaged(agent::write_address_record({{"a", {5}}, {"b", {6}}})));
    return 0;
}
