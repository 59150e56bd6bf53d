// Alerts, through whole agents.
#include "chaos/alert_run.h"

#include <gtest/gtest.h>

namespace shoal::chaos {
namespace {

TEST(Webhooks, ReceiveEachAlertOnceAndAlsoFromASuccessor) {
    for (std::uint64_t seed = 1; seed <= 6; ++seed) {
        const auto violation = run_with_webhooks(seed);
        EXPECT_FALSE(violation) << seed << ": " << violation->invariant << ": " << violation->what;
    }
}

}  // namespace
}  // namespace shoal::chaos
