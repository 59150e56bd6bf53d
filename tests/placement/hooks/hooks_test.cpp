// When hook jobs run and count, and how the executor runs the hooks of a container.
#include "placement/controllers/release_controller.h"
#include "placement/coordinator/running_dependents.h"
#include "placement/rules/accept.h"
#include "placement/rules/hooks/dependencies.h"
#include "placement/rules/hooks/hook_jobs.h"
#include "placement/rules/release_rules.h"
#include "placement/rules/waiting.h"
#include "tests/placement/lone_executor.h"

#include <gtest/gtest.h>

namespace shoal::placement {
namespace {

// Generation 2 of the service has been written with revision 2 of its hooks.
struct HookJobs : testing::Test {
    void SetUp() override {
        service.before = job::Before{.container = good.container,
                                     .template_gen = good.template_gen,
                                     .template_hash = good.template_hash};
        service.after.push_back({.job = "web/pre-1", .condition = After::Condition::Complete});
        service.hooks = {.revision = 2, .verify = true};
        learns(service);
    }

    job::Spec learns_hook(job::HookKind kind, std::uint64_t revision) {
        job::Spec out =
            job(1, revision, kind == job::HookKind::Verify ? "web/verify" : "web/pre-1");
        out.restart = RestartPolicy::Never;
        out.batch.enabled = true;
        out.hooks = {.kind = kind, .revision = revision};
        learns(out);
        return out;
    }

    void learns(const job::Spec& spec) { view.see(JobChanged{spec.name, spec.template_gen, spec}); }

    void shows(const Claim& claim) { view.see(ClaimSeen{kSelf, claim.slot, claim.epoch, claim}); }

    [[nodiscard]] std::optional<ReleaseVerdict> verdict() const {
        return judge_release(view, *view.spec("web"));
    }

