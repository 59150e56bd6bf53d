#include "cli/jobs/wait.h"

#include "cli/jobs/batches.h"
#include "cli/jobs/exited.h"
#include "cli/jobs/hooks.h"
#include "cli/jobs/job.h"
#include "cli/jobs/progress.h"
#include "cli/jobs/reasons.h"
#include "cli/jobs/release.h"
#include "cli/jobs/replicas.h"
#include "cli/jobs/wait_messages.h"
#include "cli/text/text.h"
#include "node/api/progress.h"
#include "node/base/ascii.h"
#include "node/base/cause.h"
#include "node/job/release.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <utility>

namespace shoal::cli {
namespace {

using std::chrono::milliseconds;
using Stage = Settling::Stage;

constexpr milliseconds kWait{300'000};  // an image may have to come first
constexpr milliseconds kPollEvery{300};
constexpr milliseconds kSilenceMax{10'000};  // an agent that restarts is back by then

// A first version gets no verdict, so only its replicas show this.
bool is_on_probation(const Job& job) {
    return std::ranges::any_of(job.slots, [](const api::Slot& slot) {
        const Cause cause = slot.detail.code.cause;
        return cause == Cause::Probation || cause == Cause::Registering;
    });
}

Job with_successor_only(Job job, const RestartedReplica& old) {
    std::erase_if(job.slots, [&](const api::Slot& slot) { return slot.index != old.index; });
    job.release.reset();
    job.replicas = job.slots.size();
    for (auto& slot : job.slots) {
        slot.outdated = false;
        if (slot.epoch > old.epoch || slot.node.empty()) continue;
        static_cast<api::Replica&>(slot) = {.state = "restarting", .node = slot.node};
    }
    return job;
}

// Tests whose subject is not this wait shorten it.
milliseconds steady_period(const Context& context) {
    const auto given = parse_number<std::uint32_t>(context.world.variable("SHOAL_TEST_STEADY_MS"));
    return given ? milliseconds{*given} : api::kSteadyAfter;
}

// Whether the cluster rolls the release back if it fails.
enum class Undoing : std::uint8_t { Never, ByDefault, OnRequest };

Undoing undoing_of(const api::Rollout& rollout) {
    if (!rollout.rollback || (rollout.state != "rolling" && rollout.state != "rolled-back"))
        return Undoing::Never;
    return rollout.by_default ? Undoing::ByDefault : Undoing::OnRequest;
}

class Waiting {
public:
    Waiting(Context& context, std::vector<Awaited> awaited, Ending ending,
            std::optional<RolloutId> rollout)
        : context_(context),
          awaited_(std::move(awaited)),
          ending_(ending),
          settling_(awaited_, steady_period(context)),
          progress_(context),
          reasons_(context),
          jobs_(awaited_.size()),
          ahead_(awaited_.size()),
          rollout_(std::move(rollout)) {}

    Outcome<Exit> run() {
        const auto started = now();
        auto deadline = started;
        for (;;) {
            const Exit if_late = exit_if_late();  // A rollback hides what the release waited for.
            const auto polled = poll();
            auto ended = follow_rollout(if_late);
            show_unless_outdated(ended.has_value());
            if (auto expired = early_expiry()) return failed(std::move(*expired));
            if (ended) return failed(std::move(*ended));
            if (!polled) return failed(polled.error());
            const auto limit = context_.flags.timeout.value_or(std::max(kWait, patience_) +
                                                               configured_wait(jobs_));
            deadline = extended_for_batches(std::max(deadline, started + limit));
            if (has_updated_more() && !context_.flags.timeout)
                deadline = std::max(deadline, now() + kWait);
            if (auto outcome = outcome_by(deadline)) return std::move(*outcome);
            if (!context_.world.pause(kPollEvery)) return interrupted();
        }
    }

    [[nodiscard]] const std::vector<Job>& jobs() const { return jobs_; }

    [[nodiscard]] bool is_undone_on_failure() const { return undoing_ != Undoing::Never; }

    [[nodiscard]] WaitMessages messages() const {
        return {awaited_, ending_, jobs_, ahead_, reasons_};
    }

private:
    [[nodiscard]] milliseconds now() const { return context_.world.now(); }

    // Members that take turns need the time of a release each.
    bool has_updated_more() {
        std::ptrdiff_t updated = 0;
        for (const Job& job : ahead_) {
            updated += std::ranges::count_if(job.slots, [](const api::Slot& slot) {
                return !slot.outdated && slot.state == "healthy";
            });
        }
        return std::exchange(most_updated_, std::max(most_updated_, updated)) < updated;
    }

    // Without --timeout, the time does not run out while a replica of a batch is at work.
    [[nodiscard]] milliseconds extended_for_batches(milliseconds deadline) const {
        if (context_.flags.timeout || !is_any_batch_running(jobs_)) return deadline;
        return std::max(deadline, now() + kWait);
    }

    // The first job whose release was paused or has failed since it was written; null if none has.
    [[nodiscard]] const Job* stopped_release() const {
        for (std::size_t i = 0; i < ahead_.size(); ++i) {
            const Job& job = ahead_[i];
            const bool has_stopped = has_failed_release(job) || release_state(job) == "paused";
            if (has_stopped && !awaited_[i].is_restored &&
                job.generation >= awaited_[i].generation) {
                return &jobs_[i];
            }
        }
        return nullptr;
    }

    [[nodiscard]] bool is_monitored() const {
        return awaits_outcome_ || std::ranges::any_of(ahead_, awaits_verdict) ||
               std::ranges::any_of(ahead_, is_on_probation);
    }

    // An expired job has no replicas, so it would count as settled.
    std::optional<Failure> early_expiry() {
        for (std::size_t i = 0; i < jobs_.size() && !was_healthy_; ++i) {
            const bool is_written =
                !awaited_[i].any_version && jobs_[i].generation >= awaited_[i].generation;
            if (!is_written || !jobs_[i].expired) continue;
            return Failure{Exit::Unhealthy, messages().wanted(),
                           "the time to live of " + awaited_[i].name +
                               " ended before all replicas were healthy",
                           "a longer --ttl"};
        }
        was_healthy_ |= settling_.stage() == Stage::Steady || settling_.stage() == Stage::Settled;
        return std::nullopt;
    }

    // Returns the failure if the cluster has ended the release.
    std::optional<Failure> follow_rollout(Exit if_late) {
        if (!rollout_) return std::nullopt;
        const auto found = fetch_rollout(context_, *rollout_);
        awaits_outcome_ = !found || (found->decisive && found->state != "held");
        undoing_ = found ? undoing_of(*found) : Undoing::Never;
        // The cluster has the last word if its deadline is the longer one.
        if (found && milliseconds{found->deadline_ms} > kWait)
            patience_ = milliseconds{found->deadline_ms} + kWait;
        if (!found || !has_broken_off(*found)) return std::nullopt;
        // A job's own failure action is waited for, and has a report of its own.
        const bool is_up_to_job = found->state == "failed" && stopped_release() != nullptr;
        if (is_up_to_job) return std::nullopt;
        return rollout_failure(context_, rollout_->project, *found, if_late);
    }

    // The cluster's verdict is waited for, because a rollback may follow it.
    [[nodiscard]] bool leaves_crashes_to_verdict() const {
        if (undoing_ == Undoing::ByDefault) return true;
        const auto name = replica_word(settling_.crashing()).job;
        return std::ranges::any_of(
            ahead_, [&](const Job& job) { return job.name == name && fails_on_crashes(job); });
    }

    // How the command ends; nothing while it goes on waiting.
    std::optional<Outcome<Exit>> outcome_by(milliseconds deadline) {
        const auto ends_with = [](Failure failure) {
            return std::optional<Outcome<Exit>>{std::in_place, failed(std::move(failure))};
        };
        const Stage stage = settling_.stage();
        if (const Job* job = stopped_release()) {
            const bool is_undone_soon = is_undone_on_failure() && has_failed_release(*job);
            if ((is_undone_soon || is_rolling_back(*job)) && now() < deadline) return std::nullopt;
            return ends_with(release_failure(context_, *job));
        }
        if (stage == Stage::Settled && !is_monitored()) {
            return std::optional<Outcome<Exit>>{std::in_place, Exit::Ok};
        }
        if (stage == Stage::Crashing && !leaves_crashes_to_verdict()) {
            return ends_with(messages().crashing(context_, settling_.crashing()));
        }
        look_into_pending();
        const bool is_asked = undoing_ == Undoing::OnRequest;
        if (is_hopeless()) return ends_with(messages().not_settled(Exit::NotPlaced, is_asked));
        if (now() >= deadline) return ends_with(too_late());
        return std::nullopt;
    }

    // False: no node says anything of it, which may pass.
    Outcome<bool> ask(const Awaited& one, Job& job) {
        auto answer = fetch_job(context_.client, one.name, messages().wanted());
        if (answer) {
            job = std::move(*answer);
            return true;
        }
        const auto& failure = answer.error();
        const bool away = failure.exit == Exit::Unreachable || failure.exit == Exit::TimedOut;
        if (!silent_since_) {
            silent_since_ = now();
            if (away) {
                progress_.say(fmt::format("{}; still waiting",
                                          fmt::join(split(failure.happened, '\n'), "; ")));
            }
        }
        // A node asked instead may not have heard of the job yet; one that had was told of its end.
        const bool unknown = failure.exit == Exit::Failed && job.json.is_null();
        if ((away || unknown) && now() - *silent_since_ < kSilenceMax) return false;
        return failed(failure);
    }

    Outcome<void> poll() {
        bool all = true;
        for (std::size_t i = 0; i < awaited_.size(); ++i) {
            const auto told = ask(awaited_[i], jobs_[i]);
            if (!told) return failed(told.error());
            all = all && *told;
        }
        if (!all) return {};
        silent_since_.reset();
        for (std::size_t i = 0; i < jobs_.size(); ++i) {
            ahead_[i] = looking_ahead(awaited_[i].any_version ? with_any_version(jobs_[i])
                                                              : with_canaries_only(jobs_[i]));
            if (const auto& old = awaited_[i].restarted)
                ahead_[i] = with_successor_only(jobs_[i], *old);
        }
        skip_waiting_verify_jobs(ahead_);
        settling_.observe(now(), ahead_);
        if (!settling_.unplaced_since()) reasons_.forget();
        return {};
    }

    // After a rollback, the healthy replicas of the previous version would look like a success.
    void show_unless_outdated(bool has_failed) {
        const bool is_rolled_back = has_failed && is_undone_on_failure();
        if (!silent_since_ && !is_rolled_back) show();
    }

    void show() {
        std::vector<Progress::Line> lines;
        // The error is about to give the reasons.
        const bool gives_up = !context_.flags.timeout && reasons_.nobody_bids();
        for (std::size_t i = 0; i < ahead_.size(); ++i) {
            const auto& name = awaited_[i].name;
            const auto more = progress_lines(name, ahead_[i].slots, [&](const api::Slot& slot) {
                return gives_up ? "" : reasons_.sentence(name, slot);
            });
            lines.insert(lines.end(), more.begin(), more.end());
        }
        std::string remark;
        if (settling_.stage() == Stage::Steady) remark = "; confirming for 5 s";
        if (settling_.stage() == Stage::Settled && is_monitored()) {
            remark = "; monitoring the new version";
        }
        progress_.show(fmt::format("{}: {}{}", join(messages().names(), ", "),
                                   replica_summary(ahead_), remark),
                       remark.empty() ? Progress::Summary::Passing : Progress::Summary::Remark,
                       lines);
    }

    void look_into_pending() {
        const auto since = settling_.unplaced_since();
        if (!since || now() - *since < kExplainAfter) return;
        reasons_.refresh(ahead_);
        for (const auto& line : reasons_.take_news()) {
            if (context_.talkative()) progress_.say(line);
        }
        show();
    }

    // A node may still join or free something, so whoever gave a time is left to hope that long.
    [[nodiscard]] bool is_hopeless() const {
        const auto since = settling_.pending_since();
        return !context_.flags.timeout && since && now() - *since >= kHopeless &&
               reasons_.nobody_bids();
    }

    // Was it never placed, does it not get well, or is it only slow?
    [[nodiscard]] Exit exit_if_late() const {
        if (settling_.pending_since()) return Exit::NotPlaced;
        for (const auto& job : ahead_) {
            for (const auto& slot : job.slots) {
                if (slot.state == "unhealthy" || slot.state == "failed" ||
                    (slot.state == "starting" && slot.check_failures != 0)) {
                    return Exit::Unhealthy;
                }
            }
        }
        return Exit::TimedOut;
    }

    Failure too_late() {
        reasons_.ask(ahead_);
        auto out = messages().not_settled(exit_if_late(), false);
        out.code = kWaitTimedOut;
        if (settling_.stage() == Stage::Steady || settling_.stage() == Stage::Settled)
            out.happened += "\nthe time ran out while the replicas were still being monitored";
        return out;
    }

    Exit interrupted() {
        progress_.say(messages().interrupted());
        return Exit::Interrupted;
    }

    Context& context_;
    std::vector<Awaited> awaited_;
    Ending ending_;
    Settling settling_;
    Progress progress_;
    Reasons reasons_;
    std::vector<Job> jobs_;   // as a node told them
    std::vector<Job> ahead_;  // and as they are to become: what is waited for
    std::optional<milliseconds> silent_since_{};
    std::optional<RolloutId> rollout_;
    bool awaits_outcome_ = false;
    Undoing undoing_ = Undoing::Never;
    bool was_healthy_ = false;
    milliseconds patience_{};
    std::ptrdiff_t most_updated_ = 0;
};

// True if all replicas have run to their end.
bool is_complete(const Job& job) {
    return !job.slots.empty() && std::ranges::all_of(job.slots, [](const api::Slot& slot) {
        return slot.state == "complete";
    });
}

void show_jobs(Context& context, const Waiting& waiting, Ending ending) {
    if (ending == Ending::Recovery || (ending == Ending::Remarks && !context.talkative())) return;
    std::vector<Replica> slots;
    for (const auto& job : waiting.jobs()) {
        for (auto& slot : slots_of(job)) {
            slots.push_back(std::move(slot));
        }
    }
    const auto& jobs = waiting.jobs();
    View view{ending == Ending::One ? jobs.front().json : json_of(jobs),
              waiting.messages().names(),
              replica_table(context, slots),
              {}};
    const auto has_trigger = [](const Job& job) { return !job.trigger.empty(); };
    if (slots.empty() && std::ranges::all_of(jobs, has_trigger)) view.text.clear();
    print(view, context.flags.shape, context.world.out);
    for (const auto& job : jobs) {
        if (!context.talkative() || job.trigger.empty()) continue;
        context.world.out << printable(fmt::format("{}: {}", job.name, describe_trigger(job)))
                          << '\n';
    }
}

}  // namespace

Outcome<Exit> wait_until_settled(Context& context, const std::vector<Awaited>& jobs, Ending ending,
                                 const std::optional<RolloutId>& rollout) {
    if (context.world.heed_interrupt) context.world.heed_interrupt();
    Waiting waiting{context, jobs, ending, rollout};
    auto verdict = waiting.run();
    const bool is_undone =
        !verdict && waiting.is_undone_on_failure() && !has_timed_out(verdict.error());
    if (!is_undone || !context.talkative()) show_jobs(context, waiting, ending);
    warn_of_stopped_companions(context, waiting.jobs());
    if (verdict && *verdict == Exit::Ok) print_canary_hints(context, waiting.jobs());
    const bool names_next = ending != Ending::Project && ending != Ending::Recovery;
    if (verdict && *verdict == Exit::Ok && context.talkative() && names_next) {
        const auto name = printable(jobs.front().name);
        if (ending == Ending::One && is_complete(waiting.jobs().front())) {
            context.world.out << fmt::format(
                "{0} has exited with status 0, and is done\nnext: shoal logs {0} (its output; "
                "'shoal run --rm' shows it directly) · shoal rm {0}\n",
                name);
            return verdict;
        }
        context.world.out << fmt::format(
            "next: shoal ps {0} · shoal logs {0} · shoal explain {0} · shoal rm {0}\n", name);
    }
    return verdict;
}

std::uint32_t default_deadline_ms(const Context& context) {
    const auto limit =
        std::min(context.flags.timeout.value_or(kWait), milliseconds{job::kReleaseSpanMax});
    return static_cast<std::uint32_t>(limit.count());
}

}  // namespace shoal::cli
