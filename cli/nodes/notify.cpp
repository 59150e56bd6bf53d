// `shoal notify add`, `ls`, `test` and `rm`: the webhooks that receive alerts.
#include "cli/frame/commands.h"
#include "cli/frame/write.h"
#include "cli/nodes/drain.h"
#include "cli/text/duration.h"
#include "cli/text/files.h"
#include "cli/text/text.h"
#include "node/api/endpoints/alerts.h"
#include "node/base/alert_names.h"

#include <fmt/format.h>

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace shoal::cli {
namespace {

struct WebhookArguments {
    std::string name{};
    std::string url_file{};
    std::string project{};
    std::vector<std::string> kinds{};
    std::string format = "json";
    std::string heartbeat{};
    bool replace = false;
};

// The URL is never an argument, which other users of this machine could read.
Outcome<std::string> read_webhook_url(Context& context, const std::string& wanted,
                                      const std::string& file) {
    if (file.find("://") != std::string::npos) {
        return failed({Exit::Usage, wanted, "--url-file takes a file that contains the URL",
                       "--url-file - reads the URL from standard input"});
    }
    if (file == "-" && context.world.in_is_terminal) {
        context.world.err << "URL" << context.in_context() << ": " << std::flush;
        const auto line = context.world.read_secret();
        context.world.err << '\n';
        return trimmed(line);
    }
    const auto text = file == "-" ? read_all(context.world.in) : read_file(file);
    if (!text) return failed({Exit::Usage, wanted, "--url-file: " + text.error().detail, {}});
    return trimmed(*text);
}

Outcome<Exit> write_webhook_change(Context& context, Request request, const std::string& name,
                                   const std::string& result) {
    auto done = send_write(context, std::move(request), name,
                           fmt::format("webhook '{}' {}", printable(name), result));
    if (done) return done;
    Failure failure = done.error();
    if (failure.exit == Exit::Conflict && failure.hint.empty()) {
        failure.hint = "--replace changes an existing webhook";
    }
    return failed(std::move(failure));
}

Outcome<Exit> run_notify_add(Context& context, const WebhookArguments& arguments) {
    const auto wanted = "add webhook '" + arguments.name + "'";
    api::NewWebhook body{.format = arguments.format, .project = arguments.project};
    for (const auto& list : arguments.kinds) {
        for (const auto kind : split(list, ',')) {
            body.on.emplace_back(kind);
        }
    }
    if (!arguments.heartbeat.empty()) {
        const auto interval = parse_duration(arguments.heartbeat);
        if (!interval) {
            return failed({Exit::Usage, wanted, "--heartbeat: " + interval.error().detail, {}});
        }
        body.heartbeat_ms = interval->count();
    }
    const auto url = read_webhook_url(context, wanted, arguments.url_file);
    if (!url) return failed(url.error());
    body.url = *url;
    auto request = request_for(api::kPutWebhook,
                               {wanted, arguments.name, {.if_absent = !arguments.replace}, body});
    return write_webhook_change(context, std::move(request), arguments.name, "saved");
}

Cell webhook_status_cell(const api::Webhook& webhook) {
    const auto& failure = webhook.failure;
    if (!failure) return {"ok", Tone::Good};
    return {fmt::format("failing since {}: {}", failure->since, failure->error), Tone::Bad};
}

Outcome<View> webhook_list(Context& context) {
    const auto answer = context.client.call(api::kListWebhooks, {"list the webhooks"});
    if (!answer) return failed(answer.error());
    Table table{{"NAME", "FORMAT", "PROJECT", "ON", "HEARTBEAT", "STATUS"}};
    table.wrap_last_column(context.width());
    for (const auto& webhook : *answer) {
        auto kinds = webhook.on;
        std::erase(kinds, "heartbeat");
        const std::chrono::milliseconds heartbeat{static_cast<std::int64_t>(webhook.heartbeat_ms)};
        table.row({{webhook.name},
                   {webhook.format},
                   {webhook.project},
                   {kinds == default_alert_kinds() ? "all" : join(kinds, ",")},
                   {heartbeat.count() == 0 ? "" : time_span(heartbeat)},
                   webhook_status_cell(webhook)});
    }
    return View{json_of(*answer), column(*answer, &api::Webhook::name), context.printed(table), {}};
}

Outcome<Exit> run_notify_test(Context& context, const std::string& name) {
    const auto wanted = "test webhook '" + name + "'";
    const auto answer = context.client.call(api::kTestWebhook, {wanted, name});
    if (!answer) return failed(answer.error());
    const auto& node = answer->node;
    if (!answer->delivered) {
        return failed({Exit::Failed, wanted,
                       "the request from " + node + " failed: " + answer->error,
                       "to change the URL: shoal notify add " + name + " --replace --url-file -"});
    }
    const auto text = fmt::format("webhook '{}' accepted a test alert from {}\n", printable(name),
                                  printable(node));
    print(View{answer->json, {name}, text, {}}, context.flags.shape, context.world.out);
    return Exit::Ok;
}

Outcome<Exit> run_notify_rm(Context& context, const std::string& name) {
    return write_webhook_change(
        context, request_for(api::kRemoveWebhook, {"remove webhook '" + name + "'", name}), name,
        "removed");
}

}  // namespace

void add_notify_commands(Program& program) {
    auto& group = program.group("notify", "manage the webhooks that receive alerts");
    auto arguments = std::make_shared<WebhookArguments>();
    auto add = program.command(
        group, "add", "send alerts about jobs, releases, runs and nodes to a webhook",
        [arguments](Context& context) { return run_notify_add(context, *arguments); },
        {.acks = true});
    add.add_option("NAME", arguments->name, "name for the webhook, such as ops").required();
    add.add_option("--url-file", arguments->url_file,
                   "file that contains the URL, or - for standard input")
        .type_name("FILE")
        .required();
    add.add_option("--on", arguments->kinds,
                   "kinds to send, separated by commas: " + join(default_alert_kinds(), ", ") +
                       ", heartbeat, image.outdated (default: all but the last)")
        .type_name("KINDS")
        .one_value()
        .keep_all();
    add.add_option("--project", arguments->project,
                   "send only alerts about this project, and node alerts that --on lists")
        .type_name("NAME");
    add.add_option("--format", arguments->format,
                   "json (for Slack, Mattermost, ntfy and scripts; the default) or alertmanager")
        .type_name("FORMAT");
    add.add_option("--heartbeat", arguments->heartbeat,
                   "also send a heartbeat at this interval, such as 1m")
        .type_name("DURATION");
    add.add_flag("--replace", arguments->replace, "replace all settings of an existing webhook");

    program.command(group, "ls", "list the webhooks and their status",
                    [](Context& context) { return show(context, webhook_list); });
    program
        .command(
            group, "test", "send a test alert to a webhook",
            [arguments](Context& context) { return run_notify_test(context, arguments->name); })
        .add_option("NAME", arguments->name, "webhook name")
        .required();
    program
        .command(group, "rm", "remove a webhook",
                 [arguments](Context& context) { return run_notify_rm(context, arguments->name); },
                 {.acks = true})
        .add_option("NAME", arguments->name, "webhook name")
        .required();
}

}  // namespace shoal::cli
