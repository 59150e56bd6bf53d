// `x-shoal.priority` of a file, its services and its jobs.
#include "node/compose/priorities.h"

#include "node/compose/hook_jobs.h"
#include "tests/compose/files.h"

#include <gmock/gmock.h>

namespace shoal::compose {
namespace {

using PriorityMap = std::map<std::string, std::int32_t>;

PriorityMap priorities_of(const Project& project) {
    PriorityMap out;
    for (const Service& one : services_to_deploy(project)) {
        out[one.name] = one.job.priority;
    }
    return out;
}

TEST(Priorities, OfServicesOverrideThatOfTheProject) {
    auto project = loaded(R"(
x-shoal: {priority: 100}
services:
  web: {image: web}
  zero: {image: web, x-shoal: {priority: 0}}
  unset: {image: web, x-shoal: {priority: "${MISSING:-}"}}
jobs:
  report: {image: web, triggers: {manual: true}, x-shoal: {priority: -10}}
)");
    EXPECT_EQ(priorities_of(project),
              (PriorityMap{{"web", 100}, {"zero", 0}, {"unset", 100}, {"report", -10}}));
    set_project_priority(project, 5);
    EXPECT_EQ(priorities_of(project),
              (PriorityMap{{"web", 5}, {"zero", 0}, {"unset", 5}, {"report", -10}}));
}

TEST(Priorities, AreNotStoredInHookJobs) {
    const auto project = loaded(R"(
x-shoal: {priority: 100}
services:
  web: {image: web, pre_start: [{command: migrate}], x-shoal: {verify: smoke}}
  smoke: {image: smoke}
)");
    EXPECT_EQ(priorities_of(project),
              (PriorityMap{{"web", 100}, {"web/pre-1", 0}, {"web/verify", 0}}));
    EXPECT_EQ(one_off_service(project.services.at(0), {}, "0123abcd", false).job.priority, 100);
}

TEST(Priorities, BelongToTheMainServiceOfAPod) {
    const auto project = loaded(R"(
services:
  vpn: {image: vpn, x-shoal: {priority: 1}}
  app: {image: app, network_mode: "service:vpn", x-shoal: {priority: 2}}
)");
    EXPECT_EQ(priorities_of(project), (PriorityMap{{"vpn", 1}}));
    ASSERT_EQ(project.findings.size(), 1U);
    EXPECT_EQ(to_string(project.findings.front().path), "services.app.x-shoal.priority");
    EXPECT_TRUE(is_refused(project.findings.front()));
}

TEST(Priorities, MustBeIntegersOfTheIncludingFile) {
    for (const std::string value : {"high", "1.5", "2147483648"}) {
        EXPECT_THAT(complaints("{x-shoal: {priority: " + value + "}, services: {a: {image: a}}}"),
                    testing::HasSubstr("a whole number from -2147483648 to 2147483647"));
    }
    EXPECT_THAT(complaints("include: [other.yaml]",
                           {{"other.yaml", "{x-shoal: {priority: 1}, services: {a: {image: a}}}"}}),
                testing::HasSubstr("priority: the top-level 'x-shoal' of an included file"));
}

}  // namespace
}  // namespace shoal::compose
