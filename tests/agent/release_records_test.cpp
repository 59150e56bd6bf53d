// How releases are numbered and recorded, and what a rollback makes of the records.
#include "node/agent/release_records.h"

#include "node/base/level.h"
#include "placement/rules/rollback.h"
#include "tests/agent/lone.h"

#include <gmock/gmock.h>

#include <optional>
#include <string>
#include <vector>

namespace shoal::agent {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

// The jobs have no replicas and no restart policy, so their releases get no verdicts.
struct RecordedReleases : testing::Test {
    RecordedReleases() {
        auto facts = our_facts();
        facts.level = kLevel;
        (void)lone.synced(lone.step(Start{{"10.0.0.100", 7373}, false, facts, {1000}}));
        (void)lone.synced(lone.step(RuntimeListed{}));
    }

    static job::Spec service(const std::string& name, const std::string& image) {
        job::Spec out{.name = "shop/" + name, .replicas = 0, .restart = job::RestartPolicy::Never};
        out.container.image = image;
        out.container.labels[placement::kComposeJobLabel] = "shop";
        return out;
    }

    ClientJob request_for(const job::Spec& spec) {
        ++requests;
        ClientJob out{.request = requests, .spec = spec, .submission = {9, requests}};
        out.release = job::ReleaseInfo{.id = {1, commands}, .restores = spec.release.restores};
        out.spec.release = {};
        return out;
    }

    // One command.
    void deploy(const std::vector<job::Spec>& specs) {
        ++commands;
        for (const auto& spec : specs) {
            (void)lone.synced(lone.step(request_for(spec)));
        }
    }

    std::vector<std::uint64_t> numbers(const std::string& name) {
        std::vector<std::uint64_t> out;
        for (const auto& version :
             read_history(lone.agent().store(), lone.view(), "shop/" + name)) {
            out.push_back(version.spec.release.number);
        }
        return out;
    }

    Result<placement::RollbackPlan> plan(std::uint64_t number = 0) {
        std::vector<placement::JobHistory> jobs;
        for (const auto& name : released_jobs(lone.view(), "shop")) {
            jobs.push_back(read_history(lone.agent().store(), lone.view(), name));
        }
        std::optional<job::ReleaseInfo> to;
        if (number != 0) to = job::ReleaseInfo{.number = number};
        return placement::plan_rollback(lone.view(), jobs, to);
    }

