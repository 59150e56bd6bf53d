// `shoal volume accept`: adopts the present directory of a volume, and restarts its jobs with it.
#include "cli/data/volume_wait.h"
#include "cli/frame/commands.h"
#include "cli/frame/write.h"
#include "cli/jobs/wait.h"
#include "cli/text/text.h"

#include <fmt/format.h>

#include <memory>
#include <set>

namespace shoal::cli {
namespace {

// A container that was running when the directory was replaced still writes to the earlier one.
Outcome<void> restart_running_jobs(Context& context, const Json& volume,
                                   std::vector<Awaited>& restarts) {
    std::set<std::string> jobs;
    for (const auto& replica : items_at(volume, "replicas")) {
        const auto state = text_at(replica, "state");
        const auto slot = text_at(replica, "slot");
        if (state == "starting" || state == "healthy" || state == "unhealthy")
            jobs.insert(slot.substr(0, slot.rfind('.')));
    }
    for (const auto& job : jobs) {
        Request request{.wanted = fmt::format("restart job '{}'", job),
                        .method = "POST",
                        .path = fmt::format("/v1/jobs/{}/restart", url_escaped(job))};
        request.body.emplace(Json::object());
        const auto sent = send(context, request);
        if (!sent) return failed(sent.error());
        restarts.push_back({job, count_at(*sent, "generation")});
        warn(context, fmt::format("job '{}' restarts with the accepted directory", job));
    }
    return {};
}

Outcome<View> accept_directory(Context& context, const std::string& argument,
                               std::vector<Awaited>& restarts) {
    const auto wanted = "accept the directory of volume " + argument;
    const auto volume = find_one_volume(context, wanted, argument);
    if (!volume) return failed(volume.error());
    const auto name = text_at(*volume, "name");
    const auto node = text_at(*volume, "node");
    const auto sure =
        confirm(context, wanted,
                printable(text_at(*volume, "condition") == "lost"
                              ? "its replicas start empty on " + node +
                                    ", and its standbys and backups are kept"
                              : "it continues with the data that is on " + node +
                                    " now, and its jobs restart if that is another directory"));
    if (!sure) return failed(sure.error());
    const auto done = ask_volume_holder(context, wanted, *volume, "accept");
    if (!done) return failed(done.error());
    const auto restarted = is_set(*done, "replaced")
                               ? restart_running_jobs(context, *volume, restarts)
                               : Outcome<void>{};
    if (!restarted) return failed(restarted.error());
    const auto shown = await_volume(context, wanted, name, [](const Json& now) -> Outcome<bool> {
        return !now.contains("condition") || text_at(now, "condition") == "sound";
    });
    if (!shown) return failed(shown.error());
    const auto text =
        fmt::format("{} continues on {} with {}", name, node,
                    is_set(*done, "empty") ? "an empty directory" : "the data that is there");
    return View{*done, {name}, printable(text) + "\n", {}};
}

Outcome<Exit> run_volume_accept(Context& context, const std::string& argument) {
    std::vector<Awaited> restarts;
    auto shown = show(context, [&](Context& c) { return accept_directory(c, argument, restarts); });
    if (!shown || restarts.empty()) return shown;
    return wait_until_settled(context, restarts, Ending::Remarks);
}

}  // namespace

void add_volume_accept_command(Program& program, CLI::App& group) {
    auto name = std::make_shared<std::string>();
    auto accept = program.command(
        group, "accept", "continue a lost or changed volume with the directory that it has now",
        [name](Context& context) { return run_volume_accept(context, *name); });
    accept.add_option("VOLUME", *name, "volume name, such as shop_data or shop_data.0").required();
}

}  // namespace shoal::cli
