// What another node says of its subnet ends in routes, and in a file of WireGuard.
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

}  // namespace

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer decides the name.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    take({data, size});
    fuzz::Feed feed{data, size};
    const agent::SubnetClaim sound{0x0AC0'0100, 24, 1, std::string(43, 'A') + "=", 7374, 1500};
    take(feed.damaged(wire::encode(sound)));
    take(wire::encode(feed.any<agent::SubnetClaim>()));
    return 0;
}
