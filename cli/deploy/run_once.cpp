#include "cli/deploy/run_once.h"

#include "cli/deploy/attached_output.h"
#include "cli/frame/write.h"
#include "cli/input/attached_input.h"
#include "cli/jobs/job.h"
#include "cli/jobs/log_line.h"
#include "cli/jobs/log_nodes.h"
#include "cli/jobs/reasons.h"
#include "cli/jobs/settling.h"
#include "cli/jobs/wait.h"
#include "cli/text/text.h"
#include "node/base/cause.h"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <csignal>
#include <map>
#include <optional>
#include <unistd.h>
#include <utility>
#include <vector>

namespace shoal::cli {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kRunPoll{300};
constexpr milliseconds kRunSilenceMax{10'000};  // an agent that restarts is back by then
constexpr milliseconds kLastOutputMax{30'000};  // for the log writer to end after its container

constexpr milliseconds kAbsenceMax{60'000};  // for the command's node to return

std::atomic<int> end_signal{0};

// Only the first signal counts: timeout(1) and a closing terminal each send two, and a second
// SIGINT would end the process.
void interrupt_once(int signal) {
    if (end_signal.exchange(signal) == 0) (void)::kill(::getpid(), SIGINT);
}

// The status that a shell gives for the signal that ended the wait.
Exit exit_after_signal() {
    const int signal = end_signal;
    return signal == 0 ? Exit::Interrupted : static_cast<Exit>(128 + signal);
}

bool starts_once(const Json& job) {
    return count_at(job, "replicas") == 1 && number_at(member(job, "batch"), "retries") == 0;
}

class RunToEnd {
public:
    RunToEnd(Context& context, std::string name, const std::string& attached, bool has_input)
        : context_(context),
          name_(std::move(name)),
          nodes_(context, {.job = name_}, Until::Stopped),
          printer_(context, LogPrinter::Times::Off),
          reasons_(context) {
        if (!attached.empty()) attached_.emplace(context, name_, attached);
        if (has_input) input_.emplace(context, name_);
    }

    Outcome<Exit> run() {
        auto end = wait_for_end();
        if (!attached_) {
            show_rest();
        } else if (end && is_over()) {
            copy_rest();
        }
        if (end && is_over()) end = judged_by_input(*end);
        remove();
        return judged_by_output(std::move(end));
    }

private:
    [[nodiscard]] milliseconds now() const { return context_.world.now(); }

    [[nodiscard]] std::string wanted() const { return "run '" + name_ + "' to completion"; }

    Outcome<Exit> wait_for_end() {
        const auto begun = now();
        for (;;) {
            if (auto polled = poll(); !polled) return failed(polled.error());
            const bool busy = attached_ && copy_page() == AttachedOutput::Progress::Copied;
            if (!attached_) show_written();
            if (!context_.world.out) return Exit::Ok;  // The caller reports that it cannot write.
            if (input_ && !job_.slots.empty()) {
                if (auto fed = input_->advance(job_.slots.front()); !fed)
                    return failed(fed.error());
            }
            if (is_over()) return verdict();
            if (const auto* lost = lost_replica()) return unknown_outcome(*lost);
            if (is_hopeless(begun)) {
                return failed({Exit::NotPlaced,
                               wanted(),
                               "no node can run the job\n" + reasons_.tables(),
                               {}});
            }
            if (context_.flags.timeout && now() - begun >= *context_.flags.timeout)
                return timed_out();
            if (!context_.world.pause(busy ? milliseconds{0} : kRunPoll))
                return exit_after_signal();
        }
    }

    // Asks how the job is. That no node answers is not a failure yet: it may pass.
    Outcome<void> poll() {
        auto answer = fetch_job(context_.client, name_, wanted());
        if (answer) {
            job_ = std::move(*answer);
            silent_since_.reset();
            return {};
        }
        const bool known = !job_.json.is_null();
        const bool gone = known && answer.error().exit == Exit::Failed;
        if (!gone && tolerates_silence()) return {};
        return failed(answer.error());
    }

    // Notes that a node did not answer. False: that has lasted longer than a restart of its agent.
    bool tolerates_silence() {
        if (!silent_since_) silent_since_ = now();
        return now() - *silent_since_ < kRunSilenceMax;
    }

    // Failed without a status: it never started here, and may elsewhere in a moment.
    [[nodiscard]] bool has_ended(const api::Slot& slot) {
        if (slot.state == "complete") return true;
        if (slot.state != "failed") return false;
        if (slot.exit_code > 0) return true;
        if (!failed_since_) failed_since_ = now();
        return now() - *failed_since_ >= Settling::kGivenUp;
    }

    [[nodiscard]] bool is_over() {
        return !job_.slots.empty() && job_.slots.size() >= job_.replicas &&
               std::ranges::all_of(job_.slots,
                                   [this](const api::Slot& slot) { return has_ended(slot); });
    }

    [[nodiscard]] bool is_pending() const {
        return std::ranges::any_of(job_.slots, [](const api::Slot& slot) {
            return slot.state == "pending" && slot.detail.code.cause != Cause::OutcomeUnknown;
        });
    }

    // A replica that was started on a node which is absent now.
    [[nodiscard]] const api::Slot* absent_replica() const {
        const auto found = std::ranges::find_if(job_.slots, [](const api::Slot& slot) {
            return slot.state == "pending" && slot.detail.code.cause == Cause::OutcomeUnknown;
        });
        return found == job_.slots.end() ? nullptr : &*found;
    }

    // The same, once that has lasted longer than a restart of its agent.
    [[nodiscard]] const api::Slot* lost_replica() {
        const api::Slot* absent = absent_replica();
        if (absent == nullptr) {
            absent_since_.reset();
        } else if (!absent_since_) {
            absent_since_ = now();
            warn(context_, slot_name(name_, *absent) + " " + absent->detail.text +
                               "; waiting a minute for that node");
        }
        return absent_since_ && now() - *absent_since_ >= kAbsenceMax ? absent : nullptr;
    }

    Outcome<Exit> unknown_outcome(const api::Slot& slot) const {
        std::string hint = "check what the command has done before you repeat it";
        if (slot.state == "pending") hint += "; it may run on until its node is reached again";
        return failed(
            {Exit::Unreachable, wanted(),
             "the outcome is unknown: " + slot_name(name_, slot) + ": " + slot.detail.text, hint,
             Cause::OutcomeUnknown});
    }

    Outcome<Exit> timed_out() {
        if (const auto* absent = absent_replica()) return unknown_outcome(*absent);
        if (!is_pending()) {
            return failed(
                {Exit::TimedOut, wanted(), "the command did not exit within the timeout", {}});
        }
        reasons_.refresh({job_});
        return failed({Exit::NotPlaced,
                       wanted(),
                       "the job was not placed within the timeout\n" + reasons_.tables(),
                       {}});
    }

    [[nodiscard]] bool is_hopeless(milliseconds begun) {
        if (!is_pending() || context_.flags.timeout || now() - begun < kExplainAfter) return false;
        reasons_.refresh({job_});
        for (const auto& line : reasons_.take_news()) {
            if (context_.talkative()) context_.world.err << printable(line) << '\n';
        }
        return now() - begun >= kHopeless && reasons_.nobody_bids();
    }

    // The worst of all replicas'.
    Outcome<Exit> verdict() {
        std::int64_t worst = 0;
        for (const auto& slot : job_.slots) {
            const auto code = slot.exit_code.value_or(0);
            worst = std::max(worst, code);
            if (slot.state != "failed") continue;
            if (slot.detail.code.cause == Cause::OutcomeUnknown) return unknown_outcome(slot);
            if (code <= 0) {
                return failed({Exit::Unhealthy,
                               wanted(),
                               slot_name(name_, slot) + ": " + slot.detail.text,
                               {}});
            }
            if (context_.talkative()) {
                context_.world.err
                    << fmt::format("{} exited on {}: {}\n", slot_name(name_, slot),
                                   printable(slot.node), printable(slot.detail.text));
            }
        }
        return static_cast<Exit>(std::min<std::int64_t>(worst, 255));
    }

    Outcome<Exit> judged_by_input(Exit end) {
        if (!input_) {
            warn_of_waiting_input(context_);
            return end;
        }
        const auto finished = input_->finish();
        if (!finished && end == Exit::Ok) return failed(finished.error());
        return end;
    }

    // A command whose output is not exact has not succeeded, whatever its status was.
    Outcome<Exit> judged_by_output(Outcome<Exit> end) {
        const auto problem =
            attached_ && !attached_->problem().empty()
                ? "the output is not what the command wrote: " + attached_->problem()
            : incomplete_ ? "the output may be incomplete; later: shoal logs " + name_
                          : "";
        if (problem.empty()) return end;
        if (end && *end == Exit::Ok) return failed({Exit::Failed, wanted(), problem, {}});
        warn(context_, problem);
        return end;
    }

    AttachedOutput::Progress copy_page() {
        return job_.slots.empty() ? AttachedOutput::Progress::Idle
                                  : attached_->copy_page(job_.slots.front());
    }

    // Copies until the node says that the output is complete. A node that never says so is done
    // when it has nothing more after a pause.
    void copy_rest() {
        using Progress = AttachedOutput::Progress;
        auto last_output = now();
        for (auto before = Progress::Copied; context_.world.out;) {
            const auto progress = copy_page();
            if (progress != Progress::NoAnswer) silent_since_.reset();
            const bool stays_idle = progress == Progress::Idle && before == Progress::Idle;
            if (progress == Progress::Complete || stays_idle) return;
            const bool copied = progress == Progress::Copied;
            if (copied) last_output = now();
            incomplete_ = (progress == Progress::NoAnswer && !tolerates_silence()) ||
                          now() - last_output >= kLastOutputMax ||
                          !context_.world.pause(copied ? milliseconds{0} : kRunPoll);
            if (incomplete_) return;
            before = progress;
        }
    }

    // An earlier job of this name may have left logs, in containers of lower epochs.
    [[nodiscard]] bool is_of_this_run(const LogLine& line) const {
        const auto first = first_epochs_.find(line.slot);
        return first == first_epochs_.end() || line.epoch >= first->second;
    }

    [[nodiscard]] bool is_from_runtime(const LogLine& line) const {
        return std::ranges::any_of(job_.slots, [&](const api::Slot& slot) {
            return slot.index == line.slot && is_runtime_error(slot, line);
        });
    }

    // One replica's words are passed on as they are, to where they belong.
    void print(const LogLine& line) {
        const bool alone = job_.replicas <= 1;
        if (!alone || !context_.talkative()) {
            printer_.print(line);
            return;
        }
        const bool is_error = line.stream == "stderr";
        auto& stream = is_error ? context_.world.err : context_.world.out;
        const bool terminal =
            is_error ? context_.world.err_is_terminal : context_.world.out_is_terminal;
        stream << (terminal ? tame(line.text) : line.text) << '\n';
    }

    // False: there was nothing.
    bool show_written() {
        for (const auto& slot : job_.slots) {
            if (slot.node.empty()) continue;
            first_epochs_.try_emplace(slot.index, slot.epoch);
        }
        if (first_epochs_.empty()) return false;
        knows_nodes_ = nodes_.discover().has_value();
        if (!knows_nodes_) return false;
        nodes_.ask_all();
        bool any = false;
        while (const auto line = nodes_.take()) {
            if (is_of_this_run(*line) && !is_from_runtime(*line)) print(*line);
            any = true;
        }
        context_.world.out.flush();
        return any;
    }

    // True if the last show_written() did not reach a node on which a replica has ended.
    [[nodiscard]] bool misses_output() const {
        return std::ranges::any_of(job_.slots, [this](const api::Slot& slot) {
            const bool ended = slot.exit_code || slot.state == "complete";
            return ended && (!knows_nodes_ || nodes_.is_away(slot.node));
        });
    }

    // The last words may come to their file a moment after the end, and the agent that has them may
    // be restarting just then.
    void show_rest() {
        if (job_.json.is_null()) return;
        while (context_.world.pause(kRunPoll)) {
            if (misses_output()) nodes_.retry_at_once();
            if (show_written()) continue;
            if (!misses_output()) {
                if (knows_nodes_) silent_since_.reset();
                return;
            }
            if (tolerates_silence()) continue;
            incomplete_ = true;
            return;
        }
    }

    void remove() {
        // Every attempt carries the same submission id, so that it is one removal.
        const auto request = write_request(context_, removal_request(name_));
        auto gone = context_.client.call(request);
        while (!gone && gone.error().exit == Exit::Unreachable && tolerates_silence() &&
               context_.world.pause(kRunPoll)) {
            gone = context_.client.call(request);
        }
        if (gone) {
            warn_of(context_, {api::read_response<api::Written>(gone->body)});
        } else if (gone.error().cause != Cause::NoSuchJob) {
            warn(context_,
                 fmt::format("job '{0}' was not removed: {1}; to remove it later: shoal rm {0}",
                             printable(name_), gone.error().happened));
        }
    }

    Context& context_;
    std::string name_;
    LogNodes nodes_;
    LogPrinter printer_;
    Reasons reasons_;
    std::optional<AttachedOutput> attached_{};
    std::optional<AttachedInput> input_{};
    Job job_{};
    bool incomplete_ = false;
    std::map<std::uint64_t, std::uint64_t> first_epochs_{};  // by slot
    bool knows_nodes_ = true;  // the last question for the list of nodes was answered
    std::optional<milliseconds> silent_since_{};
    std::optional<milliseconds> failed_since_{};
    std::optional<milliseconds> absent_since_{};
};

}  // namespace

bool wants_exact_output(const Context& context, const Json& job) {
    const auto format = context.flags.shape.format;
    return starts_once(job) && !context.world.out_is_terminal &&
           (format == Format::Columns || format == Format::WideColumns);
}

Outcome<void> attach_input(const std::string& wanted, Json& job) {
    if (!starts_once(job)) {
        return failed(
            {Exit::Usage,
             wanted,
             "-i: standard input can be read only once, so it needs one replica and no retries",
             {}});
    }
    job["process"]["attach_stdin"] = true;
    return {};
}

void catch_end_signals(const World& world) {
    if (!world.heed_interrupt) return;
    world.heed_interrupt();
    for (const int signal : {SIGTERM, SIGHUP}) {
        struct sigaction action {};

        // An ignored signal stays ignored, as under nohup.
        if (::sigaction(signal, nullptr, &action) != 0 || action.sa_handler == SIG_IGN) continue;
        action.sa_handler = interrupt_once;
        action.sa_flags = 0;
        ::sigaction(signal, &action, nullptr);
    }
}

Outcome<Exit> run_to_its_end(Context& context, const std::string& name, const std::string& attached,
                             bool has_input) {
    // The job is removed also when the reader of a pipe goes away.
    (void)std::signal(SIGPIPE, SIG_IGN);
    return RunToEnd{context, name, attached, has_input}.run();
}

}  // namespace shoal::cli
