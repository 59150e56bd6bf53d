#include "cli/jobs/ending.h"

#include "cli/jobs/progress.h"
#include "cli/jobs/settling.h"
#include "cli/text/human.h"
#include "cli/text/text.h"
#include "node/api/replicas.h"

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

    Outcome<Exit> run() {
        const auto deadline = now() + context_.flags.timeout.value_or(kEndingWait);
        for (;;) {
            if (auto polled = poll(); !polled) return failed(polled.error());
            if (!silent_since_ && running_.empty()) break;
            show();
            if (now() >= deadline) return failed(too_late());
            if (!context_.world.pause(kEndingPoll)) return interrupted();
        }
        if (shown_) progress_.show("all replicas have stopped", Progress::Summary::Remark, {});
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
            {.wanted = wanted_, .path = "/v1/slots", .query = {{"ending", "1"}}});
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
            // Agents of 0.1.0 do not know the question, and tell of the jobs that are wanted.
            if (!slot.json.contains("reachable")) continue;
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

}  // namespace shoal::cli
