#include "node/host/core/seeds.h"

#include "tests/host/net/net_pair.h"

#include <future>

namespace shoal::host {
namespace {

using tests::run_until;

// A name server that does not answer before it is told to.
struct SlowNames {
    std::promise<void> answered{};
    std::shared_future<void> answer = answered.get_future().share();

    Seeds::LookUp look_up() {
        return [answer = answer](const HostPort& at) -> Result<std::vector<Endpoint>> {
            if (at.host != "slow.example") return std::vector<Endpoint>{{"10.0.0.1", at.port}};
            answer.wait();
            return fail(Errc::Unavailable, "no name server");
        };
    }
};

TEST(SeedsTest, NobodyWaitsForANameThatTakesLong) {
    asio::io_context loop;
    SlowNames names;
    Seeds seeds{loop, {"slow.example", "10.0.0.1:7000", "fast.example"}, names.look_up()};
    std::vector<std::vector<Endpoint>> found;
    const auto take = [&](const std::vector<Endpoint>& some) { found.push_back(some); };

    seeds.resolve(take);
    ASSERT_TRUE(run_until(loop, [&] { return found.size() == 2; }));
    EXPECT_TRUE(seeds.tries()[0].error.empty());

    seeds.resolve(take);  // The slow one is still being asked for: no second thread waits for it.
    ASSERT_TRUE(run_until(loop, [&] { return found.size() == 4; }));

    names.answered.set_value();
    ASSERT_TRUE(run_until(loop, [&] { return found.size() == 5; }));
    EXPECT_TRUE(found.back().empty());
    EXPECT_EQ(seeds.tries()[0].error, "cannot be resolved: no name server");
}

TEST(SeedsTest, ANameIsLookedUpForThoseWhoWait) {
    using namespace std::chrono_literals;
    const auto at = look_up_soon({{"no such name", 1}, {"localhost", 7000}}, 60s);
    ASSERT_TRUE(at);
    EXPECT_EQ(at->port, 7000);
    EXPECT_FALSE(look_up_soon({}, 60s));
    EXPECT_FALSE(look_up_soon({{"no such name", 1}}, 60s));
}

TEST(SeedsTest, AnAnswerAfterTheyAreGoneReachesNobody) {
    asio::io_context loop;
    SlowNames names;
    int told = 0;
    {
        Seeds seeds{loop, {"slow.example", "10.0.0.1"}, names.look_up()};
        seeds.resolve([&](const auto& /*found*/) { ++told; });
    }
    names.answered.set_value();
    loop.run();
    EXPECT_EQ(told, 0);
}

}  // namespace
}  // namespace shoal::host
