#include "node/host/features/replicas/stats_route.h"

#include "node/host/core/host_usage.h"
#include "node/host/core/node_names.h"
#include "node/host/features/replicas/all_nodes.h"
#include "node/host/features/replicas/container_choice.h"
#include "node/host/router/answers.h"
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

void show_stats(const CallOf<api::kShowStats>& call) {
    if (const auto job = call.request.query.find("job"); job != call.request.query.end()) {
        const auto known = chosen_container(call, job->second);
        if (!known) return call.respond(error(known.error()));
    }
    const auto query = call.read_query();
    if (!query) return call.respond(error(query.error()));
    if (query->nodes) return show_stats_of_all_nodes(call);
    Member& member = call.member();
    Runtime* runtime = member.runtime();
    api::Stats out{.node = display_name(member.cluster(), member.cluster().self())};
    for (const auto& [id, promise] : member.cluster().ledger().all()) {
        if (query->job && id.slot.job != *query->job) continue;
        const auto usage =
            runtime == nullptr ? std::nullopt : replica_usage(*runtime, promise, query->container);
        if (!usage) continue;
        out.containers.push_back({.job = id.slot.job,
                                  .index = id.slot.index,
                                  .epoch = id.epoch,
                                  .cpu_ns = usage->cpu_ns,
                                  .memory_bytes = usage->memory_bytes,
                                  .memory_limit_bytes = usage->memory_limit_bytes,
                                  .processes = usage->processes,
                                  .received_bytes = usage->received_bytes,
                                  .sent_bytes = usage->sent_bytes,
                                  .read_bytes = usage->read_bytes,
                                  .written_bytes = usage->written_bytes});
    }
    const auto now = std::chrono::steady_clock::now().time_since_epoch();
    out.at_ns = std::chrono::duration_cast<std::chrono::nanoseconds>(now).count();
    if (query->hosts) out.hosts.push_back(host_usage(member));
    call.reply(std::move(out));
}

}  // namespace shoal::host
