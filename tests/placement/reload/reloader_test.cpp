// Which replicas are reloaded, and the steps of a reload on the replica's node.
#include "placement/executor/reloader.h"

#include "placement/controllers/release_controller.h"
#include "placement/rules/reload_rules.h"
#include "tests/placement/lone_executor.h"

#include <gmock/gmock.h>

namespace shoal::placement {
namespace {

job::Spec with_config(std::uint64_t generation, const std::string& content) {
    job::Spec out = job();
    out.container.files.push_back({.target = "/config", .content = to_blob(content)});
    out.container.health = {.kind = HealthCheck::Kind::Program, .test = {"true"}};
    out.on_change.signal = "SIGHUP";
    out.on_change.check = {.kind = HealthCheck::Kind::Shell, .test = {"nginx -t"}};
    out.template_gen = generation;
    out.template_hash = job::template_hash(out.container);
    return out;
}

struct Reloading : testing::Test {
    void SetUp() override {
        (void)node.starts();
        (void)node.learns(old);
        id = node.runs(old);
        (void)passes_health_check(seconds{5});
        fresh.before = job::Before{.container = old.container,
                                   .template_gen = old.template_gen,
                                   .template_hash = old.template_hash};
        (void)node.learns(fresh, 2);
    }

    Effects passes_health_check(Duration wait) {
        const auto number = all<CheckContainer>(node.waits(wait)).at(0).number;
        return node.checks({id, number, CheckOutcome::Passed, ""});
    }

    Effects is_asked() {
        Effects out;
        reloader.requested({id.slot, id.epoch, fresh.template_gen, fresh.template_hash}, out);
        return out;
    }

    ReloadContainer begins() {
        const Effects marked = is_asked();
        EXPECT_FALSE(has<ReloadContainer>(marked)) << "the mark is not on disk yet";
        Effects out = node.synced(marked);
        reloader.persisted(all<Persist>(marked).at(0).token, out);
        return all<ReloadContainer>(out).at(0);
    }

    Effects answers(const ReloadContainer& request, CheckOutcome outcome) {
        Effects out;
        reloader.checked(kMorning + seconds{5}, {id, request.number, outcome, "line 3"}, out);
        return out;
    }

    Claim current_claim() { return node.machine().running_claim(id).value_or(Claim{}); }

    ReloadDecision decision_for(const job::Spec& spec) {
        return decide_reload(node.view(), spec, {kSelf, current_claim()});
    }

    std::uint32_t mark() { return node.machine().ledger().find(id)->reload_signal; }

    LoneExecutor node;
    Reloader reloader{node.view(), node.machine()};
    job::Spec old = with_config(1, "old");
    job::Spec fresh = with_config(2, "new");
    ContainerId id;
};

TEST_F(Reloading, AppliesOnlyToChangedContentsWithoutARestart) {
    EXPECT_EQ(decision_for(fresh), ReloadDecision::Reload);
    job::Spec other = fresh;
    other.container.files.front().mode = 0400;
    other.template_hash = job::template_hash(other.container);
    EXPECT_EQ(decision_for(other), ReloadDecision::Replace);
    other = fresh;
    other.on_change.min_generation = 2;
    EXPECT_EQ(decision_for(other), ReloadDecision::Replace);
    other.on_change = {};
    EXPECT_EQ(decision_for(other), ReloadDecision::Replace);
}

TEST_F(Reloading, GivesTheClaimTheNewTemplateAndBeginsItsTrialWithAHealthCheck) {
    const ReloadContainer request = begins();
    EXPECT_TRUE(request.files == fresh.container.files);
    EXPECT_EQ(request.check.test, fresh.on_change.check.test);
    EXPECT_EQ(request.signal, 1U);
    EXPECT_TRUE(is_reloading(current_claim()));
    EXPECT_TRUE(is_asked().empty()) << "a repeated request changes nothing";

    (void)answers(request, CheckOutcome::Passed);
    EXPECT_TRUE(is_of(current_claim(), fresh));
    EXPECT_EQ(current_claim().state, ClaimState::Healthy);
    EXPECT_TRUE(current_claim().on_trial);
    EXPECT_EQ(mark(), 0U);
    (void)passes_health_check(seconds{1});
    EXPECT_FALSE(current_claim().on_trial);
    EXPECT_TRUE(current_claim().watched);
}

TEST_F(Reloading, AFailedCheckRestoresTheFilesAndFailsTheRelease) {
    const auto restore = all<ReloadContainer>(answers(begins(), CheckOutcome::Failed)).at(0);
    EXPECT_TRUE(restore.files == old.container.files);
    EXPECT_EQ(restore.signal, 0U);
    (void)answers(restore, CheckOutcome::Passed);
    EXPECT_EQ(mark(), 0U);
    EXPECT_TRUE(is_of(current_claim(), old));
    EXPECT_TRUE(is_asked().empty()) << "the same files are not tried again";

    (void)node.sees(kSelf, current_claim());
    const auto verdict = judge_release(node.view(), *node.view().spec(old.name));
    EXPECT_THAT(verdict.value_or(ReleaseVerdict{}).why,
                testing::HasSubstr("could not reload its files: line 3"));
}

TEST_F(Reloading, IsRepeatedWithoutAResultUntilTheTemplateChanges) {
    Effects again = answers(begins(), CheckOutcome::Unknown);
    reloader.tick(reloader.wakeup(), again);
    const auto second = all<ReloadContainer>(again).at(0);
    EXPECT_TRUE(second.files == fresh.container.files);

    (void)node.learns(with_config(3, "newer"), 3);
    again = answers(second, CheckOutcome::Unknown);
    reloader.tick(reloader.wakeup(), again);
    const auto restore = all<ReloadContainer>(again).at(0);
    EXPECT_TRUE(restore.files == old.container.files);
    EXPECT_EQ(restore.signal, 1U);
}

TEST_F(Reloading, IsUndoneByTheNextAgent) {
    (void)begins();
    LoneExecutor next{node.disk()};
    Reloader recovering{next.view(), next.machine()};
    Effects out = next.starts(facts_of("self"), {ContainerReport{.id = id}});
    recovering.listed(out);
    const auto restore = all<ReloadContainer>(out).at(0);
    EXPECT_TRUE(restore.files == old.container.files);
    EXPECT_EQ(restore.signal, 1U);
}

TEST_F(Reloading, EndsWithItsContainer) {
    const ReloadContainer request = begins();
    const ContainerReport exited{.id = id, .state = ContainerState::Exited, .exit_code = 1};
    Effects out = node.reports(exited);
    reloader.reported(exited, out);
    EXPECT_EQ(mark(), 0U);
    EXPECT_TRUE(answers(request, CheckOutcome::Passed).empty());
    EXPECT_TRUE(all<StartContainer>(node.waits(seconds{1})).at(0).container == old.container);
}

}  // namespace
}  // namespace shoal::placement
