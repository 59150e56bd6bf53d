// `shoal node forget NAME`: gives up a node that will not come back.
#include "cli/frame/context.h"
#include "cli/frame/write.h"
#include "cli/nodes/node.h"
#include "cli/text/text.h"

#include <fmt/format.h>

#include <memory>
#include <string>

namespace shoal::cli {
namespace {

Outcome<Exit> forget(Context& context, const std::string& name) {
    Request request{.wanted = "forget node '" + name + "'",
                    .method = "DELETE",
                    .path = "/v1/nodes/" + url_escaped(name)};
    const auto sure = confirm(
        context, request.wanted,
        "its replicas are rescheduled immediately, and its volumes are treated as lost: a standby "
        "takes over where there is one, and a volume without any copy starts empty, except that "
        "replicas wait for a host directory or an external volume until you provide it again");
    if (!sure) return failed(sure.error());
    return send_write(context, std::move(request), name,
                      fmt::format("node '{}' forgotten", printable(name)));
}

}  // namespace

void add_forget_command(Program& program, CLI::App& group) {
    auto name = std::make_shared<std::string>();
    auto command = program.command(
        group, "forget",
        "forget a node that is permanently down, and everything that it had published",
        [name](Context& context) { return forget(context, *name); },
        {.acks = true, .objects = Objects::Nodes});
    command.add_option("NAME", *name, "node name, ID or ID prefix").required();
}

}  // namespace shoal::cli
