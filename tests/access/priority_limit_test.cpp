// What a deploy token may do with jobs whose priority is above its limit.
#include "node/access/ownership.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>

namespace shoal::access {
namespace {

class PriorityLimit : public testing::Test {
protected:
    static job::Spec named(const std::string& name, std::int32_t priority = 0) {
        job::Spec spec{.name = name, .priority = priority};
        spec.container.image = "example/web";
        return spec;
    }

    static job::Spec hook_of_web(const std::string& name) {
        auto spec = named("shop/web/" + name);
        spec.hooks.kind = job::HookKind::PreStart;
        return spec;
    }

    static job::Spec with_volume(job::Spec spec) {
        spec.container.mounts.push_back({.source = "shop_data", .target = "/data"});
        return spec;
    }

    job::Spec stored(job::Spec spec) {
        view_.see(placement::JobChanged{spec.name, 1, spec});
        return spec;
    }

    [[nodiscard]] bool may_write(const job::Spec& spec) const {
        return check_job(token_, inventory_, spec).has_value();
    }

    [[nodiscard]] bool may_change(job::Spec spec, void (*change)(job::Spec&)) const {
        change(spec);
        return may_write(spec);
    }

    Grant token_{"ci", Role::Deploy, {"shop"}};
    placement::View view_;
    Inventory inventory_{view_, [](const std::string& /*volume*/) { return std::string{"shop"}; }};
};

TEST_F(PriorityLimit, BoundsTheJobsOfAToken) {
    for (const std::int32_t limit : {-10, 0, 100}) {
        token_.max_priority = limit;
        EXPECT_TRUE(may_write(named("shop/web", limit)));
        EXPECT_FALSE(may_write(named("shop/web", limit + 1)));
    }
    EXPECT_TRUE(check_job({}, inventory_, named("shop/web", INT32_MAX)));
}

TEST_F(PriorityLimit, LetsAHigherJobChangeButNotGrow) {
    auto web = named("shop/web", 100);
    web.replicas = 2;
    stored(web);
    EXPECT_TRUE(may_change(web, [](job::Spec& one) { one.container.image = "example/web:2"; }));
    EXPECT_TRUE(may_change(web, [](job::Spec& one) { one.replicas = 1; }));
    EXPECT_FALSE(may_change(web, [](job::Spec& one) { one.priority = 101; }));
    EXPECT_FALSE(may_change(web, [](job::Spec& one) { one.replicas = 3; }));
    EXPECT_FALSE(may_change(web, [](job::Spec& one) { one.global = true; }));
    EXPECT_FALSE(may_change(web, [](job::Spec& one) { one.container.need.cpu_milli = 1000; }));
    EXPECT_FALSE(may_change(web, [](job::Spec& one) { one.container.containers.emplace_back(); }));
}

TEST_F(PriorityLimit, KeepsAGlobalJobOnItsNodes) {
    auto logs = named("shop/logs", 100);
    logs.global = true;
    logs.constraints.push_back({.attribute = "node.name", .value = "a"});
    stored(logs);
    EXPECT_TRUE(may_change(logs, [](job::Spec& one) { one.replicas = 3; }));
    EXPECT_FALSE(may_change(logs, [](job::Spec& one) { one.constraints.clear(); }));
}

TEST_F(PriorityLimit, CountsTheReplicasOfAStoppedJob) {
    auto stopped = named("shop/web", 100);
    stopped.replicas = 0;
    stopped.container.labels["shoal.stopped"] = "2";
    stored(stopped);
    auto started = named("shop/web", 100);
    started.replicas = 2;
    EXPECT_TRUE(may_write(started));
    stopped.container.labels["shoal.stopped"] = "3";
    EXPECT_FALSE(may_write(stopped));
}

TEST_F(PriorityLimit, AppliesToAnInheritedPriority) {
    const auto db = stored(named("shop/db"));
    const auto cache = stored(named("shop/cache"));
    auto web = with_volume(named("shop/web", 100));
    web.after.push_back({.job = "shop/db"});
    stored(web);
    EXPECT_TRUE(may_write(web));
    EXPECT_TRUE(may_write(db));
    EXPECT_FALSE(may_change(db, [](job::Spec& one) { one.replicas = 2; }));
    EXPECT_TRUE(may_change(cache, [](job::Spec& one) { one.replicas = 2; }));
    EXPECT_FALSE(may_write(with_volume(cache)));
    EXPECT_FALSE(may_write(named("shop/web/run-0123abcd")));
}

TEST_F(PriorityLimit, CannotBePassedOn) {
    stored(with_volume(named("shop/large")));
    const auto web = stored(named("shop/web", 100));
    EXPECT_FALSE(may_write(with_volume(web)));
    EXPECT_FALSE(
        may_change(web, [](job::Spec& one) { one.after.push_back({.job = "shop/large"}); }));
}

TEST_F(PriorityLimit, AllowsALimitedNumberOfSmallHooks) {
    stored(named("shop/web", 100));
    const auto hook = hook_of_web("new");
    EXPECT_FALSE(may_change(hook, [](job::Spec& one) { one.container.need.cpu_milli = 1000; }));
    EXPECT_FALSE(may_change(hook, [](job::Spec& one) { one.priority = 101; }));
    for (std::uint32_t i = 0; i <= job::kHooksMax; ++i) {
        EXPECT_TRUE(may_write(hook));
        stored(hook_of_web("pre-" + std::to_string(i)));
    }
    EXPECT_FALSE(may_write(hook));
    EXPECT_TRUE(may_write(hook_of_web("pre-1")));
}

TEST_F(PriorityLimit, KeepsAHookFromBecomingAnOrdinaryJob) {
    stored(named("shop/web", 100));
    auto hook = hook_of_web("h1");
    hook.priority = 100;
    EXPECT_TRUE(may_write(hook));
    stored(hook);
    EXPECT_TRUE(may_write(hook));
    EXPECT_FALSE(may_change(hook, [](job::Spec& one) { one.hooks = {}; }));
}

TEST_F(PriorityLimit, GrantsNoHooksToAHookOrAOneOffCommand) {
    stored(named("shop/web", 100));
    stored(hook_of_web("h1"));
    stored(named("shop/web/run-00000000"));
    EXPECT_FALSE(may_write(hook_of_web("h1/h2")));
    EXPECT_FALSE(may_write(hook_of_web("run-00000000/h2")));
}

TEST_F(PriorityLimit, IsNotPassedOnToJobsThatWereStoredBeforeTheirService) {
    stored(named("shop/web", 100));
    for (auto early : {named("shop/web/h1/run-00000000"), hook_of_web("h2/nested")}) {
        early.replicas = 1000;
        EXPECT_TRUE(may_write(early));
        stored(early);
    }
    EXPECT_FALSE(may_write(hook_of_web("h1")));
    EXPECT_FALSE(may_write(hook_of_web("h2")));
    EXPECT_TRUE(may_write(hook_of_web("h3")));
}

TEST_F(PriorityLimit, BoundsWhatRunsAtOnce) {
    auto night = named("shop/night", 100);
    night.replicas = 100;
    night.per_node_max = 2;
    night.batch.enabled = true;
    night.batch.parallelism = 4;
    stored(night);
    EXPECT_TRUE(may_change(night, [](job::Spec& one) { one.batch.parallelism = 3; }));
    EXPECT_FALSE(may_change(night, [](job::Spec& one) { one.batch.parallelism = 5; }));
    EXPECT_FALSE(may_change(night, [](job::Spec& one) { one.batch.parallelism = 0; }));
    EXPECT_TRUE(may_change(night, [](job::Spec& one) { one.per_node_max = 1; }));
    EXPECT_FALSE(may_change(night, [](job::Spec& one) { one.per_node_max = 3; }));
    EXPECT_FALSE(may_change(night, [](job::Spec& one) { one.per_node_max = 0; }));
}

TEST_F(PriorityLimit, KeepsABatchAndASchedule) {
    auto night = named("shop/night", 100);
    night.batch.enabled = true;
    stored(night);
    EXPECT_FALSE(may_change(night, [](job::Spec& one) { one.batch = {}; }));
    night.schedule.emplace_back();
    EXPECT_TRUE(may_write(night));
    stored(night);
    EXPECT_FALSE(may_change(night, [](job::Spec& one) { one.schedule.clear(); }));
}

TEST_F(PriorityLimit, IsEncodedOnlyWhereItIsSet) {
    const auto released = encode_grant(token_);
    EXPECT_EQ(released.front(), 0x94) << "It is an array of four fields.";
    token_.max_priority = -10;
    EXPECT_EQ(decode_grant(encode_grant(token_)).value(), token_);
    EXPECT_FALSE(validate(Grant{.name = "view", .role = Role::Read, .max_priority = 1}));
}

}  // namespace
}  // namespace shoal::access
