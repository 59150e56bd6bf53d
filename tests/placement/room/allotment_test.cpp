// How a node divides its free room among the jobs that wait for it.
#include "placement/rules/room/allotment.h"

#include <gmock/gmock.h>

namespace shoal::placement {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

struct Allotment : testing::Test {
    // Each waiter has waited longer than those that are added after it.
    Waiter& waits(const std::string& name, std::uint32_t cpu_milli,
                  const Precedence& precedence = {}, std::uint32_t slots = 1) {
        return waiters.emplace_back(
            Waiter{name, precedence, {cpu_milli, 0}, slots, true, waiters.size() + 1});
    }

    // A name in brackets stands for room that is not free yet.
    [[nodiscard]] std::vector<std::string> order(std::uint32_t free,
                                                 std::uint32_t eventual = 4000) const {
        std::vector<const Waiter*> line;
        for (const Waiter& waiter : waiters) {
            line.push_back(&waiter);
        }
        std::vector<std::string> out;
        for (const KeptRoom& kept : allot(line, {{4000, 0}, {free, 0}, {eventual, 0}, tenants})) {
            out.push_back(kept.is_free ? kept.job : "[" + kept.job + "]");
        }
        return out;
    }

    static constexpr Precedence kTask{.work = WorkClass::Batch};
    std::vector<Waiter> waiters;
    std::map<Tenant, TenantUse> tenants;
};

TEST_F(Allotment, GoesByPriorityClassTakeoverOutageAndWait) {
    waits("negative", 100, {.priority = -1});
    waits("task", 100, kTask);
    waits("preview", 100, {.work = WorkClass::Temporary, .is_down = true});
    waits("older", 100);
    waits("newer", 100);
    waits("down", 100, {.is_down = true});
    waits("takeover", 100, {.hold = 0});
    waits("urgent", 100, {.priority = 1, .work = WorkClass::Batch});
    EXPECT_THAT(order(4000), ElementsAre("urgent", "takeover", "down", "older", "newer", "preview",
                                         "task", "negative"));
}

TEST_F(Allotment, CountsRoomThatCanBePreemptedOnce) {
    waits("first", 3000).preemptible = {2000, 0};
    waits("second", 1000).preemptible = {2000, 0};
    EXPECT_THAT(order(1000, 1000), ElementsAre("[first]"));
    EXPECT_THAT(order(1000, 2000), ElementsAre("[first]", "second"));
}

TEST_F(Allotment, StartsNoTaskBehindAJobThatKeepsRoom) {
    waits("tasks", 500, kTask, 9);
    Waiter& site = waits("site", 2000);
    EXPECT_THAT(order(1000), ElementsAre("[site]"));
    EXPECT_THAT(order(2500), ElementsAre("site", "tasks", "[tasks]"));
    site.keeps_room = false;
    EXPECT_THAT(order(1000), ElementsAre("tasks", "tasks", "[tasks]"));
}

TEST_F(Allotment, LetsAServicePassOnlyIfTheJobAheadWillStillFit) {
    waits("large", 3000);
    waits("small", 1000);
    EXPECT_THAT(order(1000), ElementsAre("[large]", "small"));
    EXPECT_THAT(order(1000, 3999), ElementsAre("[large]"));
}

TEST_F(Allotment, KeepsNothingForAJobThatWillNotFit) {
    waits("large", 3000);
    EXPECT_THAT(order(1000, 2999), IsEmpty());
    waits("tasks", 1000, kTask);
    EXPECT_THAT(order(1000, 2999), ElementsAre("tasks"));
}

TEST_F(Allotment, KeepsRoomOnlyForJobsThatWillFitTogether) {
    waits("first", 3000);
    waits("second", 3000);
    EXPECT_THAT(order(0), ElementsAre("[first]"));
}

TEST_F(Allotment, CountsMemoryLikeCpus) {
    waits("hungry", 100).need.memory_bytes = 1;
    EXPECT_THAT(order(4000), IsEmpty());
}

TEST_F(Allotment, PrefersTheProjectWithTheSmallerShareOfItsClass) {
    waits("a/one", 1000, kTask).keeps_room = false;
    waits("a/two", 1000, kTask).keeps_room = false;
    waits("b/all", 1000, kTask, 9).keeps_room = false;
    EXPECT_THAT(order(4000), ElementsAre("a/one", "b/all", "a/two", "b/all"));
    tenants[{WorkClass::Batch, "a"}].reserved = {2000, 0};
    tenants[{WorkClass::Service, "b"}].reserved = {3000, 0};
    EXPECT_THAT(order(2000), ElementsAre("b/all", "b/all"));
}

TEST_F(Allotment, AlternatesBetweenProjectsWithEqualShares) {
    waits("a/one", 1000, kTask).keeps_room = false;
    waits("b/one", 1000, kTask).keeps_room = false;
    tenants[{WorkClass::Batch, "a"}].served = 7;
    EXPECT_THAT(order(1000), ElementsAre("b/one"));
}

}  // namespace
}  // namespace shoal::placement
