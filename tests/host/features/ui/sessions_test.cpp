#include "node/host/features/ui/sessions.h"

#include <gtest/gtest.h>

namespace shoal::host::ui {
namespace {

TEST(LoginCodes, WorkOnceWithinAMinute) {
    LoginCodes codes;
    const Instant now{};
    const auto early = codes.add({}, {.owner = "first"}, now).value();
    const auto late = codes.add({}, {.owner = "second"}, now).value();
    EXPECT_EQ(codes.take(early, now + std::chrono::seconds{59}).value().owner, "first");
    EXPECT_FALSE(codes.take(early, now + std::chrono::seconds{59}));
    EXPECT_FALSE(codes.take(late, now + std::chrono::seconds{60}));
}

TEST(LoginCodes, AreLimitedForEachOwner) {
    LoginCodes codes;
    for (int i = 0; i < 256; ++i) {
        ASSERT_TRUE(codes.add({}, {.owner = "busy"}, {}));
    }
    EXPECT_FALSE(codes.add({}, {.owner = "busy"}, {}));
    EXPECT_TRUE(codes.add({}, {.owner = "other"}, {}));
}

}  // namespace
}  // namespace shoal::host::ui
