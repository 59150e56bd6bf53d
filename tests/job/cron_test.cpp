// Cron expressions: their grammar, and their ticks in zones whose clocks change.
#include "node/job/cron.h"

#include "node/job/batch.h"

#include <gmock/gmock.h>

#include <algorithm>
#include <chrono>
#include <ctime>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

namespace shoal::job {
namespace {

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

UnixSeconds utc_time(int year, unsigned month, unsigned day, int hour = 0) {
    const std::chrono::sys_days date{std::chrono::year{year} / std::chrono::month{month} /
                                     std::chrono::day{day}};
    return date.time_since_epoch().count() * kSecondsPerDay + std::int64_t{hour} * 3600;
}

ZoneTable berlin_2027() {
    return {{0, 3600}, {utc_time(2027, 3, 28, 1), 7200}, {utc_time(2027, 10, 31, 1), 3600}};
}

Cron cron_of(const std::string& text) {
    const auto cron = parse_cron(text);
    EXPECT_TRUE(cron) << text;
    return cron.value_or(Cron{.interval = 1});
}

std::vector<std::string> ticks_after(const std::string& text, UnixSeconds time, int count,
                                     const ZoneTable& zone = {}) {
    std::vector<std::string> out;
    for (int i = 0; i < count; ++i) {
        time = tick_after(cron_of(text), zone, time);
        out.push_back(format_time(time, zone));
    }
    return out;
}

TEST(CronGrammar, HasSeveralSpellingsOfOneSchedule) {
    const std::vector<std::pair<std::string, std::string>> same{
        {"*/15 * * * *", "0,15,30,45 * * * *"},
        {"10-30/10,5 * * * *", "5,10,20,30 * * * *"},
        {"40/10 * * * *", "40,50 * * * *"},
        {"0 0 */10 * *", "0 0 1,11,21,31 * *"},
        {"0 0 * JAN-mar,Dec *", "0 0 * 1,2,3,12 *"},
        {"0 0 * * mon-fri", "0 0 * * 1-5"},
        {"0 0 * * 7", "0 0 * * sun"},
        {"0 0 * * fri-sun", "0 0 * * 0,5,6"},
        {"0 0 * * 1/2", "0 0 * * 1,3,5"},
        {" 05\t2  * * * ", "5 2 * * *"},
        {"@hourly", "0 * * * *"},
        {"@daily", "0 0 * * *"},
        {"@midnight", "0 0 * * *"},
        {"@weekly", "0 0 * * 0"},
        {"@monthly", "0 0 1 * *"},
        {"@yearly", "0 0 1 1 *"},
        {"@annually", "0 0 1 1 *"},
        {"@every 1h30m", "@every 5400s"}};
    for (const auto& [one, other] : same) {
        EXPECT_EQ(cron_of(one), cron_of(other)) << one;
    }
}

TEST(CronGrammar, SaysWhatIsWrongAndGivesAnExample) {
    const std::vector<std::pair<std::string, std::string>> cases{
        {"", "expected 5 fields"},
        {"0 0 2 * * *", "got 6"},
        {"60 * * * *", "minute '60' is not valid; expected 0 to 59"},
        {"0 24 * * *", "hour '24' is not valid; expected 0 to 23"},
        {"0 0 0 * *", "day of the month '0'"},
        {"0 0 * june *", "month 'june' is not valid; expected 1 to 12 or jan to dec"},
        {"0 0 * * 8", "day of the week '8'"},
        {"1,,2 * * * *", "minute ''"},
        {"-1 * * * *", "minute ''"},
        {"0 22-2 * * *", "range '22-2'"},
        {"*/0 * * * *", "step '0' is not valid; expected 1 to 59"},
        {"*/90 * * * *", "step '90'"},
        {"0 0 30 2 *", "never due"},
        {"0 0 31 apr,jun *", "never due"},
        {"@reboot", "the shortcuts are"},
        {"@daily 2", "the shortcuts are"},
        {"@every", "from 1s to 366d"},
        {"@every 10", "from 1s to 366d"},
        {"@every 0s", "from 1s to 366d"},
        {"@every 500ms", "from 1s to 366d"},
        {"@every 367d", "from 1s to 366d"}};
    for (const auto& [text, says] : cases) {
        const auto cron = parse_cron(text);
        ASSERT_FALSE(cron) << text;
        EXPECT_THAT(cron.error().detail, AllOf(HasSubstr(says), HasSubstr("'30 2 * * mon-fri'")));
    }
    EXPECT_FALSE(parse_cron("0 0 * * *" + std::string(300, ' ')));
}

TEST(CronTicks, NeedEitherDayIfBothAreRestricted) {
    const auto start = utc_time(2027, 1, 1);  // a Friday
    EXPECT_THAT(
        ticks_after("0 0 13 * fri", start, 3),
        ElementsAre("2027-01-08T00:00:00Z", "2027-01-13T00:00:00Z", "2027-01-15T00:00:00Z"));
    EXPECT_THAT(ticks_after("0 0 13 * *", start, 1), ElementsAre("2027-01-13T00:00:00Z"));
    EXPECT_THAT(ticks_after("0 0 * * mon", start, 1), ElementsAre("2027-01-04T00:00:00Z"));
    EXPECT_THAT(ticks_after("0 0 30 2 mon", start, 1), ElementsAre("2027-02-01T00:00:00Z"));
}

TEST(CronTicks, ReachALeapDayEightYearsAway) {
    const Cron leap_day = cron_of("0 0 29 2 *");
    EXPECT_EQ(tick_after(leap_day, {}, utc_time(2096, 2, 29)), utc_time(2104, 2, 29));
    EXPECT_EQ(tick_at_or_before(leap_day, {}, utc_time(2104, 2, 29) - 1), utc_time(2096, 2, 29));
}

TEST(CronTicks, OfAnIntervalAreCountedFrom1970) {
    const Cron every = cron_of("@every 10s");
    EXPECT_EQ(tick_after(every, berlin_2027(), 1'000), 1'010);
    EXPECT_EQ(tick_at_or_before(every, berlin_2027(), 1'000), 1'000);
    EXPECT_EQ(tick_at_or_before(every, berlin_2027(), 1'009), 1'000);
}

TEST(CronTicks, ThatAreSkippedHappenOnceAtTheChange) {
    EXPECT_THAT(ticks_after("0,30 2 * * *", utc_time(2027, 3, 27, 12), 2, berlin_2027()),
                ElementsAre("2027-03-28T03:00:00+02:00", "2027-03-29T02:00:00+02:00"));
}

TEST(CronTicks, ThatOccurTwiceHappenTheFirstTime) {
    EXPECT_THAT(ticks_after("30 2 * * *", utc_time(2027, 10, 30, 12), 2, berlin_2027()),
                ElementsAre("2027-10-31T02:30:00+02:00", "2027-11-01T02:30:00+01:00"));
}

TEST(CronTicks, OfEveryHourFollowRealTime) {
    EXPECT_THAT(ticks_after("30 * * * *", utc_time(2027, 10, 31), 2, berlin_2027()),
                ElementsAre("2027-10-31T02:30:00+02:00", "2027-10-31T02:30:00+01:00"));
    EXPECT_THAT(ticks_after("30 * * * *", utc_time(2027, 3, 28), 2, berlin_2027()),
                ElementsAre("2027-03-28T01:30:00+01:00", "2027-03-28T03:30:00+02:00"));
}

bool matches_local_time(const Cron& cron, std::time_t local) {
    std::tm parts{};
    gmtime_r(&local, &parts);
    const auto has = [](std::uint64_t mask, int bit) { return ((mask >> bit) & 1U) != 0; };
    const bool date = has(cron.days, parts.tm_mday);
    const bool weekday = has(cron.weekdays, parts.tm_wday);
    return has(cron.minutes, parts.tm_min) && has(cron.hours, parts.tm_hour) &&
           has(cron.months, parts.tm_mon + 1) &&
           (cron.either_day ? date || weekday : date && weekday);
}

// Watches the clock minute by minute.
std::vector<UnixSeconds> observed_ticks(const Cron& cron, const ZoneTable& zone, UnixSeconds begin,
                                        UnixSeconds end) {
    const bool every_hour = cron.hours == 0xffffffU;
    std::vector<UnixSeconds> out;
    std::int64_t checked = begin + offset_at(zone, begin) - 60;
    for (UnixSeconds time = begin; time < end; time += 60) {
        const std::int64_t local = time + offset_at(zone, time);
        if (every_hour) checked = local - 60;
        bool is_due = false;
        while (checked < local) {
            checked += 60;
            is_due = is_due || matches_local_time(cron, checked);
        }
        if (is_due) out.push_back(time);
    }
    return out;
}

void expect_ticks(const Cron& cron, const ZoneTable& zone, const std::vector<UnixSeconds>& ticks) {
    ASSERT_GE(ticks.size(), 2U);
    std::vector<UnixSeconds> times(ticks.begin(), ticks.end() - 1);
    for (std::size_t i = 1; i < ticks.size(); ++i) {
        times.push_back(ticks[i] - 1);
    }
    for (UnixSeconds time = ticks.front(); time < ticks.back(); time += 1'013) {
        times.push_back(time);
    }
    for (const UnixSeconds time : times) {
        const auto next = std::upper_bound(ticks.begin(), ticks.end(), time);
        ASSERT_EQ(tick_after(cron, zone, time), *next) << format_time(time, zone);
        ASSERT_EQ(tick_at_or_before(cron, zone, time), *std::prev(next)) << format_time(time, zone);
    }
}

TEST(CronTicks, AreThoseThatAWatcherOfTheClockSees) {
    const auto day = utc_time(2027, 2, 27);
    const auto later = day + 2 * kSecondsPerDay;
    const std::vector<ZoneTable> zones{
        ZoneTable{},
        {{0, 3600}, {day + 3600, 7200}, {later + 3600, 3600}},
        {{0, 39'600}, {day + 54'000, 37'800}, {later + 55'800, 39'600}},    // by half an hour
        {{0, -10'800}, {day + 10'800, -7'200}, {later + 7'200, -10'800}},   // at midnight
        {{0, -36'000}, {day + 36'000, 50'400}, {later + 36'000, -36'000}},  // by a whole day
        {{0, 7200}, {day, 0}, {day + 1800, 10'800}, {day + 3600, 3600}}};   // in quick succession
    for (const char* text :
         {"*/20 * * * *", "30 * * * *", "0 * * * sat,sun", "30 2 * * *", "0,15,45 1-3 * * *",
          "0 0 * * *", "59 23 * * *", "0 */2 * * *", "10 2 28,1 * thu", "0 2,12 * feb *"}) {
        const Cron cron = cron_of(text);
        for (const ZoneTable& zone : zones) {
            SCOPED_TRACE(text);
            expect_ticks(
                cron, zone,
                observed_ticks(cron, zone, day - 4 * kSecondsPerDay, day + 6 * kSecondsPerDay));
        }
    }
}

TEST(CronTicks, OfSeveralSchedulesAreMerged) {
    const std::vector<Schedule> both{{.cron = "0 6 * * *"},
                                     {.cron = "0 2 * * *", .offsets = berlin_2027()}};
    const auto noon = utc_time(2027, 1, 5, 12);
    EXPECT_EQ(next_tick(both, noon).value().time, utc_time(2027, 1, 6, 1));
    EXPECT_EQ(next_tick(both, noon).value().schedule, &both.back());
    EXPECT_EQ(latest_tick(both, noon).value().time, utc_time(2027, 1, 5, 6));
    EXPECT_FALSE(next_tick({}, noon));
}

TEST(TimeZones, FormatTimesWithTheirOffset) {
    const auto time = utc_time(2027, 3, 1, 18) + 65;
    EXPECT_EQ(format_time(time, {{0, 28'800}}), "2027-03-02T02:01:05+08:00");
    EXPECT_EQ(format_time(time, {{0, -12'600}}), "2027-03-01T14:31:05-03:30");
    EXPECT_EQ(format_time(0, {{0, -3600}}), "1969-12-31T23:00:00-01:00");
}

TEST(TimeZones, HaveNamesThatAreNoPaths) {
    for (const char* name : {"UTC", "Etc/GMT+5", "America/Port-au-Prince", "America/Los_Angeles"}) {
        EXPECT_TRUE(validate_zone_name(name)) << name;
    }
    for (const char* name : {"", "localtime", "/etc/localtime", "../UTC", "Europe/../UTC",
                             "right/UTC", "file:UTC", "Europe/", "Fixed/UTC+01:00:00"}) {
        EXPECT_FALSE(validate_zone_name(name)) << name;
    }
}

TEST(TimeZones, AreComparedWithinAPeriod) {
    const ZoneTable winter{{0, 3600}};
    const auto start = utc_time(2027, 1, 1);
    EXPECT_EQ(first_difference(berlin_2027(), winter, start, utc_time(2028, 1, 1)),
              utc_time(2027, 3, 28, 1));
    EXPECT_FALSE(first_difference(berlin_2027(), winter, start, utc_time(2027, 3, 1)));
    EXPECT_EQ(first_difference({}, winter, start, start), start);
    EXPECT_TRUE(is_valid_table(berlin_2027()));
    EXPECT_FALSE(is_valid_table({{5, 0}, {5, 60}}));
    EXPECT_FALSE(is_valid_table({{0, 86'400}}));
}

}  // namespace
}  // namespace shoal::job
