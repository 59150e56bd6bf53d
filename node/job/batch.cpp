#include "node/job/batch.h"

#include "node/job/cron.h"
#include "node/job/one_off.h"
#include "node/job/spec.h"

#include <utility>

namespace shoal::job {
namespace {

Result<void> validate_schedule(const Schedule& schedule, std::size_t index) {
    const auto invalid = [&](const char* field, const std::string& why) {
        return fail(Errc::Malformed,
                    "schedule[" + std::to_string(index) + "]." + field + ": " + why);
    };
    if (const auto cron = parse_cron(schedule.cron); !cron) {
        return invalid("cron", cron.error().detail);
    }
    if (const auto named = validate_zone_name(schedule.timezone); !named) {
        return invalid("timezone", named.error().detail);
    }
    if (!is_valid_table(schedule.offsets)) {
        return invalid("timezone", "its table of UTC offsets is not valid");
    }
    return {};
}

// Returns what is wrong with the combination of a batch's fields, or null.
const char* batch_fault(const Spec& spec) {
    if (spec.restart != RestartPolicy::Never) {
        return "restart: a batch or scheduled job runs to completion; expected never, with "
               "'retries' for replicas that fail";
    }
    if (spec.batch.retries > kBatchRetriesMax) return "batch.retries: expected 0 to 100";
    if (spec.batch.parallelism > kReplicasMax) return "batch.parallelism: expected 0 to 10000";
    if (spec.global && spec.batch.parallelism != 0) {
        return "batch.parallelism: a global job runs on all nodes at once; remove this setting";
    }
    if (spec.update != UpdatePolicy{}) {
        return "update: a batch or scheduled job has no rolling updates; remove these settings";
    }
    if (spec.rollback != RollbackPolicy{}) {
        return "rollback: a batch or scheduled job is not rolled back; remove these settings";
    }
    if (spec.schedule.size() > kSchedulesMax) return "schedule: more than 16 entries";
    if (spec.manual == ManualStart::Only && !spec.schedule.empty()) {
        return "manual: a job with a schedule cannot be manual only; remove one of the two";
    }
    if (has_trigger(spec) && spec.remove_after_ms != 0) {
        return "remove_after_ms: a scheduled or manual job never finishes; remove this setting";
    }
    return nullptr;
}

}  // namespace

bool has_trigger(const Spec& spec) {
    return !spec.schedule.empty() || spec.manual != ManualStart::Allowed;
}

bool is_batch(const Spec& spec) {
    const BatchOptions& batch = spec.batch;
    return batch.enabled || batch.parallelism != 0 || batch.retries != 0 || batch.timeout_ms != 0 ||
           has_trigger(spec);
}

bool runs_at_most_once(const Spec& spec) {
    return spec.restart == RestartPolicy::Never && spec.on_partition == OnPartition::Keep &&
           spec.batch.retries == 0 &&
           (is_one_off(spec.name) || spec.container.labels.contains(kAtMostOnceLabel));
}

bool is_suspended(const Spec& spec) {
    return has_trigger(spec) && spec.replicas == 0;
}

bool changes_batch(const Spec& before, const Spec& after) {
    if (is_batch(before) != is_batch(after)) return true;
    return is_batch(after) && !after.global && before.replicas != after.replicas;
}

Result<void> validate_batch(const Spec& spec) {
    if (!is_batch(spec)) return {};
    if (const char* fault = batch_fault(spec)) return fail(Errc::Malformed, fault);
    for (std::size_t i = 0; i < spec.schedule.size(); ++i) {
        if (auto good = validate_schedule(spec.schedule[i], i); !good) return good;
    }
    return {};
}

std::optional<ScheduledTick> next_tick(const std::vector<Schedule>& schedules, UnixSeconds after) {
    std::optional<ScheduledTick> out;
    for (const Schedule& schedule : schedules) {
        const auto cron = parse_cron(schedule.cron);
        if (!cron) continue;
        const UnixSeconds time = tick_after(*cron, schedule.offsets, after);
        if (!out || time < out->time) out = ScheduledTick{time, &schedule};
    }
    return out;
}

std::optional<ScheduledTick> latest_tick(const std::vector<Schedule>& schedules,
                                         UnixSeconds at_or_before) {
    std::optional<ScheduledTick> out;
    for (const Schedule& schedule : schedules) {
        const auto cron = parse_cron(schedule.cron);
        if (!cron) continue;
        const UnixSeconds time = tick_at_or_before(*cron, schedule.offsets, at_or_before);
        if (!out || time > out->time) out = ScheduledTick{time, &schedule};
    }
    return out;
}

}  // namespace shoal::job
