#include "node/host/features/backups/feature.h"

#include "node/host/features/backups/tasks.h"
#include "node/host/features/backups/team_restore.h"
#include "node/host/router/answers.h"
#include "placement/model/copy_index.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace shoal::host {
namespace {

void show_backup_target(const Call& call) {
    call.respond(
        answer({{"configured", backup::find_target(call.member().cluster()).has_value()}}));
}

void start_backup_task(const Call& call) {
    call.features.get<BackupsFeature>().start_task(call);
}

void show_backup_task(const Call& call) {
    call.features.get<BackupsFeature>().show_task(call);
}

// clang-format off

constexpr auto kBackupShapes = std::to_array<Shape>({
    {"BackupTarget", "url:text password:text environment?:{text} ssh_key?:text known_hosts?:text"},
    {"BackupSnapshot", "volume:text id:text time:text since:text cluster:text"},
    {"BackupState", "id:text time:text jobs:number cluster:text"},
    {"BackupReport", "backups:[BackupSnapshot] states:[BackupState] restored:[text] notes:[text] problems:[text]"},
});

constexpr auto kBackupRoutes = std::to_array<Route>({
    {"GET", "/v1/backup", Who::Member, "", "", "configured:flag", "tells whether the cluster has a backup target", show_backup_target},
    {"POST", "/v1/backup/init", Who::Member, "", "target:BackupTarget replace?:flag", "id:text", "starts to set up the backup target", start_backup_task},
    {"POST", "/v1/backup/now", Who::Member, "", "volume?:text here?:flag", "id:text", "starts a backup", start_backup_task},
    {"POST", "/v1/backup/list", Who::Member, "", "volume?:text cluster?:text state?:flag", "id:text", "starts to list the backups in the target", start_backup_task},
    {"POST", "/v1/backup/try", Who::Member, "", "volume:text id?:text at?:text cluster?:text here?:flag", "id:text", "starts a test restore", start_backup_task},
    {"POST", "/v1/backup/restore", Who::Member, "", "volume:text id?:text at?:text cluster?:text as?:text here?:flag dry_run?:flag", "id:text", "starts to restore a volume and its group", start_backup_task},
    {"POST", "/v1/backup/restore-all", Who::Member, "", "target?:BackupTarget cluster?:text id?:text at?:text jobs?:[text] values?:[text] secrets?:[text] allow_empty?:flag dry_run?:flag", "id:text", "starts to restore another cluster, or what this one has deleted", start_backup_task},
    {"GET", "/v1/backup/tasks/{id}", Who::Member, "", "", "id:text saved:[BackupSnapshot] result?:BackupReport", "returns the result of a backup task of this node", show_backup_task},
});

// clang-format on

}  // namespace

BackupsFeature::BackupsFeature(asio::io_context& loop, Node& node)
    : Feature(kBackupRoutes, kBackupShapes), loop_(loop), node_(node) {}

void BackupsFeature::begin(Member& member) {
    worker_ = std::make_shared<backup::Worker>(loop_, member);
    worker_->run_here = [this, &member](const auto& action, const auto& body, const auto& reply) {
        auto task = backup::parse_task(member, Caller{}, action, body);
        if (!task) return reply(fail(task.error()));
        task->worker = worker_;
        backup::run_task(member, action, std::move(*task), reply);
    };
    scheduler_ = std::make_shared<backup::Scheduler>(loop_, member, worker_);
    scheduler_->watch(node_.changes());
    state_schedule_ = std::make_shared<backup::StateSchedule>(loop_, member, worker_);
    state_schedule_->watch(node_.changes());
}

void BackupsFeature::end() {
    if (worker_) worker_->stop();
    scheduler_.reset();
    state_schedule_.reset();
    tasks_.clear();
}

api::Warnings BackupsFeature::warnings(const Member& member) const {
    const auto& view = member.cluster().view();
    const auto now = member.clock().wall();
    const auto plans = backup::plans(view);
    if (!plans.empty() && !backup::find_target(member.cluster())) {
        return {{"no-backup-target",
                 "jobs ask for backups, but there is no backup target; shoal backup init TARGET"}};
    }
    api::Warnings out;
    for (const auto& plan : plans) {
        const auto due = backup::due_at(view, plan, now, 0, now);
        for (const auto& id : plan.volumes) {
            const auto* record = placement::backup_of(view, id);
            if (record != nullptr && !record->error.empty()) {
                out.push_back(
                    {.kind = "backup-failed",
                     .text = fmt::format("volume {0}: its backup failed: {1}; shoal backup now {0}",
                                         job::to_string(id), record->error),
                     .volume = id.name});
            } else if (now.ms - due.ms > backup::kOverdueMs) {
                out.push_back({.kind = "backup-overdue",
                               .text = fmt::format(
                                   "volume {}: its backup on {} has been due since {}",
                                   job::to_string(id), view.name_of(plan.holder), show_time(due)),
                               .volume = id.name});
            }
        }
    }
    if (auto warning = backup::export_warning(member)) out.push_back({"state-backup", *warning});
    return out;
}

void BackupsFeature::start_task(const Call& call) {
    constexpr std::size_t kTasksMax = 64;
    const auto action = call.request.path.substr(call.request.path.rfind('/') + 1);
    const auto& grant = call.caller.grant;
    const auto may = backup::check_team_restore(call.member().cluster(), grant, call.body);
    if (!may) return call.respond(error(may.error()));
    const auto is_own_running = [&](const auto& one) {
        return one->grant == grant && !one->result;
    };
    if (!grant.is_admin() && std::ranges::any_of(tasks_, is_own_running)) {
        return call.respond(error(Errc::Conflict, "another restore of this token is in progress"));
    }
    auto task = backup::parse_task(call.member(), call.caller, action, call.body);
    if (!task) return call.respond(error(task.error()));
    if (tasks_.size() >= kTasksMax) {
        const auto ended = std::find_if(tasks_.begin(), tasks_.end(),
                                        [](const auto& one) { return one->result.has_value(); });
        if (ended == tasks_.end()) {
            return call.respond(error(Errc::Unavailable, "too many backup tasks are in progress"));
        }
        tasks_.erase(ended);
    }
    const auto started =
        std::make_shared<Started>(Started{placement::show_copy_id(random_u64()), grant});
    tasks_.push_back(started);
    task->saved = {started, &started->saved};
    task->worker = worker_;
    backup::run_task(
        call.member(), action, std::move(*task),
        [started](Result<nlohmann::json> result) { started->result.emplace(std::move(result)); });
    call.respond(answer({{"id", started->id}}, 202));
}

void BackupsFeature::show_task(const Call& call) const {
    const auto& grant = call.caller.grant;
    for (const auto& task : tasks_) {
        if (task->id != call.name || !(grant.is_admin() || task->grant == grant)) continue;
        if (!task->result) return call.respond(answer({{"id", task->id}, {"saved", task->saved}}));
        const auto& result = *task->result;
        return call.respond(
            result ? answer({{"id", task->id}, {"saved", task->saved}, {"result", *result}})
                   : error(result.error()));
    }
    if (!grant.is_admin()) {
        const auto denied =
            access::deny(grant, "see this task, or a restart of the agent has ended it");
        return call.respond(error(denied.value()));
    }
    call.respond(
        error(Errc::NotFound, "the node has no such task; a restart of its agent ends them"));
}

}  // namespace shoal::host
