#include "placement/executor/reloader.h"

#include "node/base/cause.h"
#include "node/base/mutant.h"
#include "node/job/words.h"
#include "placement/rules/reload_rules.h"

#include <chrono>
#include <cstddef>
#include <utility>
#include <vector>

namespace shoal::placement {
namespace {

constexpr Duration kReloadRetry = std::chrono::seconds{1};
constexpr std::size_t kReloadDetailMax = 250;
// A program needs a moment to act on the signal, so an earlier health check would test the old
// files.
constexpr Duration kHealthCheckAfterReload = std::chrono::seconds{1};

void tell_of_reload(const View& view, const ContainerId& id, const std::string& what,
                    const StatusText& why, Effects& out) {
    auto [text, code] = with_reason(own_words(what + " on " + view.name_of(view.self)), why);
    out.push_back(
        SlotDecided{id.slot, SlotDecided::What::Replica, view.self, std::move(text), code});
}

}  // namespace

void Reloader::requested(const ReloadRequest& request, Effects& out) {
    const ContainerId id{request.slot, request.epoch};
    job::Before target{.template_gen = request.template_gen,
                       .template_hash = request.template_hash};
    if (tasks_.find(id) != nullptr || !is_in_force(id, target)) return;
    const job::Spec& spec = *view_.spec(id.slot.job);
    if (lacks_strict_permit(view_, spec, view_.self)) return;
    const auto claim = executor_.running_claim(id);
    if (!claim || decide_reload(view_, spec, {view_.self, *claim}) != ReloadDecision::Reload) {
        return;
    }
    // A reload shape can be forged, so a job without a permit could match a container with one.
    const job::Spec& running = executor_.ledger().find(id)->spec;
    if (needs_strict_permit(view_, running, view_.self) &&
        !needs_strict_permit(view_, spec, view_.self)) {
        return;
    }
    target.container = spec.container;
    const auto signal = static_cast<std::uint32_t>(job::signal_number(spec.on_change.signal));
    const Token token = executor_.mark_files(id, signal, out);
    marks_[token] = id;
    tasks_.change(id) = {.target = std::move(target),
                         .check = job::resolve(spec.on_change.check, {}),
                         .token = token};
    show(id, false, {}, out);
}

void Reloader::persisted(Token token, Effects& out) {
    const auto mark = marks_.extract(token);
    const Task* task = mark ? tasks_.find(mark.mapped()) : nullptr;
    if (task != nullptr && task->token == token) run(mark.mapped(), Step::Applying, out);
}

void Reloader::persist_failed(Token token, Effects& out) {
    const auto mark = marks_.extract(token);
    const Task* task = mark ? tasks_.find(mark.mapped()) : nullptr;
    if (task != nullptr && task->token == token) finish(mark.mapped(), out);
}

// The last agent may have stopped at any step of a reload.
void Reloader::listed(Effects& out) {
    std::vector<ContainerId> marked;
    for (const auto& [id, promise] : executor_.ledger().all()) {
        if (promise.reload_signal != 0 && tasks_.find(id) == nullptr) marked.push_back(id);
    }
    for (const ContainerId& id : marked) {
        if (!executor_.running_claim(id) || SHOAL_MUTANT(ForgetReload)) {
            finish(id, out);
            continue;
        }
        tasks_.change(id).may_have_signalled = true;
        run(id, Step::Restoring, out);
    }
}

// A container that starts again gets the files of its promise.
void Reloader::reported(const ContainerReport& report, Effects& out) {
    if (tasks_.find(report.id) != nullptr && !executor_.running_claim(report.id)) {
        finish(report.id, out);
    }
}

void Reloader::checked(Instant now, const CheckReport& report, Effects& out) {
    const Task* known = tasks_.find(report.id);
    if (known == nullptr || known->number == 0 || known->number != report.number) return;
    Task& task = tasks_.change(report.id);
    task.number = 0;
    if (!executor_.running_claim(report.id)) return finish(report.id, out);
    if (task.step == Step::Applying) return applied(now, report, out);
    if (report.outcome == CheckOutcome::Passed) return finish(report.id, out);
    task.retry_at = now + kReloadRetry;
}

void Reloader::applied(Instant now, const CheckReport& report, Effects& out) {
    const ContainerId& id = report.id;
    Task& task = tasks_.change(id);
    const auto why = quotation(report.output.substr(0, kReloadDetailMax));
    if (report.outcome == CheckOutcome::Passed) {
        executor_.take_template(now, id, task.target, out);
        tell_of_reload(view_, id, "has reloaded its files", {}, out);
        tasks_.erase(id);
    } else if (report.outcome == CheckOutcome::Failed) {
        tell_of_reload(view_, id, "could not reload its files", why, out);
        show(id, true, own_words("could not reload its files: ", Cause::ReloadFailed) + why, out);
        if (SHOAL_MUTANT(KeepRejectedFiles)) return finish(id, out);
        run(id, Step::Restoring, out);
    } else {
        task.may_have_signalled = true;
        task.retry_at = now + kReloadRetry;
        show(id, false, why, out);
    }
}

void Reloader::tick(Instant now, Effects& out) {
    for (const ContainerId& id : tasks_.due(now)) {
        const Task& task = *tasks_.find(id);
        const bool goes_on = task.step == Step::Applying && is_in_force(id, task.target);
        run(id, goes_on ? Step::Applying : Step::Restoring, out);
    }
}

void Reloader::run(const ContainerId& id, Step step, Effects& out) {
    if (!executor_.running_claim(id)) return finish(id, out);
    const Promise& promise = *executor_.ledger().find(id);
    Task& task = tasks_.change(id);
    task.step = step;
    task.retry_at = kNever;
    task.number = executor_.next_check_number();
    ReloadContainer request{.id = id, .number = task.number, .signal = promise.reload_signal};
    if (step == Step::Applying) {
        request.files = task.target.container.files;
        request.check = task.check;
    } else {
        request.files = promise.spec.container.files;
        if (!task.may_have_signalled) request.signal = 0;
    }
    out.push_back(std::move(request));
}

void Reloader::show(const ContainerId& id, bool failed, const StatusText& detail, Effects& out) {
    const job::Before& target = tasks_.find(id)->target;
    executor_.show_reload(
        id, {target.template_gen, target.template_hash, failed, detail.text, detail.code}, out);
}

// The files are those of the promise again. A failure stays in the claim.
void Reloader::finish(const ContainerId& id, Effects& out) {
    if (tasks_.find(id) != nullptr) tasks_.erase(id);
    if (executor_.ledger().find(id) == nullptr) return;
    (void)executor_.mark_files(id, 0, out);
    if (!executor_.reload_status(id).failed) executor_.show_reload(id, {}, out);
}

bool Reloader::is_in_force(const ContainerId& id, const job::Before& target) const {
    const job::Spec* spec = view_.spec(id.slot.job);
    return spec != nullptr && spec->template_gen == target.template_gen &&
           spec->template_hash == target.template_hash;
}

// ---- what a reload changes in the executor

std::optional<Claim> Executor::running_claim(const ContainerId& id) const {
    const Run* run = runs_.find(id);
    if (run == nullptr || !run->running) return std::nullopt;
    return claim_of(*ledger_.find(id), *run);
}

Token Executor::mark_files(const ContainerId& id, std::uint32_t signal, Effects& out) {
    Promise& promise = *ledger_.find(id);
    promise.reload_signal = signal;
    out.push_back(Persist{++last_token_, {ledger_.row(promise)}});
    return last_token_;
}

void Executor::show_reload(const ContainerId& id, ReloadStatus status, Effects& out) {
    if (reload_status(id) == status) return;
    runs_.change(id).reload = std::move(status);
    say(id, out);
}

// The claim does not wait for the disk. If the row is lost, the promise is still marked there.
void Executor::take_template(Instant now, const ContainerId& id, const job::Before& target,
                             Effects& out) {
    Promise& promise = *ledger_.find(id);
    promise.spec = job::with_template(promise.spec, target);
    (void)mark_files(id, 0, out);
    use_volumes(id, out);
    Run& run = runs_.change(id);
    run.reload = {};
    run.monitor = {};
    run.fast_failures = 0;
    if (run.state != ClaimState::Healthy) return say(id, out);
    if (!run.watch.active()) return got_well(now, id, {}, out);
    // As for a new replica, the trial begins when the health check has passed.
    run.trial_ends = kNever;
    run.watch.confirm_at(now + kHealthCheckAfterReload);
    set_state(now, id, ClaimState::Healthy, {}, out);
}

}  // namespace shoal::placement