    View view{.self = kSelf};
    job::Spec good = job(1, 1);
    job::Spec service = job(1, 2);
};

TEST_F(HookJobs, ACompletionForAnEarlierReleaseDoesNotCount) {
    shows(claim_of(learns_hook(job::HookKind::PreStart, 1), 0, 1, ClaimState::Complete));
    EXPECT_TRUE(waits_for(view, service).has_value());
    const job::Spec hook = learns_hook(job::HookKind::PreStart, 2);
    EXPECT_FALSE(waits_for(view, hook).has_value());
    EXPECT_TRUE(waits_for(view, service).has_value());
    shows(claim_of(hook, 0, 2, ClaimState::Complete));
    EXPECT_FALSE(waits_for(view, service).has_value());
}

TEST_F(HookJobs, AHookWaitsUntilItsServiceIsWritten) {
    EXPECT_TRUE(waits_for(view, learns_hook(job::HookKind::PreStart, 3)).has_value());
}

TEST_F(HookJobs, AHookThatHasNotBegunDoesNotBeginAfterARollback) {
    const job::Spec hook = learns_hook(job::HookKind::PreStart, 2);
    for (const auto state : {ContainerState::Pulling, ContainerState::Running}) {
        LoneExecutor node;
        (void)node.starts();
        (void)node.learns(service, 2);
        (void)node.learns(hook, 2);
        (void)node.takes(hook, {{0, 1, {}}});
        (void)node.reports({{hook.name, 0}, 1}, state);
        EXPECT_EQ(has<StopContainer>(node.learns(good, 3)), state == ContainerState::Pulling);
    }
}

TEST_F(HookJobs, AHookThatRunsAgainWaitsForALaterOne) {
    const job::Spec first = learns_hook(job::HookKind::PreStart, 2);
    job::Spec second = first;
    second.name = "web/pre-2";
    second.after.push_back({.job = first.name, .condition = After::Condition::Complete});
    learns(second);
    shows(claim_of(second, 0, 1));
    EXPECT_EQ(waits_for(view, first), "waiting for web/pre-2 to finish");
    EXPECT_FALSE(running_dependent(view, {view.spec("web")})) << "a hook does not need its service";
    shows(claim_of(second, 0, 1, ClaimState::Complete));
    EXPECT_FALSE(waits_for(view, first));
}

TEST_F(HookJobs, AnUpdateOfADependencyWaitsThreeMinutesForAHook) {
    view.facts[kSelf] = facts_of("self");
    job::Spec database = job(1, 2, "db");
    database.release.template_gen = database.template_gen;
    learns(database);
    job::Spec hook = learns_hook(job::HookKind::PreStart, 2);
    hook.after.push_back({.job = "db"});
    learns(hook);
    shows(claim_of(hook, 0, 1));
    const Due due{.old = {kSelf, claim_of(job(1, 1, "db"), 0, 1, ClaimState::Healthy)}};
    Instant waits_since = kNever;
    const auto awaited_at = [&](Duration time) {
        return awaited_dependent(view, {database, false, kMorning + time, waits_since}, due);
    };
    EXPECT_EQ(awaited_at(std::chrono::seconds{0}), hook.name);
    EXPECT_EQ(awaited_at(std::chrono::seconds{179}), hook.name);
    EXPECT_EQ(awaited_at(std::chrono::seconds{180}), "");
}

TEST_F(HookJobs, AFailedHookFailsTheRelease) {
    Claim claim = claim_of(learns_hook(job::HookKind::PreStart, 2), 0, 1, ClaimState::Failed);
    claim.of_node = true;
    shows(claim);
    EXPECT_FALSE(verdict().has_value());
    claim.of_node = false;
    shows(claim);
    EXPECT_FALSE(verdict().value().proven);
    EXPECT_EQ(verdict().value().hook, "web/pre-1");
}

TEST_F(HookJobs, VerifyRunsAfterTheRolloutAndProvesTheRelease) {
    const job::Spec hook = learns_hook(job::HookKind::Verify, 2);
    shows(claim_of(service, 0, 2));
    shows(claim_of(good, 0, 1, ClaimState::Draining));
    EXPECT_TRUE(waits_for(view, hook).has_value());
    view.see(ClaimSeen{kSelf, {"web", 0}, 1, std::nullopt});
    EXPECT_FALSE(waits_for(view, hook).has_value());
    EXPECT_FALSE(verdict().has_value());
    shows(claim_of(hook, 0, 1, ClaimState::Complete));
    EXPECT_TRUE(verdict().value().proven);
}

TEST_F(HookJobs, TheLastGoodVersionWaitsForNoHook) {
    const job::Spec& fallback = *view.release("web").fallback;
    EXPECT_TRUE(fallback.after.empty());
    EXPECT_EQ(fallback.hooks.revision, 0U);
}

TEST_F(HookJobs, ReplicasOfAnUnprovenReleaseAreKeptUpWhileTheNextOneWaits) {
    job::Spec next = job(1, 3);
    next.before = service.before;
    next.after = service.after;
    next.hooks = {.revision = 3};
    learns(next);
    EXPECT_FALSE(waits_with_fallback(view, *view.spec("web"))) << "a stopped job stays stopped";
    shows(claim_of(service, 0, 2));
    EXPECT_TRUE(waits_with_fallback(view, *view.spec("web")));
}

TEST_F(HookJobs, AFirstVersionThatStillStartsIsKeptUpWhileTheNextOneWaits) {
    learns(good);
    shows(claim_of(good, 0, 1, ClaimState::Starting));
    service.before.reset();
    EXPECT_TRUE(accept_job(view, service, &good, 2).before.has_value());
    service.after.clear();
    EXPECT_FALSE(accept_job(view, service, &good, 2).before.has_value());
}

struct ContainerHooks : testing::Test {
    void SetUp() override { (void)node.starts(); }

    static void add(std::vector<job::ExecHook>& hooks, const char* program) {
        hooks.emplace_back().command.emplace_back(program);
    }

