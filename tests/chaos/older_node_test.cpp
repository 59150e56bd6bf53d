// A node of an older level that returns or joins, through whole agents.
#include "chaos/older_node.h"

#include <gtest/gtest.h>

namespace shoal::chaos {
namespace {

TEST(OlderNode, NeitherRunsNorDamagesJobsWithNewerFields) {
    for (std::uint64_t seed = 1; seed <= 8; ++seed) {
        const auto violation = run_beside_older_node(seed);
        EXPECT_FALSE(violation) << seed << ": " << violation->invariant << ": " << violation->what;
    }
}

}  // namespace
}  // namespace shoal::chaos
