#include "cli/jobs/run_history.h"

#include "cli/jobs/batches.h"
#include "cli/text/duration.h"
#include "cli/text/text.h"
#include "node/api/values.h"
#include "node/base/ascii.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <utility>
#include <vector>

namespace shoal::cli {
namespace {

Cell run_state_cell(const api::JobRun& run) {
    auto state = run.state;
    const Tone tone = is_bad_run(run)       ? Tone::Bad
                      : state == "complete" ? Tone::Good
                                            : Tone::Warning;
    return {std::move(state), tone};
}

std::string run_duration_text(const api::JobRun& run) {
    if (!run.took_ms) return {};
    const auto ms = std::min<std::uint64_t>(*run.took_ms, std::uint64_t{1} << 48U);
    return time_span(std::chrono::milliseconds{static_cast<std::int64_t>(ms)});
}

std::string run_detail_text(const api::JobRun& run) {
    if (!run.resumed) return run.detail.text;
    return run.detail.empty() ? "resumed" : "resumed; " + run.detail.text;
}

std::vector<Cell> run_step_row(const api::RunStep& step, bool is_wide) {
    const api::JobRun& run = or_empty(step.run);
    std::vector<Cell> row{{step.name}};
    row.push_back(step.run ? run_state_cell(run) : Cell{"no record", Tone::Warning});
    const bool is_counted = step.run && step.replicas != 0;
    row.push_back({is_counted ? fmt::format("{}/{}", step.completed, step.replicas) : ""});
    row.push_back({run_duration_text(run)});
    row.push_back({run.exit_code ? std::to_string(*run.exit_code) : ""});
    row.push_back({join(step.after, ", ")});
    if (is_wide) row.insert(row.end(), {{run.node}, {run.started}, {run_detail_text(run)}});
    return row;
}

std::string run_steps_summary(const api::RunSteps& run) {
    const auto failed = std::ranges::find(run.steps, run.failed_step, &api::RunStep::name);
    if (failed == run.steps.end()) {
        return fmt::format("\nrun {} is {}\nlogs of a step: shoal logs STEP --run {}\n",
                           printable(run.time), printable(run.state), printable(run.time));
    }
    return fmt::format(
        "\nrun {0} failed first in {1}: {2}\n"
        "logs:   shoal logs {1} --run {0}\n"
        "resume: shoal job run {3} --resume --at {0}\n",
        printable(run.time), printable(failed->name), printable(or_empty(failed->run).detail.text),
        printable(run.name));
}

}  // namespace

Outcome<Received<api::RunSteps>> fetch_run_steps(Context& context, const std::string& name,
                                                 const std::string& at, const std::string& wanted) {
    const auto answer = context.client.call(
        request_for(api::kShowRun, {.wanted = wanted, .name = name, .query = {at}}));
    if (answer) return Received<api::RunSteps>{answer->body};
    return failed(answer.error());
}

Outcome<Exit> show_run_steps(Context& context, const std::string& name, const std::string& at) {
    const auto wanted = "show a run of '" + name + "'";
    if (at != "last" && at != "failed" && !api::parse_time(at)) {
        return failed({Exit::Usage, wanted, "--run " + at + ": expected 'last', 'failed' or a time",
                       "--run last, or --run 2027-03-02T02:00:00+08:00"});
    }
    const auto run = fetch_run_steps(context, name, at, wanted);
    if (!run) return failed(run.error());
    std::vector<std::string> header{"STEP", "STATE", "DONE", "TOOK", "EXIT", "AFTER"};
    if (context.wide()) header.insert(header.end(), {"NODE", "STARTED", "DETAIL"});
    Table table{header};
    table.wrap_last_column(context.width());
    for (const auto& step : run->steps) {
        table.row(run_step_row(step, context.wide()));
    }
    print(View{run->json,
               column(run->steps, &api::RunStep::name),
               context.printed(table) + run_steps_summary(*run),
               {}},
          context.flags.shape, context.world.out);
    return Exit::Ok;
}

Outcome<Exit> show_run_history(Context& context, const Job& job) {
    std::vector<std::string> header{"RUN", "STATE", "NODE", "TOOK", "EXIT"};
    if (context.wide()) header.insert(header.end(), {"STARTED", "DETAIL"});
    Table table{header};
    table.wrap_last_column(context.width());
    for (const auto& run : job.runs) {
        std::vector<Cell> row;
        row.push_back({run.time});
        row.push_back(run_state_cell(run));
        row.push_back({run.node});
        row.push_back({run_duration_text(run)});
        row.push_back({run.exit_code ? std::to_string(*run.exit_code) : ""});
        if (context.wide()) {
            row.push_back({run.started});
            row.push_back({run_detail_text(run)});
        }
        table.row(std::move(row));
    }
    print(View{items_at(job.json, "runs"),
               column(job.runs, &api::JobRun::time),
               context.printed(table),
               {}},
          context.flags.shape, context.world.out);
    return Exit::Ok;
}

Outcome<api::JobRun> find_started_run(const Job& job, const std::string& word) {
    const auto wanted = fmt::format("find a run of '{}'", job.name);
    const auto time = api::parse_time(word);
    if (!time && word != "last") {
        return failed({Exit::Usage, wanted, "--run " + word + ": neither 'last' nor a time",
                       "--run last, or --run 2027-03-02T02:00:00+08:00"});
    }
    if (job.trigger.empty()) {
        return failed({Exit::Failed, wanted, "only scheduled and manual jobs have runs",
                       "shoal logs " + job.name});
    }
    for (const auto& run : job.runs) {
        const bool is_meant = !time || api::parse_time(run.time) == time;
        if (is_meant && run.first_epoch) return run;
    }
    return failed({Exit::Failed, wanted,
                   time ? "the job's history has no run that was started for " + word
                        : std::string{"the job has not run yet"},
                   "shoal history " + job.name});
}

}  // namespace shoal::cli
