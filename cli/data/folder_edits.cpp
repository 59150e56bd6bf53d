#include "cli/data/folder_edits.h"

#include "cli/data/volume_text.h"
#include "cli/data/volume_wait.h"
#include "cli/text/text.h"
#include "node/api/endpoints/originals.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <memory>

namespace shoal::cli {
namespace {

constexpr std::size_t kEditsInFailure = 5;
constexpr std::chrono::milliseconds kOriginalPatience{30'000};
constexpr std::chrono::milliseconds kOriginalPollEvery{100};

struct Original : Received<api::OriginalEdits> {
    std::string node{};
    std::string node_id{};
};

struct Originals {
    std::vector<Original> found{};
    std::optional<Failure> failure{};
};

// Only the node of an original knows of it, so all nodes are asked.
Originals find_originals(Context& context, const std::string& wanted, const std::string& name) {
    const auto nodes = fetch_nodes(context.client, wanted);
    if (!nodes) return {.failure = nodes.error()};
    Originals out;
    for (const auto& node : *nodes) {
        if (!api::is_present(node.standing)) continue;
        auto answer = context.client.call_at(node.id, api::kListOriginalEdits, {wanted, name});
        if (!answer) out.failure = answer.error();
        if (!answer || answer->path.empty()) continue;
        answer->json["node"] = node.name;
        answer->json["node_id"] = node.id;
        out.found.push_back({std::move(*answer), node.name, node.id});
    }
    return out;
}

std::string original_label(const Original& original) {
    return printable(original.path + " on " + original.node);
}

// Each line begins with a line break.
std::string edit_lines(const Original& original, std::size_t limit) {
    const auto& edits = original.edits;
    const auto shown = std::min(limit, edits.size());
    std::string out;
    for (std::size_t i = 0; i < shown; ++i) {
        out += fmt::format("\n  {} {}", edits[i].change, printable(edits[i].path));
    }
    const auto count = original.count;
    return count > shown ? fmt::format("{}\n  and {} more", out, count - shown) : out;
}

struct VolumeEditsArguments {
    std::string volume{};
    bool apply = false;
    bool force = false;
    bool dismiss = false;
    bool forget = false;
};

// Finds a conflict before the first patch changes the volume. Any other failure is left to the
// transfer.
Outcome<void> refuse_conflicting_edits(Context& context, const std::string& wanted,
                                       const Volume& volume, const std::string& source) {
    for (std::uint64_t piece = 0;;) {
        const auto outline = context.client.call_at(
            source, api::kExportOriginalEdits,
            {.wanted = wanted, .name = volume.name, .body = {.piece = piece, .check = true}});
        if (!outline) return {};
        const auto checked = ask_volume_holder(context, wanted, volume, api::kPatchVolume,
                                               {.patch = outline->patch, .check = true});
        if (!checked && checked.error().exit == Exit::Conflict) return failed(checked.error());
        piece = outline->next_piece;
        if (!checked || piece == 0) return {};
    }
}

// Each applied patch is dismissed, so a command that is repeated continues with the remaining
// files.
Outcome<void> transfer_edits(Context& context, const std::string& wanted, const Volume& volume,
                             const std::string& source, bool force) {
    for (std::uint64_t piece = 0;;) {
        const auto exported = context.client.call_at(
            source, api::kExportOriginalEdits,
            {.wanted = wanted, .name = volume.name, .body = {.piece = piece}});
        if (!exported) return failed(exported.error());
        const auto& patch = exported->patch;
        const auto applied = ask_volume_holder(context, wanted, volume, api::kPatchVolume,
                                               {.patch = patch, .force = force});
        if (!applied) return failed(applied.error());
        piece = exported->next_piece;
        if (piece != 0) continue;
        const auto dismissed = context.client.call_at(
            source, api::kDismissOriginalEdits,
            {.wanted = wanted, .name = volume.name, .body = {.patch = patch}});
        if (!dismissed) return failed(dismissed.error());
        if (!exported->more) return {};
    }
}

// Returns what has happened, as the end of a sentence about the original.
Outcome<std::string> resolve_edits(Context& context, const std::string& wanted,
                                   const VolumeEditsArguments& arguments, const Volume& volume,
                                   const Original& original) {
    const auto dismiss = [&](const api::EditDismissal& body, const std::string& text) {
        return context.client
            .call_at(original.node_id, api::kDismissOriginalEdits,
                     {.wanted = wanted, .name = volume.name, .body = body})
            .transform([&](const auto&) { return text; });
    };
    if (arguments.forget) return dismiss({.forget = true}, "is no longer checked for edits");
    if (original.count == 0) return "has no edits, or no longer exists";
    const auto lines = edit_lines(original, original.edits.size());
    if (arguments.dismiss) return dismiss({}, "has edits that are now dismissed:" + lines);
    if (!arguments.apply)
        return fmt::format("has edits that volume {} lacks:{}", volume.name, lines);
    Outcome<void> applied;
    if (!arguments.force)
        applied = refuse_conflicting_edits(context, wanted, volume, original.node_id);
    if (applied)
        applied = transfer_edits(context, wanted, volume, original.node_id, arguments.force);
    if (!applied) return failed(applied.error());
    return fmt::format(
        "has edits that are now in volume {}:{}\nuse 'shoal restart' to make "
        "its services read them",
        volume.name, lines);
}

Outcome<View> run_volume_edits(Context& context, const VolumeEditsArguments& arguments) {
    const auto wanted = fmt::format("{} the edits for volume {}",
                                    arguments.apply ? "apply" : "look up", arguments.volume);
    if (arguments.force && !arguments.apply)
        return failed({Exit::Usage, wanted, "--force requires --apply", {}});
    const auto volume = find_one_volume(context, wanted, arguments.volume);
    if (!volume) return failed(volume.error());
    const auto originals = find_originals(context, wanted, volume->name);
    if (originals.found.empty()) {
        return failed(originals.failure.value_or(
            Failure{Exit::Failed, wanted,
                    "no available node has recorded a host directory that became this volume",
                    "shoal node ls; without such a record, use 'shoal cp'"}));
    }
    std::string text;
    std::vector<std::string> paths;
    Json answers = Json::array();
    for (const auto& original : originals.found) {
        const auto done = resolve_edits(context, wanted, arguments, *volume, original);
        if (!done) return failed(done.error());
        text += fmt::format("{} {}\n", original_label(original), *done);
        const auto edited = column(original.edits, &api::FileEdit::path);
        paths.insert(paths.end(), edited.begin(), edited.end());
        answers.push_back(original.json);
    }
    return View{answers, paths, text, {}};
}

// The project's directory was moved, or the command runs in another checkout.
void warn_if_not_original(Context& context, const HostFolder& folder, const Originals& originals) {
    const auto is_folder = [&](const Original& original) {
        const auto& path = original.path;
        std::error_code ignored;
        return path == folder.path || std::filesystem::equivalent(path, folder.path, ignored);
    };
    if (originals.found.empty() || std::ranges::any_of(originals.found, is_folder)) return;
    warn(context, fmt::format("the files in {} are not used, because the data has moved from {} "
                              "into volume {}.0; change them with 'shoal cp'",
                              folder.path, original_label(originals.found.front()), folder.volume));
}

}  // namespace

Outcome<void> refuse_edited_folders(Context& context, const std::string& wanted,
                                    const std::vector<HostFolder>& folders) {
    for (const auto& folder : folders) {
        if (!folder.moved) continue;
        const auto originals = find_originals(context, wanted, folder.volume + ".0");
        if (originals.found.empty() && originals.failure) {
            warn(context, fmt::format("cannot check {} for edits: {}", folder.path,
                                      originals.failure->happened));
        }
        warn_if_not_original(context, folder, originals);
        for (const auto& original : originals.found) {
            if (original.count == 0) continue;
            return failed(
                {Exit::Conflict, wanted,
                 fmt::format("{} was edited after its data moved into volume {}.0:{}",
                             original_label(original), folder.volume,
                             edit_lines(original, kEditsInFailure)),
                 fmt::format("run 'shoal volume edits {} --apply' on {} to copy the edits into the "
                             "volume, or use --dismiss instead to continue without them",
                             folder.volume, original.node)});
        }
    }
    return {};
}

std::vector<std::string> original_paths(Context& context, const std::string& volume) {
    std::vector<std::string> out;
    for (auto& original : find_originals(context, "find the original", volume + ".0").found) {
        out.push_back(std::move(original.path));
    }
    return out;
}

std::string await_original(Context& context, const Volume& old) {
    const auto is_in_use = [&](const Volume& row) {
        return row.name == old.name && !row.path.empty() && is_on_present_node(row) &&
               row.node_id == old.node_id;
    };
    const auto end = context.world.now() + kOriginalPatience;
    do {
        const auto rows = context.client.call(api::kListVolumes, {.query = {.sizes = false}});
        if (!rows || std::ranges::none_of(*rows, is_in_use)) break;
    } while (context.world.now() < end && context.world.pause(kOriginalPollEvery));
    return printable(fmt::format("the host directory {} stays untouched on {}, and is no longer "
                                 "used; after editing it, run 'shoal volume edits {} --apply'",
                                 old.path, old.node, old.volume)) +
           "\n";
}

void add_volume_edits_command(Program& program, CLI::App& group) {
    auto arguments = std::make_shared<VolumeEditsArguments>();
    auto edits = program.command(
        group, "edits", "list or apply the edits of a host directory that has moved into a volume",
        [arguments](Context& context) {
            return show(context, [&](Context& c) { return run_volume_edits(c, *arguments); });
        });
    edits.add_option("VOLUME", arguments->volume, "volume name, such as shop.config").required();
    const auto apply =
        edits.add_flag("--apply", arguments->apply, "repeat the edits in the volume");
    edits.add_flag("--force", arguments->force,
                   "with --apply, overwrite files that have also changed in the volume");
    const auto dismiss =
        edits.add_flag("--dismiss", arguments->dismiss, "let 'up' continue without these edits")
            .not_with(apply);
    edits.add_flag("--forget", arguments->forget, "never check the directory for edits again")
        .not_with(apply)
        .not_with(dismiss);
}

}  // namespace shoal::cli
