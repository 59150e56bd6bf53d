#include "cli/nodes/auto_rebalance.h"

#include "cli/frame/write.h"
#include "cli/text/duration.h"
#include "node/api/endpoints/maintenance.h"

#include <fmt/format.h>

#include <chrono>

namespace shoal::cli {
namespace {

Exit print_rebalance_settings(Context& context, const Json& answer,
                              const api::RebalanceSettings& settings) {
    const std::string mode = settings.automatic ? "on" : "off";
    const auto text = fmt::format("automatic rebalancing is {}, with a quiet time of {}\n", mode,
                                  time_span(std::chrono::milliseconds{settings.after_ms}));
    print(View{answer, {mode}, text, {}}, context.flags.shape, context.world.out);
    return Exit::Ok;
}

}  // namespace

Outcome<Exit> run_auto_rebalance(Context& context, const AutoRebalanceFlags& flags) {
    if (!flags.is_change()) {
        const auto answer = context.client.call(api::kShowRebalanceSettings,
                                                {.wanted = "read the rebalance setting"});
        if (!answer) return failed(answer.error());
        return print_rebalance_settings(context, answer->json, *answer);
    }
    const std::string wanted = "change the rebalance setting";
    if (flags.mode == "show") {
        return failed({Exit::Usage, wanted, "--auto show and --after cannot be used together",
                       "shoal rebalance --after 5m"});
    }
    api::RebalanceChange body;
    if (!flags.mode.empty()) body.automatic = flags.mode == "on";
    if (flags.has_after) {
        const auto after = parse_duration(flags.after);
        if (!after || *after < std::chrono::seconds{1} || *after > std::chrono::days{7}) {
            return failed({Exit::Usage, wanted,
                           fmt::format("--after '{}' is not a duration from 1s to 7d", flags.after),
                           "shoal rebalance --after 5m"});
        }
        body.after_ms = after->count();
    }
    const auto answer =
        write(context, api::kSetRebalanceSettings, {.wanted = wanted, .body = body});
    if (!answer) return failed(answer.error());
    return print_rebalance_settings(context, answer->json, answer->settings);
}

}  // namespace shoal::cli
