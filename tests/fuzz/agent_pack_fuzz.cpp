// A pack of task results comes from another node's log, and expands to many claims.
#include "node/agent/result_pack.h"
#include "tests/fuzz/feed.h"

#include <string>

namespace {

using namespace shoal;  // NOLINT(google-build-using-namespace)

void take(const std::string& key, ByteView bytes) {
    const auto results = agent::decode_pack(key, bytes);
    SHOAL_CHECK(results.size() <= agent::kPackedClaimsMax);
    for (const auto& [id, claim] : results) {
        SHOAL_CHECK(agent::pack_key(id.slot) == key);
        SHOAL_CHECK(claim.slot == id.slot && claim.epoch == id.epoch);
    }
}

}  // namespace

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer decides the name.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string key = agent::pack_key({"work", 0});
    take(key, {data, size});
    fuzz::Feed feed{data, size};
    agent::TaskResults results;
    for (std::uint32_t index = 0; index < 3; ++index) {
        auto claim = feed.any<placement::Claim>();
        claim.slot = {"work", index};
        const Bytes bytes = placement::encode_claim(claim);
        const auto read = placement::decode_claim(bytes);
        if (read && bytes.size() <= agent::kPackedClaimBytesMax)
            results[{claim.slot, claim.epoch}] = *read;
    }
    const Bytes sound = agent::encode_pack(results);
    SHOAL_CHECK(agent::decode_pack(key, sound) == results);
    take(key, feed.damaged(sound));
    take("allocs/" + std::string{data, data + size}, sound);
    return 0;
}
