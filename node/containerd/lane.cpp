#include "node/containerd/lane.h"

#include "node/base/cause.h"
#include "node/containerd/client/client_metrics.h"
#include "node/containerd/client/guarded.h"
#include "node/containerd/client/tasks.h"
#include "node/containerd/images/image_fetch.h"
#include "node/containerd/launch.h"
#include "node/containerd/reload.h"
#include "node/job/shares.h"
#include "node/runtime/oci/ending.h"
#include "node/runtime/oci/health.h"

#include <asio/co_spawn.hpp>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <csignal>
#include <iterator>
#include <utility>

namespace shoal::host::ctrd {
namespace {

using placement::ContainerState;
using std::chrono::steady_clock;

constexpr std::chrono::milliseconds kLaneRetry{300};
constexpr std::chrono::seconds kRetrySlowly{2};
constexpr std::chrono::seconds kOomKillPatience{5};
constexpr std::int32_t kKilled = 128 + SIGKILL;

}  // namespace

Lane::Lane(std::shared_ptr<Site> site, placement::ContainerId id, std::function<void()> finished)
    : site_(std::move(site)),
      id_(std::move(id)),
      name_(containerd_id({site_->settings.node, id_})),
      finished_(std::move(finished)),
      changed_(site_->executor) {}

void Lane::start(placement::StartContainer request) {
    in_pod_ = request.in_pod;
    ask(std::move(request));
}

void Lane::prepare(placement::CheckContainer request, Runtime::Checked done) {
    ask(Prepare{std::move(request), std::move(done)});
}

void Lane::reload(placement::ReloadContainer request, Runtime::Checked done) {
    ask(Reload{std::move(request), std::move(done)});
}

void Lane::stop(const placement::StopContainer& request) {
    ends_replica_ = ends_replica_ || !request.keeps_network;
    // A second request may shorten the grace, and never lengthens it.
    stop_by_ =
        std::min(stop_by_, steady_clock::now() + std::chrono::milliseconds{request.grace_ms});
    changed_.open();
    if (!stop_is_asked()) ask(Stop{});
}

void Lane::adopt(bool in_pod) {
    in_pod_ = in_pod;
    begin_watch();
}

void Lane::sweep(bool in_pod) {
    in_pod_ = in_pod;
    ask(Sweep{});
}

bool Lane::stop_is_asked() const {
    return std::any_of(queue_.begin(), queue_.end(),
                       [](const Work& work) { return std::holds_alternative<Stop>(work); });
}

void Lane::ask(Work work) {
    queue_.push_back(std::move(work));
    if (std::exchange(working_, true)) return;
    asio::co_spawn(
        site_->executor, [self = shared_from_this()]() { return self->work(); },
        LogsException{"work on a container"});
}

// A piece of work stays at the front of the queue until it is done, so a stop that is being carried
// out still counts as asked for.
Awaitable<void> Lane::work() {
    const auto self = shared_from_this();
    while (!queue_.empty() && !site_->closed) {
        const Work next = queue_.front();
        auto doing = guarded("work on a container", carry_out(next), false);
        const bool done = co_await std::move(doing);
        if (!done && std::holds_alternative<Stop>(next)) {
            // A container counts as stopped only on evidence, so a stop is tried again.
            co_await pause(site_->executor, kRetrySlowly);
            continue;
        }
        // The report of a pod's last container causes the request to release the network, which
        // finds this stop still in the queue.
        if (std::holds_alternative<Stop>(next) && ends_replica_) continue;
        if (!done) contain("reporting on a container", [&] { answer_unfinished(next); });
        queue_.pop_front();
    }
    working_ = false;
    if (!site_->closed && idle()) finished_();
}

// Returns true, unless it throws.
Awaitable<bool> Lane::carry_out(const Work& next) {
    if (const auto* request = std::get_if<placement::StartContainer>(&next)) {
        co_await run(*request);  // It excludes pauses only once it has its image.
        co_return true;
    }
    if (const auto* preparing = std::get_if<Prepare>(&next)) {
        co_await run(*preparing);
        co_return true;
    }
    const auto began = steady_clock::now();
    const auto unpaused = co_await site_->holds.enter(id_);
    // A pause does not use up the grace period.
    if (stop_by_ != Moment::max()) stop_by_ += steady_clock::now() - began;
    if (const auto* stop = std::get_if<Stop>(&next)) {
        co_await run(*stop);
    } else if (const auto* ended = std::get_if<Ended>(&next)) {
        co_await run(*ended);
    } else if (const auto* reloading = std::get_if<Reload>(&next)) {
        co_await run(*reloading);
    } else {
        co_await run(Sweep{});
    }
    co_return true;
}

// Gives the report that the agent still waits for after an exception has ended `unfinished`.
void Lane::answer_unfinished(const Work& unfinished) {
    const bool is_start = std::holds_alternative<placement::StartContainer>(unfinished);
    if (is_start && (running_ || end_)) {
        site_->say({.id = id_, .state = ContainerState::Running});
    } else if (is_start) {
        failed_to_start(unexpected_failure("starting the container").detail);
        sweep_next();
    } else if (const auto* preparing = std::get_if<Prepare>(&unfinished)) {
        preparing->done({.id = id_, .number = preparing->request.number});
    } else if (std::holds_alternative<Ended>(unfinished) && end_) {
        const auto report = exit_report();
        end_.reset();
        site_->say(report);
        sweep_next();
    }
}

// Removes the container's remains directly after the work in progress.
void Lane::sweep_next() {
    queue_.insert(std::next(queue_.begin()), Sweep{});
}

// ---- starting

void Lane::failed_to_start(const std::string& why, Cause cause) {
    site_->say({.id = id_, .state = ContainerState::StartFailed, .detail = why, .code = {cause}});
}

Awaitable<void> Lane::run(const placement::StartContainer& request) {
    if (running_) {
        const auto runs = co_await running_report();
        site_->say(runs);
        co_return;
    }
    auto give_up_at = steady_clock::now() + site_->settings.start_patience;
    std::string last;
    Cause cause{};
    for (bool again = false; !site_->closed; again = true) {
        const bool connected = co_await site_->connected_by(give_up_at);
        if (site_->closed || stop_is_asked()) co_return;  // The stop will answer.
        if (!connected || steady_clock::now() >= give_up_at) {
            failed_to_start(!site_->trouble.empty()
                                ? site_->trouble
                                : "containerd at " + site_->settings.socket + ": " +
                                      (last.empty() ? "does not answer" : last));
            co_return;
        }
        const auto began = steady_clock::now();
        auto started = co_await fetch_image(request.container.image);
        if (started) {
            give_up_at += steady_clock::now() - began;
            started = co_await try_start(request, again);
        }
        if (site_->closed) co_return;
        if (started) {
            begin_watch();
            const auto runs = co_await running_report();
            site_->say(runs);
            // containerd watches for kills only once the program runs, so it misses an early one.
            if (shortage_.limit != 0 || steady_clock::now() < oom_kill_by_) look_for_kill();
            co_return;
        }
        last = started.error().detail;
        cause = started.error().cause;
        if (!may_pass(started.error())) break;
        co_await pause(site_->executor, kLaneRetry);
    }
    failed_to_start(oci::describe_start_failure(last), cause);
    sweep_next();
}

Awaitable<void> Lane::run(const Prepare& preparing) {
    using placement::CheckOutcome;
    placement::CheckReport report{id_, preparing.request.number, CheckOutcome::Passed, ""};
    for (const std::string& image : preparing.request.images) {
        auto done = co_await fetch_image(image);
        if (done) {
            done = co_await prepare_image(*site_, image);
        }
        if (done) continue;
        report.outcome = site_->trouble.empty() ? CheckOutcome::Failed : CheckOutcome::Unknown;
        report.output = done.error().detail.substr(0, job::kCheckOutputMax);
        break;
    }
    if (!site_->closed) preparing.done(std::move(report));
}

// Reports a running container, with the check of its image, which containerd has kept.
Awaitable<placement::ContainerReport> Lane::running_report() {
    placement::ContainerReport out{.id = id_, .state = ContainerState::Running};
    while (!site_->closed) {
        const auto record = co_await site_->client.container(name_);
        if (record) {
            out.image_check = oci::check_in_spec(record->spec);
            shortage_.limit = oci::memory_limit_in(record->spec);
        }
        if (record || !may_pass(record.error())) break;
        co_await pause(site_->executor, kLaneRetry);
    }
    if (shortage_.killed) out.detail = oci::describe(shortage_);
    co_return out;
}

// Fetches the image, without a time limit: the limit of a start is for answers of containerd alone.
Awaitable<Result<void>> Lane::fetch_image(std::string name) {
    FetchTalk talk;
    talk.wanted = [this] { return !site_->closed && !stop_is_asked(); };
    talk.begins = [this, what = "fetching image " + name.substr(0, name.find('@'))] {
        site_->say({.id = id_, .state = ContainerState::Pulling, .detail = what});
    };
    talk.runs = true;
    auto done = co_await ensure_image(*site_, std::move(name), std::move(talk));
    if (!done) done.error().cause = Cause::ImageUnavailable;
    co_return done;
}

// `again`: an earlier attempt got no answer from containerd, which may have carried it out all the
// same.
Awaitable<Result<void>> Lane::try_start(const placement::StartContainer& request, bool again) {
    const auto unpaused = co_await site_->holds.enter(id_);
    auto& limiter = job::has_share(request.container.mounts) ? site_->share_starts : site_->starts;
    const auto place = co_await limiter.enter();
    if (stop_is_asked()) co_return fail(Errc::Unavailable, "the container is being stopped");
    const auto is_started = co_await find_or_clear(*site_, name_, again);
    if (!is_started) co_return fail(is_started.error());
    if (*is_started) co_return Result<void>{};
    shortage_ = {};
    oom_kill_by_ = {};
    const auto launched = co_await launch(*site_, request);
    co_return launched;
}

// Reports once that a process of the container was killed for lack of memory. If it was the program
// itself, its end says so.
//
// The event alone proves no kill. With cgroup v1, every container below a full parent cgroup gets
// it, and before the kernel has chosen a victim. So the count of kills is watched for a moment.
void Lane::saw_oom() {
    const auto now = steady_clock::now();
    const bool is_watching = std::exchange(oom_kill_by_, now + kOomKillPatience) > now;
    if (!is_watching) look_for_kill();
}

void Lane::look_for_kill() {
    if (shortage_.killed || !running_) return;
    asio::co_spawn(
        site_->executor, [self = shared_from_this()]() { return self->tell_of_shortage(); },
        LogsException{"reporting an out-of-memory event"});
}

Awaitable<void> Lane::tell_of_shortage() {
    const auto self = shared_from_this();
    for (;;) {
        const auto usage = co_await site_->client.usage(name_);
        if (!running_ || shortage_.killed || site_->closed) co_return;
        if (usage) shortage_ = shortage_of(*usage, shortage_.limit);
        if (shortage_.killed) break;
        if (steady_clock::now() >= oom_kill_by_) co_return;
        co_await pause(site_->executor, kLaneRetry);
        if (site_->closed) co_return;
    }
    const auto runs = co_await running_report();
    // Another run of the container may have begun meanwhile.
    if (!running_ || !shortage_.killed || site_->closed) co_return;
    spdlog::warn("{}: {}", to_string(id_.slot), runs.detail);
    site_->say(runs);
}

// ---- reloading

Awaitable<void> Lane::run(const Reload& reloading) {
    const placement::CheckReport unknown{.id = id_, .number = reloading.request.number};
    placement::CheckReport report = unknown;
    if (running_) {
        auto working = guarded("a reload", run_reload(site_, reloading.request), unknown);
        report = co_await std::move(working);
    }
    // A check that died with its container says nothing about the files.
    if (!running_ && report.outcome == placement::CheckOutcome::Failed) report = unknown;
    if (!site_->closed) reloading.done(std::move(report));
}

// ---- the end

void Lane::begin_watch() {
    running_ = true;
    end_.reset();
    asio::co_spawn(
        site_->executor, [self = shared_from_this()]() { return self->watch(); },
        LogsException{"watching a container"});
}

// Waits for the end of the program, even if containerd restarts meanwhile.
Awaitable<void> Lane::watch() {
    const auto self = shared_from_this();
    std::optional<End> end;
    while (!end && !site_->closed) {
        const bool connected = co_await site_->connected_by(Moment::max());
        if (!connected) continue;
        auto waiting = guarded("watching a container",
                               site_->client.wait_task(name_, std::chrono::milliseconds{0}));
        const auto code = co_await std::move(waiting);
        if (code) {
            end = End{static_cast<std::int32_t>(*code), ""};
        } else if (!site_->closed) {
            end = co_await ask_how_it_ended();
        }
    }
    if (site_->closed) co_return;
    end_ = std::move(end);
    running_ = false;
    changed_.open();
    ask(Ended{});
}

// The connection broke while waiting, which says nothing about the container: ask for its state.
Awaitable<std::optional<Lane::End>> Lane::ask_how_it_ended() {
    const auto task = co_await site_->client.task(name_);
    if (task && task->state == TaskState::Stopped) {
        co_return End{static_cast<std::int32_t>(task->exit_code), ""};
    }
    if (!task && task.error().code == Errc::NotFound) {
        co_return End{kKilled, "exited together with its containerd shim"};
    }
    co_await pause(site_->executor, kLaneRetry);
    co_return std::nullopt;
}

placement::ContainerReport Lane::exit_report() const {
    const End end = end_.value_or(End{});
    const bool lacked_memory = end.detail.empty() && oci::is_out_of_memory(end.code, shortage_);
    return {.id = id_,
            .state = ContainerState::Exited,
            .exit_code = end.code,
            .detail = end.detail.empty() ? oci::describe_exit(end.code, shortage_) : end.detail,
            .code = {lacked_memory ? Cause::OutOfMemory : Cause::Unknown}};
}

Awaitable<void> Lane::run(const Ended& /*ended*/) {
    if (!end_) co_return;  // A stop saw it first.
    const auto usage = co_await site_->client.usage(name_);
    if (usage && usage->oom_kills > 0) shortage_ = shortage_of(*usage, shortage_.limit);
    if (!usage && steady_clock::now() < oom_kill_by_) shortage_.killed = true;  // The event counts.
    const auto report = exit_report();
    end_.reset();
    if (!in_pod_) release_network();  // The report can start a successor, which needs the address.
    site_->say(report);
    co_await remove_for_good();
}

// ---- stopping

Awaitable<void> Lane::run(const Stop& /*stop*/) {
    const bool ran = running_ || end_.has_value();
    while (running_ && !site_->closed) {
        const bool ended = co_await end_it();
        if (!ended && !site_->closed) co_await pause(site_->executor, kLaneRetry);
    }
    for (;;) {
        if (site_->closed) co_return;
        const auto gone = co_await remove(*site_, name_);
        if (gone) break;
        if (site_->closed) co_return;
        spdlog::warn("{} cannot be removed yet: {}", to_string(id_.slot), gone.error().detail);
        co_await pause(site_->executor, kRetrySlowly);
        (void)co_await site_->connected_by(Moment::max());
    }
    auto report = exit_report();
    if (!ran) report = {.id = id_, .state = ContainerState::Gone};
    end_.reset();
    stop_by_ = Moment::max();
    if (ends_replica_) release_network();
    ends_replica_ = false;
    site_->say(report);
}

// Sends the stop signal, and SIGKILL after the grace. False: try again.
Awaitable<bool> Lane::end_it() {
    const bool connected = co_await site_->connected_by(Moment::max());
    if (!connected) co_return !running_;
    co_await begun(site_->client, name_);
    const int polite = co_await stop_signal(*site_, name_);
    const auto asked = co_await site_->client.kill_task(name_, polite, false);
    if (!asked && may_pass(asked.error())) co_return !running_;
    while (running_ && !site_->closed && steady_clock::now() < stop_by_) {
        co_await changed_.wait_until(stop_by_);
    }
    if (!running_ || site_->closed) co_return true;
    shortage_.killed = false;  // From here on the agent kills it.
    const auto killed = co_await site_->client.kill_task(name_, SIGKILL, true);
    if (!killed && may_pass(killed.error())) co_return !running_;
    const auto end = steady_clock::now() + kDeath;
    while (running_ && !site_->closed && steady_clock::now() < end) {
        co_await changed_.wait_until(end);
    }
    co_return !running_;
}

// ---- removing

Awaitable<void> Lane::run(const Sweep& /*sweep*/) {
    if (!running_) co_await remove_for_good();
}

// Tried once. What is left is found by the next start, stop or connection.
Awaitable<void> Lane::remove_for_good() {
    const auto gone = co_await remove(*site_, name_);
    if (site_->closed) co_return;
    if (!gone) spdlog::warn("cleaning up after {}: {}", to_string(id_.slot), gone.error().detail);
    if (!in_pod_) release_network();
}

void Lane::release_network() const {
    if (site_->settings.network.detach) site_->settings.network.detach(placement::replica_id(id_));
}

}  // namespace shoal::host::ctrd
