// `shoal up`: what is said before, what is asked of the node, and when it is done.
#include "cli/data/host_folders.h"
#include "node/job/mounts.h"
#include "tests/cli/shop.h"

#include <fmt/format.h>

#include <algorithm>

namespace shoal::cli {
namespace {

using nlohmann::json;
using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

TEST_F(Compose, UpMakesAJobOfEachServiceAndWaits) {
    node_.answers("GET /v1/jobs", "[]");
    node_takes_everything();
    job_becomes(node_, "shop%2Fweb", {{.state = "healthy"}, {.state = "healthy", .node = "b"}});
    job_becomes(node_, "shop%2Fdb", {{.state = "healthy"}});
    const auto ran = run({"up", "-y", "-"}, kShop);
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(writes(), ElementsAre("PUT /v1/jobs/shop%2Fweb", "PUT /v1/jobs/shop%2Fdb"));
    const auto asked = node_.asked();
    const auto put = std::find_if(asked.begin(), asked.end(),
                                  [](const auto& one) { return one.line.starts_with("PUT"); });
    const auto sent = json::parse(put->body);
    EXPECT_EQ(sent["name"], "shop/web");
    EXPECT_EQ(sent["replicas"], 2);
    EXPECT_EQ(sent["labels"], (json{{"shoal.project", "shop"}, {"shoal.service", "web"}}));
    EXPECT_THAT(ran.err, AllOf(HasSubstr("project shop, from standard input\n"
                                         "  create web: 2 replicas of nginx:1\n"
                                         "    ports    8080:80\n"
                                         "  create db: 1 replica of redis\n"),
                               HasSubstr("ignored: services.db.attach")));
    EXPECT_THAT(ran.out, HasSubstr("next: shoal ps · shoal logs -f shop · shoal down -p shop\n"));
}

const std::string kNotes =
    "name: notes\nservices:\n  db:\n    image: redis\n    volumes: ['./data:/data', "
    "'/srv/all:/all:ro']\n";

json mounts_sent(const FakeNode& node) {
    const auto asked = node.asked();
    const auto put = std::find_if(asked.begin(), asked.end(), [](const auto& one) {
        return one.line.starts_with("PUT /v1/jobs/");
    });
    return put == asked.end() ? json{} : json::parse(put->body)["mounts"];
}

TEST_F(Compose, UpGivesFoldersOfThisMachineToTheNodeItAsks) {
    const auto file = write("notes/compose.yaml", kNotes);
    const auto data = std::filesystem::path{file}.parent_path().string() + "/data";
    node_.answers("GET /v1/jobs", "[]");
    node_.answers("GET /v1/nodes",
                  R"([{"name": "a", "binds": []}, {"name": "b", "binds": ["/srv"]}])");
    node_.answers("GET /v1/volumes", "[]");
    node_.answers("PUT /v1/volumes/notes.data.0", R"({"name": "notes.data.0"})");
    node_.answers("PUT /v1/jobs/notes%2Fdb", answer_for("notes/db"));
    const auto ran = run({"up", "-y", "-d", file});
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(ran.err, HasSubstr("volumes  " + data + " on this node -> /data"));
    EXPECT_EQ(ran.err.find("external volume"), std::string::npos) << ran.err;
    EXPECT_THAT(writes(), ElementsAre("PUT /v1/volumes/notes.data.0", "PUT /v1/jobs/notes%2Fdb"));
    const auto mounts = mounts_sent(node_);
    ASSERT_EQ(mounts.size(), 2U) << mounts;
    EXPECT_EQ(mounts[0]["source"], "notes.data");
    EXPECT_EQ(mounts[0]["external"], true) << "no other node may make it anew";
    EXPECT_EQ(mounts[0]["copy"], true) << "as a node shows it";
    EXPECT_EQ(mounts[1]["type"], "bind") << "node b gives that folder to everybody";
}

TEST_F(Compose, UpFindsAFolderWhereItWasFirst) {
    const auto file = write("notes/compose.yaml", kNotes);
    node_.answers("GET /v1/jobs", "[]");
    node_.answers("GET /v1/nodes",
                  R"([{"name": "a", "binds": ["/"]}, {"name": "b", "binds": []}])");
    node_.answers("GET /v1/volumes", R"([{"name": "notes.data.0", "volume": "notes.data",
        "holder": true, "node": "b", "path": "/srv/bob/notes/data"}])");
    node_.answers("PUT /v1/jobs/notes%2Fdb", answer_for("notes/db"));
    const auto ran = run({"up", "-y", "-d", file});
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(ran.err, HasSubstr("/srv/bob/notes/data on b -> /data"));
    EXPECT_THAT(writes(), ElementsAre("PUT /v1/jobs/notes%2Fdb"));
    EXPECT_EQ(mounts_sent(node_)[0]["source"], "notes.data");
}

