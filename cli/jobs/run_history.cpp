#include "cli/jobs/run_history.h"

#include "cli/jobs/batches.h"
#include "cli/text/duration.h"
#include "node/api/values.h"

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

}  // namespace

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
            row.push_back({run.detail.text});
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
