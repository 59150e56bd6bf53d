// Durations, times and booleans, and that a job takes them as flags and files do.
#include "node/api/values.h"

#include "node/api/job_json.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <utility>

namespace shoal::api {
namespace {

TEST(Values, DurationsAreSumsOfNumbersWithUnits) {
    const std::pair<const char*, std::int64_t> rows[] = {{"0", 0},
                                                         {"0s", 0},
                                                         {"1h30m", 5'400'000},
                                                         {"1d12h", 129'600'000},
                                                         {"4.35s", 4'350},
                                                         {".5s", 500},
                                                         {"1.s", 1'000},
                                                         {"1m0.25s", 60'250},
                                                         {"1500us", 1},
                                                         {"2000000ns", 2},
                                                         {"1500\xC2\xB5s", 1},
                                                         {"365d", 31'536'000'000},
                                                         {"0.99999999999999999999999999s", 999}};
    for (const auto& [text, ms] : rows) {
        EXPECT_EQ(parse_duration(text), std::chrono::milliseconds{ms}) << text;
    }
    for (const auto* bad : {"", "3", "s", ".s", "1..s", "3 s", "-3s", "3sec", "1e3s", "3s4", "1H",
                            "365d1ms", "99999999999999999999s"}) {
        EXPECT_EQ(parse_duration(bad), std::nullopt) << bad;
    }
}

TEST(Values, ADurationMayHaveAnotherLimit) {
    constexpr std::chrono::days kCentury{36'500};
    EXPECT_EQ(parse_duration("87600h", kCentury), std::chrono::hours{87'600});
    EXPECT_EQ(parse_duration("36500d36500.9d", kCentury), std::nullopt);
}

TEST(Values, TimesAreThoseOfRfc3339) {
    constexpr std::int64_t kTen = 1'769'853'600'000;
    const std::pair<const char*, std::int64_t> rows[] = {
        {"2026-01-31T10:00:00Z", kTen},
        {"2026-01-31T10:00:00.5Z", kTen + 500},
        {"2026-01-31T11:30:00+01:30", kTen},
        {"2026-01-31T05:00:00.017-05:00", kTen + 17},
        {"2026-01-31T10:00:00.123456789Z", kTen + 123}};
    for (const auto& [text, ms] : rows) {
        EXPECT_EQ(parse_time(text), WallTime{ms}) << text;
    }
    for (const auto* bad : {"", "2026-01-31", "2026-01-31T10:00:00", "2026-02-30T10:00:00Z",
                            "2026-01-31T10:00:00+1", "2026-01-31T10:00:00+24:00"}) {
        EXPECT_EQ(parse_time(bad), std::nullopt) << bad;
    }
}

TEST(Values, BooleansHaveTheUsualSpellings) {
    for (const auto* text : {"true", "True", "YES", "on", "1", "y", "T"}) {
        EXPECT_EQ(parse_bool(text), true) << text;
    }
    for (const auto* text : {"false", "FALSE", "no", "Off", "0", "N", "f"}) {
        EXPECT_EQ(parse_bool(text), false) << text;
    }
    EXPECT_EQ(parse_bool(""), std::nullopt);
    EXPECT_EQ(parse_bool("maybe"), std::nullopt);
}

TEST(Values, AJobTakesDurationsAndSizesAsText) {
    auto job = nlohmann::json::parse(R"({"name": "web", "image": "web:1", "stop_grace_ms": "1m30s",
        "memory": "512Mi", "cpus": ".5", "process": {"memswap_limit": "1g"},
        "mounts": [{"type": "tmpfs", "target": "/cache", "size": "64m"}]})");
    const auto spec = parse_job(job);
    ASSERT_TRUE(spec) << spec.error().detail;
    EXPECT_EQ(spec->container.stop_grace_ms, 90'000U);
    EXPECT_EQ(spec->container.need.memory_bytes, 512U << 20U);
    EXPECT_EQ(spec->container.need.cpu_milli, 500U);
    EXPECT_EQ(spec->container.process.memswap_limit, 1 << 30);
    EXPECT_EQ(spec->container.mounts.at(0).size_bytes, 64U << 20U);
    for (const auto* bad : {"90", "50d"}) {
        job["stop_grace_ms"] = bad;
        EXPECT_FALSE(parse_job(job)) << bad;
    }
}

}  // namespace
}  // namespace shoal::api
