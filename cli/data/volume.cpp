// `shoal volume ls|inspect|rm`: what containers keep, and where it is.
#include "cli/data/volume.h"

#include "cli/data/folder_edits.h"
#include "cli/data/volume_copies.h"
#include "cli/data/volume_import.h"
#include "cli/data/volume_move.h"
#include "cli/data/volume_recovery.h"
#include "cli/data/volume_text.h"
#include "cli/frame/commands.h"
#include "cli/text/human.h"
#include "cli/text/text.h"
#include "cli/text/tones.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <set>

namespace shoal::cli {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kVolumePoll{300};

// Only the node that has a volume knows its size.
std::map<std::string, Volume> measured_volumes(Context& context, const std::string& node) {
    std::map<std::string, Volume> out;
    const auto answer =
        context.client.call_at(node, api::kListVolumes, {"measure the volumes of " + node});
    if (!answer) return out;
    for (const auto& one : *answer) {
        if (one.size) out[one.name] = one;
    }
    return out;
}

Outcome<View> volume_list(Context& context, bool only_deleted) {
    auto volumes = only_deleted ? deleted_volumes(context) : fetch_volumes(context.client);
    if (!volumes) return failed(volumes.error());
    add_sizes(context, *volumes);
    Table table{{"VOLUME", "NODE", "SIZE", "SLOTS", "STANDBY", "BACKUP", "NOTE"}};
    table.wrap_last_column(context.width());
    // Programs that read the JSON or the names expect only volumes that exist.
    auto rows = *volumes;
    if (const auto deleted = only_deleted ? std::vector<Volume>{} : deleted_volumes(context))
        rows.insert(rows.end(), deleted->begin(), deleted->end());
    for (const auto& volume : rows) {
        const auto size = volume.size ? human_size(*volume.size) : "";
        const bool whole = volume.size_is_whole != false;
        table.row({{volume.name},
                   {volume.node},
                   {whole ? size : ">" + size},
                   {join(volume.slots, ",")},
                   standby_cell(volume),
                   backup_cell(volume),
                   {volume_note(volume), Tone::Warning}});
    }
    return View{json_of(*volumes), column(*volumes, &Volume::name), context.printed(table), {}};
}

Outcome<std::vector<Volume>> volumes_named(Context& context, const std::string& wanted,
                                           const std::string& name) {
    auto volumes = fetch_volumes(context.client, wanted);
    if (!volumes) return failed(volumes.error());
    std::erase_if(*volumes, [&](const Volume& volume) { return !is_volume_named(volume, name); });
    if (std::ranges::all_of(*volumes, has_only_copies)) {
        for (const auto& deleted : deleted_volumes(context).value_or(std::vector<Volume>{})) {
            if (is_volume_named(deleted, name)) volumes->push_back(deleted);
        }
    }
    if (volumes->empty()) {
        return failed(
            {Exit::Failed, wanted, "there is no volume '" + name + "'", "shoal volume ls"});
    }
    return volumes;
}

Outcome<View> inspect_volume(Context& context, const std::string& name) {
    auto volumes = volumes_named(context, "inspect volume '" + name + "'", name);
    if (!volumes) return failed(volumes.error());
    add_sizes(context, *volumes);
    return View{json_of(*volumes), {}, dump(json_of(*volumes), 2) + "\n", {}};
}

std::string copy_line(const Volume& volume) {
    auto out =
        fmt::format("{} on {}: {}", volume.name, volume.node, volume.holder ? "current" : "stale");
    if (volume.size) out += ", " + human_size(*volume.size);
    return volume.since.empty() ? out : out + ", since " + volume.since;
}

// One volume, two nodes: the first was given up with its copy, and came back. Which of them holds
// what is missed only its owner knows.
Outcome<void> check_single(Context& context, const std::string& wanted,
                           std::vector<Volume> volumes) {
    std::map<std::string, std::vector<std::string>> nodes;
    for (const auto& volume : volumes) {
        nodes[volume.name].push_back(volume.node);
    }
    std::erase_if(volumes, [&](const Volume& one) { return nodes[one.name].size() < 2; });
    if (volumes.empty()) return {};
    add_sizes(context, volumes);
    std::vector<std::string> lines;
    for (const auto& volume : volumes) {
        lines.push_back(copy_line(volume));
    }
    const auto& name = volumes.front().name;
    return failed({Exit::Usage, wanted,
                   "there is more than one copy, and a stale copy may hold data that the current "
                   "one lacks\n" +
                       join(lines, "\n"),
                   fmt::format("choose a copy: shoal volume rm {} --node {}", name,
                               join(nodes[name], ", or --node "))});
}

// The volumes of this name on the node that `--node` names. Without it, there must be one copy
// only.
Outcome<std::vector<Volume>> volumes_to_remove(Context& context, const std::string& wanted,
                                               const std::string& name) {
    auto volumes = volumes_named(context, wanted, name);
    if (!volumes) return volumes;
    std::erase_if(*volumes, has_only_copies);
    if (volumes->empty()) {
        return failed({Exit::Failed, wanted, "only copies of it are left",
                       "shoal volume rm " + name + " --node NODE --kept"});
    }
    const auto is_moving = [](const Volume& one) {
        return one.state == "moving" && is_on_present_node(one);
    };
    if (std::ranges::any_of(*volumes, is_moving)) {
        return failed({Exit::Conflict, wanted, "it is being moved",
                       "wait for the move, or run: shoal volume mv " + name + " --cancel"});
    }
    const auto& node = context.flags.node;
    if (node.empty()) {
        if (auto single = check_single(context, wanted, *volumes); !single) {
            return failed(single.error());
        }
        return volumes;
    }
    std::vector<std::string> others;
    for (const auto& volume : *volumes) {
        others.push_back(volume.node);
    }
    std::erase_if(*volumes, [&](const Volume& one) { return one.node != node; });
    if (!volumes->empty()) return volumes;
    return failed({Exit::Failed, wanted, "it is not on " + node + ", but on " + join(others, ", "),
                   "shoal volume ls; --kept removes a copy"});
}

void warn_of_remaining_copies(Context& context, const Volume& volume) {
    for (const auto& copy : all_copies_of(volume)) {
        const bool stays = copy.state == "kept" || has_only_copies(volume);
        if (!stays || !copy.usable) continue;
        warn(context,
             fmt::format(
                 "a copy of volume {0} stays on {1}, so no empty volume of that name "
                 "is created; to remove it: shoal volume rm {0} --node {1} --kept --copy {2}",
                 volume.name, copy.node, copy.id));
    }
}

Outcome<Exit> remove_named(Context& context, const std::vector<std::string>& names, bool purge) {
    const auto wanted = "remove volume " + join(names, ", ");
    View view;
    std::vector<Volume> volumes;
    for (const auto& name : names) {
        auto found = volumes_to_remove(context, wanted, name);
        if (!found) return failed(found.error());
        if (!purge && found->front().json.contains("deleted")) {
            return failed({Exit::Conflict, wanted, name + " is in the trash already",
                           "to delete its data now: shoal volume rm --purge " + name});
        }
        volumes.insert(volumes.end(), found->begin(), found->end());
    }
    const auto sure = confirm(context, wanted, describe_removal(volumes, purge));
    if (!sure) return failed(sure.error());
    std::set<std::pair<std::string, std::string>> removed;  // The trash can list a volume twice.
    for (const auto& volume : volumes) {
        if (!removed.emplace(volume.name, volume.node).second) continue;
        const auto done = remove_volume(context, volume, {purge});
        if (!done) return failed(done.error());
        warn_of_remaining_copies(context, volume);
        view.names.push_back(volume.name);
        view.text += fmt::format("{} on {} removed{}\n", printable(volume.name),
                                 printable(volume.node), *done);
    }
    view.document = Json(view.names);
    print(view, context.flags.shape, context.world.out);
    return Exit::Ok;
}

struct VolumeRemoval {
    std::vector<std::string> names{};
    bool kept = false;
    bool all = false;
    bool purge = false;
    std::string copy{};
};

Outcome<Exit> run_volume_removal(Context& context, const VolumeRemoval& removal) {
    if (!removal.kept && !removal.all && removal.copy.empty())
        return remove_named(context, removal.names, removal.purge);
    if (!removal.kept || removal.names.size() != 1) {
        return failed({Exit::Usage, "remove a copy", "this needs --kept and exactly one volume",
                       "shoal volume rm VOLUME --node NODE --kept [--copy ID]"});
    }
    return show(context, [&](Context& c) {
        if (removal.all) return remove_kept_copies(c, removal.names.front());
        return remove_volume_copy(c, removal.names.front(), removal.copy);
    });
}

void warn_of_stale_copy(Context& context, const Volume& volume, const std::string& reason) {
    warn(context, printable(fmt::format(
                      "the stale copy of volume {0} on {1} was not removed: {2}. A later 'up' may "
                      "use its data; to remove it: shoal volume rm {0} --node {1}",
                      volume.name, volume.node, reason)));
}

// A node publishes its trash after it has answered, and the next command relies on that list.
void await_trash_listing(Context& context, const Volume& volume, bool is_listed) {
    const auto end = context.world.now() + std::chrono::seconds{5};
    const auto is_it = [&](const Volume& row) {
        return row.name == volume.name && row.node == volume.node;
    };
    while (context.world.now() < end) {
        const auto rows = deleted_volumes(context);
        if (!rows || std::ranges::any_of(*rows, is_it) == is_listed) return;
        if (!context.world.pause(kVolumePoll)) return;
    }
}

std::string way_back(Context& context, const Volume& volume, std::uint64_t restorable_s) {
    constexpr std::uint64_t kHourS = 3600;
    if (restorable_s == 0) return {};
    if (restorable_s <= kHourS) {
        warn(context,
             fmt::format("less than 20% of the disk of {} is free, so the data of {} stays "
                         "in the trash for only an hour",
                         volume.node, volume.name));
    }
    return printable(fmt::format("; to get it back within {}: shoal volume restore {}",
                                 restorable_s <= kHourS ? "an hour" : "7 days", volume.name));
}

}  // namespace