    // Expects that this hook is due, and answers it.
    static Effects answers(LoneExecutor& executor, const char* program, CheckOutcome outcome) {
        const auto asked = all<CheckContainer>(executor.waits(seconds{0}));
        EXPECT_EQ(asked.size(), 1U);
        if (asked.empty()) return {};
        EXPECT_EQ(asked[0].hook.value().command.at(0), program);
        Effects out = executor.checks({asked[0].id, asked[0].number, outcome, "its output"});
        (void)executor.synced(out);
        return out;
    }

    ContainerId runs() {
        (void)node.learns(spec);
        return node.runs(spec);
    }

    LoneExecutor node;
    job::Spec spec = job();
};

TEST_F(ContainerHooks, PostStartHooksRunInOrderAndOnceForEachStart) {
    add(spec.container.post_start, "first");
    add(spec.container.post_start, "second");
    const ContainerId id = runs();
    EXPECT_EQ(last_said(answers(node, "first", CheckOutcome::Passed), id), nullptr);

    LoneExecutor restarted{node.disk()};
    (void)restarted.starts(facts_of("self"), {ContainerReport{.id = id}});
    EXPECT_EQ(last_claim(answers(restarted, "second", CheckOutcome::Passed), id).state,
              ClaimState::Healthy);

    (void)restarted.reports(id, ContainerState::Exited, 1);
    EXPECT_TRUE(has<StartContainer>(restarted.waits(seconds{1})));
    (void)restarted.reports(id, ContainerState::Running);
    (void)answers(restarted, "first", CheckOutcome::Passed);
}

TEST_F(ContainerHooks, AFailedPostStartHookFailsTheReplica) {
    add(spec.container.post_start, "warm");
    spec.restart = RestartPolicy::Never;
    const ContainerId id = runs();
    EXPECT_TRUE(has<StopContainer>(answers(node, "warm", CheckOutcome::Failed)));
    const Claim claim = last_claim(node.reports(id, ContainerState::Exited, 0), id);
    EXPECT_EQ(claim.state, ClaimState::Failed);
    EXPECT_EQ(claim.detail, "post_start hook 1 failed: its output");
    EXPECT_TRUE(is_over(claim, spec));
}

TEST_F(ContainerHooks, TheStopSignalFollowsThePreStopHooksEvenIfOneFails) {
    add(spec.container.pre_stop, "flush");
    add(spec.container.pre_stop, "close");
    const ContainerId id = runs();
    const Effects deleted = node.learns_of_deletion(spec.name);
    EXPECT_EQ(last_claim(deleted, id).state, ClaimState::Draining);
    EXPECT_FALSE(has<StopContainer>(deleted));
    (void)answers(node, "flush", CheckOutcome::Passed);
    (void)answers(node, "close", CheckOutcome::Failed);
    EXPECT_TRUE(has<StopContainer>(node.waits(seconds{0})));
}

TEST_F(ContainerHooks, APreStopHookWithoutAnAnswerIsNotRepeated) {
    add(spec.container.pre_stop, "flush");
    (void)runs();
    (void)node.synced(node.learns_of_deletion(spec.name));
    const Effects later = node.waits(minutes{2});
    EXPECT_EQ(all<CheckContainer>(later).size(), 1U);
    EXPECT_TRUE(has<StopContainer>(later));
}

TEST_F(ContainerHooks, APreStopHookIsNotRepeatedAfterAnAgentRestart) {
    add(spec.container.pre_stop, "flush");
    const ContainerId id = runs();
    (void)node.synced(node.learns_of_deletion(spec.name));
    LoneExecutor restarted{node.disk()};
    (void)restarted.starts(facts_of("self"), {ContainerReport{.id = id}});
    const Effects later = restarted.waits(seconds{1});
    EXPECT_FALSE(has<CheckContainer>(later));
    EXPECT_TRUE(has<StopContainer>(later));
}

}  // namespace
}  // namespace shoal::placement