TEST(HostFolders, HaveNamesThatTellThemApart) {
    const FolderOwner owner{"shop", "/srv/ann/shop"};
    EXPECT_EQ(folder_volume(owner, "/srv/ann/shop/data/db"), "shop.data-db");
    EXPECT_EQ(folder_volume(owner, "/srv/data"), "shop.-srv-data");
    const std::string dashed = folder_volume(owner, "/srv/ann/shop/data-db");
    EXPECT_THAT(dashed, testing::StartsWith("shop.data-db-"));
    EXPECT_EQ(folder_volume({"shop", "/srv/bob/shop"}, "/srv/bob/shop/data-db"), dashed)
        << "the same on every machine";
    EXPECT_NE(folder_volume(owner, "/srv/ann/shop/a b"), folder_volume(owner, "/srv/ann/shop/a_b"));
    EXPECT_TRUE(job::is_volume_name(folder_volume(owner, "/" + std::string(400, 'x'))));
}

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

TEST_F(Compose, UpAsksNobodyWhereItOnlyCreates) {
    node_.answers("GET /v1/jobs", "[]");
    node_takes_everything();
    const auto ran = run({"up", "-d", "-"}, kShop);
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_EQ(ran.out,
              "job 'shop/web' created: generation 3, stored on 3 nodes\n"
              "job 'shop/db' created: generation 3, stored on 3 nodes\n");
}

TEST_F(Compose, UpAsksBeforeItReplacesAndTakesNoSilenceForAYes) {
    node_has(running(jobs_of(kShop)));
    node_takes_everything();
    const auto changed = std::string{kShop}.replace(kShop.find("redis"), 5, "redis:8");
    auto ran = run({"up", "-d", "-"}, changed);
    EXPECT_EQ(ran.exit, Exit::Usage);
    EXPECT_THAT(ran.err, HasSubstr("change shop/db; this needs confirmation"));
    in_is_terminal_ = true;
    const auto file = write("shop.yaml", changed);
    EXPECT_EQ(run({"up", "-d", file}, "n\n").exit, Exit::Failed);
    EXPECT_THAT(writes(), ElementsAre());
    ran = run({"up", "-d", file}, "y\n");
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(writes(), ElementsAre("PUT /v1/jobs/shop%2Fdb"));
}

TEST_F(Compose, UpAgainChangesNothing) {
    node_has(jobs_of(kShop));
    const auto ran = run({"up", "-d", "-"}, kShop);
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err << "nothing changes, so nobody is asked";
    EXPECT_THAT(writes(), ElementsAre());
    EXPECT_EQ(ran.out, "project shop is up to date with standard input: 0 of 3 replicas healthy\n");
    EXPECT_EQ(ran.err, "");
}

TEST_F(Compose, UpAgainIsDoneAtOnceWithOneLine) {
    node_has(running(jobs_of(kShop)));
    auto ran = run({"up", "-"}, kShop);
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_EQ(ran.out, "project shop is up to date with standard input: 3 of 3 replicas healthy\n");
    EXPECT_EQ(ran.err, "");
    EXPECT_EQ(now_.count(), 0) << "nothing was waited for";
    EXPECT_EQ(run({"up", "-", "-q"}, kShop).out, "shop/web\nshop/db\n");
    EXPECT_EQ(json::parse(run({"up", "-", "-o", "json"}, kShop).out)[0]["name"], "shop/web");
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
        node_.answers("POST /v1/jobs/" + url_escaped(name) + "/restart", answer_for(name, 4));
    }
    node_has(jobs);
    const auto ran = run({"up", "-d", "-"}, text);
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(writes(), ::testing::UnorderedElementsAre("POST /v1/jobs/p%2Fweb/restart",
                                                          "POST /v1/jobs/p%2Fdb/restart",
                                                          "POST /v1/jobs/p%2Fapi/restart"));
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

