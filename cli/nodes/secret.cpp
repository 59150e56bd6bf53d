// `shoal secret put`, `ls` and `rm`: the secrets that jobs mount by name.
#include "cli/frame/commands.h"
#include "cli/frame/write.h"
#include "cli/jobs/wait.h"
#include "cli/nodes/drain.h"
#include "cli/text/files.h"
#include "cli/text/human.h"
#include "cli/text/text.h"
#include "node/api/content.h"
#include "node/api/endpoints/release_writes.h"
#include "node/api/endpoints/secrets.h"
#include "node/base/ascii.h"
#include "node/job/provider_name.h"
#include "node/job/secrets.h"
#include "node/job/spec.h"

#include <fmt/format.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace shoal::cli {
namespace {

struct SecretArguments {
    std::string name{};
    std::string file = "-";
    std::string project{};
    std::vector<std::string> constraints{};
    bool all_nodes = false;
    bool has_project = false;
    std::string release{};  // the project whose services are restarted
    bool has_release = false;
};

// An empty --project, as from an unset variable, must not store a secret for all projects.
Outcome<std::optional<std::string>> secret_project(const SecretArguments& arguments,
                                                   const std::string& wanted) {
    const auto& project = arguments.project;
    if (!arguments.has_project) return {};
    if (job::is_name(project) && project.find('/') == std::string::npos) return project;
    return failed({Exit::Usage,
                   wanted,
                   "--project: expected lower-case letters, digits, '-' and '_', such as shop",
                   {}});
}

// A scheduled or manual job reads the secret at its next run, and cannot be restarted.
std::vector<std::string> without_triggered_jobs(Context& context, std::vector<std::string> names) {
    if (names.empty()) return names;
    const auto jobs = fetch_jobs(context.client);
    if (!jobs) return names;
    for (const auto& one : *jobs) {
        if (!one.trigger.empty()) std::erase(names, one.name);
    }
    return names;
}

// The value is never an argument, which other users of this machine could read.
Outcome<std::string> read_secret_input(Context& context, const std::string& wanted,
                                       const std::string& file) {
    Result<std::string> value{std::string{}};
    if (file != "-") {
        value = read_file(file, job::kSecretBytesMax);
    } else if (context.world.in_is_terminal) {
        context.world.err << "Value: " << std::flush;
        value = context.world.read_secret();
        context.world.err << '\n';
    } else {
        value = read_all(context.world.in, job::kSecretBytesMax);
    }
    if (!value && value.error().code == Errc::TooLarge) {
        return failed({Exit::Usage, wanted, "a secret can have at most 64 KiB (65536 bytes)", {}});
    }
    // The error would repeat FILE, which may be the value by mistake.
    const char* hint = "shoal secret put NAME < FILE";
    if (!value) return failed({Exit::Usage, wanted, "the file of the value cannot be read", hint});
    if (value->empty()) return failed({Exit::Usage, wanted, "the value is empty", hint});
    return std::move(*value);
}

Outcome<Received<api::WrittenRelease>> send_secret_release(Context& context, const RolloutId& id,
                                                           const api::ReleaseSecret& secret) {
    CallArguments<std::remove_const_t<decltype(api::kReleaseProject)>> call{
        .wanted = "release secret '" + secret.name + "'",
        .name = id.project + "/",
        .query = {.write = {.submission = id.id}, .message = "secret " + secret.name},
        .body = {.secrets = {secret},
                 .restart_users = true,
                 .only_outdated = true,
                 .rollback = true,
                 .deadline_ms = default_deadline_ms(context)}};
    return write(context, api::kReleaseProject, call);
}

std::string secret_rollback_text(const Outcome<bool>& is_complete) {
    if (!is_complete) return "the rollback failed: " + is_complete.error().happened;
    return *is_complete ? "the secret and its services were rolled back"
                        : "the secret was rolled back, and its services are still rolling back";
}

// Stores the secret, and restarts its users in one project as a release that rolls back.
Outcome<Exit> release_secret(Context& context, const SecretArguments& arguments,
                             const std::string& value_base64) {
    const RolloutId id{arguments.release, context.world.draw_id()};
    const auto answer = send_secret_release(
        context, id,
        {.name = arguments.name, .value_base64 = value_base64, .project = arguments.project});
    if (!answer) return failed(answer.error());
    std::vector<Awaited> awaited;
    for (auto& name : column(answer->jobs, &api::JobWrite::name)) {
        awaited.push_back({std::move(name)});
    }
    if (awaited.empty()) {
        const auto text = fmt::format("secret '{}' is unchanged, and the services of {} have it",
                                      arguments.name, id.project);
        print(View{Json::array(), {}, printable(text) + "\n", {}}, context.flags.shape,
              context.world.out);
        return Exit::Ok;
    }
    auto settled = wait_until_settled(context, awaited, Ending::Project, id);
    if (settled || settled.error().exit == Exit::Conflict) return settled;
    const auto ended =
        has_timed_out(settled.error()) ? fetch_rollout(context, id) : end_rollout(context, id);
    if (ended) settled.error().happened += describe_open_rollout(id.project, *ended);
    if (!ended || ended->state != "rolled-back") return settled;
    settled = failed(rollout_failure(context, id.project, *ended, settled.error().exit));
    const auto recovered = is_recovery_complete(wait_for_recovery(context, *ended));
    settled.error().happened += "\n" + secret_rollback_text(recovered);
    return settled;
}

Outcome<Exit> run_secret_put(Context& context, const SecretArguments& arguments) {
    const auto wanted = "store secret '" + arguments.name + "'";
    if (auto why = job::secret_name_error(arguments.name);
        !why.empty() && !job::is_provider_secret(arguments.name)) {
        return failed({Exit::Usage, wanted, std::move(why), {}});
    }
    const auto project = secret_project(arguments, wanted);
    if (!project) return failed(project.error());
    const auto value = read_secret_input(context, wanted, arguments.file);
    if (!value) return failed(value.error());
    api::SecretBody body{.value_base64 = api::to_base64(*value)};
    if (arguments.has_release) return release_secret(context, arguments, body.value_base64);
    if (arguments.all_nodes || !arguments.constraints.empty()) {
        body.constraints = arguments.constraints;
    }
    const auto answer =
        write(context, api::kPutSecret, {wanted, arguments.name, {.project = *project}, body});
    if (!answer) return failed(answer.error());
    const auto& nodes = answer->nodes;
    show_written(
        context, answer->json, arguments.name,
        printable(fmt::format("secret '{}' saved{}{}", arguments.name,
                              nodes.empty() ? "" : ", readable only by ", join(nodes, ", "))));
    if (!answer->replaced) return Exit::Ok;
    const auto users =
        without_triggered_jobs(context, answer->mounted_by.value_or(answer->used_by));
    if (!users.empty()) {
        // One command for all of them would also run a migration among them again.
        warn(context,
             printable(fmt::format("running containers of {} keep the previous value; to replace "
                                   "them: shoal restart {}",
                                   join(users, ", "),
                                   users.size() == 1 ? users.front() : std::string{"JOB"})));
    }
    return Exit::Ok;
}

Outcome<View> secret_list(Context& context, const SecretArguments& arguments) {
    const std::string wanted = "list the secrets";
    const auto project = secret_project(arguments, wanted);
    if (!project) return failed(project.error());
    const auto answer =
        context.client.call(api::kListSecrets, {.wanted = wanted, .query = {*project}});
    if (!answer) return failed(answer.error());
    Table table{{"NAME", "PROJECT", "NODES", "USED-BY", "AGE"}};
    for (const auto& secret : *answer) {
        const auto& nodes = secret.nodes;
        table.row({{secret.name},
                   {secret.project},
                   {nodes.empty() ? "all" : join(nodes, ",")},
                   {join(secret.used_by, ",")},
                   {age_of(secret.updated, context.world.wall()) +
                    (secret.conflict ? " (conflict)" : "")}});
    }
    return View{
        json_of(*answer), column(*answer, &api::ListedSecret::name), context.printed(table), {}};
}

Outcome<Exit> run_secret_rm(Context& context, const SecretArguments& arguments) {
    const auto wanted = "remove secret '" + arguments.name + "'";
    const auto project = secret_project(arguments, wanted);
    if (!project) return failed(project.error());
    auto request = request_for(api::kRemoveSecret, {wanted, arguments.name, {.project = *project}});
    const auto done = send_write(context, std::move(request), arguments.name,
                                 fmt::format("secret '{}' removed", printable(arguments.name)));
    if (!done) return failed(done.error());
    return *done;
}

}  // namespace

