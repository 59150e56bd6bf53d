// `shoal cluster secure`, `cluster recover` and `node revoke`: the commands that change the member
// list.
#include "cli/frame/commands.h"
#include "cli/nodes/drain.h"
#include "cli/nodes/node.h"
#include "cli/nodes/token.h"
#include "cli/text/duration.h"
#include "cli/text/human.h"
#include "cli/text/text.h"
#include "node/api/endpoints/members.h"
#include "node/job/secrets.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace shoal::cli {
namespace {

struct RevokeArguments {
    std::vector<std::string> names{};
    std::string joined_since{};
    bool has_joined_since = false;
};

// "n1, n2 (first seen 41d ago), n4 (first seen 3d ago, dead)"
std::string staying_nodes(const Context& context, const api::MemberPlan& plan) {
    std::vector<std::string> out;
    for (const auto& node : plan.members) {
        std::vector<std::string> remarks;
        if (!node.first_seen.empty()) {
            remarks.push_back(
                fmt::format("first seen {} ago", age_of(node.first_seen, context.world.wall())));
        }
        if (node.standing != "alive") remarks.push_back(node.standing);
        out.push_back(node.name);
        if (!remarks.empty()) out.back() += fmt::format(" ({})", join(remarks, ", "));
    }
    return join(out, ", ");
}

// Appends "LABEL a, b" if there are names.
void add_named_list(std::vector<std::string>& out, const std::vector<std::string>& names,
                    const char* label) {
    if (!names.empty()) out.push_back(fmt::format("{} {}", label, join(names, ", ")));
}

// Users cannot write the cluster's own secrets. The cluster replaces those of the gateway itself.
void add_secrets(std::vector<std::string>& out, std::vector<std::string> names) {
    const bool has_backups = std::ranges::count(names, "shoal/backup") != 0;
    std::erase_if(names,
                  [](const auto& one) { return one.starts_with(job::kReservedSecretPrefix); });
    if (!names.empty()) out.push_back("the secrets " + join(names, ", "));
    if (has_backups) out.emplace_back("the credentials of the backup target");
}

// Shows the plan, and returns the IDs of exactly the members that the operator has seen.
Outcome<std::vector<std::string>> confirm_members(Context& context, const std::string& wanted,
                                                  const api::MemberPlan& plan,
                                                  const std::string& effect) {
    std::vector<std::string> parts;
    parts.push_back("these nodes stay: " + staying_nodes(context, plan));
    add_named_list(parts, plan.left_out, "these are gone, and would have to join again:");
    add_named_list(parts, plan.volumes, "these volumes become unavailable:");
    parts.push_back(effect);
    const auto sure = confirm(context, printable(wanted), printable(join(parts, "; ")));
    if (!sure) return failed(sure.error());
    return column(plan.members, &api::ListedNode::id);
}

Outcome<Exit> run_cluster_secure(Context& context) {
    const std::string wanted = "secure the cluster";
    const auto status = fetch_status(context.client, wanted);
    if (!status) return failed(status.error());
    const auto plan = context.client.call(api::kShowMemberPlan, {wanted});
    if (!plan) return failed(plan.error());
    const auto names = column(plan->members, &api::ListedNode::name);
    if (status->trust == "members") {
        print(View{plan->json, names, "the cluster already has a member list\n", ""},
              context.flags.shape, context.world.out);
        return Exit::Ok;
    }
    const auto members = confirm_members(context, wanted, *plan, "the present join token ends");
    if (!members) return failed(members.error());
    const auto done =
        context.client.call(api::kSecureCluster, {.wanted = wanted, .body = {*members}});
    if (!done) return failed(done.error());
    const auto text = fmt::format(
        "the cluster has a member list: {}\n'shoal token' prints a new "
        "join token\n",
        printable(join(names, ", ")));
    print(View{done->json, names, text, ""}, context.flags.shape, context.world.out);
    for (const auto& name : done->unconfirmed) {
        warn(context,
             name + " has not confirmed the list, and accepts the old token until it does");
    }
    return Exit::Ok;
}

Outcome<Received<api::MemberPlan>> ask_revocation_plan(Context& context,
                                                       const RevokeArguments& arguments) {
    const std::string wanted = "revoke nodes";
    if (arguments.names.empty() && !arguments.has_joined_since) {
        return failed({Exit::Usage, wanted, "no node is named",
                       "shoal node revoke NAME, or shoal node revoke --joined-since 2d"});
    }
    api::MemberPlanQuery query;
    if (!arguments.names.empty()) query.revoke = join(arguments.names, ",");
    if (arguments.has_joined_since) {
        const auto since = parse_duration(arguments.joined_since);
        if (!since) {
            return failed({Exit::Usage, wanted, "--joined-since: " + since.error().detail, {}});
        }
        query.joined_since_ms = static_cast<std::uint64_t>(since->count());
    }
    return context.client.call(api::kShowMemberPlan, {.wanted = wanted, .query = query});
}

Outcome<Exit> run_node_revoke(Context& context, const RevokeArguments& arguments) {
    const auto plan = ask_revocation_plan(context, arguments);
    if (!plan) return failed(plan.error());
    const auto names = column(plan->revoked, &api::ListedNode::name);
    const auto revoked = join(names, ", ");
    const auto wanted = "revoke " + revoked;
    const auto members =
        confirm_members(context, wanted, *plan, "all join tokens and access tokens end");
    if (!members) return failed(members.error());
    const api::Revocation body{column(plan->revoked, &api::ListedNode::id), *members};
    const auto done = context.client.call(api::kRevokeNodes, {.wanted = wanted, .body = body});
    if (!done) return failed(done.error());
    std::vector<std::string> known;
    add_secrets(known, done->plan.secrets);
    add_named_list(known, done->plan.logins, "the registry logins at");
    add_named_list(known, done->plan.webhooks, "the URLs of the webhooks");
    known.emplace_back("passwords in jobs and in the key-value store");
    const auto text = fmt::format("revoked {0}\nchange what {0} could read: {1}\n",
                                  printable(revoked), printable(join(known, "; ")));
    print(View{done->json, names, text, {}}, context.flags.shape, context.world.out);
    for (const auto& name : done->unconfirmed) {
        warn(context,
             fmt::format("{} has not confirmed it, and may trust {} until it does", name, revoked));
    }
    return Exit::Ok;
}

Outcome<Exit> run_cluster_recover(Context& context) {
    const std::string wanted = "recover the cluster";
    const auto sure = confirm(context, wanted,
                              "this node becomes the only member, all tokens end, and every other "
                              "node must join again");
    if (!sure) return failed(sure.error());
    const auto done = context.client.call(api::kRecoverCluster, {wanted});
    if (!done) return failed(done.error());
    const auto token = ask_token(context);
    if (!token) {
        auto failure = token.error();
        failure.hint = "shoal token; the new member list is in effect";
        return failed(std::move(failure));
    }
    const auto text =
        "this node is the only member now\nOn each node that you trust, paste both lines:\n\n" +
        join_lines(*token, "join --again");
    print(View{token->json, {token->token}, text, {}}, context.flags.shape, context.world.out);
    return Exit::Ok;
}

}  // namespace

void add_member_list_commands(Program& program) {
    auto& group = program.group("cluster", "upgrade the cluster, and manage its member list");
    program.command(group, "secure",
                    "replace the shared key with a member list, so that nodes and join tokens can "
                    "be revoked",
                    run_cluster_secure, {.this_machine = true});
    program.command(group, "recover",
                    "start a new member list with this node alone, if no node has a correct one",
                    run_cluster_recover, {.this_machine = true});
}

void add_revoke_command(Program& program, CLI::App& group) {
    auto arguments = std::make_shared<RevokeArguments>();
    auto command = program.command(
        group, "revoke", "exclude stolen or compromised nodes permanently, and end all tokens",
        [arguments](Context& context) { return run_node_revoke(context, *arguments); },
        {.objects = Objects::Nodes, .this_machine = true});
    command.add_option("NAME", arguments->names, "node name, ID or ID prefix");
    command
        .add_option("--joined-since", arguments->joined_since,
                    "also revoke the nodes that this node has seen join within this time")
        .type_name("DURATION")
        .when_given([arguments] { arguments->has_joined_since = true; });
}

}  // namespace shoal::cli
