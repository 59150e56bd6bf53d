#include "cli/data/callers.h"

#include "cli/text/human.h"
#include "cli/text/text.h"
#include "node/api/endpoints/callers.h"
#include "node/api/endpoints/jobs.h"
#include "node/job/names.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>

namespace shoal::cli {
namespace {

constexpr const char* kListCallers = "list the callers";
constexpr const char* kUnrecorded =
    " uses the network of its host, so calls to it are not recorded";

Outcome<Received<api::Callers>> fetch_callers(Context& context) {
    api::CallerQuery query;
    if (context.flags.node.empty()) query.nodes = "all";
    return context.client.call(api::kListCallers, {.wanted = kListCallers, .query = query});
}

// `name` is that of a job, of a project, or of a service without its project.
bool is_service_meant(const std::string& name, const std::string& service) {
    return name.empty() || service == name || service.ends_with("/" + name) ||
           job::project_of(service) == name;
}

std::string port_of_call(const api::ServiceCall& call) {
    return std::to_string(call.port) + (call.protocol == "udp" ? "/udp" : "");
}

std::string time_of_call(const api::ServiceCall& call, WallTime now) {
    return call.open ? "connected" : age_of(call.last, now) + " ago";
}

std::string caller_of_call(const api::ServiceCall& call) {
    if (call.kind != "job") return "(" + call.kind + ")";
    return call.caller + (call.caller_removed ? " (removed)" : "");
}

// An empty list for a mistyped name would say that nobody needs the service.
Outcome<void> check_service_exists(Context& context, const std::string& name) {
    const auto jobs = context.client.call(api::kListJobs, {kListCallers});
    if (!jobs) return failed(jobs.error());
    const auto is_meant = [&](const auto& job) { return is_service_meant(name, job.name); };
    if (std::ranges::any_of(*jobs, is_meant)) return {};
    return failed({Exit::Failed, kListCallers, "there is no job '" + name + "'", "shoal ls"});
}

void warn_of_unrecorded_calls(Context& context, const api::Callers& callers,
                              const std::string& name) {
    for (const auto& gap : callers.missing) {
        warn(context, fmt::format("the calls from node {} are missing: {}", gap.node, gap.reason));
    }
    for (const auto& job : callers.unrecorded) {
        if (!is_service_meant(name, job)) continue;
        warn(context, job + kUnrecorded);
    }
}

bool is_unanswered(const api::NodeGap& gap) {
    return gap.code == "absent" || gap.code == "failed";
}

// Sets `exit`, because a script must not take a part of the callers for all.
Outcome<View> list_callers(Context& context, const std::string& name, Exit& exit) {
    auto answer = fetch_callers(context);
    if (!answer) return failed(answer.error());
    exit = std::ranges::any_of(answer->missing, is_unanswered) ? Exit::Unreachable : Exit::Ok;
    auto calls = read_list<Received<api::ServiceCall>>(items_at(answer->json, "calls"));
    std::erase_if(calls, [&](const auto& call) { return !is_service_meant(name, call.service); });
    if (calls.empty() && !name.empty()) {
        if (const auto known = check_service_exists(context, name); !known)
            return failed(known.error());
    }
    warn_of_unrecorded_calls(context, *answer, name);
    const WallTime now = context.world.wall();
    Table table{{"SERVICE", "CALLER", "PORT", "LAST"}};
    std::vector<std::string> names;
    for (const auto& call : calls) {
        table.row({{call.service},
                   {caller_of_call(call)},
                   {port_of_call(call)},
                   {time_of_call(call, now)}});
        const auto caller = call.kind == "job" ? call.caller : caller_of_call(call);
        if (std::ranges::count(names, caller) == 0) names.push_back(caller);
    }
    auto text = context.printed(table);
    text += answer->since.empty()
                ? "No node has a record of calls.\n"
                : fmt::format("The record begins {} ago, at {}.\n", age_of(answer->since, now),
                              printable(answer->since));
    answer->json["calls"] = json_of(calls);
    return View{std::move(answer->json), std::move(names), std::move(text), {}};
}

Outcome<Exit> run_callers(Context& context, const std::string& name) {
    Exit exit = Exit::Ok;
    const auto shown = show(context, [&](Context& same) { return list_callers(same, name, exit); });
    return shown && *shown == Exit::Ok ? exit : shown;
}

void warn_of_silent_nodes(Context& context, const std::vector<api::NodeGap>& missing) {
    for (const auto& gap : missing) {
        if (gap.code == "unrecorded") continue;
        warn(context, fmt::format("callers on node {} are unknown: {}", gap.node, gap.reason));
    }
}

}  // namespace

void warn_of_callers(Context& context, const std::vector<std::string>& jobs) {
    if (jobs.empty() || !context.talkative()) return;
    const auto answer = fetch_callers(context);
    if (!answer || answer->since.empty()) return;
    warn_of_silent_nodes(context, answer->missing);
    const auto is_listed = [&](const std::string& job) {
        return std::ranges::count(jobs, job) != 0;
    };
    for (const auto& job : answer->unrecorded) {
        if (is_listed(job)) warn(context, job + kUnrecorded);
    }
    for (const auto& call : answer->calls) {
        if (call.kind != "job" || call.caller_removed) continue;
        if (!is_listed(call.service) || is_listed(call.caller)) continue;
        warn(context, fmt::format("{} calls {} on port {} ({})", call.caller, call.service,
                                  port_of_call(call), time_of_call(call, context.world.wall())));
    }
}

void add_callers_command(Program& program, CLI::App& group) {
    auto name = std::make_shared<std::string>();
    program
        .command(group, "callers", "list who has connected to services in the last day",
                 [name](Context& context) { return run_callers(context, *name); },
                 {.watch = true, .objects = Objects::Jobs})
        .add_option("NAME", *name, "show only the callers of this service or project");
}

}  // namespace shoal::cli
