#include "node/host/features/jobs/time_zones.h"

#include <fmt/format.h>

#include <absl/time/civil_time.h>
#include <absl/time/time.h>
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

namespace shoal::host {
namespace {

constexpr std::int64_t kZoneYear = 366 * job::kSecondsPerDay;
constexpr std::int64_t kZoneYearsStored = 22;
constexpr std::int64_t kZoneYearsCompared = 10;

job::ZoneTable table_of_zone(const absl::TimeZone& zone, job::UnixSeconds now) {
    // The start is rounded, so that two nodes store the same table for the same job.
    const job::UnixSeconds begin = std::max<std::int64_t>(now / kZoneYear - 1, 0) * kZoneYear;
    job::ZoneTable out{{begin, zone.At(absl::FromUnixSeconds(begin)).offset}};
    absl::TimeZone::CivilTransition change;
    for (job::UnixSeconds time = begin;
         zone.NextTransition(absl::FromUnixSeconds(time), &change);) {
        const job::UnixSeconds next = (change.from - absl::CivilSecond{}) - out.back().seconds;
        if (next <= time || next > begin + kZoneYearsStored * kZoneYear) break;
        time = next;
        const std::int32_t offset = zone.At(absl::FromUnixSeconds(time)).offset;
        if (offset != out.back().seconds) out.push_back({time, offset});
    }
    return out;
}

// A node that lacks the zone has nothing to compare.
std::optional<job::UnixSeconds> outdated_from(const job::Schedule& schedule,
                                              const Result<job::ZoneTable>& local, WallTime now) {
    if (!local) return std::nullopt;
    const job::UnixSeconds begin = now.ms / 1000;
    return job::first_difference(schedule.offsets, *local, begin,
                                 begin + kZoneYearsCompared * kZoneYear);
}

struct OutdatedZone {
    std::string first_job{};
    job::UnixSeconds from = 0;  // for that job
    std::size_t schedules = 0;
};

}  // namespace

Result<job::ZoneTable> read_time_zone(const std::string& name, WallTime now) {
    if (name == job::kUtc) return job::ZoneTable{};
    if (const auto named = job::validate_zone_name(name); !named) return fail(named.error());
    absl::TimeZone zone;
    if (!absl::LoadTimeZone(name, &zone)) {
        return fail(
            Errc::Malformed,
            fmt::format("'{}' is not in the node's time zone database (tzdata); expected "
                        "an IANA name, such as Europe/Berlin or UTC. For an older name, install "
                        "the package tzdata-legacy and restart the agent",
                        name));
    }
    return table_of_zone(zone, now.ms / 1000);
}

Result<void> store_time_zones(job::Spec& spec, WallTime now) {
    for (std::size_t i = 0; i < spec.schedule.size(); ++i) {
        auto table = read_time_zone(spec.schedule[i].timezone, now);
        if (!table) {
            return fail(Errc::Malformed,
                        fmt::format("schedule[{}].timezone: {}", i, table.error().detail));
        }
        spec.schedule[i].offsets = std::move(*table);
    }
    if (const auto zone = read_time_zone(spec.backup.timezone, now); !zone) {
        return fail(Errc::Malformed, "backup.timezone: " + zone.error().detail);
    }
    return {};
}

bool has_outdated_time_zone(const job::Spec& spec, WallTime now) {
    return std::any_of(spec.schedule.begin(), spec.schedule.end(), [&](const job::Schedule& one) {
        return outdated_from(one, read_time_zone(one.timezone, now), now).has_value();
    });
}

api::Warnings time_zone_warnings(const placement::View& view, WallTime now) {
    std::map<std::string, Result<job::ZoneTable>> local;
    std::map<std::string, OutdatedZone> outdated;
    for (const auto& [name, known] : view.jobs) {
        if (!known.spec) continue;
        for (const job::Schedule& schedule : known.spec->schedule) {
            const std::string& zone = schedule.timezone;
            if (!local.contains(zone)) local.emplace(zone, read_time_zone(zone, now));
            if (const auto from = outdated_from(schedule, local.at(zone), now)) {
                ++outdated.try_emplace(zone, OutdatedZone{name, *from}).first->second.schedules;
            }
        }
    }
    api::Warnings out;
    for (const auto& [zone, found] : outdated) {
        const auto more =
            found.schedules > 1 ? fmt::format(" and {} more", found.schedules - 1) : std::string{};
        out.push_back(
            {.kind = "time-zone",
             .text = fmt::format(
                 "this node's rules for time zone {0} differ from those stored in job {2}{3}, "
                 "starting "
                 "at {1}: "
                 "run 'shoal up' or 'shoal job apply' again at a node whose tzdata is current",
                 zone, job::format_time(found.from, {}), found.first_job, more),
             .job = found.first_job});
    }
    return out;
}

}  // namespace shoal::host
