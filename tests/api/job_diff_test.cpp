#include "node/api/job_diff.h"

#include <gmock/gmock.h>

#include <string>
#include <vector>

namespace shoal::api {
namespace {

struct JobDiff : testing::Test {
    JobDiff() {
        before.name = "web";
        before.container.image = "web:1";
        after = before;
    }

    [[nodiscard]] std::vector<std::string> lines(bool show_values) const {
        std::vector<std::string> out;
        for (const auto& change : diff_specs(before, after)) {
            out.push_back(change_text(change, show_values));
        }
        return out;
    }

    job::Spec before;
    job::Spec after;
};

TEST_F(JobDiff, AnOomScoreOfZeroReplacesContainersOnlyInPlaceOfAnotherScore) {
    using testing::Field;
    before.container.containers = {{.name = "side", .image = "side:1"}};
    after = before;
    after.zero_oom_score = true;
    const auto keeps = Field(&FieldChange::replaces_containers, false);
    EXPECT_THAT(diff_specs(before, after), testing::ElementsAre(keeps, keeps));
    EXPECT_THAT(diff_specs(after, before), testing::ElementsAre(keeps, keeps));
    before.container.process.oom_score_adj = 7;
    EXPECT_THAT(diff_specs(before, after),
                testing::ElementsAre(Field(&FieldChange::replaces_containers, true), keeps));
}

TEST_F(JobDiff, ListsTheChangedFieldsInTheOrderOfTheTable) {
    EXPECT_THAT(lines(true), testing::IsEmpty());
    after.restart = job::RestartPolicy::Never;
    after.container.image = "web:2@sha256:0123456789abcdef0123";
    after.container.process.user = "app";
    EXPECT_THAT(lines(false),
                testing::ElementsAre("image: web:1 -> web:2@sha256:0123456789ab",
                                     "restart: always -> never", "process.user: added app"));
    const auto changes = diff_specs(before, after);
    EXPECT_TRUE(changes.at(0).replaces_containers);
    EXPECT_FALSE(changes.at(1).replaces_containers);
    EXPECT_TRUE(changes.at(2).replaces_containers);
}

TEST_F(JobDiff, ShowsVariablesAndCommandsOnlyOnRequest) {
    before.container.environment = {{"A", "1"}, {"B", "2"}};
    after.container.environment = {{"A", "3"}, {"C", "4"}};
    after.container.command = {"--password=x"};
    EXPECT_THAT(lines(false),
                testing::ElementsAre("command: changed", "environment.A: changed",
                                     "environment.B: removed", "environment.C: added"));
    EXPECT_THAT(
        lines(true),
        testing::ElementsAre(R"(command: [] -> ["--password=x"])", R"(environment.A: "1" -> "3")",
                             R"(environment.B: removed "2")", R"(environment.C: added "4")"));
    const auto change = diff_specs(before, after).at(1);
    EXPECT_FALSE(change_json(change, false).contains("after"));
    EXPECT_EQ(change_json(change, true).at("after"), "3");
}

TEST_F(JobDiff, ComparesTheContainersOfAPodByNameAndKeepsTheirVariablesPrivate) {
    before.container.containers = {{.name = "proxy", .image = "a:1", .environment = {{"A", "1"}}}};
    before.container.files.resize(2);
    before.container.files[0].target = before.container.files[1].target = "/conf";
    before.container.files[0].container = "proxy";
    after = before;
    after.container.containers = {{.name = "proxy", .image = "a:2", .environment = {{"A", "2"}}},
                                  {.name = "tail", .image = "b:1", .environment = {{"B", "3"}}}};
    after.container.files[0].uid = 7;
    EXPECT_THAT(lines(false), testing::ElementsAre("files.proxy:/conf: changed",
                                                   "containers.proxy.environment.A: changed",
                                                   "containers.proxy.image: a:1 -> a:2",
                                                   "containers.tail: added"));
}

TEST_F(JobDiff, NeverDescribesASecret) {
    before.container.files.push_back({.target = "/key", .content = to_blob("old"), .secret = true});
    after.container.files.push_back({.target = "/key", .content = to_blob("new")});
    EXPECT_THAT(lines(true), testing::ElementsAre("files./key: changed (secret)"));
    const auto change = diff_specs(before, after).at(0);
    EXPECT_TRUE(change.before.is_null() && change.after.is_null());
    EXPECT_FALSE(change_json(change, true).contains("before"));
}

TEST_F(JobDiff, ReloadsContainersIfOnlyTheContentsOfFilesChange) {
    before.container.files.push_back({.target = "/key", .content = to_blob("old"), .secret = true});
    after.container.files.push_back({.target = "/key", .content = to_blob("new"), .secret = true});
    EXPECT_FALSE(diff_specs(before, after).at(0).reloads_containers);
    after.on_change.signal = "SIGHUP";
    EXPECT_TRUE(diff_specs(before, after).at(0).reloads_containers);
    EXPECT_FALSE(diff_specs(before, after).at(0).replaces_containers);
    after.container.files.front().uid = 5;
    EXPECT_TRUE(diff_specs(before, after).at(0).replaces_containers);
    after.container.files.front().uid = 0;
    after.container.environment = {{"A", "1"}};
    EXPECT_TRUE(diff_specs(before, after).at(1).replaces_containers);
}

TEST_F(JobDiff, KnowsWhichChangesOfABatchReplaceContainers) {
    after.batch.retries = 1;
    EXPECT_TRUE(diff_specs(before, after).at(0).replaces_containers);
    before = after;
    after.batch.retries = 2;
    EXPECT_FALSE(diff_specs(before, after).at(0).replaces_containers);
    before = after;
    ++after.replicas;
    EXPECT_TRUE(diff_specs(before, after).at(0).replaces_containers);
}

TEST_F(JobDiff, ReplacesNoContainerOfAScheduledJob) {
    before.schedule.emplace_back();
    after = before;
    after.container.image = "web:2";
    EXPECT_FALSE(diff_specs(before, after).at(0).replaces_containers);
}

TEST_F(JobDiff, DescribesDependenciesInWords) {
    before.after.push_back({.job = "web/pre-1", .condition = job::After::Condition::Complete});
    before.after.push_back({.job = "db", .required = false});
    EXPECT_THAT(lines(false), testing::ElementsAre(
                                  "after: web/pre-1 (complete), db (started, optional) -> none"));
}

TEST_F(JobDiff, DescribesAFileInWords) {
    after.container.files.push_back({.target = "/c", .content = to_blob("text")});
    EXPECT_THAT(lines(true).at(0), testing::StartsWith("files./c: added digest "));
    EXPECT_THAT(lines(true).at(0), testing::HasSubstr(", size 4"));
}

TEST_F(JobDiff, TakesTheDefaultForAFieldThatAnOlderNodeOmits) {
    const auto old_job = nlohmann::json::parse(R"({"image": "a", "replicas": 3})");
    EXPECT_TRUE(
        diff_jobs(old_job, nlohmann::json::parse(R"({"image": "a", "ttl_ms": 0})")).empty());
    EXPECT_EQ(diff_jobs(old_job, nlohmann::json::parse(R"({"ttl_ms": 5})")).size(), 1U);
}

}  // namespace
}  // namespace shoal::api
