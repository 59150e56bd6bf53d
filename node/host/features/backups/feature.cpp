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

void show_backup_target(const CallOf<api::kShowBackupTarget>& call) {
    call.reply({.configured = backup::find_target(call.member().cluster()).has_value(),
                .by_default = call.member().cluster().view().backs_up_by_default});
}

std::string backup_action(const std::string& path) {
    return path.substr(path.rfind('/') + 1);
}

template <const auto& kEndpoint>
void start_backup_task(const CallOf<kEndpoint>& call) {
    call.features.template get<BackupsFeature>().start_task(call, call.read_body());
}

void show_backup_task(const Call& call) {
    call.features.get<BackupsFeature>().show_task(call);
}

constexpr std::array kBackupRoutes{
    route<api::kShowBackupTarget, show_backup_target>(),
    route<api::kInitBackups, start_backup_task<api::kInitBackups>>(),
    route<api::kEnableBackups, start_backup_task<api::kEnableBackups>>(),
    route<api::kStartBackup, start_backup_task<api::kStartBackup>>(),
    route<api::kListBackups, start_backup_task<api::kListBackups>>(),
    route<api::kTryBackup, start_backup_task<api::kTryBackup>>(),
    route<api::kRestoreBackup, start_backup_task<api::kRestoreBackup>>(),
    route<api::kRestoreCluster, start_backup_task<api::kRestoreCluster>>(),
    route<api::kShowBackupTask, show_backup_task>(),
};

}  // namespace

BackupsFeature::BackupsFeature(asio::io_context& loop, Node& node)
    : Feature(kBackupRoutes), loop_(loop), node_(node) {}

void BackupsFeature::begin(Member& member) {
    worker_ = std::make_shared<backup::Worker>(loop_, member);
    worker_->run_here = [this, &member](const auto& operation, const auto& body,
                                        const auto& reply) {
        const auto action = backup_action(operation.path);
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
    if (backup::find_target(member.cluster())) {
        if (const auto unsaved = backup::unsaved_volumes(view); !unsaved.empty())
            out.push_back({"backup-incomplete", backup::describe_unsaved(unsaved)});
    }
    if (auto warning = backup::export_warning(member)) out.push_back({"state-backup", *warning});
    return out;
}

void BackupsFeature::start_task(const Call& call, const Result<api::BackupRequest>& body) {
    constexpr std::size_t kTasksMax = 64;
    const auto action = backup_action(call.request.path);
    const auto& grant = call.caller.grant;
    if (!body) return call.respond(error(body.error()));
    const auto may = backup::check_team_task(call.member().cluster(), grant, action, *body);
    if (!may) return call.respond(error(may.error()));
    const auto is_own_running = [&](const auto& one) {
        return one->grant == grant && !one->result;
    };
    if (!grant.is_admin() && std::ranges::any_of(tasks_, is_own_running)) {
        return call.respond(
            error(Errc::Conflict, "another backup or restore of this token is in progress"));
    }
    auto task = backup::parse_task(call.member(), call.caller, action, *body);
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
    call.respond(answer(api::write_json(api::Identifier{started->id}), 202));
}

// The result stays JSON, because it may come from a node of another version.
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
        return call.respond(error(denied.error()));
    }
    call.respond(
        error(Errc::NotFound, "the node has no such task; a restart of its agent ends them"));
}

}  // namespace shoal::host
