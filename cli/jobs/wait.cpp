#include "cli/jobs/wait.h"

#include "cli/jobs/batches.h"
#include "cli/jobs/exited.h"
#include "cli/jobs/hooks.h"
#include "cli/jobs/job.h"
#include "cli/jobs/last_words.h"
#include "cli/jobs/progress.h"
#include "cli/jobs/reasons.h"
#include "cli/jobs/release.h"
#include "cli/jobs/replicas.h"
#include "cli/text/human.h"
#include "cli/text/text.h"
#include "node/api/release_status.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace shoal::cli {
namespace {

using std::chrono::milliseconds;
using Stage = Settling::Stage;

constexpr milliseconds kWait{300'000};  // an image may have to come first
constexpr milliseconds kPollEvery{300};
constexpr milliseconds kExplainAfter{2'000};  // placing takes a moment, and that is no news
constexpr milliseconds kHopeless{10'000};     // waiting that long while no node bids
constexpr milliseconds kSilenceMax{10'000};   // an agent that restarts is back by then
constexpr std::string_view kOrderlyEnd = "exited with status 0";  // as agents tell of it

std::string repeated_failure(const Json& slot) {
    if (text_at(slot, "detail").find("is in use on this host") == std::string::npos) {
        return " keeps crashing";
    }
    return " cannot start on " + text_at(slot, "node") +
           ", where its port is in use; it moves if another node can run it";
}

// An older agent reports no state of a release for any job, and keeps no history.
std::string rollback_advice(const Json& any_job, const std::string& name, Ending ending) {
    if (!release_state(any_job).empty()) return "'shoal rollback " + name + "'";
    return fmt::format("'shoal {}' with the previous file",
                       ending == Ending::Project ? "up" : "job apply");
}

// A hook job has no history, so its service is rolled back.
std::string job_to_roll_back(const std::vector<Json>& jobs, const std::string& name) {
    for (const auto& job : jobs) {
        auto service = service_of_hook(job);
        if (!service.empty() && text_at(job, "name") == name) return service;
    }
    return name;
}

// The job serves, so the advice is never to remove it. Scaling down stops the highest replicas.
std::string hint_beside_healthy_replicas(const std::string& name, const Json& job) {
    auto hint = fmt::format(
        "shoal explain {}; shoal keeps trying, and the healthy replicas keep running", name);
    const auto slots = slots_of(job);
    const auto rest = std::find_if_not(slots.begin(), slots.end(), is_well);
    if (is_global(job) || rest == slots.begin() || rest == slots.end() ||
        std::any_of(rest, slots.end(), is_well) || is_batch_replica(*rest)) {
        return hint;
    }
    return fmt::format("{}; to run only those: shoal scale {}={}", hint, name,
                       rest - slots.begin());
}

class Waiting {
public:
    Waiting(Context& context, std::vector<Awaited> awaited, Ending ending)
        : context_(context),
          awaited_(std::move(awaited)),
          ending_(ending),
          settling_(awaited_),
          progress_(context),
          reasons_(context),
          jobs_(awaited_.size()),
          ahead_(awaited_.size()) {}

    Outcome<Exit> run() {
        const auto started = now();
        auto deadline = started;
        for (;;) {
            if (auto polled = poll(); !polled) return failed(polled.error());
            const auto limit = context_.flags.timeout.value_or(kWait + configured_wait(jobs_));
            deadline = extended_for_batches(std::max(deadline, started + limit));
            if (auto outcome = outcome_by(deadline)) return std::move(*outcome);
            if (!context_.world.pause(kPollEvery)) return interrupted();
        }
    }

    [[nodiscard]] const std::vector<Json>& jobs() const { return jobs_; }

    [[nodiscard]] const Reasons& reasons() const { return reasons_; }

    [[nodiscard]] std::vector<std::string> names() const {
        std::vector<std::string> out;
        for (const auto& one : awaited_) {
            out.push_back(one.name);
        }
        return out;
    }

private:
    [[nodiscard]] milliseconds now() const { return context_.world.now(); }

    // Without --timeout, the time does not run out while a replica of a batch is at work.
    [[nodiscard]] milliseconds extended_for_batches(milliseconds deadline) const {
        if (context_.flags.timeout || !is_any_batch_running(jobs_)) return deadline;
        return std::max(deadline, now() + kWait);
    }

    [[nodiscard]] std::string names(std::string_view separator) const {
        return join(names(), separator);
    }

    [[nodiscard]] std::string wanted() const {
        if (std::ranges::all_of(jobs_, has_batch_replicas)) return "complete " + names(", ");
        return "get " + names(", ") + " healthy";
    }

    // The first job whose release was paused or has failed since it was written; null if none has.
    [[nodiscard]] const Json* stopped_release() const {
        for (std::size_t i = 0; i < ahead_.size(); ++i) {
            const Json& job = ahead_[i];
            const bool has_stopped = has_failed_release(job) || release_state(job) == "paused";
            if (has_stopped && count_at(job, "generation") >= awaited_[i].generation) {
                return &jobs_[i];
            }
        }
        return nullptr;
    }

    [[nodiscard]] bool is_monitored() const {
        return std::any_of(ahead_.begin(), ahead_.end(), awaits_verdict);
    }

    // The cluster's verdict is waited for, because a rollback may follow it.
    [[nodiscard]] bool leaves_crashes_to_verdict() const {
        const auto name = replica_word(settling_.crashing()).job;
        return std::any_of(ahead_.begin(), ahead_.end(), [&](const Json& job) {
            return text_at(job, "name") == name && fails_on_crashes(job);
        });
    }

    // How the command ends; nothing while it goes on waiting.
    std::optional<Outcome<Exit>> outcome_by(milliseconds deadline) {
        const auto ends_with = [](Failure failure) {
            return std::optional<Outcome<Exit>>{std::in_place, failed(std::move(failure))};
        };
        const Stage stage = settling_.stage();
        if (const Json* job = stopped_release()) {
            if (is_rolling_back(*job) && now() < deadline) return std::nullopt;
            return ends_with(release_failure(context_, *job));
        }
        if (stage == Stage::Settled && !is_monitored()) {
            return std::optional<Outcome<Exit>>{std::in_place, Exit::Ok};
        }
        if (stage == Stage::Crashing && !leaves_crashes_to_verdict()) return ends_with(crashing());
        look_into_pending();
        if (is_hopeless()) return ends_with(not_settled(Exit::NotPlaced));
        if (now() >= deadline) return ends_with(too_late());
        return std::nullopt;
    }

    // The first that is not as it should be: what there is to explain.
    [[nodiscard]] const std::string& lacking() const {
        for (std::size_t i = 0; i < ahead_.size(); ++i) {
            const auto slots = slots_of(ahead_[i]);
            if (!std::all_of(slots.begin(), slots.end(), is_well)) return awaited_[i].name;
        }
        return awaited_.front().name;
    }

    // What ends it all.
    [[nodiscard]] std::string removal() const {
        if (ending_ != Ending::Project) return "shoal rm " + names(" ");
        const auto& name = awaited_.front().name;
        return "shoal down -p " + name.substr(0, name.find('/'));
    }

    // The number of healthy replicas that an update has yet to replace.
    [[nodiscard]] std::uint64_t still_serving() const {
        std::uint64_t count = 0;
        for (const auto& job : jobs_) {
            for (const auto& slot : items_at(job, "slots")) {
                if (is_set(slot, "outdated") && text_at(slot, "state") == "healthy") ++count;
            }
        }
        return count;
    }

    [[nodiscard]] std::string hint() const {
        const auto& name = lacking();
        for (std::size_t i = 0; i < ahead_.size(); ++i) {
            if (awaited_[i].name != name || count_well(ahead_[i]) == 0) continue;
            return hint_beside_healthy_replicas(name, ahead_[i]);
        }
        // `scale` and `start` did not create the job, so they do not suggest deleting it.
        return fmt::format("shoal explain {}; shoal keeps trying until you run '{}'", name,
                           awaited_.front().any_version ? "shoal stop " + name : removal());
    }

    // False: no node says anything of it, which may pass.
    Outcome<bool> ask(const Awaited& one, Json& job) {
        auto answer =
            context_.client.call({.wanted = wanted(), .path = "/v1/jobs/" + url_escaped(one.name)});
        if (answer) {
            job = std::move(answer->body);
            return true;
        }
        const auto& failure = answer.error();
        const bool away = failure.exit == Exit::Unreachable || failure.exit == Exit::TimedOut;
        if (!silent_since_) {
            silent_since_ = now();
            if (away) progress_.say(failure.happened + "; still waiting");
        }
        // A node asked instead may not have heard of the job yet; one that had was told of its end.
        const bool unknown = failure.exit == Exit::Failed && job.is_null();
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
        }
        skip_waiting_verify_jobs(ahead_);
        settling_.observe(now(), ahead_);
        if (!settling_.unplaced_since()) reasons_.forget();
        show();
        return {};
    }

    void show() {
        std::vector<Progress::Line> lines;
        for (std::size_t i = 0; i < ahead_.size(); ++i) {
            for (const auto& slot : items_at(ahead_[i], "slots")) {
                lines.push_back(progress_line(awaited_[i].name, slot,
                                              reasons_.sentence(awaited_[i].name, slot)));
            }
        }
        std::string remark;
        if (settling_.stage() == Stage::Steady) remark = "; confirming for 5 s";
        if (settling_.stage() == Stage::Settled && is_monitored()) {
            remark = "; monitoring the new version";
        }
        progress_.show(fmt::format("{}: {}{}", names(", "), replica_summary(ahead_), remark),
                       remark.empty() ? Progress::Summary::Passing : Progress::Summary::Remark,
                       lines);
    }

    void look_into_pending() {
        const auto since = settling_.unplaced_since();
        if (!since || now() - *since < kExplainAfter) return;
        reasons_.refresh(ahead_);
        show();
    }

    // A node may still join or free something, so whoever gave a time is left to hope that long.
    [[nodiscard]] bool is_hopeless() const {
        const auto since = settling_.pending_since();
        return !context_.flags.timeout && since && now() - *since >= kHopeless &&
               reasons_.nobody_bids();
    }

    // Adds a line for each replica of the job at `index` that is not healthy.
    void add_problems(std::size_t index, std::vector<std::string>& lines) const {
        const auto& name = awaited_[index].name;
        for (const auto& slot : items_at(ahead_[index], "slots")) {
            if (is_well(slot)) continue;
            const auto line = progress_line(name, slot, reasons_.sentence(name, slot));
            lines.push_back(line.name + " " + line.text);
        }
    }

    // The previous version still serves, so the advice is to roll back and never to remove.
    [[nodiscard]] Failure stuck_update(Exit exit, const std::string& headline,
                                       const std::string& command) const {
        std::vector<std::string> unfinished;
        std::vector<std::string> lines{headline};
        for (std::size_t i = 0; i < ahead_.size(); ++i) {
            const auto updated = count_well(ahead_[i]);
            const auto all = count_at(ahead_[i], "replicas");
            if (updated >= all || ahead_[i].contains("trigger")) continue;
            unfinished.push_back(awaited_[i].name);
            lines.push_back(fmt::format("{}: {} of {} updated", awaited_[i].name, updated,
                                        counted(all, "replica")));
            add_problems(i, lines);
        }
        const auto serving = still_serving();
        lines.push_back(fmt::format("{} of the previous version still {}",
                                    counted(serving, "replica"),
                                    serving == 1 ? "serves" : "serve"));
        return {exit, "update " + join(unfinished, ", "), join(lines, "\n"),
                fmt::format(
                    "{}; to roll back, run {}", command,
                    rollback_advice(jobs_.front(), job_to_roll_back(jobs_, lacking()), ending_))};
    }

    // "web: 1 of 2 replicas healthy" and a line for each that is not.
    [[nodiscard]] std::string state_of_things() const {
        std::vector<std::string> lines;
        for (std::size_t i = 0; i < ahead_.size(); ++i) {
            if (ahead_[i].contains("trigger")) continue;
            lines.push_back(fmt::format("{}: {}", awaited_[i].name,
                                        replica_summary(std::vector<Json>(1, ahead_[i]))));
            add_problems(i, lines);
        }
        return join(lines, "\n");
    }

    // Nothing, if no slot has that name any more.
    [[nodiscard]] Json slot_named(const std::string& name) const {
        for (std::size_t i = 0; i < ahead_.size(); ++i) {
            for (const auto& slot : items_at(ahead_[i], "slots")) {
                if (slot_name(awaited_[i].name, slot) == name) return slot;
            }
        }
        return {};
    }

    Failure crashing() {
        const auto& name = settling_.crashing();
        const auto slot = slot_named(name);
        const bool once = (count_at(slot, "restarts") == 0 || is_batch_replica(slot)) &&
                          text_at(slot, "state") == "failed";
        const bool orderly = text_at(slot, "detail").starts_with(kOrderlyEnd);
        const auto headline = name + (once      ? " has failed"
                                      : orderly ? " exits with status 0 and is restarted repeatedly"
                                                : repeated_failure(slot));
        const auto output =
            slot.is_object() ? last_words(context_, replica_word(name).job, slot) : std::string{};
        if (still_serving() > 0) {
            return stuck_update(Exit::Unhealthy, "the update failed: " + headline + output,
                                "shoal logs " + name);
        }
        auto more = fmt::format("shoal logs {}; {}", name,
                                once ? "to clean up, run '" + removal() + "'" : hint());
        if (orderly) more += "\nto run a command once: shoal run --rm, or --restart on-failure";
        return {Exit::Unhealthy, wanted(), headline + output + "\n" + state_of_things(),
                std::move(more)};
    }

    [[nodiscard]] Failure not_settled(Exit exit) const {
        if (still_serving() == 0) return {exit, wanted(), state_of_things(), hint()};
        return stuck_update(exit,
                            exit != Exit::Unhealthy
                                ? "the update has not finished, and continues in the background"
                                : "the update failed",
                            "shoal explain " + lacking());
    }

    // Was it never placed, does it not get well, or is it only slow?
    Failure too_late() {
        reasons_.ask(ahead_);
        if (settling_.pending_since()) return not_settled(Exit::NotPlaced);
        for (const auto& job : ahead_) {
            for (const auto& slot : items_at(job, "slots")) {
                const auto state = text_at(slot, "state");
                if (state == "unhealthy" || state == "failed") return not_settled(Exit::Unhealthy);
            }
        }
        return not_settled(Exit::TimedOut);
    }

    Exit interrupted() {
        progress_.say(fmt::format(
            "stopped waiting; {} continues in the background. To check: shoal ps {}. To remove: {}",
            names(" "), lacking(), removal()));
        return Exit::Interrupted;
    }

    Context& context_;
    std::vector<Awaited> awaited_;
    Ending ending_;
    Settling settling_;
    Progress progress_;
    Reasons reasons_;
    std::vector<Json> jobs_;   // as a node told them
    std::vector<Json> ahead_;  // and as they are to become: what is waited for
    std::optional<milliseconds> silent_since_{};
};

// True if all replicas have run to their end.
bool is_complete(const Json& job) {
    const auto& slots = items_at(job, "slots");
    return !slots.empty() && std::all_of(slots.begin(), slots.end(), [](const Json& slot) {
        return text_at(slot, "state") == "complete";
    });
}

void show_jobs(Context& context, const Waiting& waiting, Ending ending) {
    const bool has_answered = ending == Ending::Remarks || ending == Ending::Recovery;
    if (has_answered && !context.talkative()) return;
    std::vector<Json> slots;
    for (const auto& job : waiting.jobs()) {
        for (auto& slot : slots_of(job)) {
            slots.push_back(std::move(slot));
        }
    }
    const auto& jobs = waiting.jobs();
    View view{ending == Ending::One ? jobs.front() : Json(jobs),
              waiting.names(),
              replica_table(context, slots) + waiting.reasons().tables(),
              {}};
    const auto has_trigger = [](const Json& job) { return job.contains("trigger"); };
    if (slots.empty() && std::ranges::all_of(jobs, has_trigger)) view.text.clear();
    print(view, context.flags.shape, context.world.out);
    for (const auto& job : jobs) {
        if (!context.talkative() || !job.contains("trigger")) continue;
        context.world.out << printable(
                                 text_at(job, "name").append(": ").append(describe_trigger(job)))
                          << '\n';
    }
}

}  // namespace

Outcome<Exit> wait_until_settled(Context& context, const std::vector<Awaited>& jobs,
                                 Ending ending) {
    if (context.world.heed_interrupt) context.world.heed_interrupt();
    Waiting waiting{context, jobs, ending};
    auto verdict = waiting.run();
    show_jobs(context, waiting, ending);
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

}  // namespace shoal::cli
