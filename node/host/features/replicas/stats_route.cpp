#include "node/host/features/replicas/stats_route.h"

#include "node/host/core/node_names.h"
#include "node/host/features/replicas/all_nodes.h"
#include "node/host/router/answers.h"

#include <chrono>
#include <nlohmann/json.hpp>

namespace shoal::host {

using nlohmann::json;

void show_stats(const Call& call) {
    if (serve_stats_of_all_nodes(call)) return;
    Member& member = call.member();
    Runtime* runtime = member.runtime();
    const auto& query = call.request.query;
    const auto job = query.find("job");
    json containers = json::array();
    for (const auto& [id, promise] : member.cluster().ledger().all()) {
        if (job != query.end() && id.slot.job != job->second) continue;
        const auto usage = runtime == nullptr ? std::nullopt : runtime->usage(id);
        if (!usage) continue;
        containers.push_back({{"job", id.slot.job},
                              {"index", id.slot.index},
                              {"epoch", id.epoch},
                              {"cpu_ns", usage->cpu_ns},
                              {"memory_bytes", usage->memory_bytes},
                              {"memory_limit_bytes", usage->memory_limit_bytes},
                              {"processes", usage->processes},
                              {"received_bytes", usage->received_bytes},
                              {"sent_bytes", usage->sent_bytes},
                              {"read_bytes", usage->read_bytes},
                              {"written_bytes", usage->written_bytes}});
    }
    // From a clock that never jumps, so that a client can compute the share of a core from two
    // answers.
    const auto now = std::chrono::steady_clock::now().time_since_epoch();
    call.respond(
        answer({{"node", display_name(member.cluster(), member.cluster().self())},
                {"at_ns", std::chrono::duration_cast<std::chrono::nanoseconds>(now).count()},
                {"containers", std::move(containers)}}));
}

}  // namespace shoal::host
