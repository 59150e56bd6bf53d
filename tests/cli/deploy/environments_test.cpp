// `shoal up --dry-run`, `--env-kv` and `--ttl`.
#include "tests/cli/shop.h"

namespace shoal::cli {
namespace {

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

class Environments : public Compose {
protected:
    Environments() {
        node_.answers("GET /v1/images", "[]");
        node_.answers("GET /v1/nodes", "[]");
        node_takes_everything();
    }

    std::string file_with(const std::string& services) {
        return write("compose.yaml", "name: shop\nservices: " + services);
    }
};

TEST_F(Environments, ADryRunPrintsTheChangesAndWritesNothing) {
    node_has(jobs_of("services: {web: {image: a, environment: [V=one]}, old: {image: c}}"));
    const auto file = file_with("{web: {image: b, environment: [V=two]}, db: {build: .}}");
    const auto ran = run({"up", "--dry-run", file});
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(ran.out, AllOf(HasSubstr("image: a -> b\n"), HasSubstr("environment.V: changed\n"),
                               HasSubstr("create db"), HasSubstr("remove old"),
                               HasSubstr("not checked: whether image b:latest exists"),
                               HasSubstr(" builds, "), Not(HasSubstr("\"two\""))));
    EXPECT_THAT(run({"up", "--dry-run", "--show-values", file}).out,
                HasSubstr("environment.V: \"one\" -> \"two\"\n"));
    const auto document = nlohmann::json::parse(run({"up", "--dry-run", "-o", "json", file}).out);
    EXPECT_EQ(document.at("changed"), true);
    EXPECT_EQ(document.at("jobs").size(), 3U);
    EXPECT_THAT(writes(), IsEmpty());
}

TEST_F(Environments, AChangeOfAScheduledJobReplacesNoContainer) {
    auto jobs = jobs_of("services: {web: {image: a, x-shoal: {schedule: '@daily'}}}");
    jobs[0]["trigger"] = "schedule";
    node_has(jobs);
    const auto ran =
        run({"up", "--dry-run", file_with("{web: {image: b, x-shoal: {schedule: '@daily'}}}")});
    EXPECT_THAT(ran.out, HasSubstr("changes  image\n")) << ran.err;
}

TEST_F(Environments, ThePlanShowsZonesAndChains) {
    node_has(jobs_of("services: {web: {image: a, x-shoal: {schedule: '@daily'}}}"));
    node_.answers("GET /v1/timezones/Japan", "{}");
    const auto file = file_with(
        "{dump: {image: a, x-shoal: {manual: true}}, web: {image: a, depends_on: [dump], "
        "x-shoal: {schedule: {cron: '@hourly', timezone: Japan}}}}");
    const auto ran = run({"up", "--dry-run", file});
    EXPECT_THAT(ran.out, AllOf(HasSubstr("schedule @hourly (Japan)\n"),
                               HasSubstr("schedule: @daily -> @hourly (Japan)\n"),
                               HasSubstr("runs     on request\n"),
                               HasSubstr("after    shop/dump is complete\n")))
        << ran.err;
}

TEST_F(Environments, ChangedFilesAreReloadedOnlyWithoutCanaries) {
    const std::string services =
        "{web: {image: a, configs: [c], x-shoal: {on_change: SIGHUP, canary: {replicas: 1}}}}\n";
    node_has(jobs_of("services: " + services + "configs: {c: {content: one}}"));
    const auto file = file_with(services + "configs: {c: {content: two}}");
    EXPECT_THAT(run({"up", "--dry-run", file}).out, HasSubstr("its containers are replaced"));
    EXPECT_THAT(run({"up", "--dry-run", "--canary", "0", file}).out,
                HasSubstr("its containers are reloaded"));
}

TEST_F(Environments, StoredVariablesOverrideTheEnvFileAndNotTheShell) {
    node_.answers("GET /v1/kv",
                  R"([{"key": "p/A"}, {"key": "p/B"}, {"key": "p/x/C"}, {"key": "p/a-b"}])");
    node_.answers("GET /v1/kv/p/A", R"({"value": "stored"})");
    node_.answers("GET /v1/kv/p/B", R"({"value": "stored"})");
    environment_["A"] = "shell";
    write(".env", "A=file\nB=file\nC=file\n");
    const auto ran =
        run({"config", "--env-kv", "p", file_with("{web: {image: '${A}-${B}-${C}'}}")});
    EXPECT_THAT(ran.out, HasSubstr("shell-stored-file")) << ran.err;
    EXPECT_THAT(ran.err, AllOf(HasSubstr("key 'p/a-b' is ignored"), Not(HasSubstr("p/x/C"))));
}

TEST_F(Environments, APrefixWithoutVariablesIsAnError) {
    node_.answers("GET /v1/kv", "[]");
    const auto ran = run({"up", "--env-kv", "typo/", file_with("{web: {image: a}}")});
    EXPECT_EQ(ran.exit, Exit::Failed);
    EXPECT_THAT(ran.err, HasSubstr("has no variable there"));
    EXPECT_THAT(writes(), IsEmpty());
}

TEST_F(Environments, ATtlIsRefusedForAPermanentProjectOrIfItIsInvalid) {
    node_has(jobs_of("services: {web: {image: a}}"));
    const auto file = file_with("{web: {image: a}}");
    EXPECT_EQ(run({"up", "-y", "--ttl", "2h", file}).exit, Exit::Conflict);
    for (const char* ttl : {"0", "soon", "50d"}) {
        EXPECT_EQ(run({"up", "-y", "--ttl", ttl, file}).exit, Exit::Usage) << ttl;
    }
    EXPECT_THAT(writes(), IsEmpty());
}

TEST_F(Environments, EveryUpRenewsAllJobsOfTheProject) {
    auto jobs = jobs_of("services: {web: {image: a}, db: {image: a}}");
    for (auto& job : jobs) {
        job["ttl_ms"] = 5'400'000;
    }
    node_has(jobs);
    node_.answers("POST /v1/jobs/shop%2Fweb/renew", answer_for("shop/web"));
    node_.answers("POST /v1/jobs/shop%2Fdb/renew", answer_for("shop/db"));
    const auto file = file_with("{web: {image: a, pull_policy: never}, db: {image: a}}");
    const auto ran = run({"up", "-d", file, "web"});
    EXPECT_THAT(ran.err, HasSubstr("project shop expires in 1h30m"));
    EXPECT_THAT(writes(),
                ElementsAre("POST /v1/jobs/shop%2Fdb/renew", "POST /v1/jobs/shop%2Fweb/renew"));
}

}  // namespace
}  // namespace shoal::cli
