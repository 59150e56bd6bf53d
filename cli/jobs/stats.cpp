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

std::optional<Json> stats_of(Context& context, const std::string& node, Request request) {
    request.wanted = "ask " + node;
    request.timeout = std::min(kStatsPatience, context.client.settings().timeout);
    auto answer = context.client.call_at(node, request);
    if (answer) return std::move(answer->body);
    warn(context,
         "a node cannot be queried, so its replicas are missing: " + answer.error().happened);
    return std::nullopt;
}

bool is_same(const Json& one, const Json& other) {
    return text_at(one, "job") == text_at(other, "job") &&
           count_at(one, "index") == count_at(other, "index") &&
           count_at(one, "epoch") == count_at(other, "epoch");
}

// In cores. Nothing for what has begun since.
std::optional<double> cores_between(const Json& before, const Json& after, const Json& container) {
    const auto& earlier = items_at(before, "containers");
    const auto same = std::find_if(earlier.begin(), earlier.end(),
                                   [&](const Json& one) { return is_same(one, container); });
    const auto from = count_at(before, "at_ns");
    const auto to = count_at(after, "at_ns");
    if (same == earlier.end() || to <= from) return std::nullopt;
    const auto used = count_at(container, "cpu_ns");
    const auto had = count_at(*same, "cpu_ns");
    return used < had ? 0.0 : static_cast<double>(used - had) / static_cast<double>(to - from);
}

// Empty if the node has no memory controller, and so reports no use.
std::string memory_text(const Json& container) {
    if (count_at(container, "memory_bytes") == 0) return "";
    const auto used = human_size(count_at(container, "memory_bytes"));
    const auto limit = count_at(container, "memory_limit_bytes");
    return limit == 0 ? used : used + " / " + human_size(limit);
}

// Empty: an older node does not tell.
std::string both(const Json& container, const char* in, const char* out) {
    if (!container.contains(in)) return "";
    return human_size(count_at(container, in)) + " / " + human_size(count_at(container, out));
}

View view_of(const Context& context, const std::vector<Json>& containers) {
    Table table{{"NAME", "NODE", "CPU", "MEMORY", "PROCESSES", "NET IN / OUT", "DISK IN / OUT"}};
    std::vector<std::string> names;
    for (const auto& one : containers) {
        names.push_back(
            api::replica_name(text_at(one, "job"), count_at(one, "index"), text_at(one, "node")));
        const auto& cores = member(one, "cores");
        const auto share =
            cores.is_number() ? fmt::format("{:.1f} %", cores.get<double>() * 100) : "";
        table.row({{names.back()},
                   {text_at(one, "node")},
                   {share},
                   {memory_text(one)},
                   {std::to_string(count_at(one, "processes"))},
                   {both(one, "received_bytes", "sent_bytes")},
                   {both(one, "read_bytes", "written_bytes")}});
    }
    return View{Json(containers), names, context.printed(table), {}};
}

// Returns the request for every node, after checking that the job and the container exist.
Outcome<Request> stats_request(Context& context, const std::string& word,
                               const std::string& container) {
    Request out{.wanted = "read the resource usage of '" + word + "'", .path = "/v1/stats"};
    if (!container.empty()) out.query.emplace_back("container", container);
    if (word.empty()) return out;
    const auto job = fetch_named_job(context, job_word(word), out.wanted);
    if (!job) return failed(job.error());
    out.query.emplace_back("job", job->name);
    if (container.empty()) return out;
    if (const auto known = context.client.call(out); !known) return failed(known.error());
    return out;
}

std::vector<Json> measure_containers(Context& context, const std::vector<std::string>& nodes,
                                     const Request& request) {
    std::vector<std::pair<std::string, Json>> before;
    for (const auto& node : nodes) {
        if (auto stats = stats_of(context, node, request))
            before.emplace_back(node, std::move(*stats));
    }
    (void)context.world.pause(kBetween);
    std::vector<Json> all;
    for (const auto& [node, first] : before) {
        const auto second = stats_of(context, node, request);
        if (!second) continue;
        for (auto container : items_at(*second, "containers")) {
            const auto cores = cores_between(first, *second, container);
            container["node"] = text_at(*second, "node");
            container["cores"] = cores ? Json(*cores) : Json(nullptr);
            all.push_back(std::move(container));
        }
    }
    std::ranges::sort(all, {}, [](const Json& one) {
        return std::pair{text_at(one, "job"), count_at(one, "index")};
    });
    return all;
}

Outcome<View> stats_view(Context& context, const std::string& word, const std::string& name) {
    const auto replica = !word.empty() && names_replica(context, word)
                             ? replica_or_pod(context, word)
                             : ReplicaWord{};
    const bool is_one = replica.slot && !replica.canary;
    const auto request = stats_request(context, is_one ? replica.job : word, name);
    if (!request) return failed(request.error());
    const auto nodes = present_nodes(context);
    if (!nodes) return failed(nodes.error());
    auto all = measure_containers(context, *nodes, *request);
    if (is_one) {
        std::erase_if(all, [&](const Json& one) { return count_at(one, "index") != replica.slot; });
        if (all.empty()) return failed({Exit::Failed, request->wanted, word + " is not running"});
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
