#include "cli/data/volume_import.h"

#include "cli/data/host_folders.h"
#include "cli/text/text.h"

#include <csignal>
#include <filesystem>
#include <memory>
#include <thread>

namespace shoal::cli {
namespace {

struct VolumeImportArguments {
    std::string name{};
    std::string path{};
    bool cancel = false;
};

Outcome<api::ImportReport> await_import_step(Context& context, const Request& poll,
                                             bool is_interruptible) {
    constexpr std::chrono::milliseconds kInterval{50};
    const auto began = context.world.now();
    std::size_t shown = 0;
    while (!is_interruptible || context.world.pause(kInterval)) {
        // After Ctrl+C, pause() no longer waits, but the cancellation must be awaited.
        if (!is_interruptible) std::this_thread::sleep_for(kInterval);
        const auto answer = response_of(api::kShowImportStep, context.client.call(poll));
        if (!answer) return failed(answer.error());
        const auto& lines = answer->progress;
        for (; shown < lines.size() && context.talkative(); ++shown) {
            context.world.err << printable(lines[shown]) << '\n' << std::flush;
        }
        if (answer->result) return *answer->result;
        if (poll.timeout && context.world.now() - began > *poll.timeout)
            return failed({Exit::TimedOut, poll.wanted, "the copy has exceeded --timeout"});
    }
    return failed({Exit::Interrupted, poll.wanted, "interrupted"});
}

Outcome<Exit> import_volume(Context& context, const VolumeImportArguments& arguments) {
    auto [name, path, cancel] = arguments;
    if (cancel != path.empty())
        return failed({Exit::Usage, {}, "expected VOLUME PATH, or --cancel NAME"});
    if (auto good = keep_to_one_socket(context, "import " + name); !good)
        return failed(good.error());
    if (!cancel) {
        const auto dot = name.rfind('.');
        if (dot == std::string::npos || !parse_number(name.substr(dot + 1))) name += ".0";
        std::error_code unreadable;
        const auto resolved =
            std::filesystem::weakly_canonical("." / std::filesystem::path{path}, unreadable);
        if (asks_this_machine(context) && !unreadable) path = resolved;
    }
    const auto report =
        run_import_step(context, {.name = name, .path = path}, cancel ? "cancel" : "switch");
    if (!report) return failed(report.error());
    const auto text = cancel ? "import of '" + name + "' cancelled"
                             : "volume '" + name + "' imported from " + path;
    print(View{api::write_json(*report), {name}, printable(text) + "\n", {}}, context.flags.shape,
          context.world.out);
    return Exit::Ok;
}

}  // namespace

Outcome<void> keep_to_one_socket(Context& context, const std::string& wanted) {
    auto settings = context.client.settings();
    settings.addresses.resize(1);
    const auto& address = settings.addresses.front();
    if (std::holds_alternative<HttpAddress>(address) || !settings.bearer.empty() ||
        !settings.node.empty()) {
        return failed(
            {Exit::Conflict, wanted,
             "an import needs the node's UNIX socket or ssh://, without a token or --node",
             "run the command on the node that has the data"});
    }
    context.client = Client{std::move(settings)};
    return {};
}

Outcome<api::ImportReport> run_import_step(Context& context, api::NewImportStep body,
                                           const std::string& step) {
    const auto name = body.name;
    const auto wanted = (step == "cancel" ? "cancel the import of " : "import ") + name;
    const bool copies = step == "copy" || step == "switch";
    if (copies && context.world.heed_interrupt) {
        context.world.heed_interrupt();
        // A lost terminal must not end the command while neither Docker nor shoal serves.
        (void)std::signal(SIGHUP, SIG_IGN);
        (void)std::signal(SIGPIPE, SIG_IGN);
    }
    body.step = step;
    const auto begun =
        context.client.call(api::kStartImportStep, {.wanted = wanted, .body = std::move(body)});
    if (!begun) return failed(begun.error());
    const auto poll = request_for(api::kShowImportStep,
                                  {.wanted = wanted,
                                   .name = begun->id,
                                   .timeout = copies ? context.flags.timeout : std::nullopt});
    auto report = await_import_step(context, poll, copies);
    if (report || !copies) return report;
    const auto exit = report.error().exit;
    if (exit == Exit::Interrupted || exit == Exit::TimedOut)
        return failed(undo_import(context, name, report.error()));
    if (exit == Exit::Unreachable) report.error().hint = "run the same command again to continue";
    return report;
}

Failure undo_import(Context& context, const std::string& name, Failure failure) {
    const auto undone = run_import_step(context, {.name = name}, "cancel");
    failure.happened += "\n" + (undone ? "the import is cancelled" : undone.error().happened);
    return failure;
}

void add_volume_import_command(Program& program, CLI::App& group) {
    auto arguments = std::make_shared<VolumeImportArguments>();
    auto command = program.command(
        group, "import", "copy a directory of this node into a new volume",
        [arguments](Context& context) { return import_volume(context, *arguments); });
    command.add_option("VOLUME", arguments->name, "volume name, such as shop_data or shop_data.1")
        .required();
    command.add_option("PATH", arguments->path, "directory to copy; nothing may write to it");
    command.add_flag("--cancel", arguments->cancel,
                     "undo the unfinished import of a volume or a project, as 'status' names it");
}

}  // namespace shoal::cli
