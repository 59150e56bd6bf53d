#include "cli/data/volume_move.h"

#include "cli/data/folder_edits.h"
#include "cli/data/volume_text.h"
#include "cli/data/volume_wait.h"
#include "cli/text/text.h"
#include "node/api/endpoints/volume_copies.h"
#include "node/api/values.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

namespace shoal::cli {
namespace {

// How long the answering node may lack the record of a request that the holder has accepted.
constexpr std::chrono::milliseconds kGroupRecordPatience{30'000};

Failure holder_lost(const std::string& wanted, const Volume& volume) {
    return {Exit::Unreachable, wanted,
            fmt::format("its node {} is {}", volume.node, volume.standing), "shoal volume ls"};
}

// Fails if the move that the row shows has failed, or cannot go on.
Outcome<void> check_volume_move(const std::string& wanted, const Volume& volume,
                                CopyTaskWatch& tasks) {
    if (!volume.move.active) {
        return failed({Exit::Failed,
                       wanted,
                       volume.move.error + "; the volume stays on " + volume.node,
                       {},
                       parse_cause(volume.move.cause)});
    }
    if (volume.group.phase == "transferred") {
        if (auto going = tasks.check(volume, volume.move.to_id); !going) return going;
    }
    if (is_on_present_node(volume)) return {};
    auto lost = holder_lost(wanted, volume);
    lost.happened +=
        "; the move stays pending, and continues when that node returns, "
        "unless its copying was interrupted";
    return failed(std::move(lost));
}

// `before` has the main rows of all volumes from before the move.
std::string await_originals(Context& context, const std::vector<Volume>& before,
                            const Volume& volume) {
    auto names = volume.group.volumes;
    names.push_back(volume.name);
    std::string out;
    for (const auto& old : before) {
        if (old.path.empty() || std::ranges::count(names, old.name) == 0) continue;
        out += await_original(context, old);
    }
    return out;
}

// `begun` has the group, the first round and the target of the move.
Outcome<Volume> await_volume_move(Context& context, const std::string& wanted,
                                  const std::string& name, const api::VolumeMove& begun) {
    const auto& target = begun.to_id;
    CopyTaskWatch tasks{context, wanted};
    auto last_seen = context.world.now();
    auto arrived = await_volume(context, wanted, name, [&](const Volume& volume) -> Outcome<bool> {
        if (volume.node_id == target) return true;
        if (volume.move.group == begun.group && volume.move.round == begun.round) {
            last_seen = context.world.now();
            return check_volume_move(wanted, volume, tasks).transform([] { return false; });
        }
        if (context.world.now() - last_seen < kGroupRecordPatience) return false;
        return failed(
            {Exit::Conflict, wanted, "another change has ended the move", "shoal volume ls"});
    });
    if (!arrived) return arrived;
    auto running = await_installed(context, wanted, name, target, {});
    if (running && running->move.group != begun.group) {
        return failed(
            {Exit::Conflict, wanted,
             "the target has taken over from a copy instead, which may lack the last writes",
             "shoal volume inspect " + name});
    }
    return running;
}

struct VolumeMoveArguments {
    std::string volume{};
    std::string node{};
    bool detach = false;
    bool cancel = false;
};

Outcome<View> run_volume_move(Context& context, const VolumeMoveArguments& arguments) {
    const auto wanted =
        (arguments.cancel ? "cancel the move of volume " : "move volume ") + arguments.volume;
    if (!arguments.cancel && arguments.node.empty() && !context.flags.node.empty()) {
        return failed({Exit::Usage, wanted, "--node selects the node that answers, not the target",
                       "shoal volume mv " + arguments.volume + " " + context.flags.node});
    }
    const auto volume = find_one_volume(context, wanted, arguments.volume);
    if (!volume) return failed(volume.error());
    const auto& name = volume->name;
    if (arguments.cancel) {
        const auto done = ask_volume_holder(context, wanted, *volume, api::kCancelVolumeMove);
        if (!done) return failed(done.error());
        return View{done->json, {name}, printable(name + " stays on " + volume->node) + "\n", {}};
    }
    const auto before = main_volume_rows(context, wanted);
    if (!before) return failed(before.error());
    const auto begun =
        ask_volume_holder(context, wanted, *volume, api::kMoveVolume, {.to = arguments.node});
    if (!begun) return failed(begun.error());
    if (arguments.detach)
        return View{begun->json, {name}, printable(name) + " is being moved\n", {}};
    const auto moved =
        await_volume_move(context, wanted, name,
                          {.group = begun->group, .round = begun->round, .to_id = begun->to_id});
    if (!moved) return failed(moved.error());
    return View{
        moved->json, {name}, move_report(*moved) + await_originals(context, *before, *moved), {}};
}

// Whether every standby of the group has that round.
Outcome<bool> is_round_complete(const std::string& wanted, const Volume& volume,
                                std::uint64_t round) {
    if (!is_on_present_node(volume)) return failed(holder_lost(wanted, volume));
    std::size_t complete = 0;
    std::vector<std::string> errors;
    for (const auto& copy : volume.standbys) {
        if (copy.state == "detached") continue;
        if (copy.round >= round) {
            ++complete;
        } else if (!is_on_present_node(copy)) {
            errors.push_back(fmt::format("the standby {} is {}", copy.node, copy.standing));
        } else if (copy.attempt >= round && !copy.error.empty()) {
            errors.push_back(fmt::format("the round to {} has failed: {}", copy.node, copy.error));
        } else {
            return false;
        }
    }
    if (errors.empty() && complete > 0) return true;
    return failed({Exit::Failed, wanted, errors.empty() ? "it has no standby" : join(errors, "\n"),
                   "shoal volume ls"});
}

// A holder that is in contact with no other node refuses a round. The command then waits until
// the nodes have exchanged their state, or until the standbys are known to be down.
Outcome<Received<api::VolumeChange>> request_round(Context& context, const std::string& wanted,
                                                   const Volume& volume) {
    auto begun = ask_volume_holder(context, wanted, volume, api::kSyncVolume);
    const auto asked = context.world.now();
    const auto is_final = [&] {
        return begun || begun.error().exit != Exit::Unreachable ||
               context.world.now() - asked >= kGroupRecordPatience;
    };
    if (is_final() || !is_on_present_node(volume)) return begun;
    const auto waited =
        await_volume(context, wanted, volume.name, [&](const Volume& now) -> Outcome<bool> {
            const auto next = now.group.round + 1;
            if (!now.standbys.empty()) {
                if (auto going = is_round_complete(wanted, now, next); !going) return going;
            }
            begun = ask_volume_holder(context, wanted, now, api::kSyncVolume);
            return is_final();
        });
    if (!waited) return failed(waited.error());
    return begun;
}

Outcome<Volume> sync_one_volume(Context& context, const Volume& volume) {
    const auto wanted = "sync volume " + volume.name;
    if (is_left_out_of_standbys(volume)) {
        return failed({Exit::Conflict, wanted, "its jobs exclude it from standbys",
                       "remove 'standby: false' from the volume"});
    }
    const auto begun = request_round(context, wanted, volume);
    if (!begun) return failed(begun.error());
    const auto round = begun->round;
    const auto asked = context.world.now();
    return await_volume(context, wanted, volume.name, [&](const Volume& now) -> Outcome<bool> {
        if (now.group.id == begun->group && now.group.round >= round) {
            return is_round_complete(wanted, now, round);
        }
        if (context.world.now() - asked < kGroupRecordPatience) return false;
        return failed({Exit::Conflict, wanted, "its group has changed", "run the command again"});
    });
}

Outcome<View> run_volume_sync(Context& context, const std::string& name) {
    const auto volumes = find_volumes(context, "sync volume " + name, name);
    if (!volumes) return failed(volumes.error());
    View view;
    for (const auto& volume : *volumes) {
        const auto synced = sync_one_volume(context, volume);
        if (!synced) return failed(synced.error());
        view.document.push_back(synced->json);
        view.names.push_back(volume.name);
        for (const auto& copy : synced->standbys) {
            if (copy.state == "detached") continue;
            view.text +=
                fmt::format("synced {} to {}; the replicas were paused for {}ms\n",
                            printable(view.names.back()), printable(copy.node), copy.pause_ms);
        }
    }
    return view;
}

}  // namespace

Outcome<Volume> end_move(Context& context, const Volume& volume) {
    if (!volume.move.active) return volume;
    const auto wanted = "end the move of volume " + volume.name;
    // A token may lack the permission for this, and then waits too.
    (void)ask_volume_holder(context, wanted, volume, api::kCancelVolumeMove);
    CopyTaskWatch tasks{context, wanted};
    return await_volume(context, wanted, volume.name, [&](const Volume& now) -> Outcome<bool> {
        if (!now.move.active) return true;
        return check_volume_move(wanted, now, tasks).transform([] { return false; });
    });
}

std::string move_report(const Volume& volume) {
    auto names = volume.group.volumes;
    if (names.empty()) names.push_back(volume.name);
    auto out =
        fmt::format("moved {} from {} to {}", join(names, ", "), volume.move.from, volume.node);
    const auto sealed = api::parse_time(volume.move.sealed);
    for (const auto& replica : volume.replicas) {
        const auto healthy = api::parse_time(replica.since);
        // The two times come from the clocks of different nodes.
        if (!sealed || !healthy || *healthy < *sealed) continue;
        out += fmt::format("; {} was down for {:.1f}s", replica.slot,
                           static_cast<double>(healthy->ms - sealed->ms) / 1000);
    }
    return printable(out) + "\n";
}

void add_volume_move_commands(Program& program, CLI::App& group) {
    auto arguments = std::make_shared<VolumeMoveArguments>();
    auto move = program.command(
        group, "mv", "move a volume and its replicas to another node",
        [arguments](Context& context) {
            return show(context, [&](Context& c) { return run_volume_move(c, *arguments); });
        });
    move.add_option("VOLUME", arguments->volume, "volume name, such as shop_data or shop_data.0")
        .required();
    const auto node = move.add_option("NODE", arguments->node,
                                      "target node (default: a standby, or any node that fits)");
    const auto detach = move.add_flag("-d,--detach", arguments->detach, "do not wait for the move");
    move.add_flag("--cancel", arguments->cancel, "cancel a move that has begun")
        .not_with(node)
        .not_with(detach);

    auto name = std::make_shared<std::string>();
    auto sync = program.command(
        group, "sync", "bring the standbys of a volume up to date now", [name](Context& context) {
            return show(context, [&](Context& c) { return run_volume_sync(c, *name); });
        });
    sync.add_option("VOLUME", *name, "volume name, such as shop_data or shop_data.0").required();
}

}  // namespace shoal::cli