void add_sizes(Context& context, std::vector<Volume>& volumes) {
    std::map<std::string, std::map<std::string, Volume>> of_node;
    for (auto& volume : volumes) {
        if (volume.size || !is_on_present_node(volume)) continue;
        if (!of_node.contains(volume.node))
            of_node[volume.node] = measured_volumes(context, volume.node);
        const auto found = of_node[volume.node].find(volume.name);
        if (found == of_node[volume.node].end()) continue;
        volume.size = found->second.size;
        volume.size_is_whole = found->second.size_is_whole;
        for (const char* field : {"size", "size_is_whole"}) {
            volume.json[field] = found->second.json[field];
        }
    }
}

Outcome<std::string> remove_volume(Context& context, const Volume& volume,
                                   const RemovalOptions& options) {
    const auto end = context.world.now() + options.patience;
    for (;;) {
        const auto answer = context.client.call_at(volume.node, api::kDeleteVolume,
                                                   {.wanted = "remove volume '" + volume.name + "'",
                                                    .name = volume.name,
                                                    .query = {options.purge}});
        if (answer && (answer->restorable_s != 0 || volume.json.contains("deleted")))
            await_trash_listing(context, volume, answer->restorable_s != 0);
        if (answer) return way_back(context, volume, answer->restorable_s);
        const bool in_use = answer.error().exit == Exit::Conflict;
        if (!in_use || context.world.now() >= end) return failed(answer.error());
        if (!context.world.pause(kVolumePoll)) return failed(answer.error());
    }
}

