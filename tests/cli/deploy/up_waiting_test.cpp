// `shoal up` and the state of replicas: what it starts again, what it waits for, and how it fails.
#include "tests/cli/shop.h"

namespace shoal::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;

TEST_F(Compose, UpThatDoesNotGetThereExplainsWhatLacksAndHowToEndIt) {
    node_.answers("GET /v1/jobs", "[]");
    node_takes_everything();
    job_becomes(node_, "shop%2Fweb", {{.state = "healthy"}, {.state = "healthy", .node = "b"}});
    job_becomes(node_, "shop%2Fdb", {{.state = "pending"}});
    node_.answers("GET /v1/jobs/shop%2Fdb/explain", R"({"name": "shop/db", "coordinator": "",
        "wanted": 1, "healthy": 0, "pending": [{"index": 0, "sentence": "no node has room"}],
        "nodes": [{"node": "a", "bids": false, "reasons": ["full"], "age_s": 1}]})");
    const auto ran = run({"up", "-y", "-"}, kShop);
    EXPECT_EQ(ran.exit, Exit::NotPlaced);
    EXPECT_THAT(ran.err, HasSubstr("try: shoal explain shop/db; shoal keeps trying until you run "
                                   "'shoal down -p shop'"));
}

TEST_F(Compose, UpStartsServersThatHaveExitedAndNoOneOffJob) {
    const std::string text =
        "name: p\nservices:\n"
        "  web: {image: a, ports: ['80:80']}\n"
        "  db: {image: a, healthcheck: {test: [CMD, ok]}}\n"
        "  seed: {image: a, restart: on-failure}\n"
        "  migrate: {image: a, expose: ['80']}\n"
        "  api: {image: a, expose: ['80'], depends_on: {migrate: {condition: "
        "service_completed_successfully}}}\n";
    auto jobs = running(jobs_of(text));
    for (auto& job : jobs) {
        const auto name = job["name"].get<std::string>();
        job["slots"][0]["state"] = name == "p/db" ? "failed" : "complete";
    }
    node_has(jobs);
    node_releases("p", {});
    const auto ran = run({"up", "-d", "-"}, text);
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(released(),
                ::testing::UnorderedElementsAre("restart p/web", "restart p/db", "restart p/api"));
    EXPECT_THAT(ran.err, AllOf(HasSubstr("  start web: 1 replica of a\n"),
                               HasSubstr("to run it again: shoal restart p/migrate\n")));
}

TEST_F(Compose, UpLeavesAServerAloneThatStillRunsInPart) {
    auto jobs = running(jobs_of(kShop));
    jobs[0]["slots"][0]["state"] = "failed";
    node_has(jobs);
    const auto ran = run({"up", "-d", "-"}, kShop);
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(writes(), ::testing::IsEmpty());
    EXPECT_THAT(ran.out, AllOf(HasSubstr("some replicas of shop/web have exited or failed"),
                               HasSubstr("rolling update: shoal restart shop/web\n")));
}

TEST_F(Compose, ADryRunShowsThatAnExitedServerWouldStart) {
    auto jobs = running(jobs_of(kShop));
    for (auto& slot : jobs[0]["slots"]) {
        slot["state"] = "failed";
    }
    node_has(jobs);
    node_.answers("GET /v1/images", "[]");
    node_takes_everything();
    const auto ran = run({"up", "--dry-run", "-"}, kShop);
    EXPECT_THAT(ran.out, HasSubstr("  start web: 2 replicas of nginx:1\n")) << ran.err;
    EXPECT_TRUE(writes().empty());
}

TEST_F(Compose, UpLeavesACompleteBatchAlone) {
    const std::string text = "name: p\nservices: {seed: {image: a, expose: [80]}}\n";
    auto jobs = running(jobs_of(text));
    jobs[0]["slots"][0]["state"] = "complete";
    jobs[0]["slots"][0]["attempt"] = 1;
    node_has(jobs);
    EXPECT_EQ(run({"up", "-"}, text).out,
              "project p is up to date with standard input: 1 of 1 replica complete\n");
}

TEST_F(Compose, UpDoesNotCallACompletedJobHealthy) {
    const std::string text = "name: p\nservices: {seed: {image: a}}\n";
    auto jobs = running(jobs_of(text));
    jobs[0]["slots"][0]["state"] = "complete";
    node_has(jobs);
    EXPECT_EQ(run({"up", "-"}, text).out,
              "project p is up to date with standard input: 0 of 1 replica healthy, 1 exited\n"
              "p/seed is a one-off job that has exited; to run it again: shoal restart p/seed\n");
}

TEST_F(Compose, UpAgainWaitsForWhatTheLastOneBegan) {
    auto jobs = running(jobs_of(kShop));
    jobs[1]["slots"][0]["outdated"] = true;
    node_has(jobs);
    node_takes_everything();
    jobs[1]["slots"][0].erase("outdated");
    node_.answers("GET /v1/jobs/shop%2Fdb", jobs[1].dump());
    const auto ran = run({"up", "-"}, kShop);
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(ran.out, HasSubstr("next: shoal ps"));
    EXPECT_GE(now_, std::chrono::seconds{5});
}

