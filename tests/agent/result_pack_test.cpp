#include "node/agent/result_pack.h"

#include <gtest/gtest.h>

#include <limits>
#include <string>

namespace shoal::agent {
namespace {

TaskResults results_of_tasks(std::uint32_t first, std::uint32_t count) {
    TaskResults out;
    for (std::uint32_t index = first; index < first + count; ++index) {
        const WallTime ended{1'800'000'000'000 + std::int64_t{index} * 700};
        const placement::SlotId slot{"night/reindex", index};
        out[{slot, 1}] = {.slot = slot,
                          .epoch = 1,
                          .template_gen = 7,
                          .template_hash = ~std::uint64_t{0},
                          .state = placement::ClaimState::Complete,
                          .since = ended,
                          .token = ~std::uint64_t{index},
                          .need = {100, 64U << 20U},
                          .detail = "exited with status 0",
                          .started = {ended.ms - 2500}};
    }
    return out;
}

TEST(ResultPack, TakesAboutTwentyBytesForATask) {
    EXPECT_LE(encode_pack(results_of_tasks(256, 256)).size(), 256U * 22);
}

TEST(ResultPack, KeepsEveryField) {
    auto results = results_of_tasks(256, 256);
    placement::Claim& failed = results.begin()->second;
    failed.state = placement::ClaimState::Failed;
    failed.exit_code = 3;
    failed.restarts = 2;
    failed.detail = "exited with status 3";
    failed.replaces = placement::Replaces{{1, 2}, 3};
    failed.host_ports = {20'001};
    failed.serves = {{{80}, 20'001}};
    failed.since = {std::numeric_limits<std::int64_t>::min()};
    const auto key = pack_key(failed.slot);
    EXPECT_EQ(key, "allocs/night/reindex/256");
    EXPECT_TRUE(decode_pack(key, encode_pack(results)) == results);
}

TEST(ResultPack, HasOnlyOneKey) {
    const Bytes pack = encode_pack(results_of_tasks(0, 2));
    EXPECT_EQ(decode_pack("allocs/web/0", pack).size(), 2U);
    for (const char* key : {"allocs/web/1", "allocs/web/00", "allocs/web/", "allocs/0",
                            "alloc/web/0", "allocs/web/4294967296"}) {
        EXPECT_TRUE(decode_pack(key, pack).empty()) << key;
    }
}

TEST(ResultPack, ExpandsOnlyWithinItsLimits) {
    auto results = results_of_tasks(0, 1);
    placement::Claim claim = results.begin()->second;
    const auto key = pack_key(claim.slot);
    EXPECT_TRUE(decode_pack(key, to_bytes("garbage")).empty());
    while (results.size() < kPackedClaimsMax) {
        ++claim.epoch;
        results[{claim.slot, claim.epoch}] = claim;
    }
    EXPECT_EQ(decode_pack(key, encode_pack(results)).size(), kPackedClaimsMax);
    results.merge(results_of_tasks(1, 1));
    EXPECT_TRUE(decode_pack(key, encode_pack(results)).empty());
    results = results_of_tasks(0, 1);
    results.begin()->second.detail.assign(kPackedClaimBytesMax, 'd');
    EXPECT_TRUE(decode_pack(key, encode_pack(results)).empty());
}

}  // namespace
}  // namespace shoal::agent
