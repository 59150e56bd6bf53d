#include "cli/data/backup_task.h"

#include "cli/frame/commands.h"
#include "cli/text/duration.h"
#include "cli/text/files.h"
#include "cli/text/human.h"
#include "cli/text/text.h"
#include "node/api/values.h"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <utility>

namespace shoal::cli {
namespace {

Failure unfinished_backup_task(const std::string& wanted, bool is_late) {
    return {is_late ? Exit::TimedOut : Exit::Interrupted, wanted,
            "it has not finished yet, and continues on the node", "shoal volume ls"};
}

std::map<std::string, std::string> parse_backup_environment(const std::string& text) {
    std::map<std::string, std::string> out;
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

std::string backup_age(const Context& context, const std::string& time) {
    constexpr std::int64_t kSkewMs = 60'000;
    const auto now = context.world.wall();
    return api::parse_time(time).value_or(now).ms > now.ms + kSkewMs ? "unknown"
                                                                     : age_of(time, now);
}

View saved_states_view(const Context& context, const BackupReport& result) {
    Table table{{"ID", "TIME", "AGE", "JOBS"}};
    for (const auto& state : result.states) {
        const auto& time = state.time;
        table.row({{state.id}, {time}, {backup_age(context, time)}, {std::to_string(state.jobs)}});
    }
    return {items_at(result.json, "states"),
            column(result.states, &api::BackupState::id),
            context.printed(table),
            {}};
}

std::string backup_text(const Context& context, const BackupTask& task,
                        const BackupSnapshots& backups) {
    Table table{{"VOLUME", "ID", "TIME", "AGE", "VOLUME SINCE"}};
    std::string lines;
    for (const auto& backup : backups) {
        const auto& time = backup.time;
        table.row(
            {{backup.volume}, {backup.id}, {time}, {backup_age(context, time)}, {backup.since}});
        lines += printable(
            fmt::format("{} {}: backup {} of {}", task.verb, backup.volume, backup.id, time));
        lines += '\n';
    }
    return task.verb.empty() ? context.printed(table) : lines;
}

View backup_view(const Context& context, const BackupTask& task, const BackupReport& result) {
    const BackupSnapshots& backups = result.backups;
    auto text = backup_text(context, task, backups);
    for (const auto& name : result.restored) {
        text += printable("restored " + name) + '\n';
    }
    if (result.problems.empty())
        text += text.empty() ? task.if_nothing + task.summary : task.summary;
    return {task.verb.empty() ? items_at(result.json, "backups") : result.json,
            column(backups, &api::BackupSnapshot::id),
            text,
            {}};
}

}  // namespace

Outcome<std::string> backup_moment(const Context& context, const std::string& at) {
    if (at.empty()) return at;
    const auto ms = parse_moment(at, context.world.wall());
    if (!ms) {
        return failed({Exit::Usage, "choose a backup",
                       "--at " + at + ": neither a duration nor a time",
                       "--at 2d, or --at 2026-01-31T10:00:00Z"});
    }
    return fmt::format("{:%FT%T}.{:03}Z", fmt::gmtime(static_cast<std::time_t>(*ms / 1000)),
                       *ms % 1000);
}

Outcome<api::BackupTarget> read_backup_target(Context& context, const BackupArguments& arguments) {
    api::BackupTarget out{.url = arguments.target};
    std::string environment;
    for (const auto& [field, file] : {std::pair{&out.password, arguments.password_file},
                                      {&environment, arguments.env_file},
                                      {&out.ssh_key, arguments.ssh_key},
                                      {&out.known_hosts, arguments.known_hosts}}) {
        if (file.empty()) continue;
        const auto text = file == "-" ? read_all(context.world.in) : read_file(file);
        if (!text) return failed({Exit::Usage, "read " + file, text.error().detail, {}});
        *field = trimmed(*text);
    }
    out.environment = parse_backup_environment(environment);
    return out;
}

Outcome<BackupReport> await_backup_task(
    Context& context, const std::string& wanted, const std::string& id,
    const std::function<void(const BackupSnapshots&)>& progress) {
    const auto began = context.world.now();
    context.world.heed_interrupt();
    for (;;) {
        const auto state = context.client.call(api::kShowBackupTask, {wanted, id});
        if (!state) return failed(state.error());
        auto& limit = context.flags.timeout;
        if (state->result) {
            if (limit) *limit -= context.world.now() - began;
            return BackupReport(member(state->json, "result"));
        }
        if (progress) progress(state->saved);
        const bool is_late = limit && context.world.now() - began >= *limit;
        if (is_late || !context.world.pause(std::chrono::milliseconds{200})) {
            return failed(unfinished_backup_task(wanted, is_late));
        }
    }
}

Outcome<std::string> start_backup_task(Context& context, const BackupTask& task,
                                       const BackupArguments& arguments, api::BackupRequest body) {
    const auto at = backup_moment(context, arguments.at);
    if (!at) return failed(at.error());
    body.volume = arguments.volume;
    body.id = arguments.id;
    body.at = *at;
    body.as = arguments.as;
    body.cluster = arguments.cluster;
    body.state = arguments.state;
    const auto started = context.client.call(task.request(task.wanted, body));
    if (!started) return failed(started.error());
    return api::read_response<api::Identifier>(started->body).id;
}

void print_backup_notes(Context& context, const BackupReport& result) {
    for (const auto& note : result.notes) {
        context.world.err << "note: " << printable(note) << '\n';
    }
}

Outcome<Exit> run_backup_task(Context& context, const BackupTask& task,
                              const BackupArguments& arguments, api::BackupRequest body) {
    const auto started = start_backup_task(context, task, arguments, std::move(body));
    if (!started) return failed(started.error());
    // The target may get this password even if the command is interrupted.
    if (!task.password.empty()) {
        (context.talkative() ? context.world.out : context.world.err)
            << "password: " << task.password
            << "\nStore this password outside the cluster. It is not shown again, "
               "and a new cluster needs it.\n"
            << std::flush;
    }
    std::size_t printed = 0;  // The text of the result begins with that of the progress.
    auto result = await_backup_task(context, task.wanted, *started, [&](const auto& saved) {
        if (saved.empty() || !context.talkative()) return;
        auto text = backup_text(context, task, saved);
        const auto known = std::exchange(printed, text.size());
        context.world.out << text.erase(0, known) << std::flush;
    });
    if (!result && !task.password.empty() && result.error().exit == Exit::Failed) {
        context.world.err << "note: if the target was used before, ignore the password above, and "
                             "pass its own with --password-file\n";
    }
    if (!result) return failed(result.error());
    if (!task.password.empty()) result->json["password"] = task.password;
    const auto& problems = result->problems;
    auto view =
        arguments.state ? saved_states_view(context, *result) : backup_view(context, task, *result);
    view.text.erase(0, printed);
    print(view, context.flags.shape, context.world.out);
    print_backup_notes(context, *result);
    if (!problems.empty()) return failed({Exit::Failed, task.wanted, join(problems, "\n"), {}});
    if (!task.await) return Exit::Ok;
    return task.await(column(result->backups, &api::BackupSnapshot::volume)).transform([] {
        return Exit::Ok;
    });
}

}  // namespace shoal::cli
