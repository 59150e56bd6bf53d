#include "cli/data/volume_recovery.h"

#include "cli/data/volume.h"
#include "cli/data/volume_text.h"
#include "cli/data/volume_wait.h"
#include "cli/text/human.h"
#include "cli/text/text.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <set>

namespace shoal::cli {
namespace {

// The node reads the restored directory once before it answers.
constexpr std::chrono::milliseconds kRestoreAnswerTimeout{600'000};

struct VolumeRestoreArguments {
    std::string volume{};
    std::string as{};
};

struct RestoreSource : Volume {
    bool has_namesake = false;  // An existing volume has the name of the deleted one.
};

// A deleted volume of that name, or else an existing one. With --as, an existing one comes first
// if no job mounts it.
Outcome<RestoreSource> find_restore_source(Context& context, const std::string& wanted,
                                           const VolumeRestoreArguments& arguments) {
    const auto& name = arguments.volume;
    const auto existing = find_one_volume(context, wanted, name);
    const auto as_source = [](const Volume& volume) { return RestoreSource{volume}; };
    if (existing && existing->slots.empty() && !arguments.as.empty()) return as_source(*existing);
    auto rows = deleted_volumes(context);
    if (!rows) return failed(rows.error());
    const auto& node = context.flags.node;
    std::erase_if(*rows, [&](const Volume& row) {
        return !is_volume_named(row, name) || (!node.empty() && !is_on_node(row, node));
    });
    if (rows->empty()) return existing.transform(as_source);
    std::set<std::string> choices;
    for (const auto& row : *rows) {
        choices.insert(fmt::format("{} --node {}", row.name, row.node));
    }
    if (choices.size() == 1) return RestoreSource{rows->back(), existing.has_value()};
    return failed({Exit::Usage, wanted, "several deleted volumes have this name",
                   "choose one of " + join(std::vector(choices.begin(), choices.end()), ", ")});
}

// Returns the full name of the target, after a confirmation if that volume exists.
Outcome<std::string> choose_restore_target(Context& context, const std::string& wanted,
                                           const std::string& as) {
    auto rows = main_volume_rows(context, wanted);
    if (!rows) return failed(rows.error());
    if (std::ranges::none_of(*rows, [&](const Volume& row) { return is_volume_named(row, as); })) {
        const auto last = as.find_last_not_of("0123456789");
        const bool has_index = last < as.size() - 1 && as[last] == '.';
        return has_index ? as : as + ".0";
    }
    const auto target = find_one_volume(context, wanted, as);
    if (!target) return failed(target.error());
    const auto sure = confirm(
        context, wanted,
        printable("the replicas of " + target->name +
                  " restart with the restored data, and their present data stays as a kept copy"));
    if (!sure) return failed(sure.error());
    return target->name;
}

Outcome<View> run_volume_restore(Context& context, const VolumeRestoreArguments& arguments) {
    const auto wanted = "restore volume " + arguments.volume;
    const auto source = find_restore_source(context, wanted, arguments);
    if (!source) return failed(source.error());
    if (has_only_copies(*source)) {
        return failed({Exit::Conflict, wanted, "only copies of it are left",
                       "shoal volume use " + arguments.volume + " --node NODE"});
    }
    const auto& as = arguments.as.empty() && source->has_namesake ? source->name : arguments.as;
    const auto target = as.empty() ? Outcome<std::string>{source->name}
                                   : choose_restore_target(context, wanted, as);
    if (!target) return failed(target.error());
    const auto& node = source->node_id;
    const auto begun =
        context.client.call_at(node, api::kRestoreVolume,
                               {.wanted = wanted,
                                .name = source->name,
                                .body = {.as = *target, .deleted = source->has_namesake},
                                .timeout = context.flags.timeout.value_or(kRestoreAnswerTimeout)});
    if (!begun) return failed(begun.error());
    const auto now = await_installed(context, wanted, *target, node, begun->copy);
    if (!now) return failed(now.error());
    if (now->backup)
        warn(context, "the backups have the replaced data; run: shoal backup now " + *target);
    const auto text = fmt::format("{} is restored as {} on {}", source->name, *target, now->node);
    return View{now->json, {*target}, printable(text) + "\n", {}};
}

}  // namespace

Outcome<std::vector<Volume>> deleted_volumes(Context& context) {
    const auto answer =
        context.client.call(request_for(api::kListDeletedVolumes, {"list the deleted volumes"}));
    if (answer) return read_list<Volume>(answer->body);
    return failed(answer.error());
}

std::vector<Volume> anonymous_volumes_of(Context& context, const std::vector<std::string>& jobs) {
    if (jobs.empty()) return {};
    auto volumes = main_volume_rows(context, "list the volumes").value_or(std::vector<Volume>{});
    std::erase_if(volumes,
                  [&](const Volume& volume) { return std::ranges::count(jobs, volume.job) == 0; });
    add_sizes(context, volumes);
    return volumes;
}

std::string volume_with_size(const Volume& volume) {
    auto text = volume.name + " on " + volume.node;
    if (!volume.size) return text;
    const bool is_partial = volume.size_is_whole == false;
    return fmt::format("{} ({}{})", text, is_partial ? "over " : "", human_size(*volume.size));
}

void warn_of_deleted_data(Context& context, const std::vector<Volume>& volumes,
                          std::string_view restore_flags) {
    for (const auto& volume : volumes) {
        if (!may_have_data(volume)) continue;
        auto text = fmt::format("removing {} deletes its anonymous volume {}", volume.job,
                                volume_with_size(volume));
        if (volume.recoverable) {
            text += fmt::format("; for up to 7 days, you can run 'shoal volume restore {}{}'",
                                volume.name, restore_flags);
        }
        warn(context, text);
    }
}

void add_volume_recovery_commands(Program& program, CLI::App& group) {
    auto arguments = std::make_shared<VolumeRestoreArguments>();
    auto restore = program.command(
        group, "restore", "bring back a volume that was deleted or left behind",
        [arguments](Context& context) {
            return show(context, [&](Context& c) { return run_volume_restore(c, *arguments); });
        });
    restore.add_option("VOLUME", arguments->volume, "volume name, as in 'shoal volume ls'")
        .required();
    restore.add_option("--as", arguments->as, "the new or existing volume that gets the data")
        .type_name("VOLUME");
}

}  // namespace shoal::cli
