// `shoal backup init`, `now`, `ls`, `try` and `restore`.
#include "cli/data/backup_restore.h"
#include "cli/data/backup_task.h"
#include "cli/frame/commands.h"

#include <memory>
#include <string>

namespace shoal::cli {
namespace {

Outcome<Exit> run_backup_init(Context& context, const BackupArguments& arguments) {
    auto target = read_backup_target(context, arguments);
    if (!target) return failed(target.error());
    BackupTask task{"init", "set up the backup target", "saved", "the backup target is ready\n"};
    if (arguments.replace) {
        task.summary += "earlier backups are not copied to a new target; run 'shoal backup now'\n";
    }
    if (arguments.password_file.empty()) {
        if (arguments.replace) {
            return failed({Exit::Usage, task.wanted, "--replace needs --password-file",
                           "pass the password that you have stored; a new target accepts any"});
        }
        task.password = context.world.draw_id();
        (*target)["password"] = task.password;
    }
    return run_backup_task(context, task, arguments,
                           {{"target", *target}, {"replace", arguments.replace}});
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

}  // namespace

void add_backup_commands(Program& program) {
    auto& group = program.group("backup", "back up and restore volumes, or the whole cluster");
    const auto arguments = std::make_shared<BackupArguments>();
    const auto running = [arguments](const BackupTask& task) -> Action {
        return [=](Context& context) { return run_backup_task(context, task, *arguments); };
    };
    auto init =
        program.command(group, "init", "set the target of the cluster's backups",
                        [=](Context& context) { return run_backup_init(context, *arguments); });
    init.add_option("TARGET", arguments->target,
                    "/PATH, sftp:USER@HOST:PATH or s3:https://HOST/BUCKET")
        .required();
    add_credential_options(init, *arguments);
    init.add_flag("--replace", arguments->replace, "replace the present target or its credentials");

    auto now = program.command(group, "now", "make a backup and wait for it",
                               running({"now", "complete the backup", "saved"}));
    auto list = program.command(group, "ls", "list the backups in the target",
                                running({"list", "list the backups"}));
    for (auto* command : {&now, &list}) {
        command->add_option("VOLUME", arguments->volume, "NAME or NAME.INDEX (default: all)");
    }
    auto test =
        program.command(group, "try", "restore a backup into a temporary directory, and verify it",
                        running({"try", "verify the backup", "verified"}));
    test.add_option("VOLUME", arguments->volume, "NAME or NAME.INDEX").required();
    test.add_option("--id", arguments->id, "backup to verify (default: the newest)")
        .type_name("ID");

    auto restore = program.command(
        group, "restore", "restore a volume on its node or on --node, or a whole cluster",
        [=](Context& context) { return run_backup_restore(context, *arguments); });
    const auto all =
        restore.add_flag("--all", arguments->all,
                         "restore the volumes, jobs, values and secrets of another cluster");
    restore.add_option("VOLUME", arguments->volume, "NAME or NAME.INDEX").not_with(all);
    restore.add_option("--id", arguments->id, "backup to restore (default: the newest)")
        .type_name("ID")
        .not_with(all);
    restore.add_option("--as", arguments->as, "restore only this volume, as a new one")
        .type_name("NAME")
        .not_with(all);
    restore.add_option("--from", arguments->target, "with --all: the other cluster's target")
        .type_name("TARGET");
    add_credential_options(restore, *arguments);
    restore.add_flag("--allow-empty", arguments->allow_empty,
                     "with --all: also start jobs whose volumes have no backup");
    for (auto* command : {&list, &test, &restore}) {
        command->add_option("--cluster", arguments->cluster, "read the backups of this cluster")
            .type_name("ID");
    }
}

}  // namespace shoal::cli
