// `shoal access add`, `ls` and `rm`: the tokens that give clients a role.
#include "node/api/endpoints/access.h"

#include "cli/frame/commands.h"
#include "cli/frame/write.h"
#include "cli/nodes/drain.h"
#include "cli/nodes/token.h"
#include "cli/text/text.h"
#include "node/api/access_token.h"
#include "node/api/values.h"
#include "node/base/ascii.h"
#include "node/job/priority.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace shoal::cli {
namespace {

struct AccessArguments {
    std::string name{};
    std::string role{};
    std::vector<std::string> projects{};
    std::vector<std::string> prefixes{};
    std::string max_priority = "0";
    std::string lifetime{};
    bool has_lifetime = false;
};

// The request is not repeated at another node, because each attempt creates another secret.
Outcome<Exit> run_access_add(Context& context, const AccessArguments& arguments) {
    const auto wanted = "add access token '" + arguments.name + "'";
    if (arguments.role == "deploy" && arguments.projects.empty()) {
        return failed(
            {Exit::Usage, wanted, "the role deploy requires a project", "add --project NAME"});
    }
    const auto max_priority = parse_number<std::int32_t>(arguments.max_priority);
    if (!max_priority) {
        return failed({Exit::Usage,
                       wanted,
                       fmt::format("--max-priority: expected {}", job::kPriorityRule),
                       {}});
    }
    api::NewAccessToken body{.role = arguments.role,
                             .projects = arguments.projects,
                             .kv = arguments.prefixes,
                             .max_priority = *max_priority};
    if (arguments.has_lifetime) {
        const auto lifetime = api::parse_duration(arguments.lifetime, std::chrono::days{3650});
        if (!lifetime || lifetime->count() == 0) {
            return failed({Exit::Usage,
                           wanted,
                           "--for: expected a duration of at most 3650d, such as 12h or 90d",
                           {}});
        }
        body.lifetime_ms = lifetime->count();
    }
    const auto answer = context.client.call(
        api::kAddAccessToken,
        {.wanted = wanted, .name = arguments.name, .query = {context.flags.acks}, .body = body});
    if (!answer) return failed(answer.error());
    warn_of(context, {answer->written});
    if (context.talkative()) {
        context.world.err << fmt::format(
            "access token '{}' created; store it now, because it cannot be shown again\n",
            printable(arguments.name));
    }
    const auto line = printable(answer->token) + "\n";
    print(View{answer->json, {arguments.name}, line, line}, context.flags.shape, context.world.out);
    return Exit::Ok;
}

Outcome<View> access_token_list(Context& context) {
    const auto answer = context.client.call(api::kListAccessTokens, {"list the access tokens"});
    if (!answer) return failed(answer.error());
    const bool has_limits =
        std::ranges::any_of(*answer, [](const auto& token) { return token.max_priority != 0; });
    std::vector<std::string> header{"NAME", "ROLE", "PROJECTS", "KV", "EXPIRES"};
    if (has_limits) header.emplace_back("MAX PRIORITY");
    Table table{header};
    for (const auto& token : *answer) {
        std::vector<Cell> cells{{token.name},
                                {token.role},
                                {join(token.projects, ",")},
                                {join(token.kv, ",")},
                                token_expiry_cell(token.expired, token.expires)};
        if (has_limits) {
            cells.push_back({token.role == "deploy" ? std::to_string(token.max_priority) : ""});
        }
        table.row(std::move(cells));
    }
    return View{
        json_of(*answer), column(*answer, &api::AccessToken::name), context.printed(table), {}};
}

void warn_of_token_services(Context& context, const std::string& name,
                            std::vector<std::string> services) {
    constexpr std::size_t kNamedMax = 5;
    const auto count = services.size();
    if (count == 0) return;
    if (count > kNamedMax) {
        services.resize(kNamedMax);
        services.push_back(fmt::format("and {} more", count - kNamedMax));
    }
    warn(
        context,
        fmt::format("this token has registered {}; instances that send heartbeats will drop out of "
                    "the lists until their clients have a new token: shoal access add {} --role "
                    "service",
                    join(services, ", "), name));
}

Outcome<Exit> run_access_rm(Context& context, const std::string& name) {
    // The path of a request is logged, so it must not be a token.
    if (!api::access_token_name(name).empty()) {
        return failed({Exit::Usage, "remove the access token",
                       "expected the name of a token, not the token itself", "shoal access ls"});
    }
    const auto answer =
        write(context, api::kRemoveAccessToken, {"remove access token '" + name + "'", name});
    if (!answer) return failed(answer.error());
    warn_of_token_services(context, name, answer->services);
    show_written(context, answer->json, name,
                 fmt::format("access token '{}' removed", printable(name)));
    return Exit::Ok;
}

}  // namespace

void add_access_commands(Program& program) {
    auto& group = program.group("access", "manage the tokens that give clients a role");
    auto arguments = std::make_shared<AccessArguments>();
    auto add = program.command(
        group, "add", "create an access token and print it once",
        [arguments](Context& context) { return run_access_add(context, *arguments); },
        {.acks = true});
    add.add_option("NAME", arguments->name, "name for the token, such as ci").required();
    add.add_option("--role", arguments->role,
                   "admin (everything), deploy (the jobs of its projects), read (status only) or "
                   "service (compatible APIs only)")
        .type_name("ROLE")
        .one_of({"admin", "deploy", "read", "service"})
        .required();
    add.add_option("--project", arguments->projects,
                   "limit a deploy or read token to this project, or to a prefix such as 'pr-*'; "
                   "repeatable")
        .type_name("NAME")
        .one_value()
        .keep_all();
    add.add_option("--kv", arguments->prefixes,
                   "let a deploy or service token use the keys with this prefix; repeatable")
        .type_name("PREFIX")
        .one_value()
        .keep_all();
    add.add_option("--max-priority", arguments->max_priority,
                   "highest priority that a deploy token can give to a job (default: 0)")
        .type_name("N");
    add.add_option("--for", arguments->lifetime,
                   "lifetime of the token, such as 90d (default: unlimited)")
        .type_name("DURATION")
        .when_given([arguments] { arguments->has_lifetime = true; });

    program.command(group, "ls", "list the access tokens",
                    [](Context& context) { return show(context, access_token_list); });
    program
        .command(group, "rm", "remove an access token",
                 [arguments](Context& context) { return run_access_rm(context, arguments->name); },
                 {.acks = true})
        .add_option("NAME", arguments->name, "token name")
        .required();
}

}  // namespace shoal::cli
