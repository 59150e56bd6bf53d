#include "placement/executor/callers.h"

#include "node/base/cause.h"
#include "node/base/mutant.h"
#include "node/job/image_repository.h"
#include "placement/executor/handover.h"
#include "placement/executor/supervisor.h"
#include "placement/rules/copy_queries.h"
#include "placement/rules/cordon.h"
#include "placement/rules/member_marks.h"
#include "placement/rules/pace.h"
#include "placement/rules/slots.h"
#include "placement/rules/upkeep.h"

#include <algorithm>
#include <chrono>
#include <string>

namespace shoal::placement {
namespace {

// The new version may have dropped its client.
constexpr Duration kRegistrationPatience = std::chrono::minutes{2};
// No node may learn of the withdrawal before it lists the new replica.
constexpr Duration kRegistrationSpread = std::chrono::seconds{2};
constexpr Duration kLingerPoll = std::chrono::milliseconds{500};

bool allows_linger(StopReason reason) {
    using enum StopReason;
    return reason == Superseded || reason == Replaced || reason == Cancelled ||
           reason == LostToWinner || reason == ScaledDown || reason == ConstraintBroken ||
           reason == JobDeleted || reason == Restarted;
}

// A release renames a service if it removes one job, and adds another with the same image.
std::vector<std::string> former_names_of(const View& view, const std::string& name) {
    const job::Spec* own = view.marked(name);
    if (own == nullptr || own->marks->role != job::MemberRole::Added) return {};
    auto out = view.jobs_of(job::project_of(name));
    std::erase_if(out, [&](const std::string& candidate) {
        const job::Spec* other = view.marked(candidate);
        return other == nullptr || other->marks->role != job::MemberRole::Removed ||
               other->marks->release.id != own->marks->release.id ||
               job::image_repository(other->container.image) !=
                   job::image_repository(own->container.image);
    });
    return out;
}

// The job, also if a release has removed it and no successor waits for its end. Otherwise null.
const job::Spec* job_with_callers(const View& view, const std::string& name) {
    if (!view.is_retired(name)) return view.spec(name);
    return view.marked(name)->marks->rivals.empty() ? view.marked(name) : nullptr;
}

void add_registered_names(const Claim& claim, SelfRegistration::Names& out) {
    for (const auto& [name, passes] : claim.registered.names) {
        out[name] |= passes;
    }
}

void add_registered_names(const View& view, const std::string& name, SelfRegistration::Names& out) {
    for (const auto& [slot, claims] : view.claims_of_job(name)) {
        for (const auto& [owner, claim] : claims) {
            if (is_live(claim.state)) add_registered_names(claim, out);
        }
    }
}

StatusText linger_text(StopReason reason, std::uint32_t ms) {
    return own_words("lingers for " + std::to_string((ms + 999) / 1000) +
                         "s while callers may still list it; " + std::string{to_string(reason)},
                     Cause::Lingering);
}

}  // namespace

void Executor::registered(Instant now, const SelfRegistrations& all, Effects& out) {
    for (const auto& [id, run] : runs_.all()) {
        const auto found = all.replicas.find(id);
        const auto what = found == all.replicas.end() ? SelfRegistration{} : found->second;
        if (!run.stopping && what != run.handover->callers.registered) {
            Callers{*this, now, id, out}.registered(what);
        }
    }
}

std::optional<Claim> Executor::own_claim(const ContainerId& id) const {
    const Run* run = runs_.find(id);
    if (run == nullptr) return std::nullopt;
    const Claim* told = listed_ ? nullptr : told_before(id);
    return told != nullptr ? *told : claim_of(*ledger_.find(id), *run);
}

Executor::Callers::Callers(Executor& executor, Instant now, const ContainerId& id, Effects& out)
    : executor_(executor),
      view_(executor.view_),
      now_(now),
      id_(replica_id(id)),
      out_(out),
      promise_(*executor.ledger_.find(id_)),
      run_(executor.runs_.change(id_)),
      state_(run_.handover->callers) {}

void Executor::Callers::awarded() {
    const auto& replaces = promise_.replaces;
    state_.must_register = (!replaces || replaces->kind == ReplaceKind::Moved) &&
                           !job::is_batch(promise_.spec) && !SHOAL_MUTANT(ReplaceUnregistered);
    read_predecessor();
}

void Executor::Callers::restore_all(Executor& executor, Instant now, Effects& out) {
    for (const auto& [id, run] : executor.runs_.all()) {
        if (run.running) continue;
        const Claim* told = executor.told_before(id);
        if (told == nullptr || !stands(*told)) Callers{executor, now, id, out}.awarded();
        if (told != nullptr && run.stopping && !SHOAL_MUTANT(ForgetLinger)) {
            Callers{executor, now, id, out}.restore_linger(*told);
        }
    }
}

void Executor::Callers::restore_linger(const Claim& told) {
    // The ledger may have recorded the stop, and the log not yet.
    if (!is_lingering(told) && told.state != ClaimState::Healthy) return;
    state_.registered = told.registered;
    const auto ms = linger_ms(promise_.reason);
    if (ms == 0) return;
    run_.since = is_lingering(told) ? told.since : executor_.wall_;
    state_.linger_ends = now_ + time_until({run_.since.ms + ms}, executor_.wall_, ms);
    run_.detail = linger_text(promise_.reason, ms);
    executor_.say(id_, out_);
}

// ---- the new replica

// A predecessor that stops first has no claim by the time that this replica is healthy.
void Executor::Callers::read_predecessor() {
    if (!state_.must_register) return;
    for (const auto& [owner, claim] : view_.claims_at(id_.slot)) {
        // If releases overlap, the replica that serves is the predecessor's predecessor.
        const bool serves = claim.epoch < id_.epoch && is_live(claim.state);
        if (serves || has_moved(promise_.replaces, owner.first, claim.epoch))
            add_registered_names(claim, state_.expected);
    }
    for (const auto& former : former_names_of(view_, id_.slot.job)) {
        add_registered_names(view_, former, state_.expected);
    }
}

// Whether the replica has a client, whose registration is worse than the predecessor's.
bool Executor::Callers::is_registered_as_failing() const {
    return std::ranges::any_of(state_.registered.names, [&](const auto& own) {
        const auto expected = state_.expected.find(own.first);
        return expected != state_.expected.end() && expected->second && !own.second;
    });
}

// Whether a release that undoes its failures has produced a replica which no caller can find.
bool Executor::Callers::has_lost_its_client() const {
    const job::Spec* wanted = view_.spec(id_.slot.job);
    const job::Spec* member = view_.marked(id_.slot.job);
    return state_.registered.names.empty() && run_.handover->is_new && wanted != nullptr &&
           wanted->linger_ms != 0 && member != nullptr &&
           may_roll_back(view_, release_name(*member));
}

bool Executor::Callers::has_registered() const {
    const auto& own = state_.registered.names;
    return std::ranges::all_of(state_.expected, [&](const auto& expected) {
        const auto found = own.find(expected.first);
        return found != own.end() && (found->second || !expected.second);
    });
}

StatusText Executor::Callers::begin_trial(const StatusText& detail) {
    read_predecessor();
    if (!state_.must_register || state_.expected.empty()) return detail;
    state_.trial_ends = now_ + (has_registered() ? kRegistrationSpread : kRegistrationPatience);
    return own_words("waits until it is registered like the previous replica", Cause::Registering);
}

void Executor::Callers::registered(const SelfRegistration& what) {
    state_.registered = what;
    if (state_.trial_ends != kNever && has_registered()) {
        state_.trial_ends = std::min(state_.trial_ends, now_ + kRegistrationSpread);
    }
    if (run_.running) executor_.say(id_, out_);
}

void Executor::Callers::end_trial_if_due() {
    if (state_.trial_ends > now_) return;
    if (is_registered_as_failing() || has_lost_its_client()) {
        state_.trial_ends = now_ + kRegistrationPatience;
        run_.detail =
            own_words(state_.registered.names.empty()
                          ? "has not registered like the previous replica; see its log, or set "
                            "x-shoal.linger to 0s if it has no registry client"
                          : "waits until its registration is healthy; see 'shoal service ls'",
                      Cause::Registering);
        return executor_.say(id_, out_);
    }
    state_.trial_ends = kNever;
    StatusText remark;
    if (!has_registered()) {
        remark = own_words("has not registered all services of the previous replica in 2 minutes",
                           Cause::Unregistered);
        executor_.tell(id_, "replaces the previous replica", remark, out_);
    }
    // A replica that restarts before it has passed its other trials must register again.
    state_.must_register = executor_.claim_of(promise_, run_).on_trial;
    if (run_.detail.code.cause == Cause::Registering) run_.detail = std::move(remark);
    executor_.say(id_, out_);
}

// ---- the old replica

std::uint32_t Executor::Callers::linger_ms(StopReason reason) const {
    if (!allows_linger(reason) || must_stop_now(reason)) return 0;
    const job::Spec& spec = *job_with_callers(view_, id_.slot.job);
    const bool is_exclusive = reason == StopReason::Replaced || pace_of(view_, spec).stop_first ||
                              writes_to_volume(promise_.spec);
    // A duplicate must not go on writing, and a successor waits only if the job asks for that.
    if (is_exclusive && reason == StopReason::LostToWinner) return 0;
    return job::set_or(spec.linger_ms, is_exclusive ? 0 : state_.registered.linger_ms);
}

bool Executor::Callers::must_stop_now(StopReason reason) const {
    const job::Spec* spec = job_with_callers(view_, id_.slot.job);
    if (spec == nullptr || spec->replicas == 0 || spec->linger_ms == 0 || job::is_batch(*spec))
        return true;
    const bool is_in_the_way =
        reason != StopReason::Replaced && executor_.ledger_.successor(id_) != nullptr;
    return is_in_the_way || executor_.stop_all_ || view_.is_expired(*spec) ||
           is_evicted(executor_.facts_.availability, *spec) ||
           mounts_locked_volume(view_, promise_.spec, id_.slot.index);
}

bool Executor::Callers::is_listed_by_another_job() const {
    SelfRegistration::Names listed;
    for (const auto& other : view_.jobs_of(job::project_of(id_.slot.job))) {
        if (!view_.is_retired(other)) add_registered_names(view_, other, listed);
    }
    return std::ranges::any_of(state_.registered.names,
                               [&](const auto& own) { return listed.contains(own.first); });
}

// Whether callers will find another replica in their next list.
bool Executor::Callers::has_alternative() const {
    if (view_.is_retired(id_.slot.job)) return is_listed_by_another_job();
    const job::Spec& spec = *view_.spec(id_.slot.job);
    for (const auto& [slot, claims] : view_.claims_of_job(spec.name)) {
        for (const auto& [owner, claim] : claims) {
            if (owner.first == view_.self && ContainerId{slot, claim.epoch} == id_) continue;
            const bool is_listed = spec.linger_ms != job::kUnset || !claim.registered.names.empty();
            if (is_listed && claim.state == ClaimState::Healthy &&
                may_have(spec, slot.index, owner.first))
                return true;
        }
    }
    return false;
}

StatusText Executor::Callers::begin_linger(StopReason reason) {
    const bool has_callers = run_.state == ClaimState::Healthy || !state_.registered.names.empty();
    const auto ms = has_callers && run_.running && !run_.restarting ? linger_ms(reason) : 0;
    if (ms == 0 || !has_alternative() || SHOAL_MUTANT(SkipLinger)) {
        return own_words(std::string{to_string(reason)});
    }
    state_.linger_ends = now_ + std::chrono::milliseconds{ms};
    return linger_text(reason, ms);
}

bool Executor::Callers::lingers() {
    if (!state_.linger_ends) return false;
    if (now_ < *state_.linger_ends && run_.running && !must_stop_now(promise_.reason)) {
        run_.act_at = std::min(*state_.linger_ends, now_ + kLingerPoll);
        return true;
    }
    state_.linger_ends.reset();
    run_.hooks = Supervisor{executor_, now_, id_, out_}.pre_stop_hooks(now_);
    run_.detail = own_words(std::string{to_string(promise_.reason)});
    executor_.say(id_, out_);
    return false;
}

}  // namespace shoal::placement
