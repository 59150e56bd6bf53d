// The top-level `jobs`, schedules on services, and batches.
#include "node/compose/render.h"
#include "tests/compose/files.h"

#include <gmock/gmock.h>

#include <string>
#include <utility>
#include <vector>

namespace shoal::compose {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;

constexpr const char* kEndOfDay = R"(
jobs:
  settle:
    image: books
    triggers: {manual: true}
    x-shoal: {completions: 8, parallelism: 3, retries: 2, timeout: 1h}
  report:
    image: books
    depends_on: {settle: {condition: service_completed_successfully}}
    triggers:
      schedule:
        - {cron: "0 2 * * *", timezone: Asia/Shanghai, concurrency: queue, missed_fires: skip}
        - "@weekly"
)";

TEST(ComposeJobs, BecomeJobsWithTriggers) {
    const auto project = loaded(std::string{kEndOfDay});
    ASSERT_EQ(project.services.size(), 2U);
    const job::Spec& settle = project.services[0].job;
    EXPECT_EQ(settle.manual, job::ManualStart::Only);
    EXPECT_EQ(settle.replicas, 8U);
    EXPECT_EQ(settle.batch, (job::BatchOptions{true, 3, 2, 3'600'000}));
    const std::vector<job::Schedule> expected{
        {"0 2 * * *", "Asia/Shanghai", job::Concurrency::Queue, job::MissedFires::Skip},
        {.cron = "@weekly"}};
    EXPECT_EQ(project.services[1].job.schedule, expected);
    EXPECT_THAT(project.findings, IsEmpty());
}

TEST(ComposeJobs, CanReplaceTheirRuns) {
    const auto project = loaded(std::string{
        "jobs: {a: {image: a, triggers: {schedule: [{cron: '@daily', concurrency: replace}]}}}"});
    EXPECT_EQ(project.services.at(0).job.schedule.at(0).concurrency, job::Concurrency::Replace);
}

TEST(ComposeJobs, AreRenderedAsJobsAgain) {
    const auto project = loaded(std::string{kEndOfDay});
    const auto rendered = resolved(project);
    EXPECT_EQ(rendered.at("jobs").size(), 2U);
    EXPECT_EQ(loaded(rendered.dump()).services.at(1).job, project.services.at(1).job);
}

