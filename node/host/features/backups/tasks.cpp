#include "node/host/features/backups/tasks.h"

#include "node/api/values.h"

#include <algorithm>

namespace shoal::host::backup {
namespace {

Result<Target> new_target(const Member& member, const Caller& caller,
                          const api::BackupRequest& body, bool is_restore) {
    if (!body.target) return fail(Errc::Malformed, "target: expected an object");
    auto target = checked_target({*body.target});
    if (!target) return target;
    if (!target->origins.empty()) return fail(Errc::Malformed, "target: origins cannot be set");
    if (target->url.starts_with('/') && !caller.is_trusted()) {
        return fail(Errc::Denied,
                    "a directory becomes the target only through a node's UNIX socket");
    }
    const auto known = find_target(member.cluster());
    if (!known) return target;
    target->origins = known->origins;
    if (body.replace || (is_restore && known->url == target->url)) return target;
    return fail(Errc::Conflict,
                "the cluster has a backup target already; shoal backup init --replace changes it");
}

Words source_clusters(const Member& member, const Task& task) {
    if (!task.cluster.empty()) return {task.cluster};
    Words out = task.target.origins;
    out.insert(out.begin(), to_hex(member.birth().cluster));
    return out;
}

std::string names_error(const Task& task, bool needs_volume) {
    const auto is_volume = [](const std::string& text) {
        return job::is_volume_name(text) || parse_volume(text);
    };
    if ((needs_volume || !task.volume.empty()) && !is_volume(task.volume))
        return "volume: expected NAME or NAME.INDEX";
    if (!task.as.empty() && !is_volume(task.as)) return "as: expected NAME or NAME.INDEX";
    if (!task.cluster.empty() && !shoal::detail::parse_hex128(task.cluster))
        return "cluster: expected an ID of 32 hexadecimal digits";
    for (const auto& name : task.selection.secrets) {
        if (const auto why = job::secret_name_error(name); !why.empty()) return "secrets: " + why;
    }
    return {};
}

std::string choice_error(const Task& task, bool has_time, bool needs_choice) {
    if (task.state && !task.volume.empty()) return "state: it cannot be combined with volume";
    if (has_time && (!task.at || task.at->ms <= 0))
        return "at: expected a time after 1970, such as 2026-01-31T10:00:00Z";
    if (has_time && !task.id.empty()) return "at: it cannot be combined with id";
    if (needs_choice && !has_time && task.id.empty() && task.selection.empty())
        return "target: it is required without at, id, jobs, values or secrets";
    return {};
}

}  // namespace

void Report::add(const Backup& backup) {
    backups.push_back(api::write_json(api::BackupSnapshot{.volume = job::to_string(backup.volume),
                                                          .id = backup.snapshot.id,
                                                          .time = show_time(backup.snapshot.run()),
                                                          .since = backup.snapshot.value("since"),
                                                          .cluster = backup.cluster}));
    check_date(backup.snapshot);
}

void Report::add_export(const Snapshot& snapshot) {
    states.push_back(api::write_json(
        api::BackupState{.id = snapshot.id,
                         .time = show_time(snapshot.run()),
                         .jobs = parse_number<std::uint32_t>(snapshot.value("jobs")).value_or(0),
                         .cluster = snapshot.value("cluster")}));
    check_date(snapshot);
}

void Report::check_date(const Snapshot& snapshot) {
    if (!is_in_future(snapshot.run(), Clock{}.wall())) return;
    note("backup " + snapshot.id +
         " is dated in the future, so a clock was or is wrong, and its age is unknown");
}

void Report::add(const std::string& subject, const Result<json>& result) {
    if (!result) return problems.push_back(subject + ": " + result.error().detail);
    for (const auto& backup : result->value("backups", json::array())) {
        backups.push_back(backup);
    }
    for (const auto& text : result->value("notes", Words{})) {
        note(text);
    }
    for (const auto& problem : result->value("problems", Words{})) {
        problems.push_back(problem);
    }
}

void Report::note(const std::string& text) {
    if (std::ranges::count(notes, text) == 0) notes.push_back(text);
}

json Report::to_json() const {
    return {{"backups", backups},
            {"states", states},
            {"restored", restored},
            {"notes", notes},
            {"problems", problems}};
}

Result<Task> parse_task(const Member& member, const Caller& caller, const std::string& action,
                        const api::BackupRequest& body) {
    const bool is_all = action == "restore-all";
    const bool restores_own = is_all && !body.target;
    Task task{.caller = caller,
              .volume = body.volume,
              .id = body.id,
              .as = body.as,
              .cluster = body.cluster,
              .here = body.here,
              .allow_empty = body.allow_empty,
              .dry_run = body.dry_run,
              .state = body.state,
              .selection = {body.jobs, body.values, body.secrets}};
    task.caller.audit.reset();  // The request's entry is written before the task ends.
    if (!body.at.empty()) task.at = api::parse_time(body.at);
    if (restores_own && task.cluster.empty()) task.cluster = to_hex(member.birth().cluster);
    auto wrong = choice_error(task, !body.at.empty(), restores_own);
    if (wrong.empty()) wrong = names_error(task, action == "try" || action == "restore");
    if (!wrong.empty()) return fail(Errc::Malformed, wrong);
    auto target = action == "init" || body.target ? new_target(member, caller, body, is_all)
                                                  : find_target(member.cluster());
    if (!target) return fail(target.error());
    task.target = std::move(*target);
    task.sources = source_clusters(member, task);
    return task;
}

void run_task(const Member& member, const std::string& action, Task task, Reply<json> done) {
    // Tasks of one queue run in order. One that only passes work on waits in none.
    static const std::map<std::string, std::pair<Result<json> (*)(const Task&), std::string>> kAll{
        {"init", {init_target, "target"}},
        {"restore-all", {restore_cluster, "target"}},
        {"enable", {enable_backups, "target"}},
        {"list", {list_backups, "list"}},
        {"now", {back_up, "backup"}},
        {"try", {try_backup, "backup"}},
        {"tidy", {remove_unwanted_copies, "backup"}},
        {"restore", {restore_group, "restore"}},
        {"export", {back_up_state, "backup"}}};
    const auto& known = kAll.at(action);
    const bool waits = task.here || known.second == "target" || known.second == "list";
    member.birth().disks->run(
        {.place = "restic " + (waits ? known.second : std::to_string(random_u64())),
         .what = "backup " + action},
        [work = known.first, task = std::move(task)] { return work(task); }, std::move(done));
}

}  // namespace shoal::host::backup
