#include "node/host/features/nodes/maintenance_routes.h"

#include "node/agent/node_settings.h"
#include "node/base/ascii.h"
#include "node/base/cause.h"
#include "node/host/core/node_names.h"
#include "node/host/features/nodes/maintenance_views.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"
#include "placement/model/level.h"
#include "placement/rules/occupancy.h"
#include "placement/rules/rebalance.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <set>
#include <string>
#include <utility>

namespace shoal::host {
namespace {

using placement::NodeMode;

OperationResult<NodeId> find_member(const ClusterView& cluster, const std::string& name) {
    const auto node = find_node(cluster, name);
    if (!node) return reject(node.error());
    if (standing_of(cluster, *node) != Standing::Left) return *node;
    return reject(Errc::Conflict, "node " + display_name(cluster, *node) + " has left the cluster");
}

template <class Declared>
void write_node_settings(const TypedCall<Declared>& call, const NodeId& node,
                         const std::string& key, const placement::NodeSettings& settings) {
    const auto options = write_options_of(call.request);
    if (!options) return call.respond(error(options.error()));
    const auto& cluster = call.member().cluster();
    const auto shown = display_name(cluster, node);
    call.member().write({.key = key,
                         .body = Blob{placement::encode_settings(settings)},
                         .submission = options->submission,
                         .wall = call.clock().wall(),
                         .acks = options->acks},
                        completing(cluster, options->submission, "node '" + shown + "'",
                                   call.reply.after_write({.name = shown})));
}

// A member that cannot move all volumes of a drained node, or keep room for them.
std::optional<std::string> older_member(const ClusterView& cluster, Instant now) {
    constexpr std::uint32_t kDrainVolumesLevel = 7;
    const auto common = placement::common_level(cluster.view(), now);
    if (!common.held_by || common.level >= kDrainVolumesLevel) return std::nullopt;
    return display_name(cluster, *common.held_by);
}

template <class Declared>
void set_node_mode(const TypedCall<Declared>& call, NodeMode mode) {
    const auto& cluster = call.member().cluster();
    const auto node = find_member(cluster, call.name);
    if (!node) return call.respond(error(node.error()));
    const auto body = call.read_body();
    if (!body) return call.respond(error(body.error()));
    placement::ModeSetting setting{.value = mode};
    if constexpr (requires { body->deadline_ms; }) {
        if (const auto older = older_member(cluster, call.clock().now()); older && body->volumes) {
            return call.respond(error(
                Errc::Conflict, "volumes: node " + *older + " needs an upgrade of shoal first",
                "until then, drain the node without it, and run: shoal volume mv VOLUME"));
        }
        // A repeated drain keeps its options, and its deadline unless it sets a new one.
        const auto earlier = agent::read_settings(cluster.store(), *node).mode;
        setting.deadline = earlier.deadline;
        setting.moves_all_volumes = earlier.moves_all_volumes || body->volumes;
        if (body->deadline_ms) {
            setting.deadline = WallTime{call.clock().wall().ms + *body->deadline_ms};
        }
    }
    write_node_settings(call, *node, agent::mode_key(*node), {.mode = setting});
}

// Finds likely typing errors. `facts` is null if the node's labels are not known yet. A removal may
// be repeated, and may name any key that the node's configuration has.
Result<void> check_label_change(const placement::LabelSettings& change,
                                const placement::LabelSettings& stored,
                                const placement::NodeFacts* facts) {
    const auto is_blank = [](char c) { return static_cast<unsigned char>(c) <= 0x20U; };
    for (const auto& [key, value] : change.set) {
        if (std::none_of(key.begin(), key.end(), is_blank)) continue;
        return fail(
            Errc::Malformed,
            fmt::format("label '{}': a key cannot contain spaces or control characters", key));
    }
    for (const auto& key : change.removed) {
        if (change.set.contains(key)) {
            return fail(Errc::Malformed, fmt::format("label '{}' is both set and removed", key));
        }
        const bool is_known =
            facts == nullptr || facts->labels.contains(key) || stored.set.contains(key) ||
            std::find(stored.removed.begin(), stored.removed.end(), key) != stored.removed.end();
        if (!is_known) return fail(Errc::NotFound, fmt::format("the node has no label '{}'", key));
    }
    return {};
}

// A removal is stored, because the label may also be in the node's configuration.
Result<placement::LabelSettings> changed_labels(placement::LabelSettings labels,
                                                const placement::NodeFacts* facts,
                                                const api::LabelChange& change) {
    const auto& [added, removed] = change;
    if (added.empty() && removed.empty()) {
        return fail(Errc::Malformed, R"(expected {"set": {KEY: VALUE}, "remove": [KEY]})");
    }
    if (const auto good = placement::check_labels({added, removed}); !good) {
        return fail(good.error());
    }
    if (const auto good = check_label_change({added, removed}, labels, facts); !good) {
        return fail(good.error());
    }
    for (const auto& key : removed) {
        labels.set.erase(key);
        std::erase(labels.removed, key);
        labels.removed.push_back(key);
    }
    for (const auto& [key, value] : added) {
        std::erase(labels.removed, key);
        labels.set[key] = value;
    }
    while (labels.removed.size() > placement::kNodeLabelsMax) {
        labels.removed.erase(labels.removed.begin());
    }
    if (const auto good = placement::check_labels(labels); !good) return fail(good.error());
    return labels;
}

// Returns the node that the replica is on, if the move is possible now.
OperationResult<NodeId> source_of_move(const ClusterView& cluster,
                                       const placement::ReplicaMove& move) {
    const auto& view = cluster.view();
    const job::Spec* spec = view.spec(move.slot.job);
    if (spec == nullptr) {
        return reject(
            Error{Errc::NotFound, "there is no job '" + move.slot.job + "'", Cause::NoSuchJob});
    }
    if (const auto why = placement::rebalance_obstacle(view, *spec); !why.empty()) {
        return reject(Errc::Conflict, "job " + spec->name + " " + why + ", so it is not moved");
    }
    const auto& claims = view.claims_at(move.slot);
    const auto found = std::find_if(claims.begin(), claims.end(), [&](const auto& item) {
        return item.first.second == move.epoch && placement::stands(item.second) &&
               view.is_present(item.first.first);
    });
    if (found == claims.end()) {
        return reject(Errc::Conflict,
                      placement::to_string(move.slot) + " was replaced, or is not healthy",
                      "shoal rebalance makes a new plan");
    }
    const NodeId from = found->first.first;
    std::string why = from == move.to ? "already runs it" : "is not available";
    if (from != move.to && view.is_present(move.to) && view.facts.contains(move.to)) {
        why = placement::Occupancy{view}.obstacle(move.to, *spec);
    }
    if (why.empty()) return from;
    return reject(Errc::Conflict, "node " + display_name(cluster, move.to) + " " + why);
}

}  // namespace

void cordon_node(const CallOf<api::kCordonNode>& call) {
    set_node_mode(call, NodeMode::Cordoned);
}

void drain_node(const CallOf<api::kDrainNode>& call) {
    set_node_mode(call, NodeMode::Drained);
}

void uncordon_node(const CallOf<api::kUncordonNode>& call) {
    set_node_mode(call, NodeMode::Open);
}

void label_node(const CallOf<api::kLabelNode>& call) {
    const auto& cluster = call.member().cluster();
    const auto node = find_member(cluster, call.name);
    if (!node) return call.respond(error(node.error()));
    const auto body = call.read_body();
    if (!body) return call.respond(error(body.error()));
    const auto known = cluster.view().facts.find(*node);
    const auto* facts = known == cluster.view().facts.end() ? nullptr : &known->second;
    auto labels = changed_labels(agent::read_settings(cluster.store(), *node).labels, facts, *body);
    if (!labels) return call.respond(error(labels.error()));
    write_node_settings(call, *node, agent::labels_key(*node), {.labels = std::move(*labels)});
}

void show_drain(const CallOf<api::kShowDrain>& call) {
    const auto& cluster = call.member().cluster();
    const auto node = find_node(cluster, call.name);
    if (!node) return call.respond(error(node.error()));
    call.reply(view_drain(cluster, *node));
}

void drain_for_shutdown(const CallOf<api::kDrainForShutdown>& call) {
    const auto body = call.read_body();
    if (!body) return call.respond(error(body.error()));
    const auto drain_ms = body->drain_ms.value_or(call.node.options().drain_on_shutdown_ms);
    api::ShutdownDrain out{.drain_ms = static_cast<std::uint32_t>(drain_ms)};
    if (Member* member = call.node.member()) {
        member->prepare_shutdown(out.drain_ms);
        out.id = to_hex(member->cluster().self());
    }
    call.reply(std::move(out), 202);
}

void show_ready(const CallOf<api::kShowReady>& call) {
    call.respond(answer_ready(call.node));
}

void show_rebalance_plan(const CallOf<api::kShowRebalancePlan>& call) {
    const auto& cluster = call.member().cluster();
    std::set<std::string> jobs;
    if (const auto named = call.read_query().value().jobs) {
        for (const auto name : split(*named, ',')) {
            jobs.emplace(name);
        }
    }
    api::RebalancePlan out;
    for (const auto& name : jobs) {
        const job::Spec* spec = cluster.view().spec(name);
        if (spec == nullptr) {
            return call.respond(
                not_found(fmt::format("there is no job '{}'", name), "shoal ls", Cause::NoSuchJob));
        }
        const auto why = placement::rebalance_obstacle(cluster.view(), *spec);
        if (!why.empty()) out.skipped.push_back(fmt::format("{} stays: it {}", name, why));
    }
    const auto plan = placement::plan_rebalance(cluster.view(), jobs);
    out.truncated = plan.truncated;
    for (const auto& move : plan.moves) {
        out.moves.push_back({.job = move.slot.job,
                             .index = move.slot.index,
                             .epoch = move.epoch,
                             .from = display_name(cluster, move.from),
                             .to = display_name(cluster, move.to)});
    }
    call.reply(std::move(out));
}

void move_replica(const CallOf<api::kMoveReplica>& call) {
    const auto body = call.read_body();
    if (!body) return call.respond(error(body.error()));
    if (body->job.empty() || body->to.empty() || !body->epoch) {
        return call.respond(
            error(Errc::Malformed,
                  R"(expected {"job": NAME, "index": NUMBER, "epoch": NUMBER, "to": NODE})"));
    }
    const auto to = find_member(call.member().cluster(), body->to);
    if (!to) return call.respond(error(to.error()));
    placement::ReplicaMove move{.slot = {body->job, body->index},
                                .epoch = *body->epoch,
                                .to = *to,
                                .requested = call.clock().wall()};
    const auto from = source_of_move(call.member().cluster(), move);
    if (!from) return call.respond(error(from.error()));
    write_node_settings(call, *from, agent::move_key(*from), {.move = std::move(move)});
}

}  // namespace shoal::host