    Lone lone;
    std::uint64_t requests = 100;
    std::uint64_t commands = 0;
};

TEST_F(RecordedReleases, ShareOneNumberForEachCommandAndNeedAChange) {
    deploy({service("web", "a"), service("db", "a")});
    deploy({service("web", "b")});
    deploy({service("web", "c"), service("db", "c")});
    auto scaled = service("web", "c");
    scaled.replicas = 2;
    job::set_ttl(scaled, 3'600'000, WallTime{2000});
    deploy({scaled});
    EXPECT_THAT(numbers("web"), ElementsAre(3U, 2U, 1U));
    EXPECT_THAT(numbers("db"), ElementsAre(3U, 1U));
}

TEST_F(RecordedReleases, AreLimitedAndAMissingOneRefusesTheRollback) {
    deploy({service("web", "1"), service("db", "1")});
    for (int version = 2; version <= 8; ++version) {
        deploy({service("web", std::to_string(version))});
    }
    EXPECT_THAT(numbers("web"), ElementsAre(8U, 7U, 6U, 5U, 4U, 3U));
    const auto refused = plan(1);
    ASSERT_FALSE(refused);
    EXPECT_THAT(refused.error().detail, HasSubstr("shop/web had in release 1"));
}

TEST_F(RecordedReleases, KeepTheLastGoodReleaseOfTheProjectWhileOneJobFails) {
    deploy({service("web", "good"), service("tick", "1")});
    deploy({service("tick", "2")});
    const job::Spec good = *lone.view().wish("shop/web");
    deploy({service("web", "3"), service("tick", "3")});
    // This node runs no replica, so the test names the last good version.
    job::Spec failing = *lone.view().wish("shop/web");
    failing.before = job::Before{.container = good.container,
                                 .template_gen = good.template_gen,
                                 .template_hash = good.template_hash,
                                 .release = good.release};
    (void)lone.synced(lone.step(ClientWrite{
        .key = job::key_of("shop/web"), .body = Blob{job::encode(failing)}, .submission = {3, 3}}));
    for (int version = 4; version <= 10; ++version) {
        auto web = service("web", std::to_string(version));
        web.restart = job::RestartPolicy::Always;
        web.replicas = 1;
        deploy({service("tick", std::to_string(version)), web});
    }
    EXPECT_THAT(numbers("web"), ElementsAre(10U, 9U, 8U, 7U, 6U, 5U, 1U));
    lone.boots_again();
    EXPECT_THAT(numbers("tick"), ElementsAre(10U, 9U, 8U, 7U, 6U, 5U, 2U));
    EXPECT_EQ(plan().value().to.number, 2U);
}

TEST_F(RecordedReleases, BeginWithTheVersionThatAnOlderNodeAccepted) {
    (void)lone.submits(service("web", "old"));
    deploy({service("web", "new")});
    EXPECT_THAT(numbers("web"), ElementsAre(2U, 1U));
    EXPECT_EQ(plan().value().steps.at(0).spec.container.image, "old");
}

TEST_F(RecordedReleases, LeadFurtherBackWithEachRollback) {
    for (const char* image : {"a", "b", "c"}) {
        deploy({service("web", image)});
    }
    for (const char* image : {"b", "a"}) {
        const auto restored = plan().value().steps.at(0).spec;
        EXPECT_EQ(restored.container.image, image);
        deploy({restored});
    }
    EXPECT_FALSE(plan());
}

TEST_F(RecordedReleases, RemoveNewerJobsAndKeepWorkersRestorable) {
    deploy({service("worker", "a")});
    auto batch = service("batch", "a");
    batch.batch.enabled = true;
    deploy({service("worker", "b"), service("cache", "a"), batch});
    const auto planned = plan().value();
    std::vector<std::string> steps;
    for (const auto& step : planned.steps) {
        steps.push_back(std::string{to_string(step.action)}.append(" ").append(step.job));
    }
    EXPECT_THAT(steps, ElementsAre("restore shop/worker", "remove shop/cache", "keep shop/batch"));
}

TEST_F(RecordedReleases, CannotRestoreASecretThatIsGone) {
    auto first = service("web", "a");
    first.container.files.push_back({.target = "/key", .content = to_blob("k"), .secret = true});
    deploy({first});
    deploy({service("web", "b")});
    const auto refused = plan();
    ASSERT_FALSE(refused);
    EXPECT_THAT(refused.error().detail, HasSubstr("needs the secret /key"));
}

struct OverwrittenReleases : RecordedReleases {
    // Another node, which knew only release 1, has made that many releases.
    void hears_of_other_side(std::uint64_t releases) {
        deploy({service("web", "a")});
        deploy({service("web", "ours")});
        const auto key = job::key_of("shop/web");
        store::Version theirs = *lone.agent().store().find(key);
        job::Spec spec = *lone.view().wish("shop/web");
        spec.container.image = "theirs";
        spec.release.id = {2, 2};
        spec.release.number = 1 + releases;
        theirs.gen += releases - 1;
        if (releases > 1) theirs.parent = 77;  // It has not arrived yet.
        theirs.wall = WallTime{9000};
        theirs.author = kBob;
        theirs.submission = {2, 2};
        theirs.body = Blob{job::encode(spec)};
        (void)lone.meets(kBob);
        (void)lone.synced(
            lone.hears(kBob, store::Message{store::Entry{.key = key, .version = theirs}}));
    }
};

TEST_F(OverwrittenReleases, StayInTheHistoryButAreNoDefaultTarget) {
    hears_of_other_side(1);
    EXPECT_THAT(numbers("web"), ElementsAre(2U, 2U, 1U));
    EXPECT_EQ(plan().value().to.number, 1U);
}

TEST_F(OverwrittenReleases, StayIfTheWinnerArrivesBeforeItsAncestors) {
    hears_of_other_side(2);
    EXPECT_THAT(numbers("web"), ElementsAre(3U, 2U, 1U));
    EXPECT_EQ(plan().value().to.number, 1U);
}

TEST_F(RecordedReleases, KeepTheirStoredFiles) {
    const tests::TestSigner signer{1};
    auto first = request_for(service("web", "a"));
    first.spec.container.files.push_back({.target = "/config", .content = to_blob("text")});
    first.pieces = job::store_file(first.spec.container.files.front(), signer);
    (void)lone.synced(lone.step(first));
    deploy({service("web", "b")});
    (void)lone.waits(minutes{15});
    EXPECT_FALSE(lone.agent().store().find(first.pieces.at(0).key)->tombstone);
}

TEST(ReleaseSettings, LeaveOutHooksCanariesAndRestarts) {
    const job::Spec plain{.name = "shop/web"};
    job::Spec written = plain;
    written.hooks = {.revision = 7, .verify = true};
    written.after.emplace_back().job = "shop/web/pre-1";
    written.hold.canary = 1;
    written.on_change.min_generation = 3;
    EXPECT_TRUE(placement::release_settings(written) == placement::release_settings(plain));
}

TEST(ReleaseLabels, TellTwoReleasesWithOneNumberApart) {
    const std::vector<job::ReleaseInfo> all{{.number = 7, .id = {0xa1f3ULL << 48U, 0}},
                                            {.number = 7, .id = {0x0b22ULL << 48U, 0}},
                                            {.number = 6}};
    EXPECT_EQ(placement::find_release(all, "7-a1f3").value().id, all[0].id);
    EXPECT_EQ(placement::find_release(all, "7").error().detail,
              "the history has no release '7'; it has 7-a1f3, 7-0b22, 6");
}

}  // namespace
}  // namespace shoal::agent
