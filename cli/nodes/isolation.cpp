// `shoal isolation ls`, `allow` and `rm`: who may reach the replicas of other projects.
#include "node/api/endpoints/isolation.h"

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
    bool is_metadata = false;  // It implies is_job.
};

Outcome<View> exemption_list(Context& context) {
    const auto answer =
        context.client.call(api::kListExemptions, {"list the exemptions from isolation"});
    if (!answer) return failed(answer.error());
    Table table{{"NAME", "KIND"}};
    std::vector<std::string> names;
    for (const auto& [list, kind] :
         {std::pair{answer->projects, "project"}, std::pair{answer->jobs, "job"},
          std::pair{answer->metadata, "metadata"}}) {
        for (const auto& name : list) {
            names.push_back(name);
            table.row({{name}, {kind}});
        }
    }
    return View{answer->json, names, context.printed(table), {}};
}

// The setting may precede the deployment, so an unknown name is no error.
bool matches_no_job(Context& context, const ExemptionArguments& arguments) {
    const auto jobs = fetch_jobs(context.client, "list the jobs");
    return jobs && std::ranges::none_of(*jobs, [&](const auto& job) {
               return arguments.is_job ? job.name == arguments.name
                                       : job.name.starts_with(arguments.name + "/");
           });
}

Request exemption_request(const std::string& wanted, const ExemptionArguments& arguments,
                          bool allows) {
    const auto& [name, is_job, is_metadata] = arguments;
    if (is_metadata && allows) return request_for(api::kAllowMetadata, {wanted, name});
    if (is_metadata) return request_for(api::kBlockMetadata, {wanted, name});
    if (allows) return request_for(is_job ? api::kExemptJob : api::kExemptProject, {wanted, name});
    return request_for(is_job ? api::kIsolateJob : api::kIsolateProject, {wanted, name});
}

Outcome<Exit> change_exemption(Context& context, ExemptionArguments arguments, bool allows) {
    const char* flag = arguments.is_job ? "--job " : "";
    if (arguments.is_metadata) flag = "--metadata ";
    arguments.is_job = arguments.is_job || arguments.is_metadata;
    const char* target = arguments.is_metadata ? "the cloud's metadata service" : "all replicas";
    const char* kind = arguments.is_job ? "job" : "project";
    const auto subject = fmt::format("{} '{}'", kind, printable(arguments.name));
    auto request = exemption_request("change the isolation of " + subject, arguments, allows);
    const auto result =
        allows ? subject + " may reach " + target : "the setting for " + subject + " is removed";
    auto done = send_write(context, std::move(request), arguments.name, result);
    if (!done) return failed(done.error());
    if (allows && matches_no_job(context, arguments)) {
        warn(context, fmt::format("there is no {}, so this applies to whoever deploys it; to undo "
                                  "it: shoal isolation rm {}{}",
                                  subject, flag, arguments.name));
    }
    return done;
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
        command.add_flag("--metadata", arguments->is_metadata,
                         "NAME is a job, and the setting is for the cloud's metadata service");
    }
}

}  // namespace shoal::cli