std::string describe_removal(const std::vector<Volume>& volumes, bool purge) {
    std::vector<std::string> lost;
    std::vector<std::string> trashed;
    std::vector<std::string> kept;
    for (const auto& volume : volumes) {
        if (volume.path.empty()) {
            (volume.recoverable && !purge ? trashed : lost)
                .push_back(volume.name + " on " + volume.node);
        } else {
            kept.push_back(volume.path + " on " + volume.node);
        }
        for (const auto& standby : column(volume.standbys, &api::VolumeCopy::node)) {
            lost.push_back(fmt::format("the standby of {} on {}", volume.name, standby));
        }
    }
    std::vector<std::string> out;
    if (!trashed.empty())
        out.push_back("the data in " + join(trashed, ", ") + " goes to the trash for up to 7 days");
    if (!lost.empty()) out.push_back("all data in " + join(lost, ", ") + " is lost");
    if (!kept.empty()) {
        out.push_back(join(kept, ", ") +
                      " stays on disk, and replicas are no longer pinned to its node");
    }
    return join(out, "; ");
}

std::vector<std::string> volumes_of_jobs(const std::vector<Job>& jobs) {
    std::set<std::string> out;
    for (const auto& job : jobs) {
        for (const auto& mount : job.mounts) {
            if (mount.type == "volume" && !mount.external) {
                out.insert(mount.source);
            }
        }
    }
    return {out.begin(), out.end()};
}

