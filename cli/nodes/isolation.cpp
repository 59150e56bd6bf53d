// `shoal isolation ls`, `allow`, `rm` and `enforce`: who may reach the replicas of other projects.
#include "cli/frame/commands.h"
#include "cli/frame/write.h"
#include "cli/jobs/job.h"
#include "cli/nodes/drain.h"
#include "cli/text/text.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace shoal::cli {
namespace {

struct ExemptionArguments {
    std::string name{};
    bool is_job = false;
};

Outcome<View> exemption_list(Context& context) {
    const auto answer = context.client.call(
        {.wanted = "list the exemptions from isolation", .path = "/v1/isolation"});
    if (!answer) return failed(naming_older_agent(answer.error()));
    Table table{{"NAME", "KIND", "ACCESS", "HAS REACHED"}};
    std::vector<std::string> names;
    for (const auto& [list, kind] : {std::pair{"projects", "project"}, std::pair{"jobs", "job"}}) {
        for (const auto& name : texts_at(answer->body, list)) {
            names.push_back(name);
            table.row({{name}, {kind}, {"allowed"}, {""}});
        }
    }
    for (const auto& job : member(answer->body, "legacy")) {
        names.push_back(text_at(job, "job"));
        table.row({{names.back()}, {"job"}, {"legacy"}, {text_at(job, "reached")}});
    }
    return View{answer->body, names, context.printed(table), {}};
}

// The setting may precede the deployment, so an unknown name is no error.
bool matches_no_job(Context& context, const ExemptionArguments& arguments) {
    const auto jobs = fetch_jobs(context.client, "list the jobs");
    return jobs && std::ranges::none_of(*jobs, [&](const auto& job) {
               return arguments.is_job ? job.name == arguments.name
                                       : job.name.starts_with(arguments.name + "/");
           });
}

Outcome<Exit> change_exemption(Context& context, const ExemptionArguments& arguments, bool allows) {
    const char* kind = arguments.is_job ? "job" : "project";
    const auto subject = fmt::format("{} '{}'", kind, printable(arguments.name));
    Request request{.wanted = "change the isolation of " + subject,
                    .method = allows ? "PUT" : "DELETE",
                    .path = fmt::format("/v1/isolation/{}s/{}", kind, url_escaped(arguments.name))};
    if (allows) request.body.emplace(Json::object());
    const auto result =
        allows ? subject + " may reach all replicas" : "the setting for " + subject + " is removed";
    auto done = send_write(context, std::move(request), arguments.name, result);
    if (!done) return failed(naming_older_agent(done.error()));
    if (allows && matches_no_job(context, arguments)) {
        warn(context, fmt::format("there is no {}, so this applies to whoever deploys it; to undo "
                                  "it: shoal isolation rm {}{}",
                                  subject, arguments.is_job ? "--job " : "", arguments.name));
    }
    return done;
}

Outcome<Exit> run_isolation_enforce(Context& context) {
    Request request{
        .wanted = "end legacy access", .method = "POST", .path = "/v1/isolation/enforce"};
    request.body.emplace(Json::object());
    const auto answer = write(context, std::move(request));
    if (!answer) return failed(naming_older_agent(answer.error()));
    const auto jobs = printable(join(texts_at(*answer, "cut_off"), ", "));
    show_written(context, *answer, "enforced",
                 "legacy access has ended" + (jobs.empty() ? "" : ", which cuts off " + jobs));
    return Exit::Ok;
}

}  // namespace

void add_isolation_commands(Program& program) {
    auto& group = program.group("isolation", "choose which projects may reach other projects");
    program.command(group, "ls", "list the projects and jobs that may reach other projects",
                    [](Context& context) { return show(context, exemption_list); });
    auto arguments = std::make_shared<ExemptionArguments>();
    for (const bool allows : {true, false}) {
        auto command = program.command(
            group, allows ? "allow" : "rm",
            allows ? "let a project's containers reach all replicas" : "undo 'isolation allow'",
            [arguments, allows](Context& context) {
                return change_exemption(context, *arguments, allows);
            },
            {.acks = true});
        command.add_option("NAME", arguments->name, "project name, such as monitoring").required();
        command.add_flag("--job", arguments->is_job, "NAME is a single job");
    }
    program.command(group, "enforce", "permanently end the access of older jobs to other projects",
                    run_isolation_enforce, {.acks = true});
}

}  // namespace shoal::cli
