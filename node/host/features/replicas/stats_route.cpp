#include "node/host/features/replicas/stats_route.h"

#include "node/host/core/host_usage.h"
#include "node/host/core/node_names.h"
#include "node/host/features/replicas/all_nodes.h"
#include "node/host/features/replicas/container_choice.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"
#include "node/job/pod.h"

#include <chrono>
#include <nlohmann/json.hpp>

namespace shoal::host {
namespace {

using nlohmann::json;

// Adds the fields that this route reports.
void add_usage(oci::Usage& sum, const oci::Usage& one) {
    sum.cpu_ns += one.cpu_ns;
    sum.memory_bytes += one.memory_bytes;
    const bool is_limited = sum.memory_limit_bytes != 0 && one.memory_limit_bytes != 0;
    sum.memory_limit_bytes = is_limited ? sum.memory_limit_bytes + one.memory_limit_bytes : 0;
    sum.processes += one.processes;
    sum.read_bytes += one.read_bytes;
    sum.written_bytes += one.written_bytes;
    // The network is shared, so each container has the counters of the whole replica.
}

// Returns the usage of the named container, or without a name that of all that run.
std::optional<oci::Usage> replica_usage(Runtime& runtime, const placement::Promise& promise,
                                        const std::string& name) {
    std::optional<oci::Usage> out;
    for (const auto& key : job::container_keys(promise.spec.container)) {
        if (!name.empty() && job::container_key(promise.spec, name) != key) continue;
        const auto one = runtime.usage({promise.slot, promise.epoch, key});
        if (one && out) add_usage(*out, *one);
        if (!out) out = one;
    }
    return out;
}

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
                     if (body.contains("hosts"))
                         append_items(out, body, "hosts", {{"node", names[i]}});
                 }
                 out["missing"] = missing;
                 respond(answer(out));
             });
}

}  // namespace

void show_stats(const Call& call) {
    const auto& query = call.request.query;
    const auto job = query.find("job");
    if (job != query.end()) {
        const auto known = chosen_container(call, job->second);
        if (!known) return call.respond(error(known.error()));
    }
    const auto with_hosts = flag_of(call.request, "hosts");
    if (!with_hosts) return call.respond(error(with_hosts.error()));
    if (query.contains("nodes")) return show_stats_of_all_nodes(call);
    Member& member = call.member();
    Runtime* runtime = member.runtime();
    const std::string name = query.contains("container") ? query.at("container") : "";
    json containers = json::array();
    for (const auto& [id, promise] : member.cluster().ledger().all()) {
        if (job != query.end() && id.slot.job != job->second) continue;
        const auto usage =
            runtime == nullptr ? std::nullopt : replica_usage(*runtime, promise, name);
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
    json out = {{"node", display_name(member.cluster(), member.cluster().self())},
                {"at_ns", std::chrono::duration_cast<std::chrono::nanoseconds>(now).count()},
                {"containers", std::move(containers)}};
    if (*with_hosts) out["hosts"] = api::write_response(std::vector{host_usage(member)});
    call.respond(answer(out));
}

}  // namespace shoal::host
