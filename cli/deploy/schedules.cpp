#include "cli/deploy/schedules.h"

#include "cli/jobs/batches.h"
#include "node/base/ascii.h"
#include "node/job/cron.h"

#include <fmt/format.h>

#include <cstddef>
#include <set>
#include <string>
#include <utility>

namespace shoal::cli {
namespace {

std::unexpected<Failure> bad_batch_flag(std::string happened, std::string hint) {
    return failed({Exit::Usage, "run the job", std::move(happened), std::move(hint)});
}

// `flags` has the list of all --cron values, and the settings that apply to each of them.
Outcome<Json> schedules_of_flags(const Json& flags) {
    if (!flags.contains("cron")) {
        return bad_batch_flag("--timezone, --concurrency and --missed-fires require --cron",
                              "--cron '0 2 * * *'");
    }
    if (flags.contains("timezone")) {
        const auto named = job::validate_zone_name(text_at(flags, "timezone"));
        if (!named) return bad_batch_flag("--timezone: " + named.error().detail, {});
    }
    Json out = Json::array();
    for (const auto& text : texts_at(flags, "cron")) {
        if (const auto cron = job::parse_cron(text); !cron) {
            return bad_batch_flag("--cron: " + cron.error().detail, {});
        }
        out.push_back(flags);
        out.back()["cron"] = text;
    }
    return out;
}

}  // namespace

Outcome<void> apply_batch_flags(const RunWords& words, Json& job) {
    if (job.contains("schedule")) {
        auto schedules = schedules_of_flags(member(job, "schedule"));
        if (!schedules) return failed(schedules.error());
        job["schedule"] = std::move(*schedules);
    }
    if (!words.completions.empty()) {
        const auto count = parse_number(words.completions);
        if (!count || *count == 0) {
            return bad_batch_flag("--completions " + words.completions + ": not a positive number",
                                  "--completions 8");
        }
        job["replicas"] = *count;
        job["batch"]["enabled"] = true;
    }
    const bool is_triggered = specifies_trigger(Job(job));
    if (is_triggered && words.remove) {
        return bad_batch_flag("--rm cannot be used together with --cron or --manual",
                              "leave out --rm, and remove the job later with 'shoal rm'");
    }
    // A setting with its default value, such as --retries 0, asks for a batch too.
    if (job.contains("batch")) job["batch"]["enabled"] = true;
    const bool is_batch = is_triggered || job.contains("batch");
    if (is_batch && words.flags.given("restart").empty()) job["restart"] = "never";
    return {};
}

Outcome<void> check_time_zones(Context& context, const ComposeFile& file) {
    std::set<std::string> checked{std::string{job::kUtc}};
    for (const auto& service : file.project.services) {
        std::set<std::string> zones{service.job.backup.timezone};
        for (const auto& schedule : service.job.schedule) {
            zones.insert(schedule.timezone);
        }
        for (const auto& zone : zones) {
            if (!checked.insert(zone).second) continue;
            const auto answer =
                context.client.call(api::kShowTimeZone, {"read " + file.file, zone});
            if (answer) continue;
            auto failure = answer.error();
            const auto& name = file.project.files.at(static_cast<std::size_t>(service.mark.file));
            failure.happened =
                fmt::format("{}: {}: timezone: {}", compose::place(name, service.mark),
                            service.name, failure.happened);
            return failed(std::move(failure));
        }
    }
    return {};
}

}  // namespace shoal::cli
