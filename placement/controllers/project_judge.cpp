#include "placement/controllers/project_judge.h"

#include "node/base/cause.h"
#include "placement/coordinator/turns.h"
#include "placement/rules/member_marks.h"
#include "placement/rules/pace.h"
#include "placement/rules/released_secret.h"
#include "placement/rules/waiting.h"

#include <algorithm>

namespace shoal::placement {
namespace {

// One of several replicas may have to wait for the room of another that lingers.
Duration wait_for_lingering(const View& view, const job::Spec& spec) {
    if (spec.replicas <= 1 && !spec.global) return {};
    std::uint32_t ms = 0;
    for (const auto& [slot, claims] : view.claims_of_job(spec.name)) {
        for (const auto& [owner, claim] : claims) {
            ms = std::max(ms, claim.registered.linger_ms);
        }
    }
    return std::chrono::milliseconds{job::set_or(spec.linger_ms, ms)};
}

bool waits_for_other_job(const View& view, const job::Spec& spec) {
    return waits_for(view, spec) ||
           (has_outdated_replicas(view, spec) && !awaited_partner(view, spec).empty());
}

const char* unproven_words(const job::Spec& spec, MemberState state) {
    if (state == MemberState::Ready) return " was still being monitored, and ";
    if (state != MemberState::Held) return " is not ready, and ";
    return spec.hold.canary != 0 ? " was not promoted, and " : " was paused, and ";
}

}  // namespace

bool ProjectJudge::review(const std::string& job) {
    const auto found = members_.find(job);
    if (found != members_.end()) found->second.is_stale = true;
    return found != members_.end();
}

void ProjectJudge::review_all() {
    for (auto& [name, member] : members_) {
        member.is_stale = true;
    }
}

ProjectJudge::Judgment ProjectJudge::step(Instant now, const ProjectRelease& record,
                                          const ReleaseOutcome& noted) {
    Judgment out;
    if (!is_open(noted.result, record.rollback)) return out;
    update(now, record);
    ReleaseOutcome outcome = outcome_of_members(now, out.again);
    if (noted.result == ReleaseResult::Failed) {
        if (outcome.result != ReleaseResult::Succeeded || !is_resumed(noted)) return out;
    } else if (outcome.result == ReleaseResult::None) {
        outcome = outcome_of_time(now, record, out);
    }
    if (outcome.result == ReleaseResult::None) return out;
    if (outcome.result != ReleaseResult::Superseded && first_in(MemberState::Replaced) != nullptr) {
        outcome.result = ReleaseResult::Dissolved;
    }
    if (outcome.result == ReleaseResult::Failed && record.by_default)
        pause_unrestored(outcome, out);
    if (outcome.result != ReleaseResult::Succeeded) outcome.applied = independent_schedules(now);
    outcome.sees = std::max(members_seen(view_), noted.sees);
    out.notes[name_].outcome = std::move(outcome);
    return out;
}

void ProjectJudge::update(Instant now, const ProjectRelease& record) {
    for (const ReleaseMember& listed : record.members) {
        Member& member = members_.try_emplace(listed.job, Member{listed}).first->second;
        if (!std::exchange(member.is_stale, false)) continue;
        auto progress = member_progress(view_, name_, listed);
        if (progress == member.progress) continue;
        member.proven_at = progress.state == MemberState::Ready ? now + progress.monitor : kNever;
        const bool downloads =
            !progress.downloads.empty() && progress.downloads != member.progress.downloads;
        if (progress.ready > member.most_ready || downloads) idle_since_ = now;
        member.most_ready = std::max(member.most_ready, progress.ready);
        member.progress = std::move(progress);
    }
    // A node that is cut off must not downgrade a service while the others complete its release.
    const bool counts = view_.reaches_half() && first_in(MemberState::Held) == nullptr &&
                        first_in(MemberState::Running) == nullptr;
    idle_since_ = counts ? std::min(idle_since_, now) : kNever;
}

const ProjectJudge::Member* ProjectJudge::first_in(MemberState state) const {
    const auto found = std::ranges::find_if(
        members_, [&](const auto& item) { return item.second.progress.state == state; });
    return found == members_.end() ? nullptr : &found->second;
}

// Whether a user has tried the failed job again, and the failure has reversed no handover.
bool ProjectJudge::is_resumed(const ReleaseOutcome& failed) const {
    const job::Spec* retried = view_.spec(failed.job);
    if (retried == nullptr || retried->template_gen <= failed.failure.generation) return false;
    return std::ranges::none_of(members_, [&](const auto& item) {
        return item.second.listed.gen != 0 && is_undone(*view_.marked(item.first), failed.result);
    });
}

ReleaseOutcome ProjectJudge::outcome_of_members(Instant now, Instant& again) const {
    Instant proven_at{};
    bool is_whole = true;
    for (const auto& [name, member] : members_) {
        if (member.progress.state != MemberState::Replaced) {
            proven_at = std::max(proven_at, member.proven_at);
            continue;
        }
        is_whole = false;
        const job::Spec* winner = view_.marked(name);
        if (winner == nullptr || view_.jobs.at(name).gen != member.listed.gen) continue;
        const auto why = own_words("a concurrent release has replaced " + name);
        return {.result = ReleaseResult::Superseded,
                .job = name,
                .failure = failed_verdict(view_, *winner, why)};
    }
    if (!is_whole && undoes_restarts(view_, name_)) return {.result = ReleaseResult::Superseded};
    if (const Member* failed = first_in(MemberState::Failed)) {
        return {.result = ReleaseResult::Failed,
                .job = failed->listed.job,
                .failure = failed->progress.failure};
    }
    if (proven_at <= now)
        return {.result = is_whole ? ReleaseResult::Succeeded : ReleaseResult::Dissolved};
    again = proven_at;
    return {};
}

ReleaseOutcome ProjectJudge::outcome_of_time(Instant now, const ProjectRelease& record,
                                             Judgment& out) const {
    if (record.aborted)
        return fail_unproven(now, own_words("the release was aborted", Cause::Aborted), out);
    if (idle_since_ == kNever) return {};
    Instant fails_at = kNever;
    for (const auto& [name, member] : members_) {
        const job::Spec* spec = view_.spec(name);
        if (member.progress.state != MemberState::Rolling || spec == nullptr) continue;
        // A replica counts as progress only after its delay and its monitor period.
        const Pace pace = update_pace(*spec);
        const Instant since =
            idle_since_ + std::max(pace.delay, pace.monitor) + wait_for_lingering(view_, *spec);
        const Instant deadline = since + std::chrono::milliseconds{record.deadline_ms};
        fails_at = fails_at == kNever ? deadline : std::max(fails_at, deadline);
        if (now < since + kStalledAfter) {
            out.again = std::min(out.again, since + kStalledAfter);
        } else if (!waits_for_other_job(view_, *spec)) {
            out.notes[name].stalled = spec->template_gen;
        }
    }
    if (record.deadline_ms == 0) return {};
    if (fails_at > now) {
        out.again = std::min(out.again, fails_at);
        return {};
    }
    const auto seconds = std::to_string((record.deadline_ms + 999) / 1000);
    return fail_unproven(
        now,
        own_words("the release made no progress for " + seconds + " s", Cause::DeadlineExceeded),
        out);
}

// Each unproven job gets a verdict of its own too, so that its failure action applies.
ReleaseOutcome ProjectJudge::fail_unproven(Instant now, const StatusText& why,
                                           Judgment& out) const {
    ReleaseOutcome outcome{.result = ReleaseResult::Failed};
    for (const auto& [name, member] : members_) {
        const job::Spec* spec = view_.spec(name);
        const bool is_replaced = member.progress.state == MemberState::Replaced;
        if (member.proven_at <= now || is_replaced || spec == nullptr) continue;
        const auto verdict = failed_verdict(
            view_, *spec, own_words(name + unproven_words(*spec, member.progress.state)) + why);
        if (outcome.job.empty() || !waits_for_other_job(view_, *spec)) {
            outcome.job = name;
            outcome.failure = verdict;
        }
        if (view_.release(name).phase == ReleasePhase::Unproven &&
            spec->update.failure_action != job::FailureAction::Continue) {
            out.notes[name].verdicts.push_back(verdict);
        }
    }
    return outcome;
}

// A job that does not go back with the others must not go on alone either.
void ProjectJudge::pause_unrestored(const ReleaseOutcome& failure, Judgment& out) const {
    for (const auto& [name, member] : members_) {
        const job::Spec* marked = view_.marked(name);
        if (member.listed.gen == 0 || marked == nullptr || marked->marks->reverts ||
            view_.release(name).phase != ReleasePhase::Unproven) {
            continue;
        }
        auto& verdicts = out.notes[name].verdicts;
        if (!verdicts.empty()) continue;
        verdicts.push_back(failed_verdict(view_, *view_.spec(name),
                                          {failure.failure.why, failure.failure.why_code}));
    }
}

// The scheduled jobs whose dependencies in this release have all succeeded.
std::vector<std::string> ProjectJudge::independent_schedules(Instant now) const {
    const auto is_unproven = [&](const std::string& name) {
        const auto found = members_.find(name);
        return found != members_.end() && found->second.proven_at > now;
    };
    std::vector<std::string> out;
    for (const auto& [name, member] : members_) {
        const job::Spec* marked = view_.marked(name);
        if (marked == nullptr || !marked->marks->deferred || marked->marks->ends_job()) continue;
        if (std::ranges::none_of(all_dependencies(view_, *marked), is_unproven))
            out.push_back(name);
    }
    return out;
}

}  // namespace shoal::placement
