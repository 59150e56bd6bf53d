#include "cli/data/backup_restore.h"

#include "cli/data/volume_text.h"
#include "cli/data/volume_wait.h"
#include "cli/text/human.h"
#include "cli/text/text.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ostream>

namespace shoal::cli {
namespace {

bool has_selection(const BackupArguments& arguments) {
    return !arguments.jobs.empty() || !arguments.values.empty() || !arguments.secrets.empty();
}

bool has_target_flags(const BackupArguments& arguments) {
    return !(arguments.target + arguments.password_file + arguments.env_file + arguments.ssh_key +
             arguments.known_hosts)
                .empty();
}

// Some of what a running cluster lacks was deleted on purpose.
Outcome<void> confirm_cluster_restore(Context& context, const BackupTask& task,
                                      const BackupArguments& arguments, api::BackupRequest body) {
    body.dry_run = true;
    const auto started = start_backup_task(context, task, arguments, std::move(body));
    if (!started) return failed(started.error());
    const auto planned = await_backup_task(context, task.wanted, *started);
    if (!planned) return failed(planned.error());
    auto names = planned->restored;
    for (const auto& backup : planned->backups) {
        names.push_back("volume " + backup.volume);
    }
    if (names.empty()) return {};
    return confirm(context, task.wanted, printable("this brings back " + join(names, ", ")));
}

BackupTask cluster_restore_task(const BackupArguments& arguments) {
    if (arguments.all && has_target_flags(arguments)) {
        return {.request = backup_request<api::kRestoreCluster>,
                .wanted = "restore the whole cluster",
                .verb = "restored",
                .summary = "the restore has finished; shoal ls shows which jobs are running\n",
                .if_nothing = "nothing was restored\n"};
    }
    return {.request = backup_request<api::kRestoreCluster>,
            .wanted = "restore from the backup",
            .verb = "restored",
            .if_nothing = "nothing was restored\n"};
}

Outcome<Exit> run_cluster_restore(Context& context, BackupArguments arguments) {
    const auto task = cluster_restore_task(arguments);
    // The question and the restore must mean the same time.
    const auto at = backup_moment(context, arguments.at);
    if (!at) return failed(at.error());
    arguments.at = *at;
    api::BackupRequest body{.jobs = arguments.jobs,
                            .values = arguments.values,
                            .secrets = arguments.secrets,
                            .allow_empty = arguments.allow_empty};
    if (has_target_flags(arguments) || (arguments.all && at->empty() && arguments.id.empty())) {
        if (arguments.target.empty() || arguments.password_file.empty()) {
            return failed(
                {Exit::Usage, task.wanted,
                 has_target_flags(arguments)
                     ? "another cluster's backup needs --from and --password-file"
                     : "--all needs --at or --id, or for another cluster's backup --from and "
                       "--password-file",
                 "for what this cluster has deleted: shoal backup restore --all --at TIME"});
        }
        const auto target = read_backup_target(context, arguments);
        if (!target) return failed(target.error());
        body.target = *target;
    } else if (arguments.all && !context.flags.yes) {
        const auto agreed = confirm_cluster_restore(context, task, arguments, body);
        if (!agreed) return failed(agreed.error());
    }
    return run_backup_task(context, task, arguments, std::move(body));
}

// `before` are the rows of all volumes from before the restore.
Outcome<void> await_restored(Context& context, const std::vector<Volume>& before,
                             const std::vector<std::string>& restored) {
    std::map<std::string, Volume> previous;
    for (const auto& volume : before) {
        previous[volume.name] = volume;
    }
    for (const auto& name : restored) {
        const auto& old = previous[name];
        if (old.path.empty()) continue;
        context.world.err
            << printable(fmt::format(
                   "note: the host directory {0} on {1} is unchanged, and the service now uses "
                   "volume "
                   "{2} instead; 'shoal volume use {2} --node {1}' returns to the directory",
                   old.path, old.node, name))
            << '\n';
    }
    for (const auto& name : restored) {
        const auto wanted = "start the replicas of the restored volume " + name;
        // The node that answers may still see the previous volume and its healthy replicas.
        auto volume = await_volume(context, wanted, name, [&](const Volume& now) {
            return now.holder && now.since != previous[name].since;
        });
        if (volume) volume = await_installed(context, wanted, name, volume->node_id, {});
        if (!volume) return failed(volume.error());
    }
    return {};
}

std::string restore_consequence(const Context& context, const std::vector<Volume>& volumes,
                                const BackupSnapshots& backups) {
    const auto names = column(backups, &api::BackupSnapshot::volume);
    const auto& time = backups.front().time;
    auto out = fmt::format(
        "the replicas restart with backup {} of {}, from {} ({} old), and their present data is "
        "kept "
        "as a copy",
        backups.front().id, join(names, ", "), time, age_of(time, context.world.wall()));
    for (const auto& volume : volumes) {
        if (std::ranges::count(names, volume.name) == 0) continue;
        if (!volume.path.empty()) {
            out += fmt::format("; they stop using the host directory {}", volume.path);
        }
        if (volume.name == names.front() && !is_on_present_node(volume) &&
            has_usable_standby(volume)) {
            out += fmt::format("; a standby ({}) may be newer, see 'shoal volume use'",
                               standby_cell(volume).text);
        }
    }
    return printable(out);
}

// Returns the ID of the backup to which the user has agreed.
Outcome<std::string> confirm_restore(Context& context, const BackupTask& task,
                                     const BackupArguments& arguments,
                                     const std::vector<Volume>& volumes) {
    const auto started = start_backup_task(context, task, arguments,
                                           {.here = !context.flags.node.empty(), .dry_run = true});
    if (!started) return failed(started.error());
    const auto planned = await_backup_task(context, task.wanted, *started);
    if (!planned) return failed(planned.error());
    const BackupSnapshots& backups = planned->backups;
    if (backups.empty()) return failed({Exit::Failed, task.wanted, "it has no backup", {}});
    print_backup_notes(context, *planned);
    const auto agreed =
        confirm(context, task.wanted, restore_consequence(context, volumes, backups));
    if (!agreed) return failed(agreed.error());
    return backups.front().id;
}

}  // namespace

Outcome<Exit> run_backup_restore(Context& context, BackupArguments arguments) {
    if (arguments.all || has_selection(arguments)) return run_cluster_restore(context, arguments);
    BackupTask task{backup_request<api::kRestoreBackup>,
                    "restore volume '" + arguments.volume + "'", "restored"};
    if (arguments.volume.empty() || has_target_flags(arguments) || arguments.allow_empty) {
        return failed({Exit::Usage, "restore a backup",
                       "expected VOLUME or --all; --from, its credentials and --allow-empty do not "
                       "apply to VOLUME",
                       "--job, --value and --secret restore what was deleted"});
    }
    if (arguments.as.empty()) {
        const auto before = main_volume_rows(context, task.wanted);
        if (!before) return failed(before.error());
        if (!context.flags.yes) {
            const auto id = confirm_restore(context, task, arguments, *before);
            if (!id) return failed(id.error());
            arguments.id = *id;
            arguments.at.clear();
        }
        task.await = [&context, before](const auto& restored) {
            return await_restored(context, *before, restored);
        };
    }
    return run_backup_task(context, task, arguments, {.here = !context.flags.node.empty()});
}

}  // namespace shoal::cli
