#include "node/host/features/replicas/stats_route.h"

#include "node/host/core/node_names.h"
#include "node/host/features/replicas/all_nodes.h"
#include "node/host/router/answers.h"

#include <chrono>
#include <nlohmann/json.hpp>

namespace shoal::host {
namespace {

using nlohmann::json;

void show_stats_of_all_nodes(const Call& call) {
    if (!may_ask_all_nodes(call)) return;
    std::vector<http::Request> requests;
    std::vector<std::string> names;
    for (const NodeId& node : present_nodes(call.member().cluster().view())) {
        requests.push_back(request_to(call.request, node));
        names.push_back(display_name(call.member().cluster(), node));
    }
    ask_each(call.loop, call.ask, requests,
             [names, respond = call.respond](const Responses& responses) {
                 json out = json::object();
                 std::map<std::string, std::string> missing;
                 for (std::size_t i = 0; i < names.size(); ++i) {
                     const auto body = body_from(responses[i], names[i], missing);
                     append_items(out, body, "containers",
                                  {{"node", names[i]}, {"at_ns", body.value("at_ns", json{})}});
                 }
                 out["missing"] = missing;
                 respond(answer(out));
             });
}

}  // namespace

void show_stats(const Call& call) {
    if (call.request.query.contains("nodes")) return show_stats_of_all_nodes(call);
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
