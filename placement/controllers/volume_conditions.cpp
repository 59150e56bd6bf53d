#include "placement/controllers/volume_conditions.h"

#include "node/job/cron.h"
#include "node/job/one_off.h"
#include "node/job/protection_rules.h"
#include "placement/rules/copy_rules.h"
#include "placement/rules/defaults/backup_rules.h"
#include "placement/rules/room/kept_copies.h"
#include "placement/rules/slots.h"
#include "placement/rules/volume_identity.h"

#include <algorithm>
#include <utility>

namespace shoal::placement {
namespace {

constexpr job::UnixSeconds kBackupGrace = job::UnixSeconds{6} * 3600;
constexpr job::UnixSeconds kWidestZoneOffset = job::UnixSeconds{14} * 3600;

void keep_more_urgent(std::optional<VolumeProblem>& worst, std::optional<VolumeProblem> other) {
    if (other && (!worst || other->tolerated < worst->tolerated)) worst = std::move(other);
}

std::optional<VolumeProblem> problem_at_standby(const View& view, const GroupRecord& group,
                                                const NodeId& node, WallTime wall) {
    const CopyRecord* copy = copy_index(view).standby_at(node, group);
    const StandbyHealth health = standby_health(group, copy, wall);
    if (health == StandbyHealth::Ready) return std::nullopt;
    auto error = copy == nullptr || copy->error.empty() ? std::string{} : ": " + copy->error;
    const Duration tolerated = error.empty() ? kFirstCopyAlertAfter : kVolumeAlertAfter;
    if (const auto obstacle = kept_copy_obstacle_to_standby(view, group, node))
        error += "; " + obstacle->detail + "; save what you need, then run: " + obstacle->fix;
    if (health == StandbyHealth::Late) {
        return VolumeProblem{"its standby on " + view.name_of(node) + " is late" + error};
    }
    return VolumeProblem{"its first copy to " + view.name_of(node) + " is not complete" + error,
                         tolerated};
}

std::optional<VolumeProblem> standby_problem(const View& view, const GroupRecord* group,
                                             WallTime wall) {
    if (group == nullptr) return VolumeProblem{"it has no standby", kFirstCopyAlertAfter};
    std::optional<VolumeProblem> worst;
    std::uint32_t ready = 0;
    for (const NodeId& node : group->standbys) {
        auto problem = problem_at_standby(view, *group, node, wall);
        if (!problem) ++ready;
        keep_more_urgent(worst, std::move(problem));
    }
    if (ready >= group->options.copies) return std::nullopt;
    if (group->shortage.empty()) return worst;
    return VolumeProblem{"a standby is missing: " + group->shortage};
}

std::optional<VolumeProblem> kept_copy_problem(const View& view, const VolumeId& id) {
    const auto copies = kept_copies_of(view, id).copies;
    if (copies.empty()) return std::nullopt;
    if (copies.size() > 1) {
        return VolumeProblem{std::to_string(copies.size()) +
                             " kept copies may have writes that the volume lacks; save what you "
                             "need, then run: shoal volume rm " +
                             to_string(id) + " --kept --all"};
    }
    const auto node = view.name_of(copies.front().node);
    return VolumeProblem{
        "the kept copy on " + node +
        " may have writes that the volume lacks; save what you need, then run: shoal volume rm " +
        to_string(id) + " --node " + node + " --kept"};
}

// The view has no time zone rules, so a backup outside UTC is overdue once it is so in every zone.
bool is_backup_overdue(const job::BackupOptions& options, WallTime last, WallTime wall) {
    const auto cron = job::parse_cron(options.schedule);
    if (!cron || last.ms <= 0 || last.ms >= wall.ms) return false;
    const job::UnixSeconds slack = options.timezone == job::kUtc ? 0 : kWidestZoneOffset;
    return job::tick_after(*cron, {}, last.ms / 1000 + slack) + slack + kBackupGrace <
           wall.ms / 1000;
}

std::optional<VolumeProblem> backup_problem(const job::Spec& spec, const VolumeRecord& volume,
                                            const BackupRecord* backup, WallTime wall) {
    if (backup != nullptr && !backup->error.empty()) {
        return VolumeProblem{"its backup failed: " + backup->error};
    }
    const bool has_snapshot = backup != nullptr && !backup->snapshot.empty();
    const WallTime last = has_snapshot ? backup->time : std::max(volume.since, spec.release.at);
    if (!is_backup_overdue(spec.backup, last, wall)) return std::nullopt;
    return VolumeProblem{"its backup is overdue"};
}

}  // namespace

std::optional<VolumeProblem> volume_problem(const View& view, const job::Spec& spec,
                                            const VolumeId& id, AlertKind kind, WallTime wall) {
    if (kind == AlertKind::CopyKept) return kept_copy_problem(view, id);
    const bool is_standby = kind == AlertKind::StandbyLate;
    const bool is_wanted =
        is_standby ? job::asks_for_standby(spec, id.name) : wants_backup(view, spec, id);
    const auto holder = view.holder(id);
    if (!is_wanted || !holder) return std::nullopt;
    const VolumeRecord& volume = view.volumes.at(id).at(*holder);
    if (!volume.used) return std::nullopt;
    if (auto obstacle = copying_obstacle({{id, volume}}); !obstacle.empty())
        return VolumeProblem{std::move(obstacle)};
    return is_standby ? standby_problem(view, copy_index(view).group_at(*holder, id), wall)
                      : backup_problem(spec, volume, backup_of(view, id), wall);
}

std::optional<VolumeProblem> worst_volume_problem(const View& view, const job::Spec& spec,
                                                  AlertKind kind, WallTime wall) {
    // A hook job or a one-off job would repeat the alerts of its service.
    if (spec.container.mounts.empty() || job::is_hook(spec) || job::is_one_off(spec.name))
        return std::nullopt;
    if (spec.standby.copies == 0 && !has_backups(view, spec) && copy_index(view).copies().empty()) {
        return std::nullopt;
    }
    std::optional<VolumeProblem> worst;
    for (const WantedSlot& slot : slots_when_running(view, spec)) {
        for (const VolumeId& id : volumes_of(spec.container.mounts, slot.index)) {
            auto problem = volume_problem(view, spec, id, kind, wall);
            if (problem) problem->message.insert(0, ("volume " + to_string(id)).append(": "));
            keep_more_urgent(worst, std::move(problem));
        }
    }
    return worst;
}

const char* volume_recovery_text(const job::Spec& spec, AlertKind kind) {
    if (kind == AlertKind::CopyKept) return "its volumes have no kept copies any more";
    if (kind == AlertKind::StandbyLate) {
        return spec.standby.copies == 0 ? "its standby was disabled"
                                        : "no standby is late or missing any more";
    }
    return spec.backup.disabled ? "its backup was disabled"
                                : "no backup is failing or overdue any more";
}

}  // namespace shoal::placement