TEST_F(Compose, ReplicasFromBeforeAChangeAreNotWaitedFor) {
    auto jobs = running(jobs_of(kShop));
    node_has(jobs);
    node_takes_everything();
    auto& slot = jobs[1]["slots"][0];
    slot["outdated"] = true;
    node_.answers("GET /v1/jobs/shop%2Fdb", jobs[1].dump());
    slot["successor"] = {{"state", "starting"}, {"node", "b"}};
    node_.answers("GET /v1/jobs/shop%2Fdb", jobs[1].dump());
    const auto ran = run({"up", "-y", "-", "--timeout", "60s"},
                         std::string{kShop}.replace(kShop.find("redis"), 5, "redis:8"));
    EXPECT_EQ(ran.exit, Exit::TimedOut) << ran.out;
    EXPECT_THAT(ran.err, AllOf(HasSubstr("shop/db.0 outdated on a\n"),
                               HasSubstr("shop/db.0 starting on b\n"),
                               HasSubstr("shop/db: 0 of 1 replica updated\n"),
                               HasSubstr("the update has not finished")));
}

TEST_F(Compose, AFailedUpdateSaysWhatStillServesAndHowToRollBack) {
    auto jobs = running(jobs_of(kShop));
    node_has(jobs);
    node_takes_everything();
    auto& slot = jobs[1]["slots"][0];
    slot["outdated"] = true;
    node_.answers("GET /v1/jobs/shop%2Fdb", jobs[1].dump());
    slot["successor"] = {{"state", "failed"}, {"node", "b"}, {"detail", "exited with status 2"}};
    node_.answers("GET /v1/jobs/shop%2Fdb", jobs[1].dump());
    const auto ran =
        run({"up", "-y", "-"}, std::string{kShop}.replace(kShop.find("redis"), 5, "redis:8"));
    EXPECT_EQ(ran.exit, Exit::Unhealthy) << ran.err;
    EXPECT_THAT(ran.err, AllOf(HasSubstr("cannot update shop/db\n"),
                               HasSubstr("the update failed: shop/db.0 has failed\n"),
                               HasSubstr("1 replica of the previous version still serves\n"),
                               HasSubstr("to roll back, run 'shoal up' with the previous file"),
                               testing::Not(HasSubstr("shoal down"))));
}

// A hook job has no history, so a rollback of it would be refused.
TEST_F(Compose, AHookThatIsNotPlacedSuggestsRollingBackItsService) {
    auto jobs = running(jobs_of("name: shop\nservices: {web: {image: a, restart: always}}\n"));
    node_has(jobs);
    node_takes_everything();
    node_.answers("GET /v1/nodes", "[]");
    jobs[0]["slots"][0]["outdated"] = true;
    node_.answers("GET /v1/jobs/shop%2Fweb", jobs[0].dump());
    auto hook = job_now("shop/web/pre-1", {{.state = "pending"}});
    hook["hooks"]["kind"] = "pre_start";
    hook["release"]["state"] = "current";
    hook["release"]["wanted"] = 1;
    node_.answers("GET /v1/jobs/shop%2Fweb%2Fpre-1", hook.dump());
    const auto ran = run({"up", "-y", "-", "--timeout", "1s"},
                         "name: shop\nservices:\n"
                         "  web: {image: b, restart: always, pre_start: [{command: migrate}]}\n");
    EXPECT_EQ(ran.exit, Exit::NotPlaced) << ran.err;
    EXPECT_THAT(ran.err, AllOf(HasSubstr("the update has not finished"),
                               HasSubstr("to roll back, run 'shoal rollback shop/web'")));
}

TEST_F(Compose, UpFailsIfTheDataOfItsHookWasReplacedMeanwhile) {
    node_.answers("GET /v1/jobs", "[]");
    node_.answers("GET /v1/nodes", "[]");
    node_takes_everything();
    job_becomes(node_, "shop%2Fweb", {{.state = "healthy"}});
    auto hook = job_now("shop/web/pre-1", {{.state = "complete"}});
    hook["hooks"]["kind"] = "pre_start";
    hook["hook_data"] = "outdated";
    node_.answers("GET /v1/jobs/shop%2Fweb%2Fpre-1", hook.dump());
    const auto ran = run({"up", "-y", "-"},
                         "name: shop\nservices:\n"
                         "  web: {image: b, restart: always, pre_start: [{command: migrate}]}\n");
    EXPECT_EQ(ran.exit, Exit::Conflict) << ran.err;
    EXPECT_THAT(ran.err, HasSubstr("was replaced during the release"));
}

}  // namespace
}  // namespace shoal::cli