TEST_F(Compose, OneWarningIsSaidOnceHoweverManyWritesItConcerns) {
    node_.answers("GET /v1/jobs", "[]");
    for (const auto* name : {"shop/web", "shop/db"}) {
        const json answer{
            {"name", name}, {"generation", 1}, {"acked", 2}, {"wanted", 3}, {"missing", {"c"}}};
        node_.answers("PUT /v1/jobs/" + url_escaped(name), answer.dump());
    }
    const auto ran = run({"up", "-y", "-d", "-q", "-"}, kShop);
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_EQ(
        ran.err,
        "warning: the write is stored on 2 of 3 nodes, not yet on c; replication continues\n");
}

TEST_F(Compose, WhatNothingKeepsIsSaidOncePerService) {
    node_.answers("GET /v1/jobs", "[]");
    node_.answers("PUT /v1/jobs/shop%2Fweb", answer_for("shop/web"));
    auto answer = json::parse(answer_for("shop/db"));
    answer["unkept"] = {"/data"};
    node_.answers("PUT /v1/jobs/shop%2Fdb", answer.dump());
    const auto ran = run({"up", "-y", "-d", "-o", "json", "-"}, kShop);
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_EQ(json::parse(ran.out)[1], answer);
    EXPECT_EQ(
        ran.err,
        "warning: shop/db: /data is lost whenever a container restarts or is replaced: the image "
        "declares it as a volume, and nothing is mounted there; add a volume under volumes:\n");
}

TEST_F(Compose, UpAgainChangesNothingWhateverOrderANodeAnswersIn) {
    const std::string text =
        "name: shop\nservices:\n  web: {image: nginx:1, depends_on: [db]}\n"
        "  db: {image: redis, healthcheck: {test: [CMD, ping], retries: 5, interval: 3s}}\n";
    auto jobs = jobs_of(text);
    for (auto& job : jobs) {
        const json sorted = job;
        EXPECT_NE(sorted.dump(), job.dump());
        job = nlohmann::ordered_json::parse(sorted.dump());
    }
    node_has(jobs);
    const auto ran = run({"up", "-d", "-"}, text);
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(writes(), ElementsAre());
}

// A node pins a job to what its image meant when it was written.
TEST_F(Compose, UpChangesAJobWhoseImageMeansSomethingElseNow) {
    auto jobs = jobs_of(kShop);
    jobs[0]["image"] = "nginx:1@sha256:aa";
    jobs[1]["image"] = "redis:latest@sha256:bb";
    node_has(jobs);
    node_takes_everything();
    // Asked before the plan is made, too: which images nobody knows.
    for (int i = 0; i < 2; ++i) {
        node_.answers(
            "GET /v1/images",
            R"([{"name": "nginx:1", "digest": "sha256:aa"}, {"name": "redis:latest", "digest": "sha256:bb"}])");
    }
    node_.answers(
        "GET /v1/images",
        R"([{"name": "nginx:1", "digest": "sha256:aa"}, {"name": "redis:latest", "digest": "sha256:cc"}])");
    EXPECT_EQ(run({"up", "-d", "-"}, kShop).exit, Exit::Ok);
    EXPECT_THAT(writes(), ElementsAre());
    EXPECT_EQ(run({"up", "-y", "-d", "-"}, kShop).exit, Exit::Ok);
    EXPECT_THAT(writes(), ElementsAre("PUT /v1/jobs/shop%2Fdb"));
}

TEST_F(Compose, UpChangesWhatDiffersAndRemovesWhatLeftTheFile) {
    node_has(jobs_of(kShop));
    node_takes_everything();
    const auto ran = run({"up", "-y", "-d", "-"},
                         "name: shop\nservices: {web: {image: nginx:2, restart: always}}\n");
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(writes(), ElementsAre("PUT /v1/jobs/shop%2Fweb", "DELETE /v1/jobs/shop%2Fdb"));
    EXPECT_THAT(ran.err, AllOf(HasSubstr("  change web: "), HasSubstr("  remove db: ")));
}

TEST_F(Compose, WhoseProfileIsNotAskedForStaysAsItIs) {
    const std::string text =
        "name: shop\nservices:\n  web: {image: a}\n  db: {image: b, profiles: [prod]}\n";
    auto source = compose::source_of(text);
    source.profiles = {"prod"};
    std::vector<nlohmann::ordered_json> jobs;
    const auto project = compose::loaded(source);
    for (const auto& service : project.services) {
        jobs.push_back(compose::job_of(project, service, {}));
    }
    node_has(jobs);
    const auto ran = run({"up", "-y", "-d", "-"}, text);
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(writes(), ElementsAre()) << "it is in the file, so nobody meant to remove it";
}

