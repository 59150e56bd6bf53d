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

Cell run_state_cell(const Json& run) {
    auto state = text_at(run, "state");
    const Tone tone = is_bad_run(run)       ? Tone::Bad
                      : state == "complete" ? Tone::Good
                                            : Tone::Warning;
    return {std::move(state), tone};
}

std::string run_duration_text(const Json& run) {
    if (!run.contains("took_ms")) return {};
    const auto ms = std::min<std::uint64_t>(count_at(run, "took_ms"), std::uint64_t{1} << 48U);
    return time_span(std::chrono::milliseconds{static_cast<std::int64_t>(ms)});
}

}  // namespace

Outcome<Exit> show_run_history(Context& context, const Json& job) {
    const Json& runs = items_at(job, "runs");
    std::vector<std::string> header{"RUN", "STATE", "NODE", "TOOK", "EXIT"};
    if (context.wide()) header.insert(header.end(), {"STARTED", "DETAIL"});
    Table table{header};
    table.wrap_last_column(context.width());
    for (const auto& run : runs) {
        std::vector<Cell> row;
        row.push_back({text_at(run, "time")});
        row.push_back(run_state_cell(run));
        row.push_back({text_at(run, "node")});
        row.push_back({run_duration_text(run)});
        row.push_back({run.contains("exit_code") ? dump(member(run, "exit_code")) : ""});
        if (context.wide()) {
            row.push_back({text_at(run, "started")});
            row.push_back({text_at(run, "detail")});
        }
        table.row(std::move(row));
    }
    const Json document = runs.is_array() ? runs : Json::array();
    print(View{document, texts_of(runs, "time"), context.printed(table), {}}, context.flags.shape,
          context.world.out);
    return Exit::Ok;
}

Outcome<Json> find_started_run(const Json& job, const std::string& word) {
    const auto name = text_at(job, "name");
    const auto wanted = fmt::format("find a run of '{}'", name);
    const auto time = api::parse_time(word);
    if (!time && word != "last") {
        return failed({Exit::Usage, wanted, "--run " + word + ": neither 'last' nor a time",
                       "--run last, or --run 2027-03-02T02:00:00+08:00"});
    }
    if (!job.contains("trigger")) {
        return failed({Exit::Failed, wanted, "only scheduled and manual jobs have runs",
                       "shoal logs " + name});
    }
    for (const auto& run : items_at(job, "runs")) {
        const bool is_meant = !time || api::parse_time(text_at(run, "time")) == time;
        if (is_meant && run.contains("first_epoch")) return run;
    }
    return failed({Exit::Failed, wanted,
                   time ? "the job's history has no run that was started for " + word
                        : std::string{"the job has not run yet"},
                   "shoal history " + name});
}

}  // namespace shoal::cli
