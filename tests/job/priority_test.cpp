// The priority as a member of a job, and what the limit of a deploy token makes of it.
#include "node/job/priority.h"

#include <gmock/gmock.h>

namespace shoal::job {
namespace {

std::int32_t priority_under_limit(std::int32_t limit, std::int32_t stated, const Spec* stored) {
    Spec spec{.priority = stated};
    apply_priority_limit(spec, stored, limit);
    return spec.priority;
}

TEST(JobPriority, OfANewJobDefaultsToANegativeLimit) {
    EXPECT_EQ(priority_under_limit(100, 0, nullptr), 0);
    EXPECT_EQ(priority_under_limit(-10, 0, nullptr), -10);
    EXPECT_EQ(priority_under_limit(-10, -20, nullptr), -20);
    EXPECT_EQ(priority_under_limit(-10, -5, nullptr), -5) << "The access check refuses it.";
}

TEST(JobPriority, AboveTheLimitIsKept) {
    const Spec high{.priority = 100, .preempts = false};
    for (const std::int32_t stated : {-5, 0, 50, 100}) {
        EXPECT_EQ(priority_under_limit(0, stated, &high), 100);
    }
    EXPECT_EQ(priority_under_limit(0, 101, &high), 101) << "The access check refuses it.";
    EXPECT_EQ(priority_under_limit(100, 0, &high), 0);
    const Spec low{.priority = -5};
    EXPECT_EQ(priority_under_limit(-10, 0, &low), -5);
    Spec next;
    apply_priority_limit(next, &high, 0);
    EXPECT_FALSE(next.preempts);
}

}  // namespace
}  // namespace shoal::job
