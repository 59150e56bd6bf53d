#include "cli/nodes/drain_volumes.h"

#include "cli/data/folder_edits.h"
#include "cli/data/volume_move.h"
#include "cli/data/volume_wait.h"

#include <map>
#include <ostream>

namespace shoal::cli {
namespace {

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

Outcome<void> await_moved_volumes(Context& context, const std::string& wanted,
                                  const std::string& node_id, const std::vector<Volume>& before) {
    const auto held = volumes_held_by(node_id, before);
    if (held.empty()) return {};
    const auto volumes = main_volume_rows(context, wanted);
    if (!volumes) return failed(volumes.error());
    for (const auto& volume : *volumes) {
        const auto& holder = volume.node_id;
        if (!held.contains(volume.name) || holder.empty() || holder == node_id) continue;
        const auto running = await_installed(context, wanted, volume.name, holder, {});
        if (!running) return failed(running.error());
        report_group_move(context, *running);
        if (held.at(volume.name).path.empty()) continue;
        const auto line = await_original(context, held.at(volume.name));
        if (context.talkative()) context.world.out << line << std::flush;
    }
    return {};
}

}  // namespace shoal::cli
