#include "cli/nodes/timeline.h"

#include "cli/frame/commands.h"
#include "cli/text/duration.h"
#include "node/api/endpoints/timeline.h"

#include <fmt/format.h>

namespace shoal::cli {

Outcome<Exit> show_cluster_timeline(Context& context, const std::string& since) {
    const std::string wanted = "read the timeline";
    if (!context.flags.node.empty()) {
        return failed({Exit::Usage, wanted, "--cluster asks all nodes, so it excludes --node", {}});
    }
    const auto since_ms = parse_moment(since, context.world.wall());
    if (!since_ms) {
        return failed({Exit::Usage, wanted, "--since " + since + ": neither a duration nor a time",
                       "--since 12h, or --since 2026-01-31T10:00:00Z"});
    }
    const auto answer = context.client.call(
        api::kShowTimeline,
        {.wanted = wanted, .query = {.since = std::to_string(*since_ms), .nodes = "all"}});
    if (!answer) return failed(answer.error());
    Table table{{"AT", "EVENT", "WHAT"}};
    table.wrap_last_column(context.width());
    for (const auto& event : answer->events) {
        table.row({{event.time}, {event.code}, {event.text}});
    }
    const auto subjects = column(answer->events, &api::TimelineEvent::subject);
    print(View{answer->json, subjects, context.printed(table), {}}, context.flags.shape,
          context.world.out);
    for (const auto& gap : answer->missing) {
        warn(context, fmt::format("the records of node {} are missing: {}", gap.node, gap.reason));
    }
    return Exit::Ok;
}

}  // namespace shoal::cli
