// Time zones from this machine's tzdata.
#include "node/host/features/jobs/time_zones.h"

#include <gmock/gmock.h>

#include <cstdlib>

namespace shoal::host {
namespace {

using ::testing::HasSubstr;

constexpr WallTime kStartOf2020{1'577'836'800'000};

TEST(NodeTimeZones, CoverTwentyYears) {
    const auto table = read_time_zone("Europe/Berlin", kStartOf2020);
    ASSERT_TRUE(table) << table.error().detail;
    EXPECT_TRUE(job::is_valid_table(*table));
    EXPECT_EQ(job::format_time(1'585'443'599, *table), "2020-03-29T01:59:59+01:00");
    EXPECT_EQ(job::format_time(1'585'443'600, *table), "2020-03-29T03:00:00+02:00");
    EXPECT_EQ(job::format_time(1'603'587'600, *table), "2020-10-25T02:00:00+01:00");
    EXPECT_GE(table->size(), 41U);
}

TEST(NodeTimeZones, AreNeitherPathsNorDirectories) {
    for (const char* name : {"localtime", "/usr/share/zoneinfo/UTC", "Europe", "Mars/Olympus"}) {
        const auto table = read_time_zone(name, kStartOf2020);
        ASSERT_FALSE(table) << name;
        EXPECT_THAT(table.error().detail, HasSubstr("such as Europe/Berlin"));
    }
}

TEST(NodeTimeZones, ThatAreMissingMayBeInAnotherPackage) {
    ::setenv("TZDIR", "/nonexistent", 1);  // Ubuntu 24.04 lacks this zone.
    const auto table = read_time_zone("Asia/Saigon", kStartOf2020);
    ::unsetenv("TZDIR");
    ASSERT_FALSE(table);
    EXPECT_THAT(table.error().detail, HasSubstr("tzdata-legacy"));
}

TEST(NodeTimeZones, AreComparedWithTheTablesOfJobs) {
    job::Spec spec{.name = "report"};
    spec.schedule.push_back({.cron = "@daily", .timezone = "Europe/Berlin"});
    ASSERT_TRUE(store_time_zones(spec, kStartOf2020));
    EXPECT_FALSE(has_outdated_time_zone(spec, kStartOf2020));
    EXPECT_TRUE(has_outdated_time_zone(spec, {kStartOf2020.ms + 15 * 31'536'000'000}))
        << "the table ends within ten years";
    placement::View view;
    view.see(placement::JobChanged{spec.name, 1, spec});
    EXPECT_TRUE(time_zone_warnings(view, kStartOf2020).empty());

    spec.schedule[0].offsets = {job::ZoneOffset{0, 3600}};
    view.see(placement::JobChanged{spec.name, 2, spec});
    const auto warnings = time_zone_warnings(view, kStartOf2020);
    ASSERT_EQ(warnings.size(), 1U);
    EXPECT_EQ(warnings[0].job, "report");
    EXPECT_THAT(warnings[0].text, HasSubstr("Europe/Berlin"));
    EXPECT_THAT(warnings[0].text, HasSubstr("job report"));
    EXPECT_THAT(warnings[0].text, HasSubstr("2020-03-29T01:00:00Z"));
}

}  // namespace
}  // namespace shoal::host
