// The OOM scores with which containers start, and placement beside a node that is short of memory.
#include "node/base/level.h"
#include "placement/coordinator/auction.h"
#include "placement/model/prices.h"
#include "placement/rules/room/oom_score.h"
#include "tests/placement/lone_executor.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>

namespace shoal::placement {
namespace {

struct OomScores : testing::Test {
    static job::Spec unreserved(const std::string& name = "shop/web") {
        auto out = job(1, 1, name);
        out.container.need.memory_bytes = 0;
        return out;
    }

    [[nodiscard]] std::int32_t score_with(const job::Mount& mount) const {
        auto spec = unreserved();
        spec.container.mounts = {mount};
        return oom_score(view, spec);
    }

    void store(const job::Spec& spec) { view.see(JobChanged{spec.name, ++generation, spec}); }

    View view{.self = kSelf};
    std::uint64_t generation = 0;
};

TEST_F(OomScores, ProtectServicesWithAMemorySettingOrWritableData) {
    EXPECT_EQ(oom_score(view, unreserved()), 500);
    EXPECT_EQ(oom_score(view, job()), 0);
    auto reserved = unreserved();
    reserved.container.reservation.memory_bytes = kGiB;
    EXPECT_EQ(oom_score(view, reserved), 0);
    EXPECT_EQ(score_with({.kind = job::MountKind::Volume}), 0);
    EXPECT_EQ(score_with({.kind = job::MountKind::Bind}), 0);
    EXPECT_EQ(score_with({.kind = job::MountKind::Share}), 0);
    EXPECT_EQ(score_with({.kind = job::MountKind::Volume, .read_only = true}), 500);
    EXPECT_EQ(score_with({.kind = job::MountKind::Scratch}), 500);
}

TEST_F(OomScores, AreHighestForTasksWhateverTheyReserve) {
    auto batch = job();
    batch.batch.enabled = true;
    EXPECT_EQ(oom_score(view, batch), 900);
    auto offered = job();
    offered.from_offer = true;
    EXPECT_EQ(oom_score(view, offered), 900);
}

TEST_F(OomScores, AreKeptIfTheJobStatesThem) {
    auto spec = unreserved();
    spec.container.process.oom_score_adj = -5;
    EXPECT_EQ(oom_score(view, spec), -5);
    spec = unreserved();
    spec.zero_oom_score = true;
    EXPECT_EQ(oom_score(view, spec), 0);
    store(spec);
    EXPECT_EQ(oom_score(view, unreserved()), 0) << "a replica from before the job said so";
}

TEST_F(OomScores, OfHooksAndOneOffCommandsAreThoseOfTheirService) {
    auto hook = job(1, 1, "shop/web/verify");
    hook.hooks.kind = job::HookKind::Verify;
    for (auto spec : {hook, job(1, 1, "shop/web/run-1f0c9a37")}) {
        spec.batch.enabled = true;
        auto service = unreserved();
        store(service);
        EXPECT_EQ(oom_score(view, spec), 500);
        service.container.process.oom_score_adj = -5;
        store(service);
        EXPECT_EQ(oom_score(view, spec), 0) << "a negative score needs a permit of its own";
    }
}

TEST_F(OomScores, AreSetAtTheStartOfEachContainer) {
    auto pod = job();
    pod.container.containers = {{.name = "setup", .role = job::ContainerRole::Init, .image = "s"}};
    for (const auto& spec : {unreserved("web"), pod}) {
        LoneExecutor lone;
        (void)lone.starts();
        const auto starts = all<StartContainer>(lone.takes(spec, {{0, 1, {}}}));
        ASSERT_EQ(starts.size(), 1U);
        EXPECT_EQ(starts[0].container.process.oom_score_adj, 500);
    }
}

TEST(MemoryShortage, MakesABidDearerThanThatOfAnyOtherNode) {
    const auto price_of = [](LoneExecutor& lone) {
        return sent<Bid>(lone.asked(request_for(job()))).at(0).prices.at(0);
    };
    auto facts = facts_of("self");
    facts.short_of_memory = true;
    LoneExecutor short_of_memory;
    (void)short_of_memory.starts(facts);
    LoneExecutor empty;
    (void)empty.starts();
    EXPECT_GT(price_of(short_of_memory), price_of(empty) + kFullPrice);
}

TEST(MemoryShortage, EndsThePreferenceOfAnUpdatedReplicaForItsNode) {
    View view{.self = kSelf};
    view.facts[kSelf] = facts_of("self");
    view.facts[kSelf].level = kLevel;
    Need need;
    need.replaces.emplace();
    need.replaces->node = kSelf;
    need.replaces->kind = ReplaceKind::Moved;
    EXPECT_EQ(home_node(view, job(), need), kSelf);
    view.facts[kSelf].short_of_memory = true;
    EXPECT_EQ(home_node(view, job(), need), std::nullopt);
}

}  // namespace
}  // namespace shoal::placement
