// Batches under faults, through whole agents.
#include "chaos/batches.h"

#include <gtest/gtest.h>

namespace shoal::chaos {
namespace {

TEST(BatchRuns, KeepTheirLimitsAndEndUnderEachFault) {
    for (std::uint64_t seed = 1; seed <= 16; ++seed) {
        const auto violation = run_batches(seed);
        EXPECT_FALSE(violation) << seed << ": " << violation->invariant << ": " << violation->what;
    }
}

}  // namespace
}  // namespace shoal::chaos
