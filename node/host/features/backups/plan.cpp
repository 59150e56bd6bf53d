#include "node/host/features/backups/plan.h"

#include "node/host/features/jobs/time_zones.h"
#include "node/job/cron.h"
#include "placement/model/copy_index.h"
#include "placement/rules/copy_groups.h"
#include "placement/rules/defaults/backup_rules.h"
#include "store/shared_map.h"

#include <algorithm>

namespace shoal::host::backup {
namespace {

bool excludes(const job::Spec& spec, const VolumeId& id) {
    const auto& names = spec.backup.exclude;
    return spec.backup.disabled || std::find(names.begin(), names.end(), id.name) != names.end();
}

bool saves_any(const placement::View& view, const job::Spec& spec, const Plan& plan) {
    return spec.backup.enabled || std::ranges::any_of(plan.volumes, [&](const VolumeId& id) {
               return placement::wants_backup(view, spec, id);
           });
}

bool is_asked_for(const placement::View& view, const VolumeId& id) {
    const auto jobs = placement::jobs_mounting(view, {id});
    return std::any_of(jobs.begin(), jobs.end(), [&](const job::Spec* spec) {
        return placement::wants_backup(view, *spec, id);
    });
}

Plan plan_around(const placement::View& view, const NodeId& holder, const VolumeId& volume) {
    Plan plan{.holder = holder};
    for (const auto& id : placement::group_around(view, holder, volume)) {
        (is_excluded(view, id) ? plan.excluded : plan.volumes).push_back(id);
    }
    for (const auto& id : plan.volumes) {
        plan.lineages.push_back(view.volumes.at(id).at(holder).since);
    }
    plan.max_pause_ms = std::numeric_limits<std::uint32_t>::max();
    auto& merged = plan.options;
    const auto jobs = placement::jobs_mounting(view, plan.volumes);
    const bool is_default = plan.by_default =
        std::ranges::none_of(jobs, [](const job::Spec* spec) { return spec->backup.enabled; });
    for (const job::Spec* spec : jobs) {
        // The default neither lengthens a retention nor replaces a source that a job has chosen.
        if (is_default ? !saves_any(view, *spec, plan) : !spec->backup.enabled) continue;
        plan.max_pause_ms = std::min(plan.max_pause_ms, spec->standby.max_pause_ms);
        if (!merged.enabled) merged = spec->backup;
        merged.enabled = true;
        merged.keep_daily = std::max(merged.keep_daily, spec->backup.keep_daily);
        merged.keep_weekly = std::max(merged.keep_weekly, spec->backup.keep_weekly);
        merged.keep_monthly = std::max(merged.keep_monthly, spec->backup.keep_monthly);
        merged.from = std::min(merged.from, spec->backup.from);
    }
    return plan;
}

// An excluded volume is saved alone, so that the backups of its group do not depend on it.
Plan unscheduled_plan(const placement::View& view, const NodeId& holder, const VolumeId& id) {
    Plan plan{
        .holder = holder, .volumes = {id}, .lineages = {view.volumes.at(id).at(holder).since}};
    if (!is_excluded(view, id)) plan = plan_around(view, holder, id);
    plan.max_pause_ms = placement::standby_options(view, plan.volumes).max_pause_ms;
    return plan;
}

WallTime scheduled_after(const placement::View& view, const Plan& plan, WallTime time) {
    WallTime next{std::numeric_limits<std::int64_t>::max()};
    for (const job::Spec* spec : placement::jobs_mounting(view, plan.volumes)) {
        const auto cron = job::parse_cron(spec->backup.schedule);
        if (!cron || (plan.by_default ? !saves_any(view, *spec, plan) : !spec->backup.enabled))
            continue;
        // A node whose tzdata lacks the zone uses UTC, which is better than no backup.
        const auto zone = read_time_zone(spec->backup.timezone, time).value_or(job::ZoneTable{});
        next.ms = std::min(next.ms, job::tick_after(*cron, zone, time.ms / 1000) * 1000);
    }
    return next;
}

}  // namespace

std::string Plan::key() const {
    auto text = placement::show_volumes(volumes);
    for (const WallTime since : lineages) {
        text += std::to_string(since.ms);
    }
    return placement::show_copy_id(store::key_hash(text));
}

std::optional<VolumeId> parse_volume(const std::string& text) {
    const auto dot = text.rfind('.');
    if (dot == std::string::npos || !job::is_volume_name(text.substr(0, dot))) return std::nullopt;
    return placement::parse_volume_key("volume/" + std::string{text}.replace(dot, 1, "/"));
}

bool is_named(const VolumeId& id, const std::string& text) {
    return text.empty() || text == id.name || text == job::to_string(id);
}

bool is_excluded(const placement::View& view, const VolumeId& id) {
    const auto jobs = placement::jobs_mounting(view, {id});
    // The default leaves out a directory of the system, although no job excludes it.
    return !is_asked_for(view, id) &&
           std::any_of(jobs.begin(), jobs.end(), [&](const job::Spec* spec) {
               return excludes(*spec, id) || placement::has_backups(view, *spec);
           });
}

std::vector<VolumeId> unsaved_volumes(const placement::View& view) {
    if (view.backs_up_by_default) return {};
    std::set<VolumeId> saved;
    for (const Plan& plan : plans(view)) {
        saved.insert_range(plan.volumes);
    }
    std::vector<VolumeId> out;
    for (const auto& [id, records] : view.volumes) {
        const auto would_save = [&](const job::Spec* spec) {
            return placement::is_saved_by_default(view, *spec, id);
        };
        if (!saved.contains(id) &&
            std::ranges::any_of(placement::jobs_mounting(view, {id}), would_save) &&
            records.at(*view.holder(id)).used) {
            out.push_back(id);
        }
    }
    return out;
}

std::vector<VolumeId> unmounted_volumes(const placement::View& view) {
    std::vector<VolumeId> out;
    for (const auto& [id, records] : view.volumes) {
        const auto holder = view.holder(id);
        if (!holder || view.users.contains(id.name)) continue;
        const auto& record = records.at(*holder);
        if (record.used && record.job.empty() && record.path.empty() &&
            record.expires == WallTime{}) {
            out.push_back(id);
        }
    }
    return out;
}

std::vector<Plan> plans(const placement::View& view, const std::string& volume) {
    std::vector<Plan> out;
    std::set<VolumeId> seen;
    for (const auto& [id, records] : view.volumes) {
        if (seen.contains(id) || !is_asked_for(view, id)) continue;
        const NodeId holder = *view.holder(id);
        if (!records.at(holder).used) continue;
        auto plan = plan_around(view, holder, id);
        seen.insert(plan.volumes.begin(), plan.volumes.end());
        if (std::any_of(plan.volumes.begin(), plan.volumes.end(),
                        [&](const VolumeId& one) { return is_named(one, volume); })) {
            out.push_back(std::move(plan));
        }
    }
    return out;
}

std::vector<Plan> requested_plans(const placement::View& view, const std::string& volume) {
    auto out = plans(view, volume);
    if (volume.empty()) return out;
    for (const auto& entry : view.volumes) {
        const VolumeId& id = entry.first;
        const auto saves_it = [&](const Plan& plan) {
            return std::ranges::count(plan.volumes, id) != 0;
        };
        const auto holder = view.holder(id);
        if (!is_named(id, volume) || !holder || std::ranges::any_of(out, saves_it)) continue;
        if (!entry.second.at(*holder).used) continue;
        out.push_back(unscheduled_plan(view, *holder, id));
    }
    return out;
}

WallTime due_at(const placement::View& view, const Plan& plan, WallTime now, std::int64_t retry_ms,
                WallTime last_attempt) {
    WallTime oldest = now;
    for (std::size_t i = 0; i < plan.volumes.size(); ++i) {
        const auto* record = placement::backup_of(view, plan.volumes[i]);
        const WallTime last = record == nullptr ? plan.lineages[i] : record->time;
        if (record != nullptr && !record->error.empty()) {
            const WallTime attempted = record->attempted > now ? last_attempt : record->attempted;
            const WallTime failed{std::clamp<std::int64_t>(attempted.ms, 0, now.ms)};
            return {std::min(failed.ms + retry_ms, scheduled_after(view, plan, failed).ms)};
        }
        if (is_in_future(last, now)) return now;
        oldest.ms = std::clamp<std::int64_t>(last.ms, 0, oldest.ms);
    }
    return scheduled_after(view, plan, oldest);
}

}  // namespace shoal::host::backup
