#include "placement/copies/follower.h"

#include "node/base/mutant.h"
#include "placement/copies/promotion.h"
#include "placement/rules/copy_queries.h"
#include "placement/rules/copy_rules.h"
#include "placement/rules/takeover.h"

#include <algorithm>
#include <utility>

namespace shoal::placement {
namespace {

constexpr Duration kCopyTaskRetry = std::chrono::seconds{5};
constexpr std::size_t kCopyErrorMax = 1024;

// The group of that history, if its holder is present and sends rounds to this node.
std::optional<Published<GroupRecord>> followed_group(const CopyStep& step, HistoryId history) {
    const auto group = copy_index(step.view).group(history);
    const bool follows = group && group->node != step.view.self &&
                         step.view.is_present(group->node) &&
                         receives_rounds(*group->record, step.view.self) &&
                         holds_all(step.view, group->node, ids_of(group->record->volumes));
    return follows ? group : std::nullopt;
}

// True if the holder has every write of the copy, and no longer wants it.
bool is_released(const CopyStep& step, const CopyRecord& copy, const GroupRecord& group) {
    if (copy.attempt > group.round) return false;
    const auto& copies = step.ledger.copies();
    const bool has_successor =
        copy.linked && std::any_of(copies.begin(), copies.end(), [&](const auto& other) {
            return other.second.history == copy.history && other.second.round > copy.round;
        });
    // A record from before the move that made this node a standby does not list it yet.
    const bool is_wanted = is_standby_of(group, step.view.self) ||
                           is_move_target(group, step.view.self) ||
                           group.phase == GroupPhase::Transferred;
    return group.phase == GroupPhase::Ended || !is_wanted || has_successor;
}

// True if a volume is current on a node that does not continue the copy's history.
bool has_diverged(const View& view, const CopyRecord& copy) {
    // The holder of a replaced group ends it after a move, and erases it after a takeover.
    const auto group = copy_index(view).group(copy.history);
    if (group && group->record->phase == GroupPhase::Replaced && !view.has_left(group->node)) {
        return false;
    }
    return std::any_of(copy.volumes.begin(), copy.volumes.end(), [&](const GroupVolume& volume) {
        const auto holder = view.holder(volume.id);
        return holder && is_in_sync_with(view, *holder) &&
               !is_swapping_at(view, *holder, volume.id) &&
               !copy_index(view).groups().contains({copy.history, *holder});
    });
}

bool is_transferred_here(const View& view, const CopyRecord& copy,
                         const Published<GroupRecord>& group) {
    return group->phase == GroupPhase::Transferred && group->move.to == view.self &&
           copy.round == group->round &&
           (holds_all(view, group.node, ids_of(copy.volumes)) || SHOAL_MUTANT(LateTransferWins));
}

// The holder may have written until the moment at which the link was found to work again.
void note_link(StandbyObservations& observed, Instant now, const CopyTaskDone& check) {
    const bool is_down = !check.error.empty();
    if (std::exchange(observed.is_link_down, is_down) || is_down) observed.deaf_until = now;
    observed.link_up_since =
        is_down ? std::nullopt : std::optional{observed.link_up_since.value_or(now)};
}

}  // namespace

void create_wanted_copy(CopyStep& step, const std::set<HistoryId>& histories) {
    const auto& copies = step.ledger.copies();
    for (const HistoryId history : histories) {
        const auto group = followed_group(step, history);
        if (!group || step.ledger.groups().contains(history)) continue;
        const bool exists = std::any_of(copies.begin(), copies.end(), [&](const auto& item) {
            const CopyRecord& copy = item.second;
            return copy.history == history && !(copy.linked && copy.round < group->record->round);
        });
        if (exists) continue;
        return step.put(CopyRecord{.id = step.new_id(),
                                   .volumes = group->record->volumes,
                                   .history = history,
                                   .holder = group->node});
    }
}

void CopyFollower::advance(CopyStep& step) {
    std::erase_if(progress_,
                  [&](const auto& item) { return !step.ledger.copies().contains(item.first); });
    for (const auto& [id, copy] : step.ledger.copies()) {
        const bool forgets = SHOAL_MUTANT(ForgetInstallation) && !progress_.contains(id);
        if (forgets && copy.state == CopyState::Installing) return finish_install(step, copy);
        Progress& progress = progress_[id];
        if (step.view.members() > 2 && !step.view.reaches_majority())
            progress.observed.deaf_until = step.now;
        if (!progress.task) advance_idle(step, copy, progress);
        if (step.change.has_records()) return;
        if (progress.task != CopyTaskKind::Fetch || progress.aborted) continue;
        progress.aborted =
            progress.use || copy.state != CopyState::Standby || !followed_group(step, copy.history);
        if (progress.aborted) step.change.effects.push_back(CopyTask{CopyTaskKind::Abort, id});
    }
}

// Returns false while the last failure of that kind of task is too recent.
bool CopyFollower::start(CopyStep& step, const CopyRecord& copy, Progress& progress,
                         CopyTaskKind kind) {
    if (step.now < progress.retry_at[kind]) return false;
    progress.task = kind;
    progress.started = step.now;
    progress.started_wall = step.wall;
    progress.aborted = false;
    // The other tasks store or check the round that the copy already has.
    const auto round = kind == CopyTaskKind::Fetch ? copy.attempt : copy.round;
    step.change.effects.push_back(
        CopyTask{kind, copy.id, ids_of(copy.volumes), copy.holder, copy.history, round});
    return true;
}

void CopyFollower::advance_idle(CopyStep& step, const CopyRecord& copy, Progress& progress) {
    const auto volumes = ids_of(copy.volumes);
    if (copy.state == CopyState::Deleting) {
        start(step, copy, progress, CopyTaskKind::Delete);
    } else if (copy.state == CopyState::SettingAside) {
        if (!step.may_be_mounted(volumes)) start(step, copy, progress, CopyTaskKind::SetAside);
    } else if (copy.state == CopyState::Installing) {
        const bool waits = step.may_be_mounted(volumes) ||
                           step.ledger.has_copy_in(CopyState::SettingAside, volumes);
        if (!waits) start(step, copy, progress, CopyTaskKind::Install);
    } else if (progress.use) {
        promote(step, copy, progress, nullptr);
    } else if (copy.state == CopyState::Standby && step.is_published(volumes)) {
        advance_standby(step, copy, progress);
    }
}

void CopyFollower::advance_standby(CopyStep& step, CopyRecord copy, Progress& progress) {
    const auto group = copy_index(step.view).group(copy.history);
    if (group && is_transferred_here(step.view, copy, *group))
        return promote(step, copy, progress, group->record);
    if (group ? is_released(step, copy, *group->record) : copy.round == 0) {
        copy.state = CopyState::Deleting;
        return step.put(copy);
    }
    if (take_over(step, copy, progress)) return;
    copy.granted = step.executor.line().granted_move(copy.history);
    if (has_diverged(step.view, copy)) {
        copy.state = copy.round == 0 ? CopyState::Deleting : CopyState::Kept;
        copy.history = 0;
        copy.error.clear();
        if (copy.round != 0) {
            step.log(ids_of(copy.volumes),
                     "the standby has diverged from the current data, and is kept as copy " +
                         show_copy_id(copy.id));
        }
        return step.put(copy);
    }
    step.put(copy);
    const auto followed = followed_group(step, copy.history);
    if (followed && !progress.task) fetch(step, copy, progress, *followed);
    // The disk may have been exchanged while the agent was down. Without a holder, no round
    // repairs a damaged copy, but a user may.
    const bool is_in_doubt = !progress.is_checked || (copy.damaged && !followed);
    if (is_in_doubt && copy.round != 0 && !progress.task && !SHOAL_MUTANT(SkipVerification))
        start(step, copy, progress, CopyTaskKind::Verify);
}

// Returns true while a takeover is under way.
bool CopyFollower::take_over(CopyStep& step, CopyRecord& copy, Progress& progress) {
    StandbyObservations& observed = progress.observed;
    observed.now = step.now;
    observed.wall = step.wall;
    const auto verdict = judge_takeover(step.view, step.view.self, copy, observed);
    if (!verdict.needs_gateway) {
        if (std::exchange(observed.is_link_down, false)) observed.deaf_until = step.now;
        observed.link_up_since.reset();
        progress.gateway_until = {};
    } else if (step.now >= progress.gateway_until) {
        start(step, copy, progress, CopyTaskKind::CheckGateway);
    }
    copy.takeover_obstacle = verdict.obstacle;
    const bool is_near = verdict.delay_begins() <= step.now;
    const Duration delay = takeover_delay(step.view, copy, verdict);
    const bool is_allowed = verdict.due <= step.now;
    if (progress.takeover.has_held(is_near, step.now, delay) && is_allowed && !progress.task) {
        promote(step, copy, progress, nullptr);
    }
    return is_allowed;
}

void CopyFollower::fetch(CopyStep& step, CopyRecord copy, Progress& progress,
                         const Published<GroupRecord>& group) {
    const bool is_ahead = copy.attempt > group->round && !SHOAL_MUTANT(FollowRolledBack);
    if (copy.linked || copy.round == group->round || is_ahead) return;
    if (ids_of(copy.volumes) != ids_of(group->volumes)) return;
    if (copy.attempt != group->round) progress.retry_at.clear();
    // The error of a round stays visible while the same round is tried again.
    if (std::exchange(copy.attempt, group->round) != group->round) copy.error.clear();
    copy.holder = group.node;
    copy.volumes = group->volumes;
    if (!start(step, copy, progress, CopyTaskKind::Fetch)) return;
    progress.verified_until = {};
    if (copy.round == 0 && SHOAL_MUTANT(UseIncompleteCopy)) progress.observed.fresh_at = step.now;
    step.put(copy);
}

void CopyFollower::promote(CopyStep& step, const CopyRecord& copy, Progress& progress,
                           const GroupRecord* moved) {
    const auto volumes = ids_of(copy.volumes);
    if (step.ledger.is_swapping(volumes) || !step.is_published(volumes)) return;
    const bool skips =
        SHOAL_MUTANT(SkipVerification) || (copy.round == 0 && SHOAL_MUTANT(UseIncompleteCopy));
    if (step.now >= progress.verified_until && !skips) {
        start(step, copy, progress, CopyTaskKind::Verify);
        return;
    }
    begin_install(step, copy, moved, !progress.use);
    if (const auto use = std::exchange(progress.use, std::nullopt))
        step.respond(*use, CopyStatus::Accepted);
}

void CopyFollower::finish_task(CopyStep& step, const CopyTaskDone& done) {
    const auto found = progress_.find(done.copy);
    if (found == progress_.end() || !found->second.task) return;
    Progress& progress = found->second;
    const CopyTaskKind kind = *std::exchange(progress.task, std::nullopt);
    CopyRecord copy = step.ledger.copies().at(done.copy);
    if (kind == CopyTaskKind::CheckGateway) note_link(progress.observed, step.now, done);
    if (kind == CopyTaskKind::Verify || (kind == CopyTaskKind::Fetch && done.error.empty())) {
        progress.is_checked = true;
        copy.damaged = !done.error.empty();
    }
    if (kind == CopyTaskKind::Fetch) copy.lacks_space = done.lacks_space;
    if (!done.error.empty()) return fail_task(step, copy, progress, kind, done);
    copy.error.clear();
    if (done.size != 0) copy.size = done.size;
    switch (kind) {
        case CopyTaskKind::Fetch:
            progress.observed.fresh_at = progress.started;
            copy.round = copy.attempt;
            copy.granted = step.executor.line().granted_move(copy.history);
            copy.as_of = progress.started_wall;
            copy.pause_ms = done.pause_ms;
            copy.took_ms = static_cast<std::uint32_t>((step.now - progress.started) /
                                                      std::chrono::milliseconds{1});
            return step.put(copy);
        case CopyTaskKind::Verify:
            progress.verified_until = step.now + kCopyCheckLasts;
            return step.put(copy);
        case CopyTaskKind::Install:
            return finish_install(step, copy);
        case CopyTaskKind::SetAside:
            return finish_set_aside(step, copy);
        case CopyTaskKind::Delete:
            step.change.copies[copy.id] = std::nullopt;
            return;
        case CopyTaskKind::CheckGateway:
            progress.gateway_until = step.now + kCopyCheckLasts;
            return;
        case CopyTaskKind::Abort:
            return;
    }
}

void CopyFollower::fail_task(CopyStep& step, CopyRecord copy, Progress& progress, CopyTaskKind kind,
                             const CopyTaskDone& done) {
    const auto group = copy_index(step.view).group(copy.history);
    // A round that fails again, or that has paused the service, is repeated only at the usual rate.
    const bool is_costly =
        kind == CopyTaskKind::Fetch && group && (done.pause_ms != 0 || !copy.error.empty());
    progress.retry_at[kind] =
        step.now +
        (is_costly ? round_interval(group->record->options, done.pause_ms) : kCopyTaskRetry);
    if (kind == CopyTaskKind::CheckGateway || progress.aborted) return;
    const auto error = done.error.substr(0, kCopyErrorMax);
    if (copy.error.empty())
        step.log(ids_of(copy.volumes), "copy " + show_copy_id(copy.id) + " has failed: " + error);
    copy.error = error;
    step.put(copy);
    if (kind != CopyTaskKind::Verify || !progress.use) return;
    step.respond(*std::exchange(progress.use, std::nullopt), CopyStatus::Conflict,
                 "the copy cannot be used: " + error);
}

}  // namespace shoal::placement
