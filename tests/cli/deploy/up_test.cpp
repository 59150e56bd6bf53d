// `shoal up`: what is said before, what is asked of the node, and when it is done.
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
    EXPECT_THAT(released(), ElementsAre("write shop/web", "write shop/db"));
    const auto sent = releases().at(0)["jobs"].at(0);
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
    EXPECT_THAT(released(), ElementsAre("write shop/db"));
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

TEST_F(Compose, OneWarningIsSaidOnceHoweverManyWritesItConcerns) {
    node_.answers("GET /v1/jobs", "[]");
    std::vector<std::string> answers;
    for (const auto* name : {"shop/web", "shop/db"}) {
        const json answer{
            {"name", name}, {"generation", 1}, {"acked", 2}, {"wanted", 3}, {"missing", {"c"}}};
        answers.push_back(answer.dump());
    }
    node_releases("shop", answers);
    const auto ran = run({"up", "-y", "-d", "-q", "-"}, kShop);
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_EQ(
        ran.err,
        "warning: the write is stored on 2 of 3 nodes, not yet on c; replication continues\n");
}

TEST_F(Compose, WhatNothingKeepsIsSaidOncePerService) {
    node_.answers("GET /v1/jobs", "[]");
    auto answer = json::parse(answer_for("shop/db"));
    answer["unkept"] = {"/data"};
    node_releases("shop", {answer_for("shop/web"), answer.dump()});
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
    EXPECT_THAT(released(), ElementsAre("write shop/db"));
}

TEST_F(Compose, UpChangesWhatDiffersAndRemovesWhatLeftTheFile) {
    node_has(jobs_of(kShop));
    node_takes_everything();
    const auto ran = run({"up", "-y", "-d", "-"},
                         "name: shop\nservices: {web: {image: nginx:2, restart: always}}\n");
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(released(), ElementsAre("write shop/web", "remove shop/db"));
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
    EXPECT_THAT(released(), ElementsAre("write shop/web"));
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
    EXPECT_THAT(released(), ElementsAre("write shop/db"));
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
    std::string too_large_for_one_release = kShop;
    for (int i = 0; i < 500; ++i) {
        too_large_for_one_release += fmt::format("  s{}: {{image: a}}\n", i);
    }
    const auto ran = run({"up", "-y", "-"}, too_large_for_one_release);
    EXPECT_EQ(ran.exit, Exit::Failed);
    EXPECT_THAT(ran.err, AllOf(HasSubstr("cannot create job 'shop/db'"),
                               HasSubstr("run the same command again to continue")));
}

}  // namespace
}  // namespace shoal::cli