TEST(ComposeJobs, AreReportedUnderTheirOwnKey) {
    const auto project = loaded(std::string{R"(
jobs:
  a:
    image: x
    triggers: {manual: true}
    restart: on-failure
    deploy: {update_config: {failure_action: rollback}}
)"});
    EXPECT_EQ(project.services.at(0).job.update, job::UpdatePolicy{});
    ASSERT_EQ(project.findings.size(), 1U);
    EXPECT_EQ(to_string(project.findings[0].path), "jobs.a.deploy.update_config");
    ASSERT_EQ(project.remarks.size(), 1U);
    EXPECT_THAT(project.remarks[0].what, HasSubstr("jobs.a: a replica that fails"));
}

TEST(ComposeJobs, CanBeManualAndScheduled) {
    const auto project = loaded(std::string{R"(
jobs:
  a:
    image: x
    triggers: {manual: true, schedule: [{cron: "@every 1d", timezone: Asia/Kolkata}]}
)"});
    EXPECT_EQ(project.services.at(0).job.manual, job::ManualStart::Allowed);
    ASSERT_EQ(project.remarks.size(), 1U);
    EXPECT_THAT(project.remarks[0].what, HasSubstr("jobs.a: '@every' counts from midnight UTC"));
}

TEST(ComposeJobs, AreMergedLikeServices) {
    auto source = source_of(
        "jobs: {a: {image: x, command: [one], triggers: {schedule: ['@daily']}, uts: host}}\n");
    source.overrides.push_back(
        {"b.yaml", "jobs: {a: {command: [two], triggers: {schedule: ['@hourly']}}}\n"});
    const auto project = loaded(source);
    const job::Spec& spec = project.services.at(0).job;
    EXPECT_EQ(spec.container.command, std::vector<std::string>{"two"});
    ASSERT_EQ(spec.schedule.size(), 1U);
    EXPECT_EQ(spec.schedule[0].cron, "@hourly");
    EXPECT_EQ(to_string(project.findings.at(0).path), "jobs.a.uts");
}

TEST(ComposeJobs, CanBeServicesWithASchedule) {
    for (const std::string form : {"'@daily'", "{cron: '@daily'}", "['@daily']"}) {
        const auto spec = service(std::string{"    x-shoal:\n      schedule: "}.append(form)).job;
        ASSERT_EQ(spec.schedule.size(), 1U) << form;
        EXPECT_EQ(spec.schedule[0].cron, "@daily");
    }
}

TEST(ComposeJobs, OfSwarmAreBatchesWhoseRestartsAreRetries) {
    const auto plain = service("    deploy: {mode: replicated-job, replicas: 4}\n").job;
    EXPECT_TRUE(plain.batch.enabled);
    EXPECT_EQ(plain.replicas, 4U);
    EXPECT_EQ(plain.restart, job::RestartPolicy::Never);
    EXPECT_TRUE(service("    deploy: {mode: global-job}\n").job.global);
    const auto retries = [](const std::string& keys) {
        const auto project = loaded("services: {a: {image: x, " + keys + "}}\n");
        EXPECT_THAT(project.findings, IsEmpty()) << keys;
        return project.services.at(0).job.batch.retries;
    };
    EXPECT_EQ(retries("deploy: {mode: global-job, restart_policy: {max_attempts: 3}}"), 3U);
    EXPECT_EQ(retries("deploy: {mode: global-job}, restart: 'on-failure:2'"), 2U);
    EXPECT_EQ(retries("deploy: {mode: global-job}, restart: on-failure"), 5U);
    EXPECT_EQ(retries("x-shoal: {retries: 1}, restart: on-failure"), 1U);
}

TEST(ComposeJobs, LeaveOutAModeThatAllowIgnoredNames) {
    auto source = source_of("services: {a: {image: x, deploy: {mode: global-job}}}\n");
    source.ignored = {{"services", "*", "deploy", "mode"}};
    const auto project = loaded(source);
    EXPECT_FALSE(job::is_batch(project.services.at(0).job));
    EXPECT_FALSE(project.services.at(0).job.global);
    EXPECT_EQ(project.findings.size(), 1U);
}

TEST(ComposeJobs, AreRefusedWithThePlace) {
    const auto with = [](const std::string& keys) { return "jobs: {a: {image: x, " + keys + "}}"; };
    const std::string manual = "triggers: {manual: true}, ";
    const std::vector<std::pair<std::string, std::string>> cases{
        {with("init: true"), "f:1:8: jobs.a: a job needs 'triggers'"},
        {with("triggers: {schedule: ['0 25 * * *']}"), "f:1:44: cron: '0 25 * * *': hour '25'"},
        {with("triggers: {schedule: [{cron: '@daily', timezone: /etc/x}]}"), "not a time zone"},
        {with("triggers: {schedule: [{cron: '@daily', concurrency: allow}]}"),
         "forbid, queue or replace"},
        {with("triggers: {schedule: [{cron: '@daily', zone: UTC}]}"), "unknown key 'zone'"},
        {with("triggers: {schedule: [{timezone: UTC}]}"), "'cron' is missing"},
        {with("triggers: {schedule: []}"), "the list is empty"},
        {with(manual + "x-shoal: {completions: 0}"), "a number from 1 to 10000"},
        {with(manual + "imge: y"), "unknown key 'imge' in jobs.a; did you mean 'image'?"},
        {with(manual + "restart: always"), "expected no or on-failure"},
        {with(manual + "extends: b"), "a job cannot extend"},
        {with(manual + "x-shoal: {timeout: soon}"), "timeout: 'soon' is not valid"},
        {with(manual + "scale: 2, x-shoal: {completions: 3}"), "completions: conflicts"},
        {with(manual + "deploy: {mode: global-job, replicas: 2}"), "one replica on each node"},
        {with(manual) + "\nservices: {a: {image: x}}", "has the name of a service"},
        {with(manual) + "\nservices: {b: {image: x, depends_on: [a]}}", "cannot depend on it"},
        {"services: {a: {image: x, triggers: {manual: true}}}", "unknown key 'triggers'"},
        {"jobs: [a]", "jobs: a list is not valid"}};
    for (const auto& [text, says] : cases) {
        EXPECT_THAT(complaints(text), HasSubstr(says)) << text;
    }
}

}  // namespace
}  // namespace shoal::compose
