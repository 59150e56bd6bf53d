#include "cli/nodes/failover.h"

#include "cli/text/text.h"
#include "node/api/endpoints/failover.h"
#include "node/base/ascii.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <utility>

namespace shoal::cli {
namespace {

Outcome<Received<api::Failover>> fetch_forecast(Client& client, const std::string& node) {
    api::FailoverQuery query;
    if (!node.empty()) query.of = node;
    return client.call(api::kShowFailover, {.wanted = "forecast a failover", .query = query});
}

Cell failover_cell(const std::string& outcome) {
    if (outcome == "waits" || outcome == "blocked") return {outcome, Tone::Bad};
    return {outcome, outcome == "starts-empty" ? Tone::Warning : Tone::Good};
}

std::vector<Cell> address_forecast(const api::AddressFailover& one) {
    return {
        {one.node},
        {one.address},
        failover_cell(one.survives ? "moves" : "waits"),
        {one.survives ? "another node takes the address" : "no other node is ready to take it"}};
}

std::string forecast_detail(const api::JobFailover& job) {
    auto out = job.detail;
    if (!job.awaits.empty()) out += "; it waits for the tasks of " + shoal::join(job.awaits, ", ");
    if (!job.preempts.empty()) out += "; it preempts " + shoal::join(job.preempts, ", ");
    return out;
}

std::string forecast_table(const Context& context, const api::Failover& forecast) {
    Table table{{"IF THIS FAILS", "THEN", "OUTCOME", "DETAIL"}};
    table.wrap_last_column(context.width());
    for (const auto& node : forecast.nodes) {
        for (const auto& address : forecast.addresses) {
            if (address.node == node.node) table.row(address_forecast(address));
        }
        for (const auto& job : node.jobs) {
            table.row({{node.node}, {job.job}, failover_cell(job.outcome), {forecast_detail(job)}});
        }
        if (node.jobs.empty()) table.row({{node.node}, {}, {}, {"no service is affected"}});
    }
    return context.printed(table);
}

// Jobs with the same weakness share one line, and lines with the same code and fix one entry.
std::string weakness_list(const char* kind, const std::vector<api::Weakness>& weaknesses) {
    using JobsByDetail = std::map<std::string, std::vector<std::string>>;
    std::map<std::tuple<std::string, std::string>, JobsByDetail> grouped;
    for (const auto& [code, job, detail, fix] : weaknesses) {
        auto& jobs = grouped[{code, fix}][detail];
        if (!job.empty() && std::ranges::count(jobs, job) == 0) jobs.push_back(job);
    }
    std::string out;
    for (const auto& [weakness, details] : grouped) {
        const auto& [code, fix] = weakness;
        for (const auto& [detail, jobs] : details) {
            out += fmt::format("\n{} {}{}{}: {}", kind, code, jobs.empty() ? "" : " of ",
                               shoal::join(jobs, ", "), printable(detail));
        }
        const char* place = fix.starts_with("x-shoal") ? " (in each service)" : "";
        out += fmt::format("\n  fix{}: {}\n", place, printable(fix));
    }
    return out;
}

std::string clean_verdict(const api::Failover& forecast) {
    const auto has_advice = [&](const auto& code) {
        return std::ranges::count(forecast.advice, code, &api::Weakness::code) != 0;
    };
    if (has_advice(api::kServiceDownAdvice))
        return "\nno weakness found, but some services are already down\n";
    if (has_advice(api::kSharedReplicasAdvice))
        return "\nno weakness found, but some replicas share a node\n";
    return "\nno weakness found\n";
}

}  // namespace

Outcome<Exit> forecast_failover(Context& context, const std::string& node) {
    auto forecast = fetch_forecast(context.client, node);
    if (!forecast) return failed(forecast.error());
    for (const auto& name : std::exchange(forecast->omitted, {})) {
        const auto more = fetch_forecast(context.client, name);
        if (!more) return failed(more.error());
        std::ranges::copy(more->nodes, std::back_inserter(forecast->nodes));
    }
    View view{Json(api::table_of<api::Failover>(*forecast).write()),
              {},
              forecast_table(context, *forecast)};
    std::vector<api::Weakness> weaknesses;
    for (const auto& one : forecast->nodes) {
        std::ranges::copy(one.weaknesses, std::back_inserter(weaknesses));
        const bool stops_a_job = std::ranges::any_of(
            one.jobs, [](const auto& job) { return failover_cell(job.outcome).tone == Tone::Bad; });
        if (stops_a_job || !one.weaknesses.empty()) view.names.push_back(one.node);
    }
    if (!forecast->absent.empty())
        view.text += fmt::format("\nalready down: {}\n", shoal::join(forecast->absent, ", "));
    view.text +=
        view.names.empty() ? clean_verdict(*forecast) : weakness_list("weakness", weaknesses);
    view.text += weakness_list("advice", forecast->advice);
    print(view, context.flags.shape, context.world.out);
    return view.names.empty() ? Exit::Ok : Exit::Unhealthy;
}

}  // namespace shoal::cli
