// `shoal node drain NAME`, and the drain before a shutdown.
#include "cli/nodes/drain.h"

#include "cli/data/volume_move.h"
#include "cli/data/volume_wait.h"
#include "cli/frame/write.h"
#include "cli/jobs/job.h"
#include "cli/jobs/replicas.h"
#include "cli/text/text.h"
#include "node/api/values.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <initializer_list>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

namespace shoal::cli {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kDrainPollEvery{200};
// How long a drain waits for a replica that no node takes, and for one that no node has room for.
constexpr milliseconds kPendingPatience{10'000};
constexpr milliseconds kNoPlacePatience{2'000};
// An agent that hangs must not hold up the shutdown for much longer than its drain could.
constexpr milliseconds kShutdownSlack{5'000};
constexpr milliseconds kDrainEventsTimeout{2'000};

bool has_replica_in(const Json& status, std::initializer_list<std::string_view> states) {
    const auto& replicas = items_at(status, "replicas");
    return std::any_of(replicas.begin(), replicas.end(), [&](const Json& replica) {
        return std::find(states.begin(), states.end(), text_at(replica, "state")) != states.end();
    });
}

void print_drain_line(Context& context, const std::string& line) {
    if (context.talkative()) context.world.out << printable(line) << std::endl;
}

// Prints a line for each replica that has left the node since `before`, and for each that the
// drain begins to wait for.
void print_drain_changes(Context& context, const Json& before, const Json& status) {
    if (!context.talkative()) return;
    for (const auto& replica : items_at(before, "replicas")) {
        if (find_remaining(status, replica) != nullptr) continue;
        const auto node = current_node_of(context, replica);
        const bool moved = !node.empty() && node != text_at(status, "name");
        print_drain_line(context, moved
                                      ? fmt::format("{} moved to {}", replica_label(replica), node)
                                      : replica_label(replica) + " has stopped");
    }
    for (const auto& replica : items_at(status, "replicas")) {
        const Json* earlier = find_remaining(before, replica);
        const bool known = earlier != nullptr && text_at(*earlier, "state") == "running";
        if (known || text_at(replica, "state") != "running") continue;
        print_drain_line(context, fmt::format("waiting for {} to finish", replica_label(replica)));
    }
}

std::string staying_line(const Json& replica) {
    const auto state = text_at(replica, "state");
    return fmt::format("{} {}: {}",
                       state == "global" ? text_at(replica, "job") : replica_label(replica),
                       state == "no-place" ? "has no place" : "stays", text_at(replica, "detail"));
}

// Whether there is nothing more to wait for. `idle` is the time for which no replica has moved.
bool is_drain_over(const Json& status, milliseconds idle) {
    if (is_node_absent(status) || text_at(status, "mode") != "drained") return true;
    if (!is_set(status, "applied")) return false;
    if (has_replica_in(status, {"moving", "stopping", "running"})) return false;
    if (member(status, "drain_deadline").is_string()) {
        return !has_replica_in(status, {"pending", "no-place", "volume"});
    }
    if (has_replica_in(status, {"pending"})) return idle >= kPendingPatience;
    return !has_replica_in(status, {"no-place"}) || idle >= kNoPlacePatience;
}

Outcome<Exit> conclude_drain(Context& context, const std::string& wanted, const Json& status) {
    const auto name = text_at(status, "name");
    if (text_at(status, "mode") != "drained") {
        return failed({Exit::Conflict, wanted, "another command has cancelled the drain", {}});
    }
    warn_if_absent(context, status);
    if (const auto remark = text_at(status, "remark"); !remark.empty()) warn(context, remark);
    std::vector<std::string> unplaced;
    for (const auto& replica : items_at(status, "replicas")) {
        const auto state = text_at(replica, "state");
        if (state == "volume" || state == "global") {
            print_drain_line(context, staying_line(replica));
        } else if (!is_node_absent(status)) {
            unplaced.push_back(staying_line(replica));
        }
    }
    if (context.talkative() && has_replica_in(status, {"volume"}) && !is_node_absent(status)) {
        context.world.err << "to move the volumes too: shoal node drain " << printable(name)
                          << " --volumes\n";
    }
    const View view{status, {name}, unplaced.empty() ? printable(name) + " is drained\n" : "", {}};
    print(view, context.flags.shape, context.world.out);
    if (unplaced.empty()) return Exit::Ok;
    return failed({Exit::NotPlaced, wanted, join(unplaced, "\n"),
                   fmt::format("they keep running, and move when a node can take them; "
                               "'shoal node drain {} --deadline 1m' stops them",
                               name)});
}

// The events of a node after the one numbered `since`; null if the node does not answer.
Json events_of_node(Context& context, const Json& node, std::uint64_t since) {
    if (is_node_absent(node)) return {};
    Request request{.wanted = "read the events", .path = "/v1/events"};
    request.query.emplace_back("since", std::to_string(since));
    request.timeout = kDrainEventsTimeout;
    auto answer = context.client.call_at(text_at(node, "id"), request);
    if (!answer) return {};
    return std::move(answer->body);
}

// Only the node that ran a hook knows of its failure. `earlier` has its events before the drain.
void warn_of_failed_stop_hooks(Context& context, const Json& node, const Json& earlier) {
    const auto& known = items_at(earlier, "events");
    if (known.empty()) return;
    const auto later = events_of_node(context, node, count_at(known.back(), "sequence"));
    for (const auto& event : items_at(later, "events")) {
        const auto text = text_at(event, "text");
        if (cause_at(event, "text") == Cause::PreStopFailed) warn(context, text);
    }
}

// The volume of a batch or a hook cannot move while that runs, so it moves afterwards.
Outcome<void> move_volumes_after_runs(Context& context, const std::string& wanted,
                                      const std::string& id) {
    auto moved = move_volumes_away(context, wanted, id);
    if (moved || moved.error().cause != Cause::RunInProgress) {
        return moved;
    }
    Json before = Json::object();
    const auto idle = await_node(context, wanted, id, context.flags.timeout, [&](const Json& now) {
        print_drain_changes(context, std::exchange(before, now), now);
        return text_at(now, "mode") != "drained" || !has_replica_in(now, {"running"});
    });
    if (!idle) return failed(idle.error());
    return text_at(*idle, "mode") == "drained" ? move_volumes_away(context, wanted, id) : moved;
}

struct DrainArguments {
    std::string name{};
    std::string deadline{};
    bool detach = false;
    bool volumes = false;
};

Outcome<Exit> run_node_drain(Context& context, const DrainArguments& arguments) {
    const auto wanted = "drain node '" + arguments.name + "'";
    Json body = Json::object();
    if (!arguments.deadline.empty()) {
        const auto deadline = api::parse_duration(arguments.deadline);
        if (!deadline) {
            return failed({Exit::Usage, wanted,
                           "--deadline: '" + arguments.deadline + "' is not a duration",
                           "--deadline 10m"});
        }
        body["deadline_ms"] = deadline->count();
    }
    const auto node =
        context.client.call({.wanted = wanted, .path = "/v1/nodes/" + url_escaped(arguments.name)});
    if (!node) return failed(node.error());
    const auto id = text_at(node->body, "id");
    const auto events = arguments.detach ? Json{} : events_of_node(context, node->body, 0);
    const auto volumes =
        arguments.detach ? Outcome<std::vector<Json>>{} : main_volume_rows(context, wanted);
    if (!volumes) return failed(volumes.error());
    const auto answer = change_node(context, wanted, arguments.name, "drain", std::move(body));
    if (!answer) return failed(answer.error());
    if (arguments.detach) {
        const auto name = text_at(*answer, "name");
        show_written(context, *answer, name, printable(name) + " is being drained");
        return Exit::Ok;
    }
    if (arguments.volumes) {
        if (auto moved = move_volumes_after_runs(context, wanted, id); !moved)
            return failed(moved.error());
    }
    Json before = Json::object();
    before["replicas"] = items_at(node->body, "slots");
    auto last_progress = context.world.now();
    const auto status =
        await_node(context, wanted, id, context.flags.timeout, [&](const Json& now) {
            print_drain_changes(context, std::exchange(before, now), now);
            if (!is_set(now, "applied") || has_replica_in(now, {"moving", "stopping"})) {
                last_progress = context.world.now();
            }
            return is_drain_over(now, context.world.now() - last_progress);
        });
    warn_of_failed_stop_hooks(context, node->body, events);
    if (!status) return failed(status.error());
    if (auto running = await_moved_volumes(context, wanted, id, *volumes); !running)
        return failed(running.error());
    return conclude_drain(context, wanted, *status);
}

}  // namespace

Outcome<Json> change_node(Context& context, const std::string& wanted, const std::string& node,
                          const std::string& verb, Json body) {
    Request request{
        .wanted = wanted, .method = "POST", .path = "/v1/nodes/" + url_escaped(node) + "/" + verb};
    request.body.emplace(std::move(body));
    auto answer = write(context, std::move(request));
    if (!answer) return failed(naming_older_agent(answer.error()));
    return answer;
}

Outcome<Json> await_node(Context& context, const std::string& wanted, const std::string& node,
                         std::optional<milliseconds> limit,
                         const std::function<bool(const Json&)>& is_over) {
    const Request request{.wanted = wanted, .path = "/v1/nodes/" + url_escaped(node) + "/drain"};
    const auto began = context.world.now();
    context.world.heed_interrupt();
    for (;;) {
        auto status = context.client.call(request);
        if (!status) return failed(status.error());
        if (is_over(status->body)) return std::move(status->body);
        const auto hint = "shoal node inspect " + text_at(status->body, "name");
        if (limit && context.world.now() - began >= *limit) {
            return failed({Exit::TimedOut, wanted,
                           "the change has not finished in time, and continues in the background",
                           hint});
        }
        if (!context.world.pause(kDrainPollEvery)) {
            return failed({Exit::Interrupted, wanted,
                           "stopped waiting; the change continues in the background", hint});
        }
    }
}

bool is_node_absent(const Json& status) {
    const auto standing = text_at(status, "standing");
    return standing != "alive" && standing != "suspect";
}

void warn_if_absent(Context& context, const Json& status) {
    if (!is_node_absent(status)) return;
    warn(context, fmt::format("{} is {}; the change takes effect when it returns",
                              text_at(status, "name"), text_at(status, "standing")));
}

std::string replica_label(const Json& replica) {
    return fmt::format("{}.{}{}", text_at(replica, "job"), count_at(replica, "index"),
                       is_set(replica, "canary") ? kCanarySuffix : std::string_view{});
}

const Json* find_remaining(const Json& status, const Json& replica) {
    for (const auto& other : items_at(status, "replicas")) {
        if (count_at(other, "epoch") == count_at(replica, "epoch") &&
            count_at(other, "index") == count_at(replica, "index") &&
            text_at(other, "job") == text_at(replica, "job")) {
            return &other;
        }
    }
    return nullptr;
}

std::string current_node_of(Context& context, const Json& replica) {
    const auto name = text_at(replica, "job");
    const auto answer = context.client.call({.wanted = "inspect " + name, .path = job_path(name)});
    if (!answer) return {};
    for (const auto& slot : items_at(answer->body, "slots")) {
        if (count_at(slot, "index") != count_at(replica, "index")) continue;
        if (is_set(replica, "canary")) return text_at(canary_of(slot), "node");
        if (!is_set(slot, "canary")) return text_at(slot, "node");
    }
    return {};
}

Outcome<Exit> drain_before_shutdown(Context& context, const std::string& socket,
                                    std::optional<milliseconds> limit) {
    Client::Settings settings{.timeout = kShutdownSlack};
    settings.addresses.emplace_back(UnixAddress{socket});
    Context local{context.world, context.flags, Client{std::move(settings)}};
    Request request{.wanted = "drain this node",
                    .method = "POST",
                    .path = "/v1/shutdown/drain",
                    .body = Json::object()};
    if (limit) (*request.body)["drain_ms"] = limit->count();
    const auto begun = local.client.call(request);
    if (!begun) return failed(naming_older_agent(begun.error()));
    const auto id = text_at(begun->body, "id");
    if (id.empty()) {
        print_drain_line(local, "this node is in no cluster, so there is nothing to drain");
        return Exit::Ok;
    }
    const milliseconds most{static_cast<std::int64_t>(count_at(begun->body, "drain_ms"))};
    Json before = Json::object();
    const auto status =
        await_node(local, request.wanted, id, most + kShutdownSlack, [&](const Json& now) {
            print_drain_changes(local, std::exchange(before, now), now);
            return text_at(now, "shutdown") == "finished";
        });
    if (!status) return failed(status.error());
    if (const auto remark = text_at(*status, "remark"); !remark.empty()) warn(local, remark);
    for (const auto& replica : items_at(*status, "replicas")) {
        print_drain_line(local, staying_line(replica));
    }
    const auto name = text_at(*status, "name");
    print(View{*status, {name}, printable(name) + " is ready to shut down\n", {}},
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
    const auto detach =
        command.add_flag("-d,--detach", arguments->detach, "do not wait for the replicas to move");
    command
        .add_flag("--volumes", arguments->volumes,
                  "move all volumes too, not only those with a standby")
        .not_with(detach);
    command
        .add_option("--deadline", arguments->deadline,
                    "stop the replicas that remain after this time, except those of global jobs")
        .type_name("DURATION");
}

}  // namespace shoal::cli
