// `pre_start`, `post_start`, `pre_stop` and `x-shoal.verify`.
#include "node/compose/hook_jobs.h"
#include "node/compose/render.h"
#include "tests/compose/files.h"

#include <gmock/gmock.h>

#include <string>
#include <vector>

namespace shoal::compose {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

constexpr const char* kShopWithHooks = R"(
services:
  db: {image: db}
  web:
    image: web
    user: app
    ports: ["8080:80"]
    environment: {A: service, B: service}
    depends_on: [db]
    pre_start:
      - {command: migrate --all, environment: {B: hook}, x-shoal: {timeout: 2m}}
      - {image: tools, command: [seed]}
    post_start: [{command: warm, user: root, working_dir: /srv}]
    x-shoal: {verify: smoke}
  smoke: {image: curl, profiles: [test], depends_on: [web]}
)";

std::vector<job::Spec> jobs_to_deploy(const Project& project) {
    std::vector<job::Spec> out;
    for (const Service& one : services_to_deploy(project)) {
        out.push_back(spec_of(project, one, ""));
        EXPECT_TRUE(job::validate(out.back())) << out.back().name;
    }
    return out;
}

TEST(ComposeHooks, BecomeJobsThatAreWrittenBeforeTheirService) {
    std::vector<std::string> lines;
    for (const job::Spec& spec : jobs_to_deploy(loaded(kShopWithHooks))) {
        lines.push_back(spec.name);
        for (const job::After& awaited : spec.after) {
            lines.back().append(" < ").append(awaited.job);
        }
    }
    EXPECT_THAT(
        lines, ElementsAre("shop/db", "shop/web/pre-1 < shop/db", "shop/web/pre-2 < shop/web/pre-1",
                           "shop/web/verify", "shop/web < shop/db < shop/web/pre-2"));
}

TEST(ComposeHooks, PreStartInheritsTheContainerButDoesNotServe) {
    const auto jobs = jobs_to_deploy(loaded(kShopWithHooks));
    const job::Template& first = jobs.at(1).container;
    EXPECT_EQ(first.image, "web");
    EXPECT_THAT(first.command, ElementsAre("migrate", "--all"));
    EXPECT_EQ(first.environment.at("A"), "service");
    EXPECT_EQ(first.environment.at("B"), "hook");
    EXPECT_EQ(first.process.user, "app");
    EXPECT_TRUE(first.ports.empty() && first.post_start.empty());
    EXPECT_EQ(first.health.kind, job::HealthCheck::Kind::Off);
    EXPECT_EQ(jobs.at(1).batch.timeout_ms, 120'000U);
    EXPECT_EQ(jobs.at(2).container.process.user, "") << "another image has its own user";
    EXPECT_EQ(jobs.at(4).container.post_start.at(0).working_dir, "/srv");
}

TEST(ComposeHooks, ReportWhatIsUnsupported) {
    const Project project = loaded(R"(
services:
  web:
    image: web
    pre_start: [{command: a, per_replica: true, x-shoal: {timeout: 1m}, volumes: ["/d"]}]
    pre_stop: [{command: b, privileged: true}]
)");
    std::vector<std::string> refused;
    for (const Finding& finding : project.findings) {
        if (is_refused(finding)) refused.push_back(to_string(finding.path));
    }
    EXPECT_THAT(refused, ElementsAre("services.web.pre_stop[0].privileged",
                                     "services.web.pre_start[0].volumes",
                                     "services.web.pre_start[0].x-shoal"));
}

TEST(ComposeHooks, ThatAreInvalidAreErrors) {
    const auto errors_of = [](const std::string& keys) {
        return complaints("services:\n  db: {image: db, restart: always}\n  web: {image: web, " +
                          keys + "}\n");
    };
    EXPECT_THAT(errors_of("pre_start: migrate"), HasSubstr("a list of at most 16 hooks"));
    EXPECT_THAT(errors_of("post_start: [{user: root}]"), HasSubstr("has no 'command'"));
    EXPECT_THAT(errors_of("pre_stop: [{command: a, x-shoal: {timeout: soon}}]"),
                HasSubstr("{timeout: 2m}"));
    EXPECT_THAT(errors_of("x-shoal: {verify: smoke}"), HasSubstr("'smoke' is not defined"));
    EXPECT_THAT(errors_of("x-shoal: {verify: web}"), HasSubstr("cannot verify itself"));
    EXPECT_THAT(errors_of("x-shoal: {verify: db}"), HasSubstr("must run to completion"));
}

TEST(ComposeHooks, AreLeftOutOnRequest) {
    Source source = source_of(kShopWithHooks);
    source.ignored.push_back(parse_path("services.*.pre_start").value());
    source.ignored.push_back(parse_path("services.web.post_start").value());
    const auto jobs = jobs_to_deploy(loaded(source));
    ASSERT_EQ(jobs.size(), 3U);
    EXPECT_TRUE(jobs.back().container.post_start.empty());
}

}  // namespace
}  // namespace shoal::compose
