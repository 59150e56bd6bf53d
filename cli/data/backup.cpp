// `shoal backup init`, `now`, `ls`, `try` and `restore`.
#include "cli/data/backup_restore.h"
#include "cli/data/backup_task.h"
#include "cli/data/volume_text.h"
#include "cli/data/volume_wait.h"
#include "cli/frame/commands.h"
#include "cli/text/text.h"

#include <algorithm>
#include <memory>
#include <string>

namespace shoal::cli {
namespace {

Outcome<Exit> run_backup_init(Context& context, const BackupArguments& arguments) {
    auto target = read_backup_target(context, arguments);
    if (!target) return failed(target.error());
    BackupTask task{backup_request<api::kInitBackups>, "set up the backup target", "saved",
                    "the backup target is ready\n"};
    if (arguments.replace) {
        task.summary += "earlier backups are not copied to a new target; run 'shoal backup now'\n";
    }
    if (arguments.password_file.empty()) {
        if (arguments.replace) {
            return failed({Exit::Usage, task.wanted, "--replace needs --password-file",
                           "pass the password that you have stored; a new target accepts any"});
        }
        task.password = context.world.draw_id();
        target->password = task.password;
    }
    return run_backup_task(context, task, arguments,
                           {.target = *target, .replace = arguments.replace});
}

// Explains a failure for the name of a job or a project. It is tried as a volume first, because a
// deleted volume of that name may have backups.
Outcome<Exit> with_volumes_of_job(Context& context, const std::string& name,
                                  Outcome<Exit> outcome) {
    if (outcome || name.empty() || outcome.error().exit > Exit::Usage) return outcome;
    const auto is_meant = [&](const std::string& slot) {
        return slot.starts_with(name + "/") || slot.starts_with(name + ".");
    };
    std::vector<std::string> names;
    for (const auto& volume : main_volume_rows(context, {}).value_or(std::vector<Volume>{})) {
        if (is_volume_named(volume, name)) return outcome;
        if (std::ranges::any_of(volume.slots, is_meant)) names.push_back(volume.name);
    }
    if (!names.empty())
        outcome.error().hint = "name one of the volumes of " + name + ": " + join(names, ", ");
    return outcome;
}

void add_credential_options(Command& command, BackupArguments& arguments) {
    const auto add = [&](const char* name, std::string& value, const char* help) {
        command.add_option(name, value, help).type_name("FILE");
    };
    add("--password-file", arguments.password_file, "password of the backups; - is standard input");
    add("--env-file", arguments.env_file, "for S3: AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
    add("--ssh-key", arguments.ssh_key, "for SFTP: a private key without a passphrase");
    add("--known-hosts", arguments.known_hosts, "for SFTP: the host key of the server");
}

void add_backup_choice(Command& command, BackupArguments& arguments, const std::string& verb) {
    const auto id =
        command.add_option("--id", arguments.id, "backup to " + verb + " (default: the newest)")
            .type_name("ID");
    command
        .add_option("--at", arguments.at,
                    "ignore backups after this time, or younger than this duration")
        .type_name("TIME")
        .not_with(id);
}

void add_restore_options(Command& restore, BackupArguments& arguments) {
    const auto all = restore.add_flag("--all", arguments.all,
                                      "restore all missing volumes, jobs, values and secrets");
    const auto volume =
        restore.add_option("VOLUME", arguments.volume, "NAME or NAME.INDEX").not_with(all);
    add_backup_choice(restore, arguments, "restore");
    const auto as =
        restore.add_option("--as", arguments.as, "restore only this volume, as a new one")
            .type_name("NAME")
            .not_with(all);
    const auto select = [&](const char* flag, std::vector<std::string>& names, const char* help) {
        restore.add_option(flag, names, help)
            .type_name("NAME")
            .one_value()
            .not_with(all)
            .not_with(volume)
            .not_with(as);
    };
    select("--job", arguments.jobs,
           "restore a deleted job or project, with its volumes and secrets");
    select("--value", arguments.values, "restore a deleted value");
    select("--secret", arguments.secrets, "restore a deleted secret");
    restore.add_option("--from", arguments.target, "the target of another cluster; not with VOLUME")
        .type_name("TARGET");
    add_credential_options(restore, arguments);
    restore.add_flag("--allow-empty", arguments.allow_empty,
                     "also start jobs whose volumes or bind mounts have no backup");
}

}  // namespace

void add_backup_commands(Program& program) {
    auto& group = program.group("backup", "back up and restore volumes, or the whole cluster");
    const auto arguments = std::make_shared<BackupArguments>();
    const auto running = [arguments](const BackupTask& task) -> Action {
        return [=](Context& context) {
            return with_volumes_of_job(context, arguments->volume,
                                       run_backup_task(context, task, *arguments));
        };
    };
    auto init = program.command(
        group, "init", "set the target of backups, and save all volumes there each night",
        [=](Context& context) { return run_backup_init(context, *arguments); });
    init.add_option("TARGET", arguments->target,
                    "/PATH, sftp:USER@HOST:PATH or s3:https://HOST/BUCKET")
        .required();
    add_credential_options(init, *arguments);
    init.add_flag("--replace", arguments->replace, "replace the present target or its credentials");

    program.command(
        group, "enable", "in an upgraded cluster, save every volume without 'backup: false'",
        running({backup_request<api::kEnableBackups>, "enable the backups", "saved",
                 "every volume without 'backup: false' is now saved each night; for the first "
                 "backup, run 'shoal backup now'\n"}));

    auto now = program.command(
        group, "now", "make a backup and wait for it",
        running({backup_request<api::kStartBackup>, "complete the backup", "saved"}));
    auto list = program.command(group, "ls", "list the backups in the target",
                                running({backup_request<api::kListBackups>, "list the backups"}));
    const char* volume_help = "NAME or NAME.INDEX (default: all)";
    now.add_option("VOLUME", arguments->volume, volume_help);
    const auto volume = list.add_option("VOLUME", arguments->volume, volume_help);
    list.add_flag("--state", arguments->state, "list the backups of jobs, values and secrets")
        .not_with(volume);
    auto test = program.command(
        group, "try", "restore a backup into a temporary directory, and verify it",
        running({backup_request<api::kTryBackup>, "verify the backup", "verified"}));
    test.add_option("VOLUME", arguments->volume, "NAME or NAME.INDEX").required();
    add_backup_choice(test, *arguments, "verify");

    auto restore = program.command(
        group, "restore",
        "restore a volume on its node or on --node, a deleted job, or a whole cluster",
        [=](Context& context) {
            return with_volumes_of_job(context, arguments->volume,
                                       run_backup_restore(context, *arguments));
        });
    add_restore_options(restore, *arguments);
    for (auto* command : {&list, &test, &restore}) {
        command->add_option("--cluster", arguments->cluster, "read the backups of this cluster")
            .type_name("ID");
    }
}

}  // namespace shoal::cli
