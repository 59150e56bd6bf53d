// `shoal token`, `token ls` and `token rm`: the tokens with which nodes join.
#include "cli/nodes/token.h"

#include "cli/frame/commands.h"
#include "cli/frame/write.h"
#include "cli/nodes/drain.h"
#include "cli/text/text.h"
#include "node/api/values.h"

#include <fmt/format.h>

#include <chrono>
#include <cstdint>
#include <memory>
#include <utility>

namespace shoal::cli {
namespace {

struct JoinTokenArguments {
    std::string lifetime{};
    std::string uses{};
    std::string id{};
    bool has_lifetime = false;
    bool has_uses = false;
};

// The request is not repeated at another node, because each attempt creates another token.
Outcome<Received<api::JoinSecret>> create_join_token(Context& context,
                                                     const JoinTokenArguments& arguments) {
    const std::string wanted = "create a join token";
    api::NewJoinToken body;
    if (arguments.has_lifetime) {
        const auto lifetime = api::parse_duration(arguments.lifetime, std::chrono::days{3650});
        if (!lifetime || lifetime->count() == 0) {
            return failed({Exit::Usage,
                           wanted,
                           "--for: expected a duration of at most 3650d, such as 1h or 7d",
                           {}});
        }
        body.lifetime_ms = lifetime->count();
    }
    if (arguments.has_uses) {
        const std::uint32_t uses = parse_number<std::uint32_t>(arguments.uses).value_or(0);
        if (uses == 0 || uses > 10'000) {
            return failed({Exit::Usage, wanted, "--uses: expected a number from 1 to 10000", {}});
        }
        body.uses = uses;
    }
    const auto answer = context.client.call(api::kAddJoinToken, {.wanted = wanted, .body = body});
    if (!answer) return failed(answer.error());
    return Received<api::JoinSecret>(answer->json);
}

Outcome<Exit> print_join_token(Context& context, const JoinTokenArguments& arguments) {
    const bool is_limited = arguments.has_lifetime || arguments.has_uses;
    const auto answer = is_limited ? create_join_token(context, arguments) : ask_token(context);
    if (!answer) return failed(answer.error());
    print(View{answer->json, {answer->token}, join_lines(*answer), {}}, context.flags.shape,
          context.world.out);
    return Exit::Ok;
}

Outcome<View> join_token_list(Context& context) {
    const auto answer = context.client.call(api::kListJoinTokens, {"list the join tokens"});
    if (!answer) return failed(answer.error());
    Table table{{"ID", "EXPIRES", "USES", "MADE-ON"}};
    for (const auto& token : *answer) {
        auto uses = std::to_string(token.used);
        if (token.uses > 0U) uses += fmt::format("/{}", *token.uses);
        table.row(
            {{token.id}, token_expiry_cell(token.expired, token.expires), {uses}, {token.made_on}});
    }
    return View{json_of(*answer), column(*answer, &api::JoinToken::id), context.printed(table), {}};
}

Outcome<Exit> run_join_token_rm(Context& context, const std::string& id) {
    const std::string wanted = "remove the join token";
    // The path of a request is logged, so it must not be a token.
    if (id.starts_with("shoal")) {
        return failed({Exit::Usage, wanted, "expected the ID of a token, not the token itself",
                       "shoal token ls"});
    }
    const auto answer = context.client.call(api::kRemoveJoinToken, {wanted, id});
    if (!answer) return failed(answer.error());
    warn_of(context, {answer->written});
    show_written(context, answer->json, id, fmt::format("join token '{}' removed", printable(id)));
    return Exit::Ok;
}

Action without_token_limits(std::shared_ptr<JoinTokenArguments> arguments, Action action) {
    return [given = std::move(arguments),
            next = std::move(action)](Context& context) -> Outcome<Exit> {
        if (!given->has_lifetime && !given->has_uses) return next(context);
        return failed({Exit::Usage, {}, "--for and --uses apply only to a new token", {}});
    };
}

}  // namespace

Cell token_expiry_cell(bool has_expired, const std::string& time) {
    if (has_expired) return {"expired", Tone::Bad};
    return {time.empty() ? std::string{"never"} : time.substr(0, time.find('.')) + "Z"};
}

Outcome<Received<api::JoinSecret>> ask_token(Context& context) {
    return context.client.call(api::kShowJoinToken, {"read the join token"});
}

std::string join_lines(const api::JoinSecret& token, const std::string& command) {
    return fmt::format("    sudo shoal {} {} --token-file -\n    {}\n", command,
                       printable(token.address), printable(token.token));
}

void add_token_commands(Program& program) {
    auto arguments = std::make_shared<JoinTokenArguments>();
    auto token = program.command(
        program.root(), "token",
        "print the command and a token with which other machines can join for a day",
        [arguments](Context& context) { return print_join_token(context, *arguments); });
    token
        .add_option("--for", arguments->lifetime,
                    "create a token that expires after this time, such as 1h (default 1d)")
        .type_name("DURATION")
        .when_given([arguments] { arguments->has_lifetime = true; });
    token.add_option("--uses", arguments->uses, "create a token that admits at most N nodes")
        .type_name("N")
        .when_given([arguments] { arguments->has_uses = true; });
    program.command(token.app(), "ls", "list the join tokens",
                    without_token_limits(arguments, [](Context& context) {
                        return show(context, join_token_list);
                    }));
    const auto remove = [arguments](Context& context) {
        return run_join_token_rm(context, arguments->id);
    };
    program
        .command(token.app(), "rm", "remove a join token; nodes that have joined with it stay",
                 without_token_limits(arguments, remove))
        .add_option("ID", arguments->id, "token ID, or 'default'")
        .required();
}

}  // namespace shoal::cli
