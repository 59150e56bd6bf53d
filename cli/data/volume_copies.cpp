#include "cli/data/volume_copies.h"

#include "cli/data/volume.h"
#include "cli/data/volume_text.h"
#include "cli/data/volume_wait.h"
#include "cli/text/human.h"
#include "cli/text/text.h"
#include "node/api/endpoints/volume_copies.h"
#include "node/base/cause.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <memory>
#include <set>

namespace shoal::cli {
namespace {

// Verifying a copy may have to finish a large round first.
constexpr std::chrono::milliseconds kUseAnswerTimeout{600'000};

std::string describe_volume_copy(const api::VolumeCopy& copy) {
    auto content = copy.host_directories;
    if (content.empty() || copy.size != 0) content.push_back(human_size(copy.size));
    auto out = fmt::format("copy {} on {} ({}, {}", copy.id, copy.node, copy.state,
                           join(content, " and "));
    // Its last write may be much older, if its node was off.
    if (copy.origin == "volume")
        return out + ", once current, set aside " + copy_age(copy.age_s) + " ago)";
    if (copy.origin == "standby") out += ", a former standby";
    if (copy.age_s) out += ", " + copy_age(copy.age_s) + " old";
    return out + ")";
}

Outcome<Volume> volume_for_copy(Context& context, const std::string& wanted,
                                const std::string& name) {
    if (!context.flags.node.empty()) return find_one_volume(context, wanted, name);
    return failed(
        {Exit::Usage, wanted, "--node must name the node that has the copy", "shoal volume ls"});
}

// The node's copy with that ID, or without an ID its only one that `fits`.
Outcome<api::VolumeCopy> choose_volume_copy(
    const Context& context, const std::string& wanted, const Volume& volume, const std::string& id,
    const std::function<bool(const api::VolumeCopy&)>& fits) {
    const auto& node = context.flags.node;
    std::vector<api::VolumeCopy> found;
    std::string known;
    for (const auto& copy : all_copies_of(volume)) {
        known.append("\n").append(describe_volume_copy(copy));
        const bool is_meant = id.empty() ? fits(copy) : copy.id == id;
        if (is_meant && is_on_node(copy, node)) found.push_back(copy);
    }
    if (found.size() == 1) return found.front();
    if (!found.empty()) known.clear();
    for (const auto& copy : found) {
        known.append("\n").append(describe_volume_copy(copy));
    }
    if (known.empty())
        return failed({Exit::Failed, wanted, "the volume has no copies", "shoal volume ls"});
    return failed({found.empty() ? Exit::Failed : Exit::Usage, wanted,
                   fmt::format("{} has {}; these exist:{}", node,
                               found.empty() ? "no such copy" : "several copies", known),
                   "choose one with --node NODE --copy ID"});
}

// `copy` is null if a transferred group is reopened.
std::string loss_by_use(const Volume& volume, const api::VolumeCopy& copy) {
    if (copy.node.empty()) {
        return fmt::format(
            "the volume was transferred to {0}, which is {1}; anything written there is "
            "missing afterwards, and stays on {0} as a kept copy",
            volume.move.to, volume.move.to_standing);
    }
    if (copy.id.empty()) {
        return fmt::format(
            "the replicas restart with the stale copy on {}, and the data on {} stays there as a "
            "kept copy",
            copy.node, volume.node);
    }
    auto out = fmt::format("the replicas restart with {} of {}, which lacks all later writes",
                           describe_volume_copy(copy), join(copy.volumes, ", "));
    if (!volume.group.excluded.empty() && copy.state != "kept") {
        out += " and the content of " + join(volume.group.excluded, ", ");
    }
    if (has_only_copies(volume)) return out;
    return out + fmt::format("; {} is {}, and its data stays there as a kept copy", volume.node,
                             volume.standing);
}

struct VolumeUseArguments {
    std::string volume{};
    std::string copy{};
    bool force = false;
    bool stale = false;
};

// A stale copy is a row of the volume, and has no ID.
Outcome<api::VolumeCopy> copy_to_use(Context& context, const std::string& wanted,
                                     const Volume& volume, const VolumeUseArguments& arguments) {
    if (!arguments.stale) {
        return choose_volume_copy(context, wanted, volume, arguments.copy,
                                  [](const api::VolumeCopy& one) { return one.usable; });
    }
    if (!arguments.copy.empty())
        return failed({Exit::Usage, wanted, "--stale and --copy exclude each other", {}});
    const auto rows = fetch_volumes(context.client, wanted);
    if (!rows) return failed(rows.error());
    const auto stale = std::ranges::find_if(*rows, [&](const Volume& row) {
        return row.name == volume.name && !is_main_row(row) && is_on_node(row, context.flags.node);
    });
    if (stale != rows->end())
        return api::VolumeCopy{{stale->node, stale->node_id, stale->standing}};
    return failed(
        {Exit::Failed, wanted, context.flags.node + " has no stale copy", "shoal volume ls"});
}

Outcome<View> run_volume_use(Context& context, const VolumeUseArguments& arguments) {
    const auto wanted = "use a copy of volume " + arguments.volume;
    const auto volume = volume_for_copy(context, wanted, arguments.volume);
    if (!volume) return failed(volume.error());
    const bool reopens = arguments.copy.empty() && !arguments.stale &&
                         is_on_node(*volume, context.flags.node) &&
                         volume->group.phase == "transferred";
    api::VolumeCopy copy;
    if (!reopens) {
        const auto chosen = copy_to_use(context, wanted, *volume, arguments);
        if (!chosen) return failed(chosen.error());
        copy = *chosen;
        // The node would refuse this too, but only after the user has confirmed it.
        if (!arguments.force && is_on_present_node(*volume) &&
            !is_on_node(*volume, context.flags.node)) {
            return failed(
                {Exit::Conflict, wanted, "its node " + volume->node + " is alive",
                 fmt::format(
                     "'shoal volume mv {} {}' loses no writes, and --force uses the copy anyway",
                     volume->name, context.flags.node)});
        }
    }
    const auto sure = confirm(context, wanted, printable(loss_by_use(*volume, copy)));
    if (!sure) return failed(sure.error());
    const auto node = reopens ? volume->node_id : copy.node_id;
    const auto done =
        context.client.call_at(node, api::kUseVolumeCopy,
                               {.wanted = wanted,
                                .name = volume->name,
                                .body = {copy.id, arguments.force},
                                .timeout = context.flags.timeout.value_or(kUseAnswerTimeout)});
    if (!done) return failed(done.error());
    const auto now = await_installed(context, wanted, volume->name, node, copy.id);
    if (!now) return failed(now.error());
    auto text = volume->name + " is now current on " + now->node;
    if (!now->path.empty()) text += ", in the host directory " + now->path;
    return View{now->json, {volume->name}, printable(text) + "\n", {}};
}

std::string summarize_copies(const std::vector<api::VolumeCopy>& copies) {
    std::set<std::string> nodes;
    std::set<std::string> volumes;
    std::uint64_t size = 0;
    for (const auto& copy : copies) {
        nodes.insert(copy.node);
        volumes.insert(copy.volumes.begin(), copy.volumes.end());
        size += copy.size;
    }
    return fmt::format("{} kept copies of {} on {} ({})", copies.size(),
                       join({volumes.begin(), volumes.end()}, ", "),
                       join({nodes.begin(), nodes.end()}, ", "), human_size(size));
}

Outcome<View> remove_copies(Context& context, const std::string& wanted, const Volume& volume,
                            const std::vector<api::VolumeCopy>& copies) {
    std::vector<std::string> what;
    const char* loss = " is lost";
    for (const auto& copy : copies) {
        what.push_back(printable(describe_volume_copy(copy) + " of " + join(copy.volumes, ", ")));
        if (!copy.host_directories.empty())
            loss = " is lost, except that host directories stay untouched";
    }
    const auto subject = what.size() == 1 ? what.front() : printable(summarize_copies(copies));
    const auto sure = confirm(context, wanted, "all data in " + subject + loss);
    if (!sure) return failed(sure.error());
    for (const auto& copy : copies) {
        const auto begun =
            context.client.call_at(copy.node_id, api::kDeleteVolumeCopy, {wanted, copy.id});
        if (!begun && begun.error().cause == Cause::TokenRefused) {
            return failed({Exit::Failed, wanted, begun.error().happened, "ask an administrator"});
        }
        if (!begun) return failed(begun.error());
        const auto gone = await_copy_gone(context, wanted, volume.name, copy.id);
        if (!gone) return failed(gone.error());
    }
    const auto ids = column(copies, &api::VolumeCopy::id);
    return View{Json(ids), ids, join(what, " removed\n") + " removed\n", {}};
}

}  // namespace

Outcome<View> remove_volume_copy(Context& context, const std::string& name,
                                 const std::string& copy_id) {
    const auto wanted = "remove a kept copy of volume " + name;
    const auto volume = volume_for_copy(context, wanted, name);
    if (!volume) return failed(volume.error());
    const auto copy =
        choose_volume_copy(context, wanted, *volume, copy_id, [&](const api::VolumeCopy& one) {
            return one.state == "kept" || (has_only_copies(*volume) && one.state != "deleting");
        });
    if (!copy) return failed(copy.error());
    return remove_copies(context, wanted, *volume, {*copy});
}

Outcome<View> remove_kept_copies(Context& context, const std::string& name) {
    const auto wanted = "remove the kept copies of volume " + name;
    const auto volume = find_one_volume(context, wanted, name);
    if (!volume) return failed(volume.error());
    auto copies = volume->kept;
    const auto& node = context.flags.node;
    std::erase_if(copies, [&](const api::VolumeCopy& copy) {
        return copy.state != "kept" || (!node.empty() && !is_on_node(copy, node));
    });
    if (copies.empty()) {
        return failed({Exit::Failed, wanted, node.empty() ? "there are none" : node + " has none",
                       "shoal volume ls"});
    }
    const auto is_absent = [](const api::VolumeCopy& copy) { return !is_on_present_node(copy); };
    if (const auto absent = std::ranges::find_if(copies, is_absent); absent != copies.end()) {
        return failed({Exit::Unreachable, wanted,
                       absent->node + " has a kept copy, and is " + absent->standing,
                       "--node NODE removes only those of one node"});
    }
    return remove_copies(context, wanted, *volume, copies);
}

void add_volume_use_command(Program& program, CLI::App& group) {
    auto arguments = std::make_shared<VolumeUseArguments>();
    auto command = program.command(
        group, "use", "make the standby, kept or stale copy on --node the current volume",
        [arguments](Context& context) {
            return show(context, [&](Context& c) { return run_volume_use(c, *arguments); });
        });
    command.add_option("VOLUME", arguments->volume, "volume name, such as shop_data or shop_data.0")
        .required();
    command.add_option("--copy", arguments->copy, "which copy, if the node has several")
        .type_name("ID");
    command.add_flag("--stale", arguments->stale, "use the stale copy that the node has");
    command.add_flag("--force", arguments->force,
                     "also if the volume's node may still run the replicas");
}

}  // namespace shoal::cli
