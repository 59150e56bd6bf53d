#include "cli/jobs/manual_run.h"

#include "cli/frame/write.h"
#include "cli/jobs/job.h"
#include "cli/jobs/log_line.h"
#include "cli/jobs/log_nodes.h"
#include "cli/jobs/named_jobs.h"
#include "cli/jobs/run_history.h"
#include "cli/text/text.h"
#include "node/api/values.h"
#include "node/base/ascii.h"
#include "node/base/cause.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <ostream>
#include <string>
#include <utility>
#include <vector>

namespace shoal::cli {
namespace {

constexpr std::chrono::milliseconds kManualRunPoll{300};
constexpr std::chrono::milliseconds kManualRunSilenceMax{10'000};  // an agent restarts within it

struct ManualRunOptions {
    std::string name{};
    std::string at{};
    bool detach = false;
    bool no_deps = false;
    bool resume = false;
};

// Follows the run that the write with the generation `request` has asked for.
class ManualRunFollower {
public:
    ManualRunFollower(Context& context, std::string name, std::uint64_t request)
        : context_(context),
          name_(std::move(name)),
          request_(request),
          printer_(context, LogPrinter::Times::Off) {}

    Outcome<Exit> follow() {
        const auto begun = context_.world.now();
        answered_at_ = begun;
        for (;;) {
            if (auto polled = poll(); !polled) return failed(polled.error());
            if (run_.json.is_object() && run_.state != "running") return finish();
            if (job_.expired) return failed(job_is_gone());
            if (was_cancelled()) {
                return failed({Exit::Conflict, wanted(),
                               "the request was cancelled, because the job was stopped or changed "
                               "on another node at the same time",
                               history_hint()});
            }
            show_progress();
            (void)show_output();
            if (context_.flags.timeout && context_.world.now() - begun >= *context_.flags.timeout) {
                return failed({Exit::TimedOut,
                               {},
                               name_ + ": the run has not ended, and continues in the background",
                               history_hint()});
            }
            if (!context_.world.pause(kManualRunPoll)) {
                say("stopped waiting; the run continues in the background");
                return Exit::Interrupted;
            }
        }
    }

private:
    [[nodiscard]] std::string wanted() const { return "run job '" + name_ + "'"; }

    [[nodiscard]] std::string history_hint() const { return "shoal history " + name_ + " -o wide"; }

    [[nodiscard]] Failure job_is_gone() const {
        const auto expires = api::parse_time(job_.expires);
        if (job_.expired || (expires && *expires <= context_.world.wall())) {
            return {Exit::Failed,
                    {},
                    name_ + ": the job expired before the run had a result",
                    "give its project more time: shoal up --ttl TIME"};
        }
        return {Exit::Failed, {}, name_ + ": the job was removed before the run had a result", {}};
    }

    Outcome<void> poll() {
        auto answer = fetch_job(context_.client, name_, wanted());
        if (!answer) {
            const bool may_return = answer.error().exit == Exit::Unreachable &&
                                    context_.world.now() - answered_at_ < kManualRunSilenceMax;
            if (may_return) return {};
            if (job_.json.is_object() && answer.error().cause == Cause::NoSuchJob) {
                return failed(job_is_gone());
            }
            return failed(answer.error());
        }
        answered_at_ = context_.world.now();
        job_ = std::move(*answer);
        for (const auto& run : read_list<Received<api::JobRun>>(member(job_.json, "runs"))) {
            if (run.request == request_) run_ = run;
        }
        return {};
    }

    [[nodiscard]] bool was_cancelled() const {
        return !run_.json.is_object() && job_.generation >= request_ &&
               or_empty(job_.requested_run).request != request_;
    }

    void say(const std::string& text) {
        if (!context_.talkative() || std::exchange(last_said_, text) == text) return;
        context_.world.err << printable(name_ + ": " + text) << '\n' << std::flush;
    }

    // Tells why the run has no replica yet.
    void show_progress() {
        if (!run_.json.is_object() || job_.slots.empty()) return;
        const auto detail = job_.slots.front().detail.text;
        if (job_.slots.front().node.empty() && !detail.empty()) say(detail);
    }

    // The output of a single replica is passed on without a prefix, each stream to its own.
    void show_line(const LogLine& line) {
        if (job_.mode == "global" || job_.replicas > 1) {
            return printer_.print(line);
        }
        const bool is_error = line.stream == "stderr";
        const bool is_terminal =
            is_error ? context_.world.err_is_terminal : context_.world.out_is_terminal;
        auto& stream = is_error ? context_.world.err : context_.world.out;
        stream << (is_terminal ? tame(line.text) : line.text) << '\n';
    }

    // Returns true if there was any.
    bool show_output() {
        if (!context_.talkative() || !run_.json.is_object()) return false;
        if (!logs_) {
            const LogWish wish{.job = name_,
                               .first_epoch = run_.first_epoch.value_or(0),
                               .last_epoch = run_.last_epoch.value_or(0)};
            logs_.emplace(context_, wish, Until::Stopped);
        }
        if (!logs_->discover()) return false;
        logs_->ask_all();
        bool any = false;
        while (const auto line = logs_->take()) {
            show_line(*line);
            any = true;
        }
        context_.world.out.flush();
        return any;
    }

    Outcome<Exit> finish() {
        // The last lines can reach their file a moment after the container's exit.
        bool more = context_.talkative();
        while (more) {
            more = context_.world.pause(kManualRunPoll) && show_output();
        }
        if (!context_.talkative()) {
            print(View{run_.json, {run_.time}, {}, {}}, context_.flags.shape, context_.world.out);
        }
        if (run_.twice) warn(context_, "a replica of this run was started on two nodes");
        if (run_.state == "complete" || run_.state == "twice") {
            say("run " + run_.time + " is complete");
            return Exit::Ok;
        }
        const auto code = std::clamp<std::int64_t>(run_.exit_code.value_or(0), 0, 255);
        return failed(
            {code == 0 ? Exit::Unhealthy : static_cast<Exit>(code),
             {},
             fmt::format("{}: run {} did not complete: {}", name_, run_.time, run_.detail.text),
             job_.after.empty() ? history_hint()
                                : "shoal history " + name_ + " --run " + run_.time});
    }

    Context& context_;
    std::string name_;
    std::uint64_t request_;
    LogPrinter printer_;
    std::optional<LogNodes> logs_{};
    Job job_{};
    Received<api::JobRun> run_{};  // null until it has started
    std::string last_said_{};
    std::chrono::milliseconds answered_at_{};
};

std::string describe_resumed_step(const api::RunStep& step, bool runs) {
    if (!runs && step.runs_on_resume) return "skip " + step.name + ": it has not completed";
    if (!runs) return "skip " + step.name;
    if (!step.run) return "run  " + step.name + ": it has no record of this run";
    if (step.run->state == "running") return "wait " + step.name + ": it is still in progress";
    if (step.completed == 0) return "run  " + step.name;
    return fmt::format("run  {}: {} of {} indexes", step.name, step.replicas - step.completed,
                       step.replicas);
}

// Shows the steps that will run, and asks before a step without a record does.
Outcome<api::NewRun> plan_resume(Context& context, const std::string& name,
                                 const ManualRunOptions& options) {
    const auto wanted = "resume job '" + name + "'";
    const auto run =
        fetch_run_steps(context, name, options.at.empty() ? "failed" : options.at, wanted);
    if (!run) return failed(run.error());
    if (run->failed_step.empty()) {
        return failed({Exit::Conflict, wanted, "run " + run->time + " is " + run->state,
                       "shoal history " + name});
    }
    std::string plan = printable(name + ": plan to resume run " + run->time) + '\n';
    std::vector<std::string> unrecorded;
    for (const api::RunStep& step : run->steps) {
        const bool runs = options.no_deps ? step.name == name : step.runs_on_resume;
        if (runs && !step.run) unrecorded.push_back(step.name);
        plan += "  " + printable(describe_resumed_step(step, runs)) + '\n';
    }
    if (context.talkative()) context.world.err << plan << std::flush;
    if (!unrecorded.empty()) {
        const auto agreed =
            confirm(context, wanted,
                    printable("there is no record of this run for " + join(unrecorded, ", ") +
                              ", so completed work may be repeated"));
        if (!agreed) return failed(agreed.error());
    }
    return api::NewRun{.at = run->time,
                       .no_deps = options.no_deps,
                       .resume = true,
                       .repeat_unrecorded = !unrecorded.empty()};
}

Outcome<Exit> start_manual_run(Context& context, const ManualRunOptions& options) {
    const auto wanted = "run job '" + options.name + "'";
    const auto job = fetch_named_job(context, job_word(options.name), wanted);
    if (!job) return failed(job.error());
    if (job->trigger.empty()) {
        return failed({Exit::Conflict, wanted, "only scheduled and manual jobs have runs",
                       "to start its replicas again: shoal restart " + job->name});
    }
    api::NewRun body{.no_deps = options.no_deps};
    if (!options.at.empty()) body.at = options.at;
    if (options.resume) {
        auto planned = plan_resume(context, job->name, options);
        if (!planned) return failed(planned.error());
        body = std::move(*planned);
    }
    const auto answer =
        write(context, api::kRunJob, {.wanted = wanted, .name = job->name, .body = body});
    if (!answer) return failed(answer.error());
    if (options.detach) {
        show_written(context, answer->json, job->name,
                     fmt::format("run of '{}' requested", printable(job->name)));
        return Exit::Ok;
    }
    if (context.world.heed_interrupt) context.world.heed_interrupt();
    return ManualRunFollower{context, job->name, answer->written.generation}.follow();
}

}  // namespace

void add_manual_run_command(Program& program, CLI::App& group) {
    auto options = std::make_shared<ManualRunOptions>();
    auto command =
        program.command(group, "run", "run a scheduled or manual job now, and show its output",
                        [options](Context& context) { return start_manual_run(context, *options); },
                        {.acks = true, .objects = Objects::Jobs});
    command.add_option("NAME", options->name, "name of the job").required();
    command.add_flag("-d,--detach", options->detach, "do not wait for the run");
    command.add_flag("--no-deps", options->no_deps,
                     "do not run or wait for the jobs that this job depends on");
    command.add_flag("--resume", options->resume,
                     "continue the last failed run, or the run of --at, and skip its completed "
                     "steps and indexes");
    command
        .add_option("--at", options->at,
                    "value of SHOAL_RUN_TIME, such as 2027-03-02T02:00:00+08:00; the run waits "
                    "for a time in the future")
        .type_name("TIME");
}

}  // namespace shoal::cli
