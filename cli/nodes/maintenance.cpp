// `shoal node cordon`, `uncordon` and `label`, and `shoal rebalance`.
#include "cli/frame/commands.h"
#include "cli/frame/write.h"
#include "cli/jobs/named_jobs.h"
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
    std::string route{};
    std::string result{};  // follows the name of the node
    Json body = Json::object();
};

// Returns once the node has applied the change, so that the next command can rely on it.
Outcome<Exit> apply_node_change(Context& context, const NodeChange& change) {
    const auto wanted = fmt::format("{} node '{}'", change.wanted, change.node);
    const auto answer = change_node(context, wanted, change.node, change.route, change.body);
    if (!answer) return failed(answer.error());
    const auto status =
        await_node(context, wanted, change.node, context.flags.timeout.value_or(kApplyTimeout),
                   [](const Drain& now) { return now.applied || is_node_absent(now); });
    if (!status) return failed(status.error());
    warn_if_absent(context, *status);
    if (change.route == "uncordon" && status->shutdown != "none") {
        warn(context,
             status->name + " is shutting down, and accepts no replicas until its agent restarts");
    }
    print(View{*answer,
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
    NodeChange change{arguments.node, "label", "labels"};
    std::vector<std::string> added;
    for (const auto& label : arguments.labels) {
        const auto equals = label.find('=');
        if (equals != std::string::npos && equals > 0) {
            change.body["set"][label.substr(0, equals)] = label.substr(equals + 1);
            added.push_back(label);
        } else if (equals == std::string::npos && label.size() > 1 && label.ends_with('-')) {
            change.body["remove"].push_back(label.substr(0, label.size() - 1));
        } else {
            return failed({Exit::Usage, fmt::format("label node '{}'", arguments.node),
                           fmt::format("'{}' is neither KEY=VALUE nor KEY-", label),
                           "disk=ssd sets a label, and disk- removes it"});
        }
    }
    std::vector<std::string> results;
    if (!added.empty()) results.push_back("is labeled " + join(added, ", "));
    if (const auto removed = texts_at(change.body, "remove"); !removed.empty()) {
        results.push_back("is no longer labeled " + join(removed, ", "));
    }
    change.result = printable(join(results, " and "));
    return apply_node_change(context, change);
}

Outcome<void> carry_out_move(Context& context, const Json& move) {
    const auto moved = api::read_response<api::RemainingReplica>(move);
    const auto label = replica_label(moved);
    const auto to = text_at(move, "to");
    Request request{.wanted = fmt::format("move {} to {}", label, to),
                    .method = "POST",
                    .path = "/v1/rebalance/moves"};
    request.body.emplace(move);
    if (const auto answer = write(context, request); !answer) return failed(answer.error());
    auto last_progress = context.world.now();
    const auto status =
        await_node(context, request.wanted, text_at(move, "from"), context.flags.timeout,
                   [&](const Drain& now) {
                       const api::RemainingReplica* replica = find_remaining(now, moved);
                       if (replica == nullptr || is_node_absent(now)) return true;
                       if (replica->state == "moving" || replica->state == "stopping")
                           last_progress = context.world.now();
                       return context.world.now() - last_progress >= kMovePatience;
                   });
    if (!status) return failed(status.error());
    if (current_node_of(context, moved) != to) {
        return failed({Exit::NotPlaced, request.wanted,
                       to + " has not started it; the remaining moves were not made",
                       "shoal explain " + moved.job});
    }
    if (context.talkative()) {
        context.world.out << printable(fmt::format("{} moved to {}", label, to)) << std::endl;
    }
    return {};
}

View rebalance_plan_view(const Json& plan) {
    View view{plan, {}, {}, {}};
    for (const auto& line : texts_at(plan, "skipped")) {
        view.text.append(printable(line)).append("\n");
    }
    for (const auto& move : items_at(plan, "moves")) {
        view.names.push_back(replica_label(api::read_response<api::RemainingReplica>(move)));
        view.text += fmt::format("move {} from {} to {}\n", printable(view.names.back()),
                                 printable(text_at(move, "from")), printable(text_at(move, "to")));
    }
    if (view.names.empty()) view.text += "nothing to move\n";
    return view;
}

struct RebalanceArguments {
    std::vector<std::string> jobs{};
    bool dry_run = false;
};

Outcome<Exit> run_rebalance(Context& context, const RebalanceArguments& arguments) {
    Request request{.wanted = "rebalance the replicas", .path = "/v1/rebalance"};
    if (!arguments.jobs.empty()) {
        const auto jobs = jobs_to_change(context, arguments.jobs, "rebalance");
        if (!jobs) return failed(jobs.error());
        request.query.emplace_back("jobs", join(*jobs, ","));
    }
    const auto plan = context.client.call(request);
    if (!plan) return failed(naming_older_agent(plan.error()));
    print(rebalance_plan_view(plan->body), context.flags.shape, context.world.out);
    context.world.out.flush();
    if (is_set(plan->body, "truncated")) {
        warn(context, "the plan has reached its size limit; run the command again afterwards");
    }
    const auto& moves = items_at(plan->body, "moves");
    if (arguments.dry_run || moves.empty()) return Exit::Ok;
    const auto sure = confirm(context, request.wanted,
                              counted(moves.size(), "replica") + " will be moved, one at a time");
    if (!sure) return failed(sure.error());
    for (const auto& move : moves) {
        if (const auto moved = carry_out_move(context, move); !moved) return failed(moved.error());
    }
    return Exit::Ok;
}

}  // namespace

void add_maintenance_commands(Program& program, CLI::App& group) {
    const Traits traits{.acks = true, .objects = Objects::Nodes};
    const auto add = [&](const std::string& name, const std::string& help, const std::string& route,
                         const std::string& result) {
        auto change = std::make_shared<NodeChange>(NodeChange{{}, name, route, result});
        program
            .command(
                group, name, help,
                [change](Context& context) { return apply_node_change(context, *change); }, traits)
            .add_option("NAME", change->node, "node name, ID or ID prefix")
            .required();
    };
    add("cordon", "stop placing new replicas on a node", "cordon", "is cordoned");
    add_drain_command(program, group);
    add("uncordon", "allow new replicas on a cordoned or drained node", "uncordon",
        "is uncordoned");
    add("undrain", "the same as uncordon", "uncordon", "is uncordoned");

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
        {.objects = Objects::Jobs});
    command.add_option("JOB", arguments->jobs, "jobs or projects to move (default: all)");
    command.add_flag("--dry-run", arguments->dry_run, "print the plan without moving anything");
}

}  // namespace shoal::cli
