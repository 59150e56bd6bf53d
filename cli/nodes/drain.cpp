// `shoal node drain NAME`, and the drain before a shutdown.
#include "cli/nodes/drain.h"

#include "cli/data/volume_wait.h"
#include "cli/frame/write.h"
#include "cli/jobs/job.h"
#include "cli/jobs/replicas.h"
#include "cli/nodes/drain_volumes.h"
#include "cli/text/text.h"
#include "node/api/values.h"
#include "node/base/cause.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <initializer_list>
#include <memory>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

namespace shoal::cli {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kDrainPollEvery{200};
constexpr milliseconds kDrainExplainEvery{30'000};
// How long a drain waits for a replica that no node takes, and for one that no node has room for.
constexpr milliseconds kPendingPatience{10'000};
constexpr milliseconds kAgentRestartPatience{30'000};
constexpr milliseconds kNoPlacePatience{2'000};
// How long it waits for the room of batch tasks on other nodes while nothing else moves.
constexpr milliseconds kRoomPatience{600'000};
// An agent that hangs must not hold up the shutdown for much longer than its drain could.
constexpr milliseconds kShutdownSlack{5'000};
constexpr milliseconds kDrainEventsTimeout{2'000};

void print_drain_line(Context& context, const std::string& line) {
    if (context.talkative()) context.world.out << printable(line) << std::endl;
}

// The node to which a volume takes the replica; empty if none does.
std::string volume_target_of(Context& context, const std::string& label, const std::string& from) {
    for (const auto& volume : main_volume_rows(context, {}).value_or(std::vector<Volume>{})) {
        if (std::ranges::count(volume.replicas, label, &api::VolumeReplica::slot) == 0) continue;
        if (volume.move.from == from && (volume.move.active || volume.node != from))
            return volume.move.to;
    }
    return {};
}

bool is_in_line(const api::RemainingReplica& replica) {
    return !replica.awaits.empty();
}

// A status also lists the volumes that have to move while none of their replicas runs.
bool is_running(const api::RemainingReplica& replica) {
    return replica.epoch != 0;
}

bool is_stopped_by_deadline(const api::RemainingReplica& replica) {
    return is_running(replica) && replica.state != "global";
}

struct DrainLog {
    Drain last{};
    std::set<std::string> departed{};  // A slot may have had several replicas on the node.
    std::set<std::string> queued{};    // These have been reported as waiting for room.
    bool reports_moves = true;         // Moves of volumes get lines of their own.
};

void print_departure(Context& context, DrainLog& log, const api::RemainingReplica& replica) {
    const auto label = replica_label(replica);
    if (std::ranges::count(log.last.replicas, label, replica_label) != 0) return;
    if (!log.departed.insert(label).second) return;
    auto node = volume_target_of(context, label, log.last.name);
    if (!node.empty() && log.reports_moves) return;
    if (!node.empty()) return print_drain_line(context, label + " is moving to " + node);
    if (!is_running(replica)) return;
    node = current_node_of(context, replica);
    const bool moved = !node.empty() && node != log.last.name;
    print_drain_line(context, label + (moved ? " moved to " + node : " has stopped"));
}

// Prints a line for each replica that has left the node since the last call, and for each that the
// drain begins to wait for.
void print_drain_changes(Context& context, DrainLog& log, const Drain& status) {
    if (!context.talkative()) return;
    const auto before = std::exchange(log.last, status);
    for (const auto& replica : before.replicas) {
        print_departure(context, log, replica);
    }
    for (const auto& replica : status.replicas) {
        if (is_in_line(replica) && log.queued.insert(replica_label(replica)).second)
            print_drain_line(context, replica_label(replica) + ": " + drain_detail(replica));
        const api::RemainingReplica* earlier = find_remaining(before, replica);
        const bool known = earlier != nullptr && earlier->state == "running";
        if (known || replica.state != "running") continue;
        print_drain_line(context, fmt::format("waiting for {} to finish", replica_label(replica)));
    }
}

// Has a line for each replica that is on its way, each after a line break.
std::string moving_lines(const Drain& status) {
    std::string out;
    for (const auto& replica : status.replicas) {
        if (replica.state != "moving" && !is_in_line(replica)) continue;
        out += fmt::format("\n{}: {}", replica_label(replica), printable(drain_detail(replica)));
    }
    return out;
}

void explain_slow_drain(Context& context, const Drain& status, milliseconds& due) {
    if (context.world.now() < due || !context.talkative()) return;
    due = context.world.now() + kDrainExplainEvery;
    const auto lines = moving_lines(status);
    if (!lines.empty()) context.world.err << "still waiting for" << lines << std::endl;
}

std::string staying_line(const api::RemainingReplica& replica) {
    return fmt::format(
        "{} {}: {}", replica.state == "global" ? replica.job : replica_label(replica),
        replica.state == "no-place" ? "has no place" : "stays", drain_detail(replica));
}

// Whether there is nothing more to wait for. `idle` is the time for which no replica has moved.
bool is_drain_over(const Drain& status, milliseconds idle) {
    if (is_node_absent(status) || status.mode != "drained") return true;
    if (status.finished) return true;
    if (!status.applied) return false;
    if (!status.drain_deadline.empty() &&
        std::ranges::any_of(status.replicas, is_stopped_by_deadline))
        return false;
    if (api::any_in_state(status.replicas, {"moving", "stopping", "running"})) return false;
    if (api::any_in_state(status.replicas, {"pending"})) return idle >= kPendingPatience;
    return api::any_in_state(status.replicas, {"no-place"}) && idle >= kNoPlacePatience;
}

Outcome<Drain> await_drain(Context& context, const std::string& wanted, const api::Node& node,
                           DrainLog& log) {
    auto last_progress = context.world.now();
    auto restart_ends = last_progress;
    auto room_due = last_progress + kRoomPatience;
    return await_node(context, wanted, node.id, context.flags.timeout, [&](const Drain& status) {
        print_drain_changes(context, log, status);
        const auto now = context.world.now();
        if (!is_node_absent(status)) restart_ends = now + kAgentRestartPatience;
        if (!status.applied || api::any_in_state(status.replicas, {"moving", "stopping"})) {
            last_progress = now;
            room_due = now + kRoomPatience;
            // The containers run on while their agent restarts.
            if (status.standing == "agent-down" && now < restart_ends) return false;
        }
        if (now < room_due && std::ranges::any_of(status.replicas, is_in_line)) last_progress = now;
        return is_drain_over(status, now - last_progress);
    });
}

Outcome<Exit> conclude_drain(Context& context, const std::string& wanted, const Drain& status) {
    if (status.mode != "drained") {
        return failed({Exit::Conflict, wanted, "another command has cancelled the drain", {}});
    }
    warn_if_absent(context, status);
    std::vector<std::string> unplaced;
    for (const auto& replica : status.replicas) {
        if (replica.state == "volume" || replica.state == "global") {
            print_drain_line(context, staying_line(replica));
        } else if (!is_node_absent(status)) {
            unplaced.push_back(staying_line(replica));
        }
    }
    if (context.talkative() && api::any_in_state(status.replicas, {"volume"}) &&
        !is_node_absent(status)) {
        context.world.err << "to move the volumes too: shoal node drain " << printable(status.name)
                          << " --volumes\n";
    }
    const View view{status.json,
                    {status.name},
                    unplaced.empty() ? printable(status.name) + " is drained\n" : "",
                    {}};
    print(view, context.flags.shape, context.world.out);
    if (unplaced.empty()) return Exit::Ok;
    std::string hint = "the drain goes on, and moves them as soon as it can";
    const auto lacks_place = [](const api::RemainingReplica& replica) {
        return is_running(replica) && replica.state == "no-place";
    };
    if (std::ranges::any_of(status.replicas, lacks_place)) {
        hint = fmt::format(
            "they keep running, and move when a node can take them; "
            "'shoal node drain {} --deadline 1m' stops them",
            status.name);
    }
    return failed({Exit::NotPlaced, wanted, join(unplaced, "\n"), hint});
}

// The events of a node after the one numbered `since`; empty if the node does not answer.
std::vector<api::NodeEvent> events_of_node(Context& context, const api::Node& node,
                                           std::uint64_t since) {
    if (!api::is_present(node.standing)) return {};
    auto answer = context.client.call_at(
        node.id, api::kListEvents,
        {.wanted = "read the events", .query = {since}, .timeout = kDrainEventsTimeout});
    if (!answer) return {};
    return std::move(answer->events);
}

// Only the node that ran a hook knows of its failure. `earlier` has its events before the drain.
void warn_of_failed_stop_hooks(Context& context, const api::Node& node,
                               const std::vector<api::NodeEvent>& earlier) {
    if (earlier.empty()) return;
    for (const auto& event : events_of_node(context, node, earlier.back().sequence)) {
        if (event.text.code.cause == Cause::PreStopFailed) warn(context, event.text.text);
    }
}

struct DrainArguments {
    std::string name{};
    std::string deadline{};
    bool detach = false;
    bool volumes = false;
};

Outcome<Exit> run_node_drain(Context& context, const DrainArguments& arguments) {
    const auto wanted = "drain node '" + arguments.name + "'";
    api::NewDrain body{.volumes = arguments.volumes};
    if (!arguments.deadline.empty()) {
        const auto deadline = api::parse_duration(arguments.deadline);
        if (!deadline) {
            return failed({Exit::Usage, wanted,
                           "--deadline: '" + arguments.deadline + "' is not a duration",
                           "--deadline 10m"});
        }
        body.deadline_ms = deadline->count();
    }
    const auto node = fetch_node(context.client, arguments.name, wanted);
    if (!node) return failed(node.error());
    const auto events =
        arguments.detach ? std::vector<api::NodeEvent>{} : events_of_node(context, *node, 0);
    const auto volumes =
        arguments.detach ? Outcome<std::vector<Volume>>{} : main_volume_rows(context, wanted);
    if (!volumes) return failed(volumes.error());
    const auto answer = change_node(context, api::kDrainNode,
                                    {.wanted = wanted, .name = arguments.name, .body = body});
    if (!answer) return failed(answer.error());
    if (arguments.detach) {
        show_written(context, answer->json, answer->name,
                     printable(answer->name) + " is being drained");
        return Exit::Ok;
    }
    DrainLog log;
    for (const api::NodeReplica& replica : node->slots) {
        log.last.replicas.push_back({replica});
    }
    const auto status = await_drain(context, wanted, *node, log);
    warn_of_failed_stop_hooks(context, *node, events);
    if (!status) return failed(status.error());
    const auto running = await_moved_volumes(context, wanted, node->id, *volumes);
    if (!running) return failed(running.error());
    return conclude_drain(context, wanted, *status);
}

}  // namespace

Outcome<Drain> await_node(Context& context, const std::string& wanted, const std::string& node,
                          std::optional<milliseconds> limit,
                          const std::function<bool(const Drain&)>& is_over) {
    const auto began = context.world.now();
    context.world.heed_interrupt();
    auto explain_at = began + kDrainExplainEvery;
    for (;;) {
        auto status = context.client.call(api::kShowDrain, {wanted, node});
        if (!status) return failed(status.error());
        if (is_over(*status)) return status;
        explain_slow_drain(context, *status, explain_at);
        const auto hint = "shoal node inspect " + status->name;
        if (limit && context.world.now() - began >= *limit) {
            return failed({Exit::TimedOut, wanted,
                           "the change has not finished in time, and continues in the background" +
                               moving_lines(*status),
                           hint});
        }
        if (!context.world.pause(kDrainPollEvery)) {
            return failed({Exit::Interrupted, wanted,
                           "stopped waiting; the change continues in the background", hint});
        }
    }
}

std::string drain_detail(const api::RemainingReplica& replica) {
    return replica.detail + (is_in_line(replica) ? " (" + join(replica.awaits, ", ") + ")" : "");
}

bool is_node_absent(const Drain& status) {
    return !api::is_present(status.standing);
}

void warn_if_absent(Context& context, const Drain& status) {
    if (!is_node_absent(status)) return;
    warn(context, fmt::format("{} is {}; the change takes effect when it returns", status.name,
                              status.standing));
}

std::string replica_label(const api::RemainingReplica& replica) {
    return fmt::format("{}.{}{}", replica.job, replica.index,
                       replica.canary ? kCanarySuffix : std::string_view{});
}

const api::RemainingReplica* find_remaining(const Drain& status,
                                            const api::RemainingReplica& replica) {
    for (const auto& other : status.replicas) {
        if (other.epoch == replica.epoch && other.index == replica.index &&
            other.job == replica.job) {
            return &other;
        }
    }
    return nullptr;
}

std::string current_node_of(Context& context, const api::RemainingReplica& replica) {
    const auto& name = replica.job;
    const auto answer = fetch_job(context.client, name, "inspect " + name);
    if (!answer) return {};
    for (const auto& slot : slots_of(*answer)) {
        if (slot.index != replica.index) continue;
        if (replica.canary) return canary_of(slot).node;
        if (!slot.canary) return slot.node;
    }
    return {};
}

Outcome<Exit> drain_before_shutdown(Context& context, const std::string& socket,
                                    std::optional<milliseconds> limit) {
    Client::Settings settings{.timeout = kShutdownSlack};
    settings.addresses.emplace_back(UnixAddress{socket});
    Context local{context.world, context.flags, Client{std::move(settings)}};
    const std::string wanted = "drain this node";
    api::NewShutdownDrain body;
    if (limit) body.drain_ms = limit->count();
    const auto begun = local.client.call(api::kDrainForShutdown, {.wanted = wanted, .body = body});
    if (!begun) return failed(begun.error());
    if (begun->id.empty()) {
        print_drain_line(local, "this node is in no cluster, so there is nothing to drain");
        return Exit::Ok;
    }
    const milliseconds most{begun->drain_ms};
    DrainLog log{.reports_moves = false};
    const auto status =
        await_node(local, wanted, begun->id, most + kShutdownSlack, [&](const Drain& now) {
            print_drain_changes(local, log, now);
            return now.shutdown == "finished";
        });
    if (!status) return failed(status.error());
    for (const auto& replica : status->replicas) {
        print_drain_line(local, staying_line(replica));
    }
    print(
        View{
            status->json, {status->name}, printable(status->name) + " is ready to shut down\n", {}},
        local.flags.shape, local.world.out);
    return Exit::Ok;
}

void add_drain_command(Program& program, CLI::App& group) {
    auto arguments = std::make_shared<DrainArguments>();
    auto command = program.command(
        group, "drain", "cordon a node and move its replicas to other nodes",
        [arguments](Context& context) { return run_node_drain(context, *arguments); },
        {.acks = true, .objects = Objects::Nodes});
    command.add_option("NAME", arguments->name, "node name, ID or ID prefix").required();
    command.add_flag("-d,--detach", arguments->detach, "do not wait for the replicas to move");
    command.add_flag("--volumes", arguments->volumes,
                     "move all volumes too, not only those with a standby");
    command
        .add_option("--deadline", arguments->deadline,
                    "stop the replicas that remain after this time, except those of global jobs")
        .type_name("DURATION");
}

}  // namespace shoal::cli
