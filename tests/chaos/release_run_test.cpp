// Good and bad releases, through whole agents.
#include "chaos/release_run.h"

#include "chaos/history_run.h"
#include "chaos/hook_run.h"
#include "chaos/reload_run.h"

#include <gtest/gtest.h>

namespace shoal::chaos {
namespace {

TEST(Reloads, KeepAllInvariants) {
    for (std::uint64_t seed = 1; seed <= 8; ++seed) {
        const auto violation = run_reloads(seed);
        EXPECT_FALSE(violation) << "seed " << seed << ": " << violation->invariant << ": "
                                << violation->what;
    }
}

TEST(ReleaseStories, KeepAllInvariants) {
    for (const ReleaseStory story : kReleaseStories) {
        for (std::uint64_t seed = 1; seed <= 6; ++seed) {
            const auto violation = run_release(story, seed);
            EXPECT_FALSE(violation) << "story " << static_cast<int>(story) << ", seed " << seed
                                    << ": " << violation->invariant << ": " << violation->what;
        }
    }
}

TEST(ReleaseHistoryRun, KeepsAllInvariants) {
    for (std::uint64_t seed = 1; seed <= 4; ++seed) {
        const auto violation = run_history(seed);
        EXPECT_FALSE(violation) << "seed " << seed << ": " << violation->invariant << ": "
                                << violation->what;
    }
}

TEST(ReleaseStories, WithHooksKeepAllInvariants) {
    for (std::uint64_t seed = 1; seed <= 6; ++seed) {
        const auto violation = run_hooks(seed);
        EXPECT_FALSE(violation) << "seed " << seed << ": " << violation->invariant << ": "
                                << violation->what;
    }
}

}  // namespace
}  // namespace shoal::chaos
