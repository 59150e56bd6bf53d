#include "placement/executor/admission.h"

#include "node/base/cause.h"
#include "node/base/mutant.h"
#include "placement/model/room.h"
#include "placement/rules/room/queued_work.h"

#include <algorithm>
#include <chrono>
#include <set>
#include <string_view>
#include <utility>

namespace shoal::placement {
namespace {

constexpr Duration kVictimPoll = std::chrono::milliseconds{100};
// A node that has just started has only now learned of the nodes that were lost long ago.
constexpr Duration kLossHorizon = std::chrono::minutes{1};

bool is_about_room(const Reason& reason) {
    return reason.filter == Filter::Cpu || reason.filter == Filter::Memory;
}

Resources total_need(const std::vector<KeptRoom>& all) {
    Resources out;
    for (const KeptRoom& kept : all) {
        out = sum_of(out, kept.need);
    }
    return out;
}

// The move of a rebalance can wait for tasks for many minutes. Its replica runs meanwhile, so it
// must not keep a missing one from preempting them.
bool is_only_spreading(const View& view, const KeptRoom& kept) {
    return !kept.is_free && std::ranges::any_of(view.facts, [&](const auto& item) {
        const auto& move = item.second.availability.move;
        return move && move->to == view.self && move->slot.job == kept.job;
    });
}

Resources need_beyond(Resources need, const Promise* instead) {
    return instead == nullptr ? need : reduced_by(need, reserved(instead->spec));
}

}  // namespace

Executor::Admission::Offer Executor::Admission::of_request(const BidRequest& request, NodeId from,
                                                           std::uint32_t slots,
                                                           std::vector<Reason>& reasons) {
    if (!std::ranges::all_of(reasons, is_about_room)) {
        line_.withdraw(request.job, from);
        return {};
    }
    const Promise* instead = executor_.instead_of(request);
    const RoomRequest room{.job = request.job,
                           .need = need_beyond(request.need, instead),
                           .slots = slots,
                           .asker = from,
                           .keeps_room = !request.keeps_no_room,
                           .preempts = request.preempts};
    const std::uint32_t admitted = line_.admit(now_, room);
    if (admitted != 0 && reasons.empty()) return {.slots = std::min(admitted, slots)};
    if (const auto choice = victims_for(room, instead); !choice.victims.empty()) {
        reasons.clear();
        return {.slots = 1, .harm = choice.harm};
    }
    const Filter filter = reasons.empty() ? Filter::Memory : reasons.front().filter;
    if (reasons.empty()) {
        const auto ahead = line_.kept_before(now_, request.job);
        const std::string others = ahead.empty() ? "other jobs" : ahead.front().job;
        reasons.push_back({filter, 0, 0, "keeps its free room for " + others, Cause::RoomKept});
    }
    if (line_.will_have_room(now_, request.job)) {
        reasons.push_back(
            {filter, 0, 0, "will have room when other replicas have ended", Cause::Queued});
    }
    return {};
}

std::optional<std::vector<Victim>> Executor::Admission::of_award(const Award& award, NodeId from,
                                                                 const AwardedSlot& slot) {
    const Resources need = reserved(award.spec);
    const Promise* instead =
        ledger_.find({{award.spec.name, slot.index}, executor_.predecessor(award, slot)});
    const RoomRequest room{.job = award.spec.name,
                           .need = need_beyond(need, instead),
                           .asker = from,
                           .is_award = true,
                           .preempts = award.preempts};
    std::vector<Victim> out;
    if (line_.admit(now_, room) != 0 && ledger_.lacking(need, {}, 1, instead).empty()) return out;
    for (const Occupant& victim : victims_for(room, instead).victims) {
        out.push_back({victim.id, ledger_.find(victim.id)->token});
    }
    return out.empty() ? std::nullopt : std::optional{std::move(out)};
}

VictimChoice Executor::Admission::victims_for(const RoomRequest& request, const Promise* instead) {
    const View& view = executor_.view_;
    const job::Spec* spec = view.spec(request.job);
    // The room of a replica that has ended is free as soon as that is on disk.
    const bool frees_room = !executor_.endings_.empty() || !executor_.unsaved_ends_.empty();
    if (request.preempts == Preemption::None || spec == nullptr || frees_room) return {};
    auto ahead = line_.kept_before(now_, request.job);
    if (SHOAL_MUTANT(PreemptKeptRoom)) ahead.clear();
    std::erase_if(ahead, [&](const KeptRoom& kept) { return is_only_spreading(view, kept); });
    // A task that has to wait for another job does not pass it by preemption either.
    if (work_class(*spec) == WorkClass::Batch && !std::ranges::all_of(ahead, &KeptRoom::is_free))
        return {};
    const Resources kept = total_need(ahead);
    // The jobs before this one may need the same victims.
    if (!ahead.empty() && !line_.will_have_room(now_, request.job, kept)) return {};
    std::vector<Occupant> occupants;
    for (const auto& [id, promise] : ledger_.all()) {
        // The room of a replica that is replaced in place stays with its successor.
        const Run& run = *executor_.runs_.find(id);
        if (!run.synced || &promise == instead || ledger_.has_waiting(id.slot)) continue;
        const bool is_for_others = !ahead.empty() || run.detail.code.cause == Cause::Lingering;
        if (promise.draining && is_for_others &&
            !may_preempt(view, *spec, request.preempts, id.slot.job)) {
            continue;
        }
        const WallTime started = run.started.ms == 0 ? run.since : run.started;
        occupants.push_back({id, reserved(promise.spec), promise.draining, started});
    }
    const Resources taken = sum_of(ledger_.used(), smaller_of(kept, ledger_.free()));
    const Resources lack = reduced_by(sum_of(taken, request.need), ledger_.capacity());
    return choose_victims(view, *spec, request.preempts, std::move(occupants), lack);
}

void Executor::Admission::expect_waiting_jobs() {
    const View& view = executor_.view_;
    if (!view.facts.contains(view.self)) return;
    expect_waiting_services();
    expect_backlogs();
}

void Executor::Admission::expect_waiting_services() {
    const View& view = executor_.view_;
    for (const auto& [name, known] : view.jobs) {
        const job::Spec* spec = known.spec.get();
        if (spec == nullptr || work_class(*spec) == WorkClass::Batch || line_.contains(name))
            continue;
        auto slots = unplaced_slots(view, *spec, now_ + kLossHorizon);
        std::erase_if(slots, [&](const WantedSlot& slot) {
            return is_bound_elsewhere(view, *spec, slot, view.self);
        });
        if (slots.empty() || ledger_.replicas_of(name) != 0 ||
            !unfit_by_facts(view, view.self, *spec).empty())
            continue;
        (void)line_.admit(now_, {.job = name, .need = reserved(*spec), .keeps_room = true});
    }
}

void Executor::Admission::expect_backlogs() {
    const View& view = executor_.view_;
    std::vector<RoomRequest> backlogs;
    std::set<std::string_view> projects;
    for (const auto& [name, known] : view.jobs) {
        const job::Spec* spec = known.spec.get();
        if (spec == nullptr || work_class(*spec) != WorkClass::Batch) continue;
        const auto slots = static_cast<std::uint32_t>(
            std::ranges::count_if(unplaced_slots(view, *spec, now_), [&](const WantedSlot& slot) {
                return !is_bound_elsewhere(view, *spec, slot, view.self);
            }));
        // A single task cannot take all room, and may well find another node first.
        if (slots < 2 || !unfit_by_facts(view, view.self, *spec).empty()) continue;
        projects.insert(job::project_of(name));
        if (!line_.contains(name))
            backlogs.push_back({.job = name, .need = reserved(*spec), .slots = slots});
    }
    if (projects.size() < 2) return;
    for (const RoomRequest& request : backlogs) {
        (void)line_.admit(now_, request);
    }
}

// A task that has failed keeps its promise, which counts its attempts.
bool Executor::Admission::yields_room(const Promise& idle) {
    if (work_class(idle.spec) != WorkClass::Batch || idle.spec.global || idle.attempts.failed != 0)
        return false;
    const std::int32_t priority = effective_priority(executor_.view_, idle.spec);
    return std::ranges::any_of(line_.kept_before(now_, idle.slot.job), [&](const KeptRoom& kept) {
        return !kept.is_free && kept.precedence.work != WorkClass::Batch &&
               kept.precedence.priority >= priority;
    });
}

bool Executor::Admission::waits_for_victims(const ContainerId& id, Effects& out) {
    std::vector<ContainerId> victims;
    for (const Promise* victim : ledger_.victims_of(*ledger_.find(id))) {
        victims.push_back({victim->slot, victim->epoch});
    }
    if (victims.empty()) return false;
    auto& runs = executor_.runs_;
    for (const ContainerId& victim : victims) {
        if (!runs.find(victim)->stopping) executor_.stop(now_, victim, StopReason::Preempted, out);
    }
    if (SHOAL_MUTANT(StartBesideVictims)) return false;
    auto detail = own_words(
        "waits for the room of " + to_string(victims.front().slot) + ", which is stopping",
        Cause::Queued);
    if (runs.find(id)->detail != detail)
        executor_.set_state(now_, id, ClaimState::Awarded, std::move(detail), out);
    runs.change(id).act_at = now_ + kVictimPoll;
    return true;
}

StatusText Executor::Admission::preemption_text(const ContainerId& victim) const {
    const Promise* preemptor = ledger_.preemptor_of(victim);
    return own_words("preempted by " + preemptor->slot.job + ", which has a higher priority",
                     Cause::Preempted);
}

}  // namespace shoal::placement
