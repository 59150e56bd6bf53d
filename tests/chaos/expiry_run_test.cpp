// Jobs with a time to live, through whole agents.
#include "chaos/expiry_run.h"

#include <gtest/gtest.h>

namespace shoal::chaos {
namespace {

TEST(ExpiringJobs, SurviveClockStepsAndPartitionsAndAreThenRemoved) {
    for (std::uint64_t seed = 1; seed <= 6; ++seed) {
        const auto violation = run_with_expiring_jobs(seed);
        EXPECT_FALSE(violation) << seed << ": " << violation->invariant << ": " << violation->what;
    }
}

}  // namespace
}  // namespace shoal::chaos
