// `shoal volume accept`: adopts the present directory of a volume, and waits for its jobs.
#include "cli/data/volume_wait.h"
#include "cli/frame/commands.h"
#include "cli/jobs/wait.h"
#include "cli/text/text.h"
#include "node/api/endpoints/volumes.h"

#include <fmt/format.h>

#include <memory>

namespace shoal::cli {
namespace {

Outcome<View> accept_directory(Context& context, const std::string& argument,
                               std::vector<Awaited>& restarts) {
    const auto wanted = "accept the directory of volume " + argument;
    const auto volume = find_one_volume(context, wanted, argument);
    if (!volume) return failed(volume.error());
    const auto& name = volume->name;
    const auto& node = volume->node;
    const auto sure = confirm(
        context, wanted,
        printable(volume->condition == "lost"
                      ? "its replicas start empty on " + node +
                            ", or with the files that are in the directory's place, and its "
                            "standbys and backups are kept"
                      : "it continues with the data that is on " + node +
                            " now, and its jobs restart if that is another directory"));
    if (!sure) return failed(sure.error());
    const auto done = ask_volume_holder(context, wanted, *volume, api::kAcceptVolume);
    if (!done) return failed(done.error());
    for (const auto& job : done->restarted) {
        warn(context, fmt::format("job '{}' restarts with the accepted directory", job));
        // The holder has written the restart, which the answering node may not have yet.
        const auto written = context.client.call_at(node, api::kShowJob, {wanted, job});
        if (!written) return failed(written.error());
        restarts.push_back({job, written->generation});
    }
    const auto shown = await_volume(context, wanted, name, [](const Volume& now) -> Outcome<bool> {
        return now.condition.empty() || now.condition == "sound";
    });
    if (!shown) return failed(shown.error());
    const auto text = fmt::format("{} continues on {} with {}", name, node,
                                  done->empty ? "an empty directory" : "the data that is there");
    return View{done->json, {name}, printable(text) + "\n", {}};
}

Outcome<Exit> run_volume_accept(Context& context, const std::string& argument) {
    std::vector<Awaited> restarts;
    auto shown = show(context, [&](Context& c) { return accept_directory(c, argument, restarts); });
    if (!shown || restarts.empty()) return shown;
    return wait_until_settled(context, restarts, Ending::Remarks);
}

// After a power cut that only this node has survived, all its protected volumes wait together.
Outcome<View> accept_isolated(Context& context) {
    const std::string wanted = "accept the isolated volumes";
    auto volumes = main_volume_rows(context, wanted);
    if (!volumes) return failed(volumes.error());
    std::erase_if(*volumes, [](const Volume& one) { return one.condition != "isolated"; });
    if (volumes->empty()) {
        return failed(
            {Exit::Failed, wanted, "no volume of this node is isolated", "shoal volume ls"});
    }
    View out{Json::array(), {}, {}, {}};
    for (const auto& volume : *volumes) {
        out.names.push_back(volume.name);
    }
    const auto effect = printable(fmt::format("these continue with the data that is on {}: {}",
                                              volumes->front().node, join(out.names, ", ")));
    const auto sure =
        confirm(context, wanted, effect + "; a standby that has taken over has newer data");
    if (!sure) return failed(sure.error());
    for (const auto& volume : *volumes) {
        auto done = ask_volume_holder(context, wanted, volume, api::kAcceptVolume);
        if (!done) return failed(done.error());
        out.document.push_back(std::move(done->json));
    }
    out.text = effect + "\n";
    return out;
}

}  // namespace

void add_volume_accept_command(Program& program) {
    auto& group = program.group("volume", "manage volumes");
    auto name = std::make_shared<std::string>();
    auto isolated = std::make_shared<bool>(false);
    auto accept = program.command(
        group, "accept",
        "continue a lost, changed or isolated volume with the directory that it has now",
        [name, isolated](Context& context) -> Outcome<Exit> {
            if (name->empty() != *isolated) {
                return failed(
                    {Exit::Usage, "accept a volume", "expected either VOLUME or --isolated", {}});
            }
            return *isolated ? show(context, accept_isolated) : run_volume_accept(context, *name);
        });
    accept.add_option("VOLUME", *name, "volume name, such as shop_data or shop_data.0");
    accept.add_flag("--isolated", *isolated,
                    "all volumes that wait because this node has started alone");
}

}  // namespace shoal::cli
