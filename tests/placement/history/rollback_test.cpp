// What the plan of a rollback does with secrets, hook jobs and failed releases.
#include "placement/rules/rollback.h"

#include "tests/placement/words.h"

#include <gmock/gmock.h>

#include <optional>
#include <string>
#include <vector>

namespace shoal::placement {
namespace {

// Release 2 of the service differs from release 1 only in a secret.
struct RollbackPlans : testing::Test {
    static job::Spec with_secret(std::uint64_t number, const char* secret) {
        job::Spec out = job(1, number);
        out.container.image = "web";
        out.container.files.push_back(
            {.target = "/key", .content = to_blob(secret), .secret = true});
        out.template_hash = job::template_hash(out.container);
        out.release = {.number = number, .changes_secrets = number > 1};
        return out;
    }

    void SetUp() override {
        current.before = job::Before{.container = good.container,
                                     .template_gen = good.template_gen,
                                     .template_hash = good.template_hash,
                                     .release = good.release};
        earlier = record_release(view, good);
        earlier.until = 2;
        learns(current);
    }

    void learns(const job::Spec& spec) { view.see(JobChanged{spec.name, spec.template_gen, spec}); }

    void learns_hook(const char* name, job::HookKind kind) {
        job::Spec hook = job(1, 1, name);
        hook.hooks = {.kind = kind, .revision = 2};
        learns(hook);
        const Claim claim = claim_of(hook, 0, 1);
        view.see(ClaimSeen{kSelf, claim.slot, claim.epoch, claim});
    }

    void release_fails() {
        Note note;
        note.verdicts.push_back({.generation = current.template_gen,
                                 .hash = current.template_hash,
                                 .sees = 1,
                                 .proven = false});
        view.see(NoteSeen{.node = kSelf, .job = "web", .note = note});
    }

    [[nodiscard]] Result<RollbackPlan> plan(const std::optional<job::ReleaseInfo>& to) const {
        const JobHistory history{record_release(view, current), earlier};
        return plan_rollback(view, std::vector<JobHistory>(1, history), to);
    }

    View view{.self = kSelf};
    job::Spec good = with_secret(1, "good");
    job::Spec current = with_secret(2, "new");
    ReleaseRecord earlier{};
};

TEST_F(RollbackPlans, KeepARotatedSecret) {
    const RollbackStep step = plan(std::nullopt).value().steps.at(0);
    EXPECT_EQ(to_string(step.action), "keep");
    EXPECT_THAT(step.reason, testing::HasSubstr("add --secrets"));
}

TEST_F(RollbackPlans, SayThatARestoredJobKeepsItsSecret) {
    earlier.spec.container.image = "older";
    const RollbackStep step = plan(std::nullopt).value().steps.at(0);
    EXPECT_EQ(to_string(step.action), "restore");
    EXPECT_THAT(step.reason, testing::HasSubstr("secrets are not rolled back"));
}

TEST_F(RollbackPlans, KeepTheSecretsOfTwoContainersApart) {
    job::File other{.target = "/key", .secret = true, .container = "proxy"};
    earlier.spec.container.image = "older";
    earlier.spec.container.files.push_back(other);
    other.content = to_blob("of the proxy");
    current.container.files.push_back(other);
    current.template_hash = job::template_hash(current.container);
    learns(current);
    const RollbackStep step = plan(std::nullopt).value().steps.at(0);
    EXPECT_TRUE(step.spec.container.files == current.container.files);
    EXPECT_FALSE(differ_in_secrets(step.spec, current));
}

TEST_F(RollbackPlans, UndoTheSecretOfAFailedRelease) {
    release_fails();
    const RollbackStep step = plan(std::nullopt).value().steps.at(0);
    ASSERT_EQ(to_string(step.action), "restore");
    EXPECT_TRUE(step.spec.container.files == good.container.files);
}

TEST_F(RollbackPlans, ReturnToAFailedReleaseOnlyOnRequestAndWithAWarning) {
    earlier.spec.container.image = "flawed";
    earlier.outcome = RecordedOutcome::Failed;
    current.release.changes_secrets = false;
    EXPECT_FALSE(plan(std::nullopt));
    EXPECT_EQ(plan(good.release).value().steps.at(0).reason,
              "warning: this version failed in release 1");
}

TEST_F(RollbackPlans, RemoveHookJobsButInterruptNoMigration) {
    earlier.spec.container.image = "older";
    learns_hook("web/pre-1", job::HookKind::PreStart);
    learns_hook("web/verify", job::HookKind::Verify);
    const RollbackPlan planned = plan(std::nullopt).value();
    std::vector<std::string> steps;
    for (const RollbackStep& step : planned.steps) {
        steps.push_back(std::string{to_string(step.action)}.append(" ").append(step.job));
    }
    EXPECT_THAT(steps, testing::ElementsAre("restore web", "remove web/verify", "keep web/pre-1"));
    EXPECT_THAT(planned.steps.back().reason, testing::HasSubstr("still running"));
}

}  // namespace
}  // namespace shoal::placement
