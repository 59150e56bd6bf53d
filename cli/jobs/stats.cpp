// `shoal stats [NAME]`: what replicas use now, on all nodes.
//
// Every node is asked twice, a moment apart: processor time is counted from a container's start,
// and what a person wants to see is the share of the last moment.
#include "cli/frame/commands.h"
#include "cli/jobs/job.h"
#include "cli/jobs/named_jobs.h"
#include "cli/jobs/settling.h"
#include "cli/text/human.h"
#include "cli/text/text.h"
#include "node/api/endpoints/hosts.h"
#include "node/api/replicas.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace shoal::cli {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kBetween{1'000};
constexpr milliseconds kStatsPatience{5'000};  // with one node

struct MeasuredReplica : Received<api::ReplicaUsage> {
    using Received::Received;

    std::optional<double> cores{};
};

Outcome<std::vector<std::string>> present_nodes(Context& context) {
    const auto members = fetch_nodes(context.client);
    if (!members) return failed(members.error());
    std::vector<std::string> out;
    for (const auto& member : *members) {
        if (member.standing == "left") continue;
        if (api::is_present(member.standing)) {
            out.push_back(member.id);
        } else {
            warn(context, fmt::format("{} cannot be queried: it is {}", printable(member.name),
                                      member.standing));
        }
    }
    return out;
}

std::optional<Received<api::Stats>> stats_of(Context& context, const std::string& node,
                                             const api::StatsQuery& query) {
    const auto timeout = std::min(kStatsPatience, context.client.settings().timeout);
    auto answer = context.client.call_at(
        node, api::kShowStats, {.wanted = "ask " + node, .query = query, .timeout = timeout});
    if (answer) return std::move(*answer);
    warn(context,
         "a node cannot be queried, so its replicas are missing: " + answer.error().happened);
    return std::nullopt;
}

// In cores. Nothing for what has begun since.
std::optional<double> cores_between(const api::Stats& before, const api::Stats& after,
                                    const api::ReplicaUsage& container) {
    const auto same = std::ranges::find_if(before.containers, [&](const api::ReplicaUsage& one) {
        return one.job == container.job && one.index == container.index &&
               one.epoch == container.epoch;
    });
    if (same == before.containers.end() || after.at_ns <= before.at_ns) return std::nullopt;
    const auto used = container.cpu_ns - std::min(container.cpu_ns, same->cpu_ns);
    return static_cast<double>(used) / static_cast<double>(after.at_ns - before.at_ns);
}

// Empty if the node has no memory controller, and so reports no use.
std::string memory_text(const api::ReplicaUsage& container) {
    if (container.memory_bytes == 0) return "";
    const auto used = human_size(container.memory_bytes);
    const auto limit = container.memory_limit_bytes;
    return limit == 0 ? used : used + " / " + human_size(limit);
}

// Empty: an older node does not tell.
std::string both(std::optional<std::uint64_t> in, std::uint64_t out) {
    return in ? human_size(*in) + " / " + human_size(out) : "";
}

View view_of(const Context& context, const std::vector<MeasuredReplica>& containers) {
    Table table{{"NAME", "NODE", "CPU", "MEMORY", "PROCESSES", "NET IN / OUT", "DISK IN / OUT"}};
    std::vector<std::string> names;
    for (const auto& one : containers) {
        names.push_back(api::replica_name(one.job, one.index, one.node));
        const auto share = one.cores ? fmt::format("{:.1f} %", *one.cores * 100) : "";
        table.row({{names.back()},
                   {one.node},
                   {share},
                   {memory_text(one)},
                   {std::to_string(one.processes)},
                   {both(one.received_bytes, one.sent_bytes)},
                   {both(one.read_bytes, one.written_bytes)}});
    }
    return View{json_of(containers), names, context.printed(table), {}};
}

// Returns the query for every node, after checking that the job and the container exist.
Outcome<api::StatsQuery> stats_query(Context& context, const std::string& word,
                                     const std::string& container, const std::string& wanted) {
    api::StatsQuery out{.container = container};
    if (word.empty()) return out;
    const auto job = fetch_named_job(context, job_word(word), wanted);
    if (!job) return failed(job.error());
    out.job = job->name;
    if (container.empty()) return out;
    const auto known = context.client.call(api::kShowStats, {.wanted = wanted, .query = out});
    if (!known) return failed(known.error());
    return out;
}

std::vector<MeasuredReplica> measure_containers(Context& context,
                                                const std::vector<std::string>& nodes,
                                                const api::StatsQuery& query) {
    std::vector<std::pair<std::string, Received<api::Stats>>> before;
    for (const auto& node : nodes) {
        if (auto stats = stats_of(context, node, query))
            before.emplace_back(node, std::move(*stats));
    }
    (void)context.world.pause(kBetween);
    std::vector<MeasuredReplica> all;
    for (const auto& [node, first] : before) {
        const auto second = stats_of(context, node, query);
        if (!second) continue;
        for (auto& container : read_list<MeasuredReplica>(items_at(second->json, "containers"))) {
            container.node = second->node;
            container.cores = cores_between(first, *second, container);
            container.json["node"] = container.node;
            container.json["cores"] = container.cores ? Json(*container.cores) : Json(nullptr);
            all.push_back(std::move(container));
        }
    }
    std::ranges::sort(all, {}, [](const MeasuredReplica& one) {
        return std::pair{one.job, one.index};
    });
    return all;
}

Outcome<View> stats_view(Context& context, const std::string& word, const std::string& name) {
    const auto replica = !word.empty() && names_replica(context, word)
                             ? replica_or_pod(context, word)
                             : ReplicaWord{};
    const bool is_one = replica.slot && !replica.canary;
    const auto& job = is_one ? replica.job : word;
    const auto wanted = "read the resource usage of '" + job + "'";
    const auto query = stats_query(context, job, name, wanted);
    if (!query) return failed(query.error());
    const auto nodes = present_nodes(context);
    if (!nodes) return failed(nodes.error());
    auto all = measure_containers(context, *nodes, *query);
    if (is_one) {
        std::erase_if(all, [&](const MeasuredReplica& one) { return one.index != replica.slot; });
        if (all.empty()) return failed({Exit::Failed, wanted, word + " is not running"});
    }
    return view_of(context, all);
}

}  // namespace

void add_stats_command(Program& program) {
    auto job = std::make_shared<std::string>();
    auto container = std::make_shared<std::string>();
    auto once = std::make_shared<bool>(false);
    auto command = program.command(
        program.root(), "stats", "show the CPU, memory, network and disk usage of replicas",
        [job, container, once](Context& context) {
            if (*once) context.flags.watch = false;
            return show(context, [&](Context& c) { return stats_view(c, *job, *container); });
        },
        {.watch = true, .objects = Objects::Jobs});
    command.add_option("NAME", *job, "name of a job, a replica or a pod (default: all jobs)");
    command
        .add_option("-c,--container", *container,
                    "count only this container of each replica (default: all of them)")
        .type_name("NAME")
        .one_value();
    command.add_flag("--no-stream", *once, "measure once, which is the default");
}

}  // namespace shoal::cli