void add_secret_commands(Program& program) {
    auto& group = program.group("secret", "manage the secrets that jobs mount by name");
    auto arguments = std::make_shared<SecretArguments>();
    const auto note_project = [arguments] { arguments->has_project = true; };
    auto put = program.command(
        group, "put", "store or replace a secret of up to 64 KiB",
        [arguments](Context& context) { return run_secret_put(context, *arguments); },
        {.acks = true});
    put.add_option("NAME", arguments->name, "secret name, such as db-password").required();
    put.add_option("FILE", arguments->file,
                   "file that contains the value (default: standard input)");
    put.add_option("--project", arguments->project,
                   "allow only the jobs of this project to mount the secret")
        .type_name("NAME")
        .when_given(note_project);
    auto constraint =
        put.add_option("--constraint", arguments->constraints,
                       "encrypt the secret for the nodes that match now, such as "
                       "'node.labels.vault'; repeatable (default: its previous constraints)");
    constraint.type_name("TEXT").one_value().keep_all();
    auto release = put.add_option("--release", arguments->release,
                                  "restart this project's services that mount the secret, and "
                                  "restore the previous value if one fails");
    release.type_name("PROJECT").not_with(constraint).when_given([arguments] {
        arguments->has_release = true;
    });
    put.add_flag("--all-nodes", arguments->all_nodes, "remove the constraints of the secret")
        .not_with(constraint)
        .not_with(release);

    program
        .command(group, "ls", "list the secrets, without their values",
                 [arguments](Context& context) {
                     return show(context, [arguments](Context& now) {
                         return secret_list(now, *arguments);
                     });
                 })
        .add_option("--project", arguments->project, "list only the secrets of this project")
        .type_name("NAME")
        .when_given(note_project);

    auto removal = program.command(
        group, "rm", "remove a secret that no job uses",
        [arguments](Context& context) { return run_secret_rm(context, *arguments); },
        {.acks = true});
    removal.add_option("NAME", arguments->name, "secret name").required();
    removal
        .add_option("--project", arguments->project,
                    "remove the secret only if it belongs to this project")
        .type_name("NAME")
        .when_given(note_project);
}

}  // namespace shoal::cli