Outcome<std::vector<std::string>> removable_stale_copies(Context& context,
                                                         const std::vector<std::string>& names) {
    const auto all = fetch_volumes(context.client, "find the volumes of the project");
    if (!all) return failed(all.error());
    std::vector<std::string> out;
    for (const auto& volume : *all) {
        if (volume.holder || !is_on_present_node(volume)) continue;
        if (std::ranges::find(names, volume.volume) == names.end()) continue;
        out.push_back(fmt::format("{} on {}", volume.name, volume.node));
    }
    return out;
}

Outcome<std::string> remove_volumes(Context& context, const std::vector<std::string>& names,
                                    const RemovalOptions& options) {
    const auto all = fetch_volumes(context.client, "remove the volumes of the project");
    if (!all) return failed(all.error());
    std::string text;
    for (const auto& volume : *all) {
        if (std::ranges::find(names, volume.volume) == names.end()) continue;
        warn_of_remaining_copies(context, volume);
        if (has_only_copies(volume)) continue;
        const bool stale = !volume.holder;
        if (stale && !is_on_present_node(volume)) {
            warn_of_stale_copy(context, volume, "its node cannot be reached");
            continue;
        }
        const auto settled = stale ? Outcome<Volume>{volume} : end_move(context, volume);
        if (!settled) return failed(settled.error());
        const auto done = remove_volume(context, *settled, options);
        if (!done && stale) {
            warn_of_stale_copy(context, volume, done.error().happened);
            continue;
        }
        if (!done) return failed(done.error());
        text += fmt::format("volume '{}' on {} removed{}\n", printable(volume.name),
                            printable(settled->node), *done);
    }
    return text;
}

void add_volume_commands(Program& program) {
    auto& group = program.group("volume", "manage volumes");
    auto deleted = std::make_shared<bool>(false);
    auto list = program.command(
        group, "ls", "list volumes, their nodes and the replicas that use them",
        [deleted](Context& context) {
            return show(context, [&](Context& c) { return volume_list(c, *deleted); });
        },
        {.watch = true});
    list.add_flag("--deleted", *deleted, "list only the deleted volumes that can be restored");

    auto name = std::make_shared<std::string>();
    auto inspection = program.command(
        group, "inspect", "show detailed information about a volume", [name](Context& context) {
            return show(context, [&](Context& c) { return inspect_volume(c, *name); });
        });
    inspection.add_option("VOLUME", *name, "volume name, such as shop_data or shop_data.0")
        .required();

    auto arguments = std::make_shared<VolumeRemoval>();
    auto removal = program.command(
        group, "rm", "move volumes to the trash for 7 days; fails if a volume is in use",
        [arguments](Context& context) { return run_volume_removal(context, *arguments); });
    removal
        .add_option(
            "VOLUME", arguments->names,
            "volume name: shop_data for the volumes of all replicas, or shop_data.0 for one")
        .required();
    removal.add_flag("--purge", arguments->purge,
                     "delete the data at once, also from the trash; only for administrators");
    removal.add_flag("--kept", arguments->kept,
                     "remove the kept copy on --node instead of the volume");
    const auto all = removal.add_flag("--all", arguments->all, "with --kept: all its kept copies");
    removal
        .add_option("--copy", arguments->copy,
                    "with --kept: which copy, which may also be a standby's")
        .type_name("ID")
        .not_with(all);
    add_volume_move_commands(program, group);
    add_volume_use_command(program, group);
    add_volume_recovery_commands(program, group);
    add_volume_edits_command(program, group);
    add_volume_import_command(program, group);
}

}  // namespace shoal::cli
