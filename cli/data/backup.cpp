// `shoal backup init`, `now`, `ls`, `try` and `restore`. Each starts a task on a node and waits.
#include "cli/client/older_agent.h"
#include "cli/data/volume_text.h"
#include "cli/data/volume_wait.h"
#include "cli/frame/commands.h"
#include "cli/text/files.h"
#include "cli/text/human.h"
#include "cli/text/text.h"

#include <fmt/format.h>

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace shoal::cli {
namespace {

struct BackupArguments {
    std::string volume{};
    std::string id{};
    std::string as{};
    std::string cluster{};
    std::string target{};
    std::string password_file{};
    std::string env_file{};
    std::string ssh_key{};
    std::string known_hosts{};
    bool replace = false;
    bool all = false;
    bool allow_empty = false;
};

struct BackupTask {
    std::string action{};
    std::string wanted{};
    std::string verb{};      // what has happened to each backup of the result; empty: list them
    std::string summary{};   // printed after a success
    std::string password{};  // a new one, which the user has to see
    std::function<Outcome<void>(const std::vector<std::string>& volumes)> await{};
};

Json parse_backup_environment(const std::string& text) {
    Json out = Json::object();
    for (const auto raw : split(text, '\n')) {
        auto line = trimmed(std::string{raw});
        if (line.empty() || line.starts_with('#')) continue;
        if (line.starts_with("export ")) line.erase(0, 7);
        const auto equals = line.find('=');
        const auto value = equals == std::string::npos ? "" : line.substr(equals + 1);
        out[line.substr(0, equals)] = std::string{trim(value, "\"'")};
    }
    return out;
}

Outcome<Json> read_backup_target(Context& context, const BackupArguments& arguments) {
    Json out = {{"url", arguments.target}};
    for (const auto& [field, file] : {std::pair{"password", arguments.password_file},
                                      {"environment", arguments.env_file},
                                      {"ssh_key", arguments.ssh_key},
                                      {"known_hosts", arguments.known_hosts}}) {
        if (file.empty()) continue;
        const auto text = file == "-" ? read_all(context.world.in) : read_file(file);
        if (!text) return failed({Exit::Usage, "read " + file, text.error().detail, {}});
        out[field] = trimmed(*text);
    }
    out["environment"] = parse_backup_environment(text_at(out, "environment"));
    return out;
}

Outcome<Json> await_backup_task(Context& context, const std::string& wanted,
                                const std::string& id) {
    const auto began = context.world.now();
    context.world.heed_interrupt();
    for (;;) {
        const auto state =
            context.client.call({.wanted = wanted, .path = "/v1/backup/tasks/" + url_escaped(id)});
        if (!state) return failed(state.error());
        auto& limit = context.flags.timeout;
        if (state->body.contains("result")) {
            if (limit) *limit -= context.world.now() - began;
            return member(state->body, "result");
        }
        const bool is_late = limit && context.world.now() - began >= *limit;
        if (is_late || !context.world.pause(std::chrono::milliseconds{200})) {
            return failed({is_late ? Exit::TimedOut : Exit::Interrupted, wanted,
                           "it has not finished yet, and continues on the node",
                           "shoal volume ls"});
        }
    }
}

std::string backup_text(const Context& context, const BackupTask& task, const Json& backups) {
    Table table{{"VOLUME", "ID", "TIME", "AGE", "VOLUME SINCE"}};
    std::string lines;
    for (const auto& backup : backups) {
        const auto time = text_at(backup, "time");
        table.row({{text_at(backup, "volume")},
                   {text_at(backup, "id")},
                   {time},
                   {age_of(time, context.world.wall())},
                   {text_at(backup, "since")}});
        lines += printable(fmt::format("{} {}: backup {} of {}", task.verb,
                                       text_at(backup, "volume"), text_at(backup, "id"), time));
        lines += '\n';
    }
    return task.verb.empty() ? context.printed(table) : lines;
}

Outcome<Exit> run_backup_task(Context& context, const BackupTask& task,
                              const BackupArguments& arguments, Json body = Json::object()) {
    for (const auto& [field, value] : {std::pair{"volume", arguments.volume},
                                       {"id", arguments.id},
                                       {"as", arguments.as},
                                       {"cluster", arguments.cluster}}) {
        if (!value.empty()) body[field] = value;
    }
    Request request{.wanted = task.wanted, .method = "POST", .path = "/v1/backup/" + task.action};
    request.body.emplace(std::move(body));
    const auto started = context.client.call(request);
    if (!started) return failed(naming_older_agent(started.error()));
    // The target may get this password even if the command is interrupted.
    if (!task.password.empty()) {
        (context.talkative() ? context.world.out : context.world.err)
            << "password: " << task.password
            << "\nOnce the target is ready, store it outside the cluster. It is not shown again, "
               "and a new cluster needs it.\n"
            << std::flush;
    }
    auto result = await_backup_task(context, task.wanted, text_at(started->body, "id"));
    if (!result && !task.password.empty() && result.error().exit == Exit::Failed) {
        context.world.err << "note: if the target was used before, ignore the password above, and "
                             "pass its own with --password-file\n";
    }
    if (!result) return failed(result.error());
    if (!task.password.empty()) (*result)["password"] = task.password;
    const auto problems = texts_at(*result, "problems");
    const Json& backups = items_at(*result, "backups");
    const auto text = backup_text(context, task, backups) + (problems.empty() ? task.summary : "");
    print(View{task.verb.empty() ? backups : *result, texts_of(backups, "id"), text, {}},
          context.flags.shape, context.world.out);
    for (const auto& note : texts_at(*result, "notes")) {
        context.world.err << "note: " << printable(note) << '\n';
    }
    if (!problems.empty()) return failed({Exit::Failed, task.wanted, join(problems, "\n"), {}});
    if (!task.await) return Exit::Ok;
    return task.await(texts_of(backups, "volume")).map([] { return Exit::Ok; });
}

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

Outcome<Exit> run_cluster_restore(Context& context, const BackupArguments& arguments) {
    const BackupTask task{"restore-all", "restore the whole cluster", "restored",
                          "the cluster is restored; shoal ls shows its jobs\n"};
    if (arguments.target.empty() || arguments.password_file.empty()) {
        return failed({Exit::Usage, task.wanted, "--all needs --from and --password-file", {}});
    }
    const auto target = read_backup_target(context, arguments);
    if (!target) return failed(target.error());
    return run_backup_task(context, task, arguments,
                           {{"target", *target}, {"allow_empty", arguments.allow_empty}});
}

// `before` are the rows of all volumes from before the restore.
Outcome<void> await_restored(Context& context, const std::vector<Json>& before,
                             const std::vector<std::string>& restored) {
    std::map<std::string, Json> previous;
    for (const auto& volume : before) {
        previous[text_at(volume, "name")] = volume;
    }
    for (const auto& name : restored) {
        const auto& old = previous[name];
        if (!old.contains("path")) continue;
        context.world.err
            << printable(fmt::format(
                   "note: the host directory {0} on {1} is unchanged, and the service now uses "
                   "volume "
                   "{2} instead; 'shoal volume use {2} --node {1}' returns to the directory",
                   text_at(old, "path"), text_at(old, "node"), name))
            << '\n';
    }
    for (const auto& name : restored) {
        const auto wanted = "start the replicas of the restored volume " + name;
        // The node that answers may still see the previous volume and its healthy replicas.
        auto volume = await_volume(context, wanted, name, [&](const Json& now) {
            return is_set(now, "holder") && member(now, "since") != member(previous[name], "since");
        });
        if (volume)
            volume = await_installed(context, wanted, name, text_at(*volume, "node_id"), {});
        if (!volume) return failed(volume.error());
    }
    return {};
}

std::string restore_consequence(const std::vector<Json>& volumes, const std::string& name) {
    std::string out =
        "the replicas restart with the backup of all volumes in the group, and their "
        "present data is kept as a copy";
    for (const auto& volume : volumes) {
        if (!is_volume_named(volume, name)) continue;
        if (volume.contains("path")) {
            out += fmt::format("; they stop using the host directory {}", text_at(volume, "path"));
        }
        if (!is_on_present_node(volume) && has_usable_standby(volume)) {
            out += fmt::format("; a standby ({}) may be newer, see 'shoal volume use'",
                               standby_cell(volume).text);
        }
    }
    return printable(out);
}

Outcome<Exit> run_backup_restore(Context& context, const BackupArguments& arguments) {
    if (arguments.all) return run_cluster_restore(context, arguments);
    BackupTask task{"restore", "restore volume '" + arguments.volume + "'", "restored"};
    const auto of_all = arguments.target + arguments.password_file + arguments.env_file +
                        arguments.ssh_key + arguments.known_hosts;
    if (arguments.volume.empty() || !of_all.empty() || arguments.allow_empty) {
        return failed({Exit::Usage,
                       "restore a backup",
                       "expected either VOLUME, or --all with --from and its credentials",
                       {}});
    }
    if (arguments.as.empty()) {
        const auto before = main_volume_rows(context, task.wanted);
        if (!before) return failed(before.error());
        const auto agreed =
            confirm(context, task.wanted, restore_consequence(*before, arguments.volume));
        if (!agreed) return failed(agreed.error());
        task.await = [&context, before](const auto& restored) {
            return await_restored(context, *before, restored);
        };
    }
    return run_backup_task(context, task, arguments, {{"here", !context.flags.node.empty()}});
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
