#include "cli/nodes/drain_volumes.h"

#include "cli/data/folder_edits.h"
#include "cli/data/volume_move.h"
#include "cli/data/volume_text.h"
#include "cli/data/volume_wait.h"
#include "cli/nodes/drain.h"
#include "cli/text/text.h"
#include "node/api/endpoints/volume_copies.h"
#include "node/base/cause.h"
#include "node/job/spec.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>

namespace shoal::cli {
namespace {

std::string project_of_volume(const Volume& volume) {
    return volume.slots.empty() ? "" : std::string{job::project_of(volume.slots.front())};
}

// The replicas db.0 and db.1 have the same role, and so do the services db1 and db2.
std::string role_of_volume(const Volume& volume) {
    std::string role = volume.slots.empty() ? volume.name : volume.slots.front();
    std::erase_if(role, [](char c) { return c >= '0' && c <= '9'; });
    return role;
}

bool has_to_leave(const Volume& volume, const api::Node& node) {
    const bool is_of_global_job = volume.index >= job::kReplicasMax;
    return volume.node_id == node.id && volume.used && !is_of_global_job;
}

// The move may have begun already: with another of its project, or because it has a standby. The
// holder returns such a move, unless it has ended.
Outcome<api::VolumeMove> begin_or_join_move(Context& context, const std::string& wanted,
                                            const api::Node& node, const Volume& volume) {
    if (volume.node_id != node.id) return volume.move;
    const auto begun =
        ask_volume_holder(context, wanted, volume, api::kMoveVolume, {.with_project = true});
    if (begun) return api::read_response<api::VolumeMove>(begun->json);
    for (const auto& now :
         main_volume_rows(context, wanted, node.id).value_or(std::vector<Volume>{})) {
        if (now.name == volume.name && (now.move.active || now.node_id != node.id)) return now.move;
    }
    return failed(begun.error());
}

// Yields each group of the node once, also if it has left with another one meanwhile.
class DrainMoves {
public:
    DrainMoves(const api::Node& node, const std::set<std::string>& projects)
        : node_(node), projects_(projects) {}

    std::optional<Volume> next(std::vector<Volume> volumes) {
        for (const auto& volume : volumes) {
            const bool is_wanted =
                projects_.empty() || projects_.contains(project_of_volume(volume));
            if (is_wanted && has_to_leave(volume, node_)) found_.insert(volume.name);
        }
        std::erase_if(volumes, [&](const Volume& one) {
            const bool has_moved = one.holder && one.move.to_id == one.node_id;
            return !found_.contains(one.name) || tried_.contains(one.name) ||
                   (one.node_id != node_.id && !has_moved);
        });
        if (volumes.empty()) return std::nullopt;
        // Moves that have ended or begun come first, then those that the node is about to begin.
        return *std::ranges::max_element(volumes, {}, [&](const Volume& one) {
            return std::tuple{one.node_id != node_.id, one.move.active, has_usable_standby(one)};
        });
    }

    Outcome<void> move(Context& context, const std::string& wanted, const Volume& volume) {
        tried_.insert(volume.name);
        // Without a health check, the previous replica of that role is healthy before it serves.
        const bool follows = !roles_.insert(role_of_volume(volume)).second &&
                             volume.node_id == node_.id && !volume.move.active;
        if (follows && !context.world.pause(std::chrono::milliseconds{job::kDefaultTrialMs})) {
            return failed({Exit::Interrupted, wanted, "some volumes have not moved yet"});
        }
        const auto begun = begin_or_join_move(context, wanted, node_, volume);
        if (!begun) return failed(begun.error());
        const auto moved = await_volume_move(context, wanted, volume.name, *begun,
                                             [&](const Volume& /*row*/) { name_victims(context); });
        if (!moved) return failed(moved.error());
        tried_.insert(moved->group.volumes.begin(), moved->group.volumes.end());
        if (context.talkative()) context.world.out << move_report(*moved) << std::flush;
        return {};
    }

private:
    // Prints a line for each replica that begins to wait for the room of others.
    void name_victims(Context& context) {
        if (!context.talkative()) return;
        const auto status = context.client.call(api::kShowDrain, {"follow the drain", node_.id});
        if (!status) return;
        for (const auto& replica : status->replicas) {
            if (replica.state != "moving" || replica.awaits.empty()) continue;
            const auto label = replica_label(replica);
            if (!named_.insert(label).second) continue;
            context.world.out << printable(label + ": " + drain_detail(replica)) << std::endl;
        }
    }

