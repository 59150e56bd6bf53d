// What becomes of a project's release over time: its deadline, its alert and its remains.
#include "node/base/level.h"
#include "placement/rules/release_report.h"
#include "tests/agent/lone.h"

#include <gmock/gmock.h>

namespace shoal::agent {
namespace {

using placement::ReleaseResult;

struct AgeingReleases : testing::Test {
    AgeingReleases() {
        auto facts = our_facts();
        facts.level = kLevel;
        (void)lone.synced(lone.step(Start{{"10.0.0.100", 7373}, false, facts, wall}));
        (void)lone.synced(lone.step(RuntimeListed{}));
    }

    // Without replicas, a service is ready at once. With one it never is, because nothing starts.
    static job::Spec service(const std::string& name, std::uint32_t replicas = 0) {
        job::Spec out = job(replicas);
        out.name = "shop/" + name;
        return out;
    }

    std::string release(job::Spec spec, ClientRelease request = {}) {
        request.request = ++requests;
        request.project = "shop";
        request.info.id = {1, requests};
        request.wall = wall;
        spec.container.environment["V"] = std::to_string(requests);
        request.jobs.push_back({.spec = std::move(spec), .release = request.info});
        (void)lone.synced(lone.step(request));
        return placement::release_name("shop", request.info.id);
    }

    void pass(std::chrono::milliseconds time) {
        lone.rests(time);
        wall.ms += time.count();
        (void)lone.synced(lone.step(Tick{wall}));
    }

    [[nodiscard]] ReleaseResult result_of(const std::string& name) const {
        return lone.view().notes.joined(name).outcome.result;
    }

    Lone lone;
    WallTime wall{1000};
    std::uint64_t requests = 0;
};

TEST_F(AgeingReleases, KeepARetiredJobForFiveReleasesAndThenLeaveNothing) {
    const auto first = release(service("old"));
    release(service("web"), {.removals = {"shop/old"}});
    for (int later = 0; later < 5; ++later) {
        EXPECT_TRUE(lone.view().is_retired("shop/old")) << later;
        release(service("web"));
        pass(std::chrono::hours{2});
    }
    EXPECT_EQ(lone.view().stored("shop/old"), nullptr);
    pass(std::chrono::hours{2});
    EXPECT_EQ(lone.view().releases.size(), 1U);
    EXPECT_FALSE(lone.view().notes.contains(first));
}

TEST_F(AgeingReleases, DeleteARetiredJobWithAnonymousVolumesAfterAWeek) {
    auto old = service("old");
    old.container.mounts.push_back({.source = "anonymous", .target = "/data", .implied = true});
    release(old);
    release(service("web"), {.removals = {old.name}});
    pass(std::chrono::days{6});
    EXPECT_TRUE(lone.view().is_retired(old.name));
    pass(std::chrono::days{2});
    EXPECT_EQ(lone.view().stored(old.name), nullptr);
}

TEST_F(AgeingReleases, AreOnlyReportedWithoutADeadline) {
    const auto name = release(service("web", 1));
    const auto report = [&] {
        return placement::stall_report(lone.view(), *lone.view().spec("shop/web"));
    };
    pass(std::chrono::minutes{9});
    EXPECT_EQ(report(), "");
    pass(std::chrono::minutes{2});
    EXPECT_THAT(report(), testing::HasSubstr("shoal abort shop"));
    EXPECT_EQ(result_of(name), ReleaseResult::None);
}

TEST_F(AgeingReleases, SucceedAfterTheirDeadlineOnlyIfAUserTriesAgain) {
    release(service("old"));
    const auto name = release(service("web", 1), {.removals = {"shop/old"}, .deadline_ms = 60'000});
    pass(seconds{59});
    EXPECT_EQ(result_of(name), ReleaseResult::None);
    pass(seconds{10});
    EXPECT_EQ(result_of(name), ReleaseResult::Failed);
    EXPECT_FALSE(lone.view().is_retired("shop/old"));
    (void)lone.synced(
        lone.step(RuntimeReported{{{{"shop/web", 0}, 1}, placement::ContainerState::Running}}));
    pass(seconds{10});
    EXPECT_EQ(result_of(name), ReleaseResult::Failed);
    job::Spec again = *lone.view().spec("shop/web");
    job::request_restart(again, again);
    (void)lone.submits(again);
    (void)lone.synced(
        lone.step(RuntimeReported{{{{"shop/web", 0}, 2}, placement::ContainerState::Running}}));
    pass(seconds{10});
    EXPECT_TRUE(lone.view().is_retired("shop/old"));
}

TEST_F(AgeingReleases, DoNotSucceedBecauseAServiceIsStopped) {
    release(service("old"));
    release(service("web", 1), {.removals = {"shop/old"}});
    job::Spec stopped = *lone.view().spec("shop/web");
    stopped.replicas = 0;
    (void)lone.submits(stopped);
    pass(seconds{10});
    EXPECT_FALSE(lone.view().is_retired("shop/old"));
}

TEST_F(AgeingReleases, KeepTheResultOfAMigrationAcrossARestart) {
    auto migration = service("migrate", 1);
    migration.restart = job::RestartPolicy::Never;
    release(migration);
    const placement::ContainerId id{{migration.name, 0}, 1};
    for (const auto state :
         {placement::ContainerState::Running, placement::ContainerState::Exited}) {
        (void)lone.synced(lone.step(RuntimeReported{{id, state}}));
    }
    lone.boots_again();
    const auto claims = lone.view().claims_of(id.slot);
    ASSERT_EQ(claims.size(), 1U);
    EXPECT_EQ(claims.front().claim.state, placement::ClaimState::Complete);
}

}  // namespace
}  // namespace shoal::agent
