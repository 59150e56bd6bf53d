// Cordons, drains, reboots and a rebalance, through whole agents.
#include "chaos/maintenance.h"

#include <gtest/gtest.h>

namespace shoal::chaos {
namespace {

TEST(Maintenance, KeepsEveryInvariant) {
    for (std::uint64_t seed = 1; seed <= 6; ++seed) {
        const auto violation = run_maintenance(seed);
        EXPECT_FALSE(violation) << seed << ": " << violation->invariant << ": " << violation->what;
    }
}

}  // namespace
}  // namespace shoal::chaos
