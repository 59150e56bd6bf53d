#include "placement/executor/waiting_line.h"

#include "node/base/mutant.h"
#include "node/job/one_off.h"
#include "placement/model/room.h"
#include "placement/rules/room/victims.h"

#include <algorithm>
#include <tuple>
#include <utility>

namespace shoal::placement {
namespace {

// For how long free room is kept for a job that does not take it.
constexpr Duration kAnswerTime = std::chrono::seconds{10};
// After a hook, the coordinator needs a moment to ask. So does a framework for its next task.
constexpr Duration kPlaceOutlasts = std::chrono::seconds{5};
constexpr Duration kNextOfferTime = std::chrono::seconds{1};
// A coordinator asks again every few minutes, unless it has lost track of the job.
constexpr Duration kAbandonedAfter = std::chrono::minutes{15};
// A service that is stopped or removed, and started again at once, returns within this time.
constexpr Duration kReturnTime = std::chrono::minutes{1};
constexpr Duration kHoldReview = std::chrono::seconds{1};
constexpr Duration kPatienceMax = std::chrono::hours{24 * 7};
constexpr std::size_t kTenantsRemembered = 1024;

bool may_wait(const Ledger& ledger, const job::Spec* spec, const RoomRequest& request) {
    return spec != nullptr && fits_into(request.need, ledger.capacity());
}

// A service with a volume and a task from an offer have only this node.
bool keeps_room(const RoomRequest& request, const job::Spec& spec, const Waiter& waiter) {
    return request.keeps_room || waiter.precedence.hold != kNoHold || spec.from_offer;
}

struct PlaceLeft {
    Waiter waiter{};
    Duration lasts{};
};

// A stopped service with a volume can start again only on this node, and a service needs the room
// in which its hook has run. Neither can preempt tasks of its own priority. This place ranks just
// ahead of those, so it delays no service of that priority.
std::optional<PlaceLeft> place_left_by(const View& view, const job::Spec& spec) {
    const auto place = [&](const std::string& name, Duration lasts) {
        const Precedence precedence{effective_priority(view, spec), WorkClass::Batch, 0};
        return PlaceLeft{{.job = name, .precedence = precedence, .need = reserved(spec)}, lasts};
    };
    if (spec.hooks.kind == job::HookKind::PreStart)
        return place(job::service_of_hook(spec) + " to start", kPlaceOutlasts);
    const job::Spec* wanted = view.spec(spec.name);
    if ((wanted != nullptr && wanted->replicas != 0) || work_class(spec) != WorkClass::Service ||
        job::is_hook(spec) || job::is_one_off(spec.name) ||
        job::volumes_of(spec.container.mounts, 0).empty()) {
        return std::nullopt;
    }
    return place(spec.name + " to return", kReturnTime);
}

}  // namespace

std::uint32_t WaitingLine::admit(Instant now, const RoomRequest& request) {
    if (request.need == Resources{} || SHOAL_MUTANT(OverCommit)) return request.slots;
    const bool fits = fits_into(request.need, ledger_.free());
    const bool is_asked = !request.asker.is_zero();
    if (is_asked) review_holds(now);
    const bool is_known = contains(request.job);
    if (fits && is_asked && !is_known &&
        (entries_.empty() || kept_before(now, request.job).empty())) {
        return request.slots;
    }
    const job::Spec* spec = view_.spec(request.job);
    if (!may_wait(ledger_, spec, request)) return 0;
    Entry& entry = enter(now, *spec);
    Waiter waiter = entry.waiter;
    waiter.need = request.need;
    if (!request.is_award || !is_known) {
        waiter.slots = std::max(request.slots, entry.is_held ? waiter.slots : 0);
        if (!entry.is_held) waiter.preemptible = preemptible_for(*spec, request.preempts);
        const bool keeps = keeps_room(request, *spec, waiter);
        is_outdated_ |= std::exchange(entry.wants_room_kept, keeps) != keeps;
    }
    update(entry, waiter);
    if (!entry.is_held) entry.expires = now + kAnswerTime;
    if (!is_asked) return 0;
    entry.asker = request.asker;
    entry.answer_by = kNever;
    entry.expires = now + kAbandonedAfter;
    if (!fits) return 0;
    plan(now);
    const std::uint32_t slots = free_slots_of(request.job);
    if (slots != 0) entry.answer_by = now + kAnswerTime;
    due_ = std::min(due_, entry.answer_by);
    return slots;
}

WaitingLine::Entry& WaitingLine::enter(Instant now, const job::Spec& spec) {
    const auto [at, is_new] = entries_.try_emplace(spec.name);
    Entry& entry = at->second;
    if (is_new) {
        entry.waiter = {.job = spec.name, .turn = ++last_turn_};
        entry.lets_pass_at = now + entry.patience;
        entry.is_from_offer = spec.from_offer;
        is_outdated_ = true;
    }
    // A task from an offer takes the best place that another task of its project has left.
    const auto is_vacated = [&](const auto& item) {
        return item.second.is_from_offer && !item.second.asker && item.first != spec.name &&
               job::project_of(item.first) == job::project_of(spec.name);
    };
    const auto order = [&](const auto& item) {
        return std::pair{!is_vacated(item), item.second.waiter.turn};
    };
    const auto place =
        is_new && spec.from_offer ? std::ranges::min_element(entries_, {}, order) : at;
    if (is_vacated(*place)) {
        entry.waiter.turn = place->second.waiter.turn;
        entries_.erase(place);
    }
    Precedence precedence = precedence_of(view_, spec);
    precedence.hold = entry.waiter.precedence.hold;
    is_outdated_ |= std::exchange(entry.waiter.precedence, precedence) != precedence;
    return entry;
}

void WaitingLine::update(Entry& entry, const Waiter& waiter) {
    const auto parts = [](const Waiter& one) {
        return std::tie(one.precedence, one.need, one.slots, one.preemptible, one.is_assured);
    };
    is_outdated_ |= parts(entry.waiter) != parts(waiter);
    entry.waiter = waiter;
}

void WaitingLine::served(Instant now, const std::string& job) {
    is_outdated_ = true;
    holds_.forget(job);
    if (holds_due_ != kNever) holds_due_ = now;
    const auto found = entries_.find(job);
    if (found == entries_.end()) return;
    Waiter& waiter = found->second.waiter;
    if (served_.size() >= kTenantsRemembered) served_.clear();
    served_[tenant_of(waiter.precedence.work, job)] = waiter.turn = ++last_turn_;
    found->second.answer_by = kNever;
    if (waiter.slots > 1) {
        --waiter.slots;
    } else if (found->second.is_from_offer) {  // A framework asks for one task at a time.
        found->second.asker.reset();
        found->second.expires = now + kNextOfferTime;
    } else {
        entries_.erase(found);
    }
}

void WaitingLine::withdraw(const std::string& job, const NodeId& asker) {
    const auto found = entries_.find(job);
    if (found == entries_.end() || found->second.asker != asker) return;
    found->second.asker.reset();
    found->second.answer_by = kNever;
    if (found->second.is_held) return;
    entries_.erase(found);
    is_outdated_ = true;
}

void WaitingLine::asker_lost(const NodeId& node) {
    for (auto at = entries_.begin(); at != entries_.end();) {
        withdraw((at++)->first, node);
    }
}

void WaitingLine::job_changed(Instant now, const std::string& job) {
    if (view_.spec(job) != nullptr) return;
    holds_.forget(job);
    const auto found = entries_.find(job);
    if (found == entries_.end()) return;
    Entry& entry = found->second;
    is_outdated_ = true;
    if (!entry.is_from_offer) {
        entries_.erase(found);
    } else if (std::exchange(entry.asker, std::nullopt)) {
        entry.answer_by = kNever;
        entry.expires = now + kPlaceOutlasts;
    }
}

void WaitingLine::replica_ended(Instant now, const job::Spec& spec) {
    holds_.replica_ended(now, spec);
    if (entries_.empty()) return;
    if (!spec.from_offer) {
        const auto place = place_left_by(view_, spec);
        const auto is_rival = [&](const auto& item) {
            const Precedence& other = item.second.waiter.precedence;
            return item.second.asker && other.work == WorkClass::Batch &&
                   other.priority == place->waiter.precedence.priority;
        };
        if (!place || std::ranges::none_of(entries_, is_rival)) return;
        Entry& entry = entries_[place->waiter.job];
        const Resources need = larger_of(entry.waiter.need, place->waiter.need);
        entry = {.waiter = place->waiter,
                 .wants_room_kept = true,
                 .expires = now + place->lasts,
                 .lets_pass_at = now + place->lasts};
        entry.waiter.need = need;
        is_outdated_ = true;
        return;
    }
    entries_[spec.name] = {.waiter = {.job = spec.name,
                                      .precedence = precedence_of(view_, spec),
                                      .need = reserved(spec),
                                      .turn = ++last_turn_},
                           .is_from_offer = true,
                           .expires = now + kNextOfferTime};
    is_outdated_ = true;
}

void WaitingLine::room_freed(Instant now) {
    is_outdated_ = true;
    for (auto& [job, entry] : entries_) {
        if (entry.lets_pass_at <= now) entry.patience = std::min(entry.patience * 2, kPatienceMax);
        entry.lets_pass_at = now + entry.patience;
    }
}

Resources WaitingLine::kept_above(std::int32_t priority) const {
    Resources out;
    for (const KeptRoom& kept : kept_) {
        if (kept.precedence.priority > priority && kept.precedence.hold == kNoHold)
            out = sum_of(out, kept.need);
    }
    return out;
}

void WaitingLine::release_holds(Instant now, const std::map<std::string, Hold>& kept) {
    for (auto at = entries_.begin(); at != entries_.end();) {
        Entry& entry = at->second;
        const bool ends = !kept.contains(at->first) && std::exchange(entry.is_held, false);
        if (ends) {
            is_outdated_ = true;
            entry.waiter.precedence.hold = kNoHold;
            entry.waiter.is_assured = false;
            entry.expires = now + kAbandonedAfter;
        }
        at = ends && !entry.asker ? entries_.erase(at) : std::next(at);
    }
}

void WaitingLine::review_holds(Instant now) {
    const auto is_asked_for = [this](const std::string& job) {
        const auto found = entries_.find(job);
        return found != entries_.end() && found->second.asker.has_value();
    };
    const auto above = [&](std::int32_t priority) {
        plan(now);
        return kept_above(priority);
    };
    const auto held = holds_.review(now, {is_asked_for, above});
    if (holds_due_ != kNever) release_holds(now, held);
    holds_due_ = held.empty() && !holds_.has_moves() ? kNever : now + kHoldReview;
    for (const auto& [job, hold] : held) {
        const job::Spec& spec = *view_.spec(job);
        Entry& entry = enter(now, spec);
        entry.is_held = true;
        is_outdated_ |= !std::exchange(entry.wants_room_kept, true);
        entry.expires = kNever;
        Waiter waiter = entry.waiter;
        waiter.precedence.hold = hold.position;
        waiter.is_assured = hold.is_assured;
        waiter.preemptible = preemptible_for(spec, Preemption::Any);
        if (!entry.asker) waiter.need = hold.need;
        waiter.slots = std::max(entry.asker ? waiter.slots : 0, hold.slots);
        update(entry, waiter);
    }
}

NodeRoom WaitingLine::survey_room() const {
    NodeRoom room{.capacity = ledger_.capacity(), .free = ledger_.free()};
    Resources lasting;
    for (const auto& [id, promise] : ledger_.all()) {
        if (promise.draining) continue;
        const WorkClass work = work_class(promise.spec);
        const Resources need = reserved(promise.spec);
        Resources& share = room.tenants[tenant_of(work, id.slot.job)].reserved;
        share = sum_of(share, need);
        if (work != WorkClass::Batch) lasting = sum_of(lasting, need);
    }
    for (const auto& [tenant, turn] : served_) {
        room.tenants[tenant].served = turn;
    }
    room.eventual = larger_of(room.free, reduced_by(room.capacity, lasting));
    if (SHOAL_MUTANT(KeepRoomInVain)) room.eventual = room.capacity;
    return room;
}

// The eventual room has that of tasks and of stopping replicas already.
Resources WaitingLine::preemptible_for(const job::Spec& spec, Preemption scope) const {
    Resources out;
    if (scope != Preemption::Any || view_.prioritized.empty() || SHOAL_MUTANT(AwaitOnlyTasks))
        return out;
    for (const auto& [id, promise] : ledger_.all()) {
        if (!promise.draining && work_class(promise.spec) != WorkClass::Batch &&
            may_preempt(view_, spec, scope, id.slot.job)) {
            out = sum_of(out, reserved(promise.spec));
        }
    }
    return out;
}

void WaitingLine::plan(Instant now) {
    if (!std::exchange(is_outdated_, false) && planned_free_ == ledger_.free()) return;
    std::vector<const Waiter*> waiters;
    for (auto& [job, entry] : entries_) {
        entry.waiter.keeps_room = entry.wants_room_kept && now < entry.lets_pass_at;
        waiters.push_back(&entry.waiter);
    }
    NodeRoom room = survey_room();
    planned_free_ = room.free;
    eventual_ = room.eventual;
    kept_ = allot(waiters, std::move(room));
    has_new_plan_ = true;
}

std::uint32_t WaitingLine::free_slots_of(const std::string& job) const {
    return static_cast<std::uint32_t>(std::ranges::count_if(
        kept_, [&](const KeptRoom& kept) { return kept.is_free && kept.job == job; }));
}

bool WaitingLine::will_have_room(Instant now, const std::string& job, Resources beside) {
    if (!contains(job)) return false;
    plan(now);
    const Waiter& waiter = entries_.at(job).waiter;
    return fits_into(sum_of(waiter.need, beside), sum_of(eventual_, waiter.preemptible));
}

std::vector<KeptRoom> WaitingLine::kept_before(Instant now, const std::string& job) {
    plan(now);
    const auto own = entries_.find(job);
    const auto is_behind = [&](const KeptRoom& kept) {
        return own != entries_.end() &&
               (kept.job == job || kept.precedence.key() > own->second.waiter.precedence.key());
    };
    return {kept_.begin(), std::ranges::find_if(kept_, is_behind)};
}

void WaitingLine::drop_overdue(Instant now) {
    is_outdated_ = true;
    for (auto at = entries_.begin(); at != entries_.end();) {
        Entry& entry = at->second;
        const bool is_unanswered = entry.answer_by <= now;
        if (is_unanswered) {
            entry.asker.reset();
            entry.answer_by = kNever;
        }
        const bool ends = entry.expires <= now || (is_unanswered && !entry.is_held);
        at = ends ? entries_.erase(at) : std::next(at);
    }
}

void WaitingLine::run(Instant now, Effects& out) {
    if (holds_due_ <= now) review_holds(now);
    if (due_ <= now) drop_overdue(now);
    if (entries_.empty()) {
        due_ = kNever;
        kept_.clear();
        served_.clear();
        return;
    }
    plan(now);
    if (!std::exchange(has_new_plan_, false)) return;
    due_ = kNever;
    for (auto& [job, entry] : entries_) {
        if (!entry.asker || free_slots_of(job) == 0) {
            entry.answer_by = kNever;
        } else if (entry.answer_by == kNever) {
            entry.answer_by = now + kAnswerTime;
            out.push_back(Send{*entry.asker, Invitation{job}});
        }
        due_ = std::min({due_, entry.answer_by, entry.expires,
                         entry.waiter.keeps_room ? entry.lets_pass_at : kNever});
    }
}

}  // namespace shoal::placement
