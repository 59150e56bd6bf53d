// `shoal node cordon`, `uncordon` and `label`, and `shoal rebalance`.
#include "cli/frame/commands.h"
#include "cli/frame/write.h"
#include "cli/jobs/named_jobs.h"
#include "cli/nodes/auto_rebalance.h"
#include "cli/nodes/drain.h"
#include "cli/nodes/node.h"
#include "cli/text/human.h"
#include "cli/text/text.h"

#include <fmt/format.h>

#include <chrono>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace shoal::cli {
namespace {

constexpr std::chrono::milliseconds kApplyTimeout{30'000};
// Longer than a node offers a move, so a move that is reported as failed does not happen later.
constexpr std::chrono::milliseconds kMovePatience{20'000};

struct NodeChange {
    std::string node{};
    std::string wanted{};
    std::string result{};  // follows the name of the node
};

// Returns once the node has applied the change, so that the next command can rely on it.
template <class Declared>
Outcome<Exit> apply_node_change(Context& context, const NodeChange& change,
                                const Declared& endpoint,
                                const typename Declared::Body& body = {}) {
    const auto wanted = fmt::format("{} node '{}'", change.wanted, change.node);
    const auto answer =
        change_node(context, endpoint, {.wanted = wanted, .name = change.node, .body = body});
    if (!answer) return failed(answer.error());
    const auto status =
        await_node(context, wanted, change.node, context.flags.timeout.value_or(kApplyTimeout),
                   [](const Drain& now) { return now.applied || is_node_absent(now); });
    if (!status) return failed(status.error());
    warn_if_absent(context, *status);
    const bool is_uncordon = std::string_view{endpoint.path} == api::kUncordonNode.path;
    if (is_uncordon && status->shutdown != "none") {
        warn(context,
             status->name +
                 " is shutting down or leaving the cluster, and accepts no replicas meanwhile");
    }
    print(View{answer->json,
               {status->name},
               fmt::format("{} {}\n", printable(status->name), change.result),
               {}},
          context.flags.shape, context.world.out);
    return Exit::Ok;
}

struct LabelArguments {
    std::string node{};
    std::vector<std::string> labels{};
};

Outcome<Exit> run_node_label(Context& context, const LabelArguments& arguments) {
    api::LabelChange body;
    std::vector<std::string> added;
    for (const auto& label : arguments.labels) {
        const auto equals = label.find('=');
        if (equals != std::string::npos && equals > 0) {
            body.set[label.substr(0, equals)] = label.substr(equals + 1);
            added.push_back(label);
        } else if (equals == std::string::npos && label.size() > 1 && label.ends_with('-')) {
            body.remove.push_back(label.substr(0, label.size() - 1));
        } else {
            return failed({Exit::Usage, fmt::format("label node '{}'", arguments.node),
                           fmt::format("'{}' is neither KEY=VALUE nor KEY-", label),
                           "disk=ssd sets a label, and disk- removes it"});
        }
    }
    std::vector<std::string> results;
    if (!added.empty()) results.push_back("is labeled " + join(added, ", "));
    if (!body.remove.empty()) {
        results.push_back("is no longer labeled " + join(body.remove, ", "));
    }
    const NodeChange change{arguments.node, "label", printable(join(results, " and "))};
    return apply_node_change(context, change, api::kLabelNode, body);
}

api::RemainingReplica replica_to_move(const api::PlannedMove& move) {
    return {{move.job, move.index, move.epoch}};
}

Outcome<void> carry_out_move(Context& context, const api::PlannedMove& move) {
    const auto moved = replica_to_move(move);
    const auto label = replica_label(moved);
    const auto& to = move.to;
    const auto wanted = fmt::format("move {} to {}", label, to);
    const api::NewReplicaMove body{move.job, move.index, move.epoch, to, move.from};
    const auto answer = write(context, api::kMoveReplica, {.wanted = wanted, .body = body});
    if (!answer) return failed(answer.error());
    auto last_progress = context.world.now();
    const auto status =
        await_node(context, wanted, move.from, context.flags.timeout, [&](const Drain& now) {
            const api::RemainingReplica* replica = find_remaining(now, moved);
            if (replica == nullptr || is_node_absent(now)) return true;
            if (replica->state == "moving" || replica->state == "stopping")
                last_progress = context.world.now();
            return context.world.now() - last_progress >= kMovePatience;
        });
    if (!status) return failed(status.error());
    if (current_node_of(context, moved) != to) {
        return failed({Exit::NotPlaced, wanted,
                       to + " has not started it; the remaining moves were not made",
                       "shoal explain " + moved.job});
    }
    if (context.talkative()) {
        context.world.out << printable(fmt::format("{} moved to {}", label, to)) << std::endl;
    }
    return {};
}

View rebalance_plan_view(const Received<api::RebalancePlan>& plan) {
    View view{plan.json, {}, {}, {}};
    for (const auto& line : plan.skipped) {
        view.text.append(printable(line)).append("\n");
    }
    for (const auto& move : plan.moves) {
        view.names.push_back(replica_label(replica_to_move(move)));
        view.text += fmt::format("move {} from {} to {}\n", printable(view.names.back()),
                                 printable(move.from), printable(move.to));
    }
    if (view.names.empty()) view.text += "nothing to move\n";
    return view;
}

struct RebalanceArguments {
    std::vector<std::string> jobs{};
    bool dry_run = false;
    AutoRebalanceFlags automatic{};
};

Outcome<Exit> rebalance_now(Context& context, const RebalanceArguments& arguments) {
    const std::string wanted = "rebalance the replicas";
    api::RebalanceQuery query;
    if (!arguments.jobs.empty()) {
        const auto jobs = jobs_to_change(context, arguments.jobs, "rebalance");
        if (!jobs) return failed(jobs.error());
        query.jobs = join(*jobs, ",");
    }
    const auto plan =
        context.client.call(api::kShowRebalancePlan, {.wanted = wanted, .query = query});
    if (!plan) return failed(plan.error());
    print(rebalance_plan_view(*plan), context.flags.shape, context.world.out);
    context.world.out.flush();
    if (plan->truncated) {
        warn(context, "the plan has reached its size limit; run the command again afterwards");
    }
    const auto& moves = plan->moves;
    if (arguments.dry_run || moves.empty()) return Exit::Ok;
    const auto sure = confirm(context, wanted,
                              counted(moves.size(), "replica") + " will be moved, one at a time");
    if (!sure) return failed(sure.error());
    for (const auto& move : moves) {
        if (const auto moved = carry_out_move(context, move); !moved) return failed(moved.error());
    }
    return Exit::Ok;
}

Outcome<Exit> run_rebalance(Context& context, const RebalanceArguments& arguments) {
    const auto& automatic = arguments.automatic;
    if (context.flags.acks && !automatic.is_change()) {
        return failed({Exit::Usage, "rebalance the replicas",
                       "--acks is only for a change of the setting",
                       "shoal rebalance --auto on --acks 2"});
    }
    if (automatic.mode.empty() && !automatic.has_after) return rebalance_now(context, arguments);
    return run_auto_rebalance(context, automatic);
}

}  // namespace

void add_maintenance_commands(Program& program, CLI::App& group) {
    const Traits traits{.acks = true, .objects = Objects::Nodes};
    const auto add = [&](const std::string& name, const std::string& help, const auto& endpoint,
                         const std::string& result) {
        auto change = std::make_shared<NodeChange>(NodeChange{{}, name, result});
        program
            .command(
                group, name, help,
                [change, endpoint](Context& context) {
                    return apply_node_change(context, *change, endpoint);
                },
                traits)
            .add_option("NAME", change->node, "node name, ID or ID prefix")
            .required();
    };
    add("cordon", "stop placing new replicas on a node", api::kCordonNode, "is cordoned");
    add_drain_command(program, group);
    add("uncordon", "allow new replicas on a cordoned or drained node", api::kUncordonNode,
        "is uncordoned");
    add("undrain", "the same as uncordon", api::kUncordonNode, "is uncordoned");

    auto arguments = std::make_shared<LabelArguments>();
    auto label = program.command(
        group, "label", "set or remove labels of a node",
        [arguments](Context& context) { return run_node_label(context, *arguments); }, traits);
    label.add_option("NAME", arguments->node, "node name, ID or ID prefix").required();
    label.add_option("LABEL", arguments->labels, "KEY=VALUE sets a label, and KEY- removes it")
        .required();
}

void add_rebalance_command(Program& program) {
    auto arguments = std::make_shared<RebalanceArguments>();
    auto command = program.command(
        program.root(), "rebalance", "move replicas so that the nodes are evenly loaded",
        [arguments](Context& context) { return run_rebalance(context, *arguments); },
        {.acks = true, .objects = Objects::Jobs});
    const auto jobs =
        command.add_option("JOB", arguments->jobs, "jobs or projects to move (default: all)");
    const auto dry_run =
        command.add_flag("--dry-run", arguments->dry_run, "print the plan without moving anything");
    auto& automatic = arguments->automatic;
    command
        .add_option("--auto", automatic.mode,
                    "set or show whether replicas that share a node spread by themselves")
        .type_name("MODE")
        .one_of({"on", "off", "show"})
        .not_with(jobs)
        .not_with(dry_run);
    command
        .add_option("--after", automatic.after,
                    "set how long the nodes must be stable before that (2m in a new cluster)")
        .type_name("DURATION")
        .when_given([arguments] { arguments->automatic.has_after = true; })
        .not_with(jobs)
        .not_with(dry_run);
}

}  // namespace shoal::cli