TEST_F(Compose, OneChangeAmongManyServicesIsSeen) {
    std::string text = "name: shop\nservices:\n  web: {image: new, restart: always}\n";
    for (int i = 0; i < 20; ++i) {
        text += fmt::format("  s{}: {{image: a, restart: always}}\n", i);
    }
    auto jobs = running(jobs_of(text));
    jobs[0]["image"] = "old";
    node_has(jobs);
    node_takes_everything();
    const auto ran = run({"up", "-y", "-d", "-"}, text);
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(ran.err, AllOf(HasSubstr("  change web: 1 replica of new\n"),
                               HasSubstr("  keep 20 others unchanged\n")));
    EXPECT_EQ(ran.out,
              "job 'shop/web' changed: generation 3, stored on 3 nodes\n"
              "20 others unchanged\n");
}

TEST_F(Compose, UpKeepsWhatWasScaledUnlessTheFileSaysHowMany) {
    auto jobs = running(jobs_of(kShop));  // web says 2, db nothing
    jobs[0]["replicas"] = 4;
    jobs[1]["replicas"] = 3;
    node_has(jobs);
    node_takes_everything();
    auto ran = run({"up", "-y", "-d", "-"}, kShop);
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(writes(), ElementsAre("PUT /v1/jobs/shop%2Fweb"));
    EXPECT_THAT(ran.err, AllOf(HasSubstr("  change web: 4 -> 2 replicas of nginx:1\n"),
                               HasSubstr("  keep db: 3 replicas of redis\n")));
}

TEST_F(Compose, UpBringsBackWhatWasScaledToNothing) {
    auto jobs = running(jobs_of(kShop));
    jobs[1]["replicas"] = 0;
    node_has(jobs);
    node_takes_everything();
    const auto ran = run({"up", "-y", "-d", "-"}, kShop);
    EXPECT_THAT(ran.err, HasSubstr("  change db: 0 -> 1 replica of redis\n"));
    EXPECT_THAT(writes(), ElementsAre("PUT /v1/jobs/shop%2Fdb"));
}

TEST_F(Compose, UpTouchesNoJobOfOthers) {
    auto jobs = jobs_of(kShop);
    jobs[0]["labels"] = json::object();
    node_has(jobs);
    const auto ran = run({"up", "-y", "-"}, kShop);
    EXPECT_EQ(ran.exit, Exit::Conflict);
    EXPECT_THAT(ran.err, HasSubstr("job 'shop/web' exists and does not belong to this project"));
    EXPECT_THAT(writes(), ElementsAre());
}

TEST_F(Compose, TwoFoldersOfOneNameAreTwoProjects) {
    const std::string text = "services: {web: {image: a}}\n";
    const auto here = write("b/shop/compose.yaml", text);
    node_has(jobs_of(text, "/elsewhere/shop"));
    for (const auto* verb : {"up", "down"}) {
        const auto ran = run({verb, "-y", here});
        EXPECT_EQ(ran.exit, Exit::Conflict) << verb;
        EXPECT_THAT(ran.err,
                    AllOf(HasSubstr("from another directory with the same name, /elsewhere/shop"),
                          HasSubstr("-p NAME")));
    }
    EXPECT_THAT(writes(), ElementsAre());
    const auto ran = run({"up", "-y", "-d", here, "-p", "shop"});
    EXPECT_EQ(ran.exit, Exit::Ok) << "said outright, it is the same: " << ran.err;
    EXPECT_THAT(writes(), ElementsAre()) << "and nothing is replaced for it";
}

TEST_F(Compose, AFailureHalfwaySaysHowToGoOn) {
    node_.answers("GET /v1/jobs", "[]");
    node_.answers("PUT /v1/jobs/shop%2Fweb", answer_for("shop/web"));
    node_.refuses("PUT /v1/jobs/shop%2Fdb", 507, "disk", "the disk is full");
    const auto ran = run({"up", "-y", "-"}, kShop);
    EXPECT_EQ(ran.exit, Exit::Failed);
    EXPECT_THAT(ran.err, AllOf(HasSubstr("cannot create job 'shop/db'"),
                               HasSubstr("run the same command again to continue")));
}

}  // namespace
}  // namespace shoal::cli
