#include "cli/jobs/ending.h"

#include "cli/jobs/progress.h"
#include "cli/jobs/settling.h"
#include "cli/text/human.h"
#include "cli/text/text.h"
#include "node/api/replicas.h"
#include "node/base/cause.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>
#include <vector>

namespace shoal::cli {
namespace {

using std::chrono::milliseconds;
using IsMeant = std::function<bool(const std::string&)>;

constexpr milliseconds kEndingWait{300'000};  // longer than what most have for their grace
constexpr milliseconds kEndingPoll{200};
constexpr milliseconds kEndingSilenceMax{10'000};  // an agent that restarts is back by then

class Stopping {
public:
    Stopping(Context& context, const std::string& whose, const IsMeant& is_meant)
        : context_(context),
          is_meant_(is_meant),
          wanted_("confirm that " + whose + " stopped"),
          progress_(context) {}

    // Returns Ok or Interrupted.
    Outcome<Exit> wait_until(milliseconds deadline) {
        for (;;) {
            if (auto polled = poll(); !polled) return failed(polled.error());
            if (!silent_since_ && running_.empty()) return Exit::Ok;
            show();
            if (now() >= deadline) return failed(too_late());
            if (!context_.world.pause(kEndingPoll)) return Exit::Interrupted;
        }
    }

    void conclude(const std::string& remark) {
        if (shown_) progress_.show(remark, Progress::Summary::Remark, {});
    }

    Outcome<Exit> run() {
        auto waited = wait_until(now() + context_.flags.timeout.value_or(kEndingWait));
        if (!waited) return waited;
        if (*waited == Exit::Interrupted) return interrupted();
        conclude("all replicas have stopped");
        for (const auto& slot : away_) {
            warn(context_,
                 fmt::format("{} may still run on {}, which is {}; it stops when that node is back",
                             name_of(slot), slot.node, slot.standing));
        }
        return Exit::Ok;
    }

private:
    [[nodiscard]] milliseconds now() const { return context_.world.now(); }

    static std::string name_of(const Received<api::EndingSlot>& slot) {
        return api::replica_name(slot.job, slot.index, slot.node);
    }

    // Asks what is still ending. That no node answers is not a failure yet: it may pass.
    Outcome<void> poll() {
        const auto answer = context_.client.call(
            request_for(api::kListSlots, {.wanted = wanted_, .query = {.ending = true}}));
        if (!answer) {
            const auto exit = answer.error().exit;
            const bool may_pass = exit == Exit::Unreachable || exit == Exit::TimedOut;
            if (!silent_since_) silent_since_ = now();
            silence_ = answer.error().happened;
            if (may_pass && now() - *silent_since_ < kEndingSilenceMax) return {};
            return failed(answer.error());
        }
        silent_since_.reset();
        running_.clear();
        away_.clear();
        for (const auto& slot : read_list<Received<api::EndingSlot>>(answer->body)) {
            if (!is_meant_(slot.job)) continue;
            (slot.reachable ? running_ : away_).push_back(slot);
        }
        return {};
    }

    [[nodiscard]] std::vector<Progress::Line> lines() const {
        std::vector<Progress::Line> out;
        for (const auto& slot : running_) {
            const bool lingers = slot.detail.code.cause == Cause::Lingering;
            out.push_back(
                {name_of(slot), "draining", (lingers ? "lingers on " : "stops on ") + slot.node});
        }
        return out;
    }

    void show() {
        if (running_.empty()) return;
        shown_ = true;
        progress_.show(fmt::format("{} still to stop", counted(running_.size(), "replica")),
                       Progress::Summary::Passing, lines());
    }

    [[nodiscard]] Failure too_late() const {
        std::vector<std::string> still;
        for (const auto& line : lines()) {
            still.push_back(line.name + " " + line.text);
        }
        if (silent_since_) still.push_back(silence_);
        return {Exit::TimedOut, wanted_, join(still, "\n"),
                "run the command again to keep waiting; a container is killed after its "
                "stop_grace_period"};
    }

    Exit interrupted() {
        progress_.say("stopped waiting; the replicas continue to shut down");
        return Exit::Interrupted;
    }

    Context& context_;
    const IsMeant& is_meant_;
    std::string wanted_;
    Progress progress_;
    std::vector<Received<api::EndingSlot>> running_{};
    std::vector<Received<api::EndingSlot>> away_{};
    std::optional<milliseconds> silent_since_{};
    std::string silence_{};  // why the last question got no answer
    bool shown_ = false;
};

}  // namespace

Outcome<Exit> wait_until_stopped(Context& context, const std::string& whose,
                                 const IsMeant& is_meant) {
    if (context.world.heed_interrupt) context.world.heed_interrupt();
    return Stopping{context, whose, is_meant}.run();
}

Outcome<Exit> wait_until_stopped(Context& context, const std::string& project) {
    return wait_until_stopped(context, "project '" + project + "'", [&](const std::string& job) {
        return job.starts_with(project + "/");
    });
}

StopOrder::StopOrder(Context& context, const std::vector<Job>& jobs)
    : context_(context),
      deadline_(context.world.now() + context.flags.timeout.value_or(kEndingWait)) {
    for (const Job& dependent : jobs) {
        std::vector<const Job*> pending{&dependent};
        while (!pending.empty()) {
            const Job* next = pending.back();
            pending.pop_back();
            for (const auto& after : next->after) {
                const auto other = std::ranges::find(jobs, after.job, &Job::name);
                if (other != jobs.end() && dependents_[after.job].insert(dependent.name).second)
                    pending.push_back(&*other);
            }
        }
    }
}

// A job has more dependents than each of its dependents has.
bool StopOrder::precedes(const std::string& first, const std::string& second) const {
    const auto count = [&](const std::string& job) {
        const auto found = dependents_.find(job);
        return found == dependents_.end() ? 0 : found->second.size();
    };
    return count(first) < count(second);
}

Outcome<void> StopOrder::await_turn(const std::string& job) {
    const std::set<std::string> dependents = dependents_[job];
    const IsMeant is_awaited = [&](const std::string& other) {
        return dependents.contains(other) && stopping_.contains(other);
    };
    const bool waits = std::ranges::any_of(dependents, is_awaited);
    stopping_.insert(job);
    if (!waits) return {};
    if (context_.world.heed_interrupt) context_.world.heed_interrupt();
    const auto whose = "the dependents of " + printable(job);
    Stopping stopping{context_, whose, is_awaited};
    const auto waited = stopping.wait_until(deadline_);
    if (!waited) {
        warn(context_, "the remaining jobs are stopped at once, although " + whose +
                           " may still run: " + waited.error().happened);
        dependents_.clear();
        return {};
    }
    if (*waited == Exit::Interrupted) {
        return failed({Exit::Interrupted, "stop job '" + job + "'",
                       "interrupted while its dependents were stopping; it keeps running",
                       "run the same command again to continue"});
    }
    stopping.conclude(whose + " have stopped");
    return {};
}

std::vector<Job> jobs_with_dependencies(Context& context, std::vector<std::string> names) {
    std::vector<Job> out;
    for (std::size_t i = 0; i < names.size(); ++i) {
        auto job = fetch_job(context.client, names[i]);
        if (!job) continue;
        for (const auto& after : job->after) {
            if (std::ranges::count(names, after.job) == 0) names.push_back(after.job);
        }
        out.push_back(std::move(*job));
    }
    return out;
}

}  // namespace shoal::cli
