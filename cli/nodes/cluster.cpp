// `shoal init`, `leave`, `reset`: this node's place in a cluster. `join` has its own file.
#include "cli/data/volume_text.h"
#include "cli/frame/commands.h"
#include "cli/jobs/job.h"
#include "cli/jobs/settling.h"
#include "cli/nodes/token.h"
#include "cli/text/duration.h"
#include "cli/text/human.h"
#include "cli/text/text.h"
#include "node/api/endpoints/members.h"
#include "node/base/cause.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>
#include <vector>

namespace shoal::cli {
namespace {

constexpr std::chrono::milliseconds kLookMax{3'000};

Outcome<Exit> init(Context& context, bool secure) {
    const std::string wanted = "create a cluster";
    const auto answer =
        context.client.call(api::kCreateCluster, {.wanted = wanted, .body = {secure}});
    if (!answer) return failed(answer.error());
    const auto& cluster = answer->cluster;
    View view{answer->json, {cluster}, {}, {}};
    view.text = answer->created
                    ? fmt::format("created cluster {}; this node is {}\n", printable(cluster),
                                  printable(answer->address))
                    : fmt::format("this node is already in cluster {}\n", printable(cluster));
    if (context.talkative()) {
        if (answer->trust == "shared-key") {
            view.text +=
                "Its join token is a shared key that never expires; 'shoal cluster secure' makes "
                "nodes and tokens revocable.\n";
        }
        // The token is only told on the node's own socket; elsewhere init is still done.
        if (const auto token = ask_token(context)) {
            view.text += "On the next machine, with its agent running, paste both lines:\n\n" +
                         join_lines(*token);
        } else {
            view.text += "On this machine, 'shoal token' prints the line for the next one.\n";
        }
    }
    print(view, context.flags.shape, context.world.out);
    return Exit::Ok;
}

// Replicas that could go nowhere else without what this node keeps for them.
std::vector<std::string> bound_to(Client& client, const std::vector<Volume>& volumes,
                                  const std::string& node, bool moves) {
    std::vector<std::string> out;
    for (const auto& volume : volumes) {
        if (volume.node != node || !volume.holder) continue;
        if (moves && has_usable_standby(volume)) continue;
        for (const auto& slot : volume.slots) {
            const auto job = fetch_job(client, replica_word(slot).job);
            const bool can_go = job && (is_global(*job) || job->on_volume_node_loss == "recreate");
            if (can_go) continue;
            out.push_back(slot + " (volume " + volume.name + ")");
        }
    }
    return out;
}

// The data on this node that no replica will miss.
std::vector<std::string> unmounted_data(const std::vector<Volume>& volumes, const std::string& node,
                                        bool moves) {
    std::vector<std::string> out;
    for (const auto& volume : volumes) {
        const auto is_here = [&](const api::VolumeLocation& row) { return row.node == node; };
        if (std::ranges::any_of(volume.kept, is_here)) {
            out.push_back("a kept copy of " + volume.name);
        } else if (has_only_copies(volume) && std::ranges::any_of(volume.standbys, is_here)) {
            out.push_back("a copy of " + volume.name + ", which no node holds");
        }
        if (!is_here(volume) || !volume.used) continue;
        if (!volume.holder) {
            out.push_back("a stale copy of " + volume.name);
        } else if (volume.slots.empty() && !(moves && has_usable_standby(volume))) {
            out.push_back("volume " + volume.name + ", which no replica mounts");
        }
    }
    return out;
}

// Before it is asked whether to go on. Of several addresses only the request to leave itself finds
// out which one answers, and it has to reach the node that was meant.
void warn_of_bound(Context& context, bool moves, bool abandons) {
    auto settings = context.client.settings();
    if (settings.addresses.size() != 1) return;
    settings.timeout = std::min(settings.timeout, kLookMax);
    Client client{std::move(settings)};
    const auto status = fetch_status(client, "read the status of this node");
    const auto node = status ? status->node : std::string{};
    if (node.empty()) return;
    const auto volumes = fetch_volumes(client);
    if (!volumes) return;
    if (const auto data = unmounted_data(*volumes, node, moves); !data.empty()) {
        warn(context,
             fmt::format("this data leaves the cluster with the node, and stays on its disk: {}. "
                         "To keep a volume, run 'shoal volume mv VOLUME' first; 'shoal volume "
                         "inspect VOLUME --node {}' shows the path of a kept copy",
                         join(data, "; "), node));
    }
    if (!abandons) return;  // The node refuses to strand a replica.
    const auto bound = bound_to(client, *volumes, node, moves);
    if (bound.empty()) return;
    warn(context, fmt::format("{0} will wait for this node indefinitely; the volume data stays on "
                              "its disk. To start them from a standby or with empty volumes, run "
                              "'shoal node forget --abandon-volumes {1}' on another node",
                              join(bound, ", "), node));
}

struct LeaveArguments {
    bool now = false;
    bool abandon_volumes = false;
    std::string deadline{};
};

Outcome<Exit> leave(Context& context, const LeaveArguments& arguments) {
    const std::string wanted = "leave the cluster";
    api::LeaveBody body{.now = arguments.now, .abandon_volumes = arguments.abandon_volumes};
    if (!arguments.deadline.empty()) {
        const auto deadline = parse_duration(arguments.deadline);
        if (!deadline) {
            return failed({Exit::Usage, wanted, "--deadline: " + deadline.error().detail, {}});
        }
        body.deadline_ms = deadline->count();
    }
    warn_of_bound(context, !arguments.now, arguments.abandon_volumes);
    const auto sure =
        confirm(context, wanted,
                "this node moves or stops its replicas and deletes its copy of the cluster "
                "state, and its agent exits");
    if (!sure) return failed(sure.error());
    const auto answer = context.client.call(api::kLeaveCluster, {.wanted = wanted, .body = body});
    if (!answer) return failed(answer.error());
    const View view{answer->json,
                    {answer->state},
                    "leaving; the agent exits when its volumes with a standby have moved, its "
                    "containers have stopped and the other nodes have been notified\n",
                    ""};
    print(view, context.flags.shape, context.world.out);
    return Exit::Ok;
}

Outcome<Exit> reset(Context& context) {
    const std::string wanted = "reset this node";
    const auto sure =
        confirm(context, wanted, "its copy of the cluster key and the cluster state is deleted");
    if (!sure) return failed(sure.error());
    const auto answer = context.client.call(api::kResetNode, {wanted});
    if (!answer) {
        auto failure = answer.error();
        const bool is_member = failure.cause != Cause::NodeExcluded;
        if (failure.exit == Exit::Conflict && failure.hint.empty() && is_member) {
            failure.hint = "shoal leave (moves the replicas and removes this node permanently)";
        }
        return failed(std::move(failure));
    }
    View view{answer->json, answer->deleted, {}, ""};
    for (const auto& name : answer->deleted) {
        view.text += "deleted " + printable(name) + "\n";
    }
    view.text += "this node is idle, with a new identity\n";
    print(view, context.flags.shape, context.world.out);
    return Exit::Ok;
}

}  // namespace

void add_cluster_commands(Program& program) {
    auto& root = program.root();
    auto secure = std::make_shared<bool>(false);
    program
        .command(root, "init", "create a new cluster on this node",
                 [secure](Context& context) { return init(context, *secure); }, {.this_node = true})
        .add_flag("--secure", *secure,
                  "fail if this node is already in a cluster without a member list");
    auto arguments = std::make_shared<LeaveArguments>();
    auto leaving = program.command(
        root, "leave", "remove this node from its cluster permanently",
        [arguments](Context& context) { return leave(context, *arguments); }, {.this_node = true});
    leaving.add_flag("--now", arguments->now,
                     "kill containers instead of moving and stopping them gracefully");
    leaving.add_flag("--abandon-volumes", arguments->abandon_volumes,
                     "leave even if the cluster loses data that only this node has");
    leaving
        .add_option("--deadline", arguments->deadline,
                    "maximum time for the replicas to move (default: the agent's "
                    "drain-on-shutdown), and again for the remaining containers to stop (default "
                    "30s); volumes with a standby take as long as they need")
        .type_name("DURATION");
    program.command(root, "reset",
                    "delete this node's cluster state so that it can join another cluster", reset,
                    {.this_node = true});
}

}  // namespace shoal::cli
