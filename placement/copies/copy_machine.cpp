#include "placement/copies/copy_machine.h"

#include "node/base/mutant.h"
#include "placement/copies/promotion.h"
#include "placement/rules/copy_queries.h"
#include "placement/rules/takeover.h"

#include <algorithm>
#include <utility>

namespace shoal::placement {
namespace {

constexpr Duration kCopyStepDelay = std::chrono::milliseconds{1};
constexpr Duration kCopyStepEvery = std::chrono::seconds{1};

void set_membership(auto& items, const auto& item, bool is_member) {
    if (is_member) {
        items.insert(item);
    } else {
        items.erase(item);
    }
}

// The standbys then keep their copies, which may have writes that this node has lost.
void forget_histories(CopyStep& step) {
    if (SHOAL_MUTANT(FollowRolledBack)) return;
    for (const auto& [history, group] : step.ledger.groups()) {
        if (group.phase != GroupPhase::Transferred) step.change.groups[history] = std::nullopt;
    }
}

}  // namespace

CopyMachine::CopyMachine(View& view, Executor& executor, Random random, const Snapshot& rows)
    : view_(view), executor_(executor), random_(random), ledger_(view, executor, rows) {
    view.copies = &index_;
    for (const auto& [id, record] : executor.volumes().all()) {
        remembered_.push_back(id);
    }
    for (const auto& [history, group] : ledger_.groups()) {
        if (group.standbys.empty() || SHOAL_MUTANT(ServeUnconfirmed)) continue;
        const auto volumes = ids_of(group.volumes);
        view.unconfirmed_volumes.insert(volumes.begin(), volumes.end());
    }
}

std::optional<NodeId> CopyMachine::awaited_peer() const {
    if (settled_ && !view_.unconfirmed_volumes.empty()) return view_.unsynced.latest();
    for (const auto& [id, copy] : ledger_.copies()) {
        if (copy.state != CopyState::Standby) continue;
        for (const GroupVolume& volume : copy.volumes) {
            const auto holder = view_.holder(volume.id);
            if (holder && view_.unsynced.since(*holder)) return holder;
        }
    }
    return std::nullopt;
}

bool CopyMachine::is_active() const {
    return !ledger_.groups().empty() || !ledger_.copies().empty() || !queued_.requests.empty() ||
           !invitations_.empty() || !outranked_.empty() || !view_.unconfirmed_volumes.empty() ||
           may_need_groups();
}

bool CopyMachine::may_need_groups() const {
    const auto own = view_.facts.find(view_.self);
    const bool moves_all = own != view_.facts.end() && own->second.availability.moves_all_volumes;
    return (moves_all || !jobs_with_standby_.empty()) && !executor_.volumes().all().empty();
}

void CopyMachine::wake(Instant now) {
    if (settled_ && !ledger_.is_writing() && is_active())
        due_ = std::min(due_, now + kCopyStepDelay);
}

void CopyMachine::settle(Instant now) {
    settled_ = true;
    confirm_volumes(now);
    wake(now);
}

void CopyMachine::confirm_volumes(Instant now) {
    std::erase_if(view_.unconfirmed_volumes, [&](const VolumeId& id) {
        if (is_outranked(view_, id)) return false;
        const GroupRecord* group = ledger_.group_with(id);
        return group == nullptr || !may_have_missed_takeover(view_, *group, now);
    });
}

// No container starts with an unconfirmed volume. One that runs has outlived the previous agent,
// and shows that its group was confirmed since the machine booted.
void CopyMachine::containers_listed() {
    std::erase_if(view_.unconfirmed_volumes, [&](const VolumeId& id) {
        const GroupRecord* group = ledger_.group_with(id);
        return group != nullptr && !is_outranked(view_, id) &&
               std::ranges::any_of(group->volumes, [&](const GroupVolume& volume) {
                   return executor_.has_running_container(volume.id);
               });
    });
}

std::vector<VolumeId> CopyMachine::see(Instant now, const CopyFactSeen& seen, Effects& out) {
    auto volumes = index_.see(seen);
    const auto id = parse_copy_id(seen.key.substr(seen.key.find('/') + 1));
    if (!id || volumes.empty()) return volumes;
    const bool is_own = ledger_.groups().contains(*id) || ledger_.copies().contains(*id);
    if (seen.node == view_.self && seen.value && !is_own)
        out.push_back(PublishCopyFact{seen.key, {}});
    const auto group = index_.group(*id);
    set_membership(invitations_, *id, group && receives_rounds(*group->record, view_.self));
    if (invitations_.contains(*id)) wake(now);
    volume_changed(now, volumes.front());
    return volumes;
}

void CopyMachine::volume_changed(Instant now, const VolumeId& volume) {
    set_membership(outranked_, volume, is_outranked(view_, volume));
    if (executor_.volumes().find(volume) != nullptr || ledger_.group_with(volume) != nullptr ||
        ledger_.has_copy_in(CopyState::Standby, {volume})) {
        wake(now);
    }
}

void CopyMachine::job_changed(Instant now, const std::string& job) {
    const job::Spec* spec = view_.spec(job);
    set_membership(jobs_with_standby_, job, spec != nullptr && spec->standby.copies != 0);
    if (jobs_with_standby_.contains(job)) wake(now);
}

void CopyMachine::examined(const VolumeExamined& seen) {
    if (seen.accepted) view_.unconfirmed_volumes.erase(seen.volume);
}

void CopyMachine::container_changed(Instant now) {
    if (!view_.locked_volumes.empty()) wake(now);
}

void CopyMachine::request(Instant now, const CopyRequest& request, Effects& out) {
    // A database that was lost altogether says nothing about the volumes, and remembers none.
    if (request.action == CopyAction::Distrust)
        executor_.mark_rewound(std::exchange(remembered_, {}), out);
    std::string trouble;
    if (!settled_) trouble = " has just started, and has not reached another node yet";
    if (view_.excluded) trouble = " is excluded from the member list";
    if (write_failed_) trouble = " cannot write to its disk";
    if (!trouble.empty() && request.request != 0 && request.action != CopyAction::Register) {
        out.push_back(CopyResponse{request.request, CopyStatus::Unavailable,
                                   view_.name_of(view_.self) + trouble});
        return;
    }
    queued_.requests.push_back(request);
    wake(now);
}

void CopyMachine::task_done(Instant now, const CopyTaskDone& done) {
    if (!ledger_.copies().contains(done.copy)) return;
    queued_.results.push_back(done);
    wake(now);
}

void CopyMachine::persisted(Instant now, Token token, Effects& out) {
    if (!ledger_.awaits(token)) return;
    write_failed_ = false;
    ledger_.written(now, out);
    wake(now);
}

void CopyMachine::persist_failed(Instant now, Token token) {
    if (!ledger_.awaits(token)) return;
    write_failed_ = true;
    due_ = now + kCopyStepEvery;
}

void CopyMachine::tick(Instant now, WallTime wall, Effects& out) {
    if (now < due_) return;
    due_ = kNever;
    if (ledger_.is_writing()) return ledger_.write(out);
    confirm_volumes(now);
    CopyStep step{view_, executor_, ledger_, random_, now, wall, queued_.runs_end_at};
    step.may_rebalance = queued_.may_rebalance;
    if (!view_.excluded) decide(step);
    ledger_.commit(std::move(step.change), out);
    if (!ledger_.is_writing() && is_active()) due_ = now + kCopyStepEvery;
}

// Stops at the first change of a record, so that each decision sees all earlier ones.
void CopyMachine::decide(CopyStep& step) {
    const auto is_free = [&] { return !step.change.has_records(); };
    for (; is_free() && !queued_.results.empty(); queued_.results.pop_front()) {
        follower_.finish_task(step, queued_.results.front());
    }
    for (; is_free() && !queued_.requests.empty(); queued_.requests.pop_front()) {
        handle(step, queued_.requests.front());
    }
    // A drain needs the records of all groups to move a project together.
    if (is_free() && may_need_groups()) form_wanted_group(step);
    if (is_free()) holder_.advance(step);
    if (is_free()) yield_outranked(step, outranked_);
    if (is_free()) follower_.advance(step);
    if (is_free()) create_wanted_copy(step, invitations_);
}

void CopyMachine::handle(CopyStep& step, const CopyRequest& request) {
    if (request.action == CopyAction::Distrust) {
        forget_histories(step);
        return step.respond(request, CopyStatus::Accepted);
    }
    const bool is_about_group = request.action <= CopyAction::Sync ||
                                (request.action == CopyAction::Use && request.copy == 0);
    if (is_about_group) return holder_.handle(step, request);
    follower_.handle(step, request);
}

}  // namespace shoal::placement
