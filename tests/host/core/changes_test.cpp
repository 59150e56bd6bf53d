// Who waits for news hears of it, and of no other.
#include "node/host/core/changes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::host {
namespace {

using std::chrono::hours;
using std::chrono::milliseconds;
using testing::ElementsAre;
using testing::Optional;

TEST(Changes, HaveRisingNumbers) {
    asio::io_context loop;
    Changes changes{loop, {1000}};
    EXPECT_EQ(changes.last({"kv/"}), 1000U);
    changes.note("kv/a");
    changes.note("job/web");
    EXPECT_EQ(changes.last({"kv/"}), 1001U);
    EXPECT_EQ(changes.last({"kv/", "job/"}), 1002U);
    EXPECT_EQ(changes.now(), 1002U);
    changes.note("kv/a");
    EXPECT_THAT(changes.after({"kv/"}, 1001), Optional(ElementsAre("kv/a")));
    EXPECT_THAT(changes.after({""}, 1000), Optional(ElementsAre("job/web", "kv/a")));
    EXPECT_EQ(changes.after({""}, 999), std::nullopt) << "it was before the start";
    EXPECT_EQ(changes.after({""}, 5000), std::nullopt) << "no such number was given out";
}

TEST(Changes, ThatAreOldAreForgottenAndThenThereMayHaveBeenSome) {
    asio::io_context loop;
    Changes changes{loop, {1}};
    const auto before = changes.now();
    for (int i = 0; i < 20'000; ++i) {
        changes.note("job/web");
    }
    EXPECT_EQ(changes.after({"kv/"}, before), std::nullopt);
    EXPECT_GT(changes.last({"kv/"}), before);
}

TEST(Changes, OfOtherKeysLeaveTheNumberAsItIsForWhoKeepsAsking) {
    asio::io_context loop;
    Changes changes{loop, {1}};
    changes.note("kv/a");
    const auto seen = changes.last({"kv/"});
    const auto others_change = [&](int times) {
        for (int i = 0; i < times; ++i) {
            changes.note("job/web");
        }
    };
    for (int i = 0; i < 4; ++i) {
        others_change(6000);
        EXPECT_EQ(changes.last({"kv/"}), seen);
    }
    changes.note("kv/a");
    others_change(20'000);
    EXPECT_GT(changes.last({"kv/"}), seen) << "a change that was forgotten unseen still counts";
}

TEST(Changes, WakeThoseWhoWaitForThem) {
    asio::io_context loop;
    Changes changes{loop, {1}};
    int heard = 0;
    changes.await({"kv/"}, changes.last({"kv/"}), hours{1}, [&] { ++heard; });
    changes.await({"job/"}, changes.last({"job/"}), milliseconds{1}, [&] { heard += 10; });
    EXPECT_EQ(heard, 0) << "never within the call";
    changes.note("kv/a");
    changes.note("kv/b");
    loop.run();
    EXPECT_EQ(heard, 11) << "one by news, one because its wait was over";
}

TEST(Changes, ThatCameBeforeSomebodyWaitsAreNews) {
    asio::io_context loop;
    Changes changes{loop, {1}};
    const auto seen = changes.last({"kv/"});
    changes.note("kv/a");
    int heard = 0;
    changes.await({"kv/"}, seen, hours{1}, [&] { ++heard; });
    loop.run();
    EXPECT_EQ(heard, 1);
}

TEST(Changes, WakeNobodyOnceTheyAreGone) {
    asio::io_context loop;
    int heard = 0;
    {
        Changes changes{loop, {1}};
        changes.await({"kv/"}, changes.now(), milliseconds{1}, [&] { ++heard; });
    }
    loop.run();
    EXPECT_EQ(heard, 0);
}

}  // namespace
}  // namespace shoal::host