    const api::Node& node_;
    const std::set<std::string>& projects_;
    std::set<std::string> found_;
    std::set<std::string> tried_;
    std::set<std::string> roles_;
    std::set<std::string> named_;
};

std::map<std::string, Volume> volumes_held_by(const std::string& node_id,
                                              const std::vector<Volume>& volumes) {
    std::map<std::string, Volume> held;
    for (const auto& volume : volumes) {
        if (volume.node_id == node_id) held[volume.name] = volume;
    }
    return held;
}

// The first volume of a group stands for all.
void report_group_move(Context& context, const Volume& volume) {
    const auto& group = volume.group.volumes;
    if (volume.move.to_id != volume.node_id || (!group.empty() && group.front() != volume.name))
        return;
    if (context.talkative()) context.world.out << move_report(volume) << std::flush;
}

}  // namespace

std::set<std::string> partly_protected_projects(const api::Node& node,
                                                const std::vector<Volume>& volumes) {
    std::set<std::string> with_standby;
    std::set<std::string> without;
    for (const auto& volume : volumes) {
        if (!has_to_leave(volume, node)) continue;
        (volume.group.copies == 0 ? without : with_standby).insert(project_of_volume(volume));
    }
    std::erase_if(with_standby,
                  [&](const std::string& one) { return one.empty() || !without.contains(one); });
    return with_standby;
}

Outcome<void> move_volumes_away(Context& context, const std::string& wanted, const api::Node& node,
                                const std::set<std::string>& projects) {
    DrainMoves moves{node, projects};
    std::vector<std::string> errors;
    auto exit = Exit::Failed;
    Cause cause{};
    for (;;) {
        auto volumes = main_volume_rows(context, wanted);
        if (!volumes) return failed(volumes.error());
        const auto volume = moves.next(std::move(*volumes));
        if (!volume) break;
        const auto& name = volume->name;
        const auto moved = moves.move(context, wanted, *volume);
        if (moved) continue;
        exit = moved.error().exit;
        if (exit == Exit::TimedOut || exit == Exit::Interrupted) {
            return failed({exit, wanted,
                           fmt::format("the move of {} continues in the background", name),
                           "run the command again to move the other volumes"});
        }
        if (cause != Cause::RunInProgress) cause = moved.error().cause;
        errors.push_back(fmt::format("{}: {}", name, moved.error().happened));
    }
    if (errors.empty()) return {};
    return failed(
        {exit, wanted, join(errors, "\n"), "the node stays drained; see shoal volume ls", cause});
}

Outcome<void> await_moved_volumes(Context& context, const std::string& wanted,
                                  const std::string& node_id, const std::vector<Volume>& before,
                                  bool reports_moves) {
    const auto held = volumes_held_by(node_id, before);
    if (held.empty()) return {};
    const auto volumes = main_volume_rows(context, wanted);
    if (!volumes) return failed(volumes.error());
    for (const auto& volume : *volumes) {
        const auto& holder = volume.node_id;
        if (!held.contains(volume.name) || holder.empty() || holder == node_id) continue;
        const auto running = await_installed(context, wanted, volume.name, holder, {});
        if (!running) return failed(running.error());
        if (reports_moves) report_group_move(context, *running);
        if (held.at(volume.name).path.empty()) continue;
        const auto line = await_original(context, held.at(volume.name));
        if (context.talkative()) context.world.out << line << std::flush;
    }
    return {};
}

}  // namespace shoal::cli
