// The executor's answers to a coordinator: bids with prices, refusals with every reason, awards
// taken into the ledger before anything starts.
#include "node/base/cause.h"
#include "node/base/mutant.h"
#include "node/job/pod.h"
#include "node/job/text.h"
#include "placement/executor/admission.h"
#include "placement/executor/executor.h"
#include "placement/executor/handover.h"
#include "placement/model/prices.h"
#include "placement/model/share_permits.h"
#include "placement/rules/canary.h"
#include "placement/rules/cordon.h"
#include "placement/rules/older_nodes.h"
#include "placement/rules/platforms.h"
#include "placement/rules/publishing.h"
#include "placement/rules/release_rules.h"
#include "placement/rules/room/precedence.h"
#include "placement/rules/run_rules.h"
#include "placement/rules/slots.h"
#include "placement/rules/upkeep.h"

#include <algorithm>
#include <utility>

namespace shoal::placement {
namespace {

constexpr std::uint32_t kShortagePrice = 1500;  // more than fullness and a missing image together
// Each further replica of the same bid costs more. Spreading the replicas of one job or of one
// image group is up to the coordinator.
constexpr std::uint32_t kStep = 10;
constexpr std::uint32_t kSlotsPerBidMax = 64;

std::uint32_t base_price(const BidRequest& request, const Ledger& ledger,
                         const ImageShelf& images) {
    const auto used = permille_of(ledger.used(), ledger.capacity());
    const auto fetch = images.price(request.image);
    return balancing_price(used) + (request.can_fetch ? std::min(fetch, 1U) : fetch);
}

// 1 if the promise counts as a replica of its job; a replica that drains does not.
std::uint32_t counted(const Promise* promise) {
    return promise != nullptr && !promise->draining ? 1 : 0;
}

bool is_shortage(const Reason& reason) {
    return reason.filter == Filter::Cpu || reason.filter == Filter::Memory ||
           reason.filter == Filter::Port;
}

// No valid job asks for so much. Each item may need a reason in the answer, and all reasons must
// fit into one message.
bool absurd(const BidRequest& request) {
    const auto too_long = [](const Constraint& constraint) {
        return constraint.attribute.size() + constraint.value.size() > job::kConstraintBytesMax;
    };
    return request.ports.size() > job::kPortsMax ||
           request.constraints.size() > job::kConstraintsMax ||
           request.image.size() > job::kImageNameMax ||
           request.devices.size() > job::kProcessListMax ||
           request.secrets.size() > job::kSecretMountsMax ||
           std::any_of(request.constraints.begin(), request.constraints.end(), too_long);
}

// Why this node cannot give this job ports that are free. A job that had a port before the gateway
// needed it can still replace its replica here.
std::vector<Reason> against_ports(const NodeFacts& facts, const Ledger& ledger,
                                  const std::string& job, const std::vector<PortWish>& ports) {
    if (facts.runtime && !facts.routes && any_shared(ports)) {
        return {{Filter::Constraint, 0, 0, std::string{kNoRoutes}}};
    }
    const auto is_of_job = [&](const Promise* holder) { return holder->slot.job == job; };
    for (const PortWish& wish : ports) {
        const auto port = ledger.gateway().named_by(wish);
        if (port == 0) continue;
        if (std::ranges::none_of(ledger.at_ports(job::span_of(Protocol::Tcp, port)), is_of_job)) {
            return {{Filter::Port, port, 0,
                     "host port " + std::to_string(port) + " is taken by the gateway"}};
        }
    }
    return shared_by_others(ledger, job, ports);
}

// An award can overtake the claim of the replica that has to stop first, which would then seem to
// have stopped. The coordinator tries again after a refusal.
bool misses_predecessor(const View& view, const SlotId& slot, const AwardedSlot& wanted) {
    return wanted.stop_first && wanted.replaces && wanted.replaces->node != view.self &&
           !view.claims_at(slot).contains({wanted.replaces->node, wanted.replaces->epoch});
}

}  // namespace

std::vector<Reason> Executor::reasons_against(Instant now, const BidRequest& request) const {
    std::vector<Reason> out;
    if (!facts_.runtime) out.push_back({Filter::NoRuntime, 0, 0, std::string{kNoRuntime}});
    const bool ignored = SHOAL_MUTANT(BidInTrouble);
    if (!trouble_.empty() && !ignored) out.push_back({Filter::NoRuntime, 0, 0, trouble_});
    if (draining_) out.push_back({Filter::Draining, 0, 0, "is draining", Cause::NodeLeaving});
    if (!may_bid(facts_.availability, view_.spec(request.job), ledger_, volumes_)) {
        out.push_back({Filter::Draining, 0, 0, closed_reason(facts_)});
    }
    if (!listed_ || !settled_) out.push_back({Filter::NotSettled, 0, 0, "has just started"});
    if (const job::Spec* known = view_.spec(request.job);
        known != nullptr && view_.is_expired(*known)) {
        out.push_back({Filter::NotSettled, 0, 0, "considers the job expired"});
    }
    if (now < disk_trusted_at_) {
        out.push_back({Filter::Disk, 0, 0, "its disk refused a write a moment ago"});
    }
    if (!low_.disk.empty() && !ignored) out.push_back({Filter::Disk, 0, 0, low_.disk});
    if (!unheard_.empty()) {
        out.push_back({Filter::Disk, 0, 0, "has no room in the cluster state for more replicas"});
    }
    if (const job::Spec* known = view_.spec(request.job); low_.log && known != nullptr &&
                                                          work_class(*known) == WorkClass::Batch &&
                                                          !SHOAL_MUTANT(TasksFillTheLog)) {
        out.push_back({Filter::Disk, 0, 0, "keeps the rest of its cluster state for services"});
    }
    // A node that hears the others badly may be wrong about them, and they may not hear what it
    // runs.
    if (unwell_ && !view_.is_alone() && !SHOAL_MUTANT(BidWhileUnwell)) {
        out.push_back({Filter::Unwell, 0, 0, "has a poor connection to the other nodes"});
    }
    for (const Constraint& constraint : request.constraints) {
        if (!holds(constraint, facts_)) {
            out.push_back({Filter::Constraint, 0, 0, "does not match " + to_string(constraint),
                           Cause::ConstraintUnmet});
        }
    }
    // An older coordinator asks nodes of all architectures.
    if (const job::Spec* known = view_.spec(request.job); known != nullptr &&
                                                          known->container.image == request.image &&
                                                          !has_variant(*known, facts_)) {
        out.push_back({Filter::Constraint, 0, 0, missing_variant(*known, facts_)});
    }
    const bool permitted =
        facts_.privileged || view_.permits.find(request.job, view_.self) != nullptr;
    if (request.privileged && !permitted) {
        out.push_back({Filter::Privilege, 0, 0, std::string{kNoPrivilege}});
    }
    if (view_.devices) {
        for (const auto& device : lacking(*view_.devices, request.devices)) {
            out.push_back({Filter::Constraint, 0, 0, "lacks " + device});
        }
    }
    const Promise* instead = instead_of(request);
    const auto here = ledger_.replicas_of(request.job);
    // A replica that takes the place of another does not raise their number.
    if (request.per_node_max != 0 && here >= request.per_node_max && counted(instead) == 0) {
        out.push_back({Filter::PerNodeMax, request.per_node_max, here,
                       "already runs the maximum of " + std::to_string(request.per_node_max) +
                           (request.per_node_max == 1 ? " replica" : " replicas")});
    }
    auto lacking = ledger_.lacking(request.need, request.ports, 1, instead);
    const auto withheld = against_ports(facts_, ledger_, request.job, request.ports);
    lacking.insert(lacking.end(), withheld.begin(), withheld.end());
    out.insert(out.end(), lacking.begin(), lacking.end());
    return out;
}

// The replica on this node that would end before the one that is asked for starts; null if none
// would.
const Promise* Executor::instead_of(const BidRequest& request) const {
    if (!request.instead) return nullptr;
    return ledger_.find({{request.job, request.instead->index}, request.instead->epoch});
}

void Executor::asked(Instant now, const BidRequest& request, NodeId from, Effects& out) {
    if (absurd(request)) return;
    auto reasons = reasons_against(now, request);
    // The coordinator asks only nodes that can read the secrets. If this node disagrees, one of the
    // two has yet to receive a change, and no message will say that it has.
    for (auto& why : view_.secrets.obstacles(request.job, request.secrets, view_.self)) {
        reasons.push_back({Filter::NotSettled, 0, 0, std::move(why)});
    }
    const Promise* instead = instead_of(request);
    std::uint32_t most = std::min(request.slots, kSlotsPerBidMax);
    if (request.per_node_max != 0) {
        const auto here = ledger_.replicas_of(request.job);
        const auto more = here < request.per_node_max ? request.per_node_max - here : 0;
        most = std::min(most, more + counted(instead));
    }
    const auto offer = Admission{*this, now}.of_request(request, from, std::max(most, 1U), reasons);
    const bool in_line = line_.contains(request.job);
    if (!reasons.empty()) {
        // There may be room as soon as this is on disk, and nobody would be told.
        const bool writes = !pending_.empty() || !endings_.empty() || !unsaved_ends_.empty();
        if (writes && std::ranges::any_of(reasons, is_shortage)) {
            reasons.push_back(
                {Filter::Disk, 0, 0, "is still writing earlier changes to its database"});
        }
        out.push_back(Send{from, NoBid{request.request, std::move(reasons), in_line}});
        return;
    }
    Bid bid{.request = request.request,
            .ticket = random_.next(),
            .lacks_image = images_.lacks(request.image),
            .in_line = in_line,
            .harm = offer.harm};
    const std::uint32_t base =
        base_price(request, ledger_, images_) + (is_running_short(facts_) ? kShortagePrice : 0);
    while (bid.prices.size() < std::min(most, offer.slots)) {
        const auto count = static_cast<std::uint32_t>(bid.prices.size()) + 1;
        if (!bid.harm && !ledger_.lacking(request.need, request.ports, count, instead).empty())
            break;
        bid.prices.push_back(base + kStep * (count - 1));
    }
    tickets_.add(bid.ticket, now + config_.ticket_life, config_.tickets_max);
    out.push_back(Send{from, std::move(bid)});
}

std::optional<RefusedSlot> Executor::refusal(const Award& award, const AwardedSlot& wanted) const {
    const SlotId slot{award.spec.name, wanted.index};
    RefusedSlot no{
        .index = wanted.index,
        .epoch = wanted.epoch,
        .highest_epoch = std::max(view_.highest_epoch(slot), ledger_.highest_epoch(slot))};
    const auto because = [&](Refusal why) {
        no.why = why;
        return no;
    };
    if (draining_ || !may_accept(facts_.availability, view_.self, award.spec, wanted, volumes_)) {
        return because(Refusal::Draining);
    }
    if (view_.is_deleted(award.spec)) return because(Refusal::Deleted);
    if (const job::Spec* spec = view_.spec(award.spec.name)) {
        no.template_gen = spec->template_gen;
        const bool stale = is_stale_template(view_, *spec, award.spec, wanted.index) ||
                           !(may_have(*spec, wanted.index, view_.self) ||
                             may_have(award.spec, wanted.index, view_.self));
        if (stale) return because(Refusal::StaleSpec);
    }
    if (!may_have(award.spec, wanted.index, view_.self)) return because(Refusal::StaleSpec);
    if (const auto why = run_refusal(view_, award.spec, wanted.index)) return because(*why);
    if (wanted.epoch <= no.highest_epoch && !SHOAL_MUTANT(AcceptLowerEpoch)) {
        return because(Refusal::LowerEpoch);
    }
    const auto replaced = [&](Epoch epoch) {
        return wanted.replaces && epoch <= wanted.replaces->epoch;
    };
    const bool moves = wanted.replaces && wanted.replaces->kind == ReplaceKind::Moved;
    // A canary and the old replica of its slot do not compete for the slot.
    const bool as_canary = award.spec.hold.canary != 0;
    // This node has promised the slot already, to another coordinator, and the claim is not in the
    // view yet.
    for (auto at = ledger_.all().lower_bound({slot, 0});
         at != ledger_.all().end() && at->first.slot == slot; ++at) {
        const Promise& promise = at->second;
        const bool stands =
            !promise.draining && promise.spec.template_gen >= award.spec.template_gen &&
            is_canary(view_, promise) == as_canary &&
            !runs_beside(view_, award.spec, wanted, claim_of(promise, *runs_.find(at->first)));
        // One that waits for its victims would start after this newer one.
        const bool starts_later = !promise.draining && !promise.victims.empty() &&
                                  runs_.find(at->first)->state == ClaimState::Awarded;
        if ((stands && !replaced(promise.epoch)) || starts_later) return because(Refusal::Taken);
    }
    for (const Held& held : view_.claims_of(slot)) {
        if (!is_live(held.claim.state) || held.claim.canary != as_canary) continue;
        if (is_of_other_run(held.claim, award.spec)) continue;
        // A healthy replica of a newer template runs: the awarded one would be stopped as soon as
        // it ran.
        const bool newer_runs =
            held.claim.state == ClaimState::Healthy && view_.is_present(held.node) &&
            held.claim.template_gen > award.spec.template_gen && !view_.is_outdated(held.claim);
        // A release that is held moves a replica of its new template back to the last good one.
        const bool moves_back = replaced(held.claim.epoch) && view_.release(slot.job).fallback;
        if (newer_runs && !moves_back) return because(Refusal::StaleSpec);
        if (replaced(held.claim.epoch) || runs_beside(view_, award.spec, wanted, held.claim)) {
            continue;
        }
        const auto peer = view_.peers.find(held.node);
        const bool gone = peer != view_.peers.end() && (peer->second.standing == Standing::Dead ||
                                                        peer->second.standing == Standing::Left);
        // An update replaces the replica that is left. A newer one that was lost half way does not
        // count.
        const bool outlived = moves && !view_.is_present(held.node);
        if (!gone && !outlived) return because(Refusal::Taken);
    }
    if (needs_privilege(award.spec.container) && !facts_.privileged &&
        !view_.permits.cover(award.spec, view_.self)) {
        return because(Refusal::Privilege);
    }
    if (lacks_strict_permit(view_, award.spec, view_.self)) return because(Refusal::Privilege);
    if (!forbidden_bind(award.spec.container.mounts, facts_.binds).empty() ||
        !share_obstacle(view_, award.spec, view_.self, facts_).empty()) {
        return because(Refusal::Bind);
    }
    if (must_not_have(award.spec, wanted.index)) return because(Refusal::Volume);
    const ContainerId before{slot, predecessor(award, wanted)};
    const Promise* instead = ledger_.find(before);
    // A replica already waits for its predecessor in this slot to end. A second one is refused,
    // whether it would wait for that one or start beside it: the older of the two would otherwise
    // start last.
    if (ledger_.has_waiting(slot)) return because(Refusal::Taken);
    const auto& ports = award.spec.container.ports;
    if (!has_variant(award.spec, facts_) || !ledger_.lacking({}, ports, 1, instead).empty() ||
        !against_ports(facts_, ledger_, slot.job, ports).empty()) {
        return because(Refusal::NoCapacity);
    }
    return std::nullopt;
}

void Executor::awarded(Instant now, const Award& award, NodeId from, Effects& out) {
    if (!validate(award.spec) || award.slots.size() > kSlotsPerBidMax) return;
    const bool absurd = std::any_of(award.slots.begin(), award.slots.end(),
                                    [](const auto& slot) { return slot.epoch >= kEpochMax; });
    // An older coordinator may have dropped fields from its copy of the job.
    if (absurd || is_too_old(view_, from, award.spec.name)) return;
    PendingAward pending{.from = from, .request = award.request, .job = award.spec.name};
    const bool good_ticket = tickets_.is_valid(now, award.ticket);
    // Some of these slots are still being written to disk for an earlier copy of the award. It is
    // resent until it is answered, and the next copy gets the whole answer.
    const bool under_way =
        std::any_of(award.slots.begin(), award.slots.end(), [&](const auto& slot) {
            const ContainerId id{{award.spec.name, slot.index}, slot.epoch};
            return ledger_.find(id) != nullptr && !is_synced(id);
        });
    if (under_way) return;
    Batch rows;
    for (const AwardedSlot& wanted : award.slots) {
        const ContainerId id{{award.spec.name, wanted.index}, wanted.epoch};
        if (const Promise* known = ledger_.find(id)) {
            pending.accepted.push_back({wanted.index, wanted.epoch, known->token});
            continue;
        }
        auto no = refusal(award, wanted);
        if (no) line_.withdraw(id.slot.job, from);
        // The coordinator learns the epoch and asks again, so the room stays with the job.
        if (no && no->why == Refusal::LowerEpoch) {
            (void)line_.admit(
                now, {.job = id.slot.job, .need = reserved(award.spec), .keeps_room = true});
        }
        auto victims = no ? std::nullopt : Admission{*this, now}.of_award(award, from, wanted);
        if (!no && (!victims || !good_ticket || misses_predecessor(view_, id.slot, wanted))) {
            no = RefusedSlot{.index = wanted.index,
                             .epoch = wanted.epoch,
                             .why = victims ? Refusal::Expired : Refusal::NoCapacity};
        }
        if (no) {
            no->detail = to_string(no->why);
            pending.refused.push_back(std::move(*no));
            continue;
        }
        const bool waits_elsewhere =
            wanted.stop_first && wanted.replaces && wanted.replaces->node != view_.self;
        const Promise& promise = ledger_.add({.slot = id.slot,
                                              .epoch = id.epoch,
                                              .spec = award.spec,
                                              .token = random_.next(),
                                              .replaces = wanted.replaces,
                                              .after = predecessor(award, wanted),
                                              .stop_first = waits_elsewhere,
                                              .victims = std::move(*victims)});
        line_.served(now, id.slot.job);
        runs_.change(id).since = wall_;
        runs_.change(id).is_last_resort = would_preempt_again(view_, promise);
        Handover{*this, now, id, out}.awarded();
        pending.accepted.push_back({wanted.index, wanted.epoch, promise.token});
        rows.push_back(ledger_.row(promise));
        take_volumes(promise, rows);
        if (SHOAL_MUTANT(StartBeforeSync)) {
            out.push_back(StartContainer{id, promise.spec.container, promise.host_ports});
        }
    }
    if (rows.empty()) {
        out.push_back(
            Send{from, Awarded{award.request, pending.job, pending.accepted, pending.refused}});
        return;
    }
    pending_[++last_token_] = std::move(pending);
    out.push_back(Persist{last_token_, std::move(rows)});
}

void Executor::persisted(Instant now, Token token, Effects& out) {
    if (const auto ending = endings_.extract(token)) {
        ledger_.ended(ending.mapped());
        line_.room_freed(now);
    }
    move_displaced_ports(out);
    const auto found = pending_.find(token);
    if (found == pending_.end()) return;
    const PendingAward pending = std::move(found->second);
    pending_.erase(found);
    out.push_back(Send{pending.from,
                       Awarded{pending.request, pending.job, pending.accepted, pending.refused}});
    for (const AcceptedSlot& slot : pending.accepted) {
        const ContainerId id{{pending.job, slot.index}, slot.epoch};
        const Run* run = runs_.find(id);
        if (run == nullptr || run->synced) continue;
        runs_.change(id).synced = true;
        move_displaced_ports(out);  // Its own may have been named while the disk was writing.
        publish_volumes(*ledger_.find(id), out);
        launch(now, id, out);
        reconsider(now, id, out);  // Something may have changed while the disk was writing.
    }
}

void Executor::persist_failed(Instant now, Token token, Effects& out) {
    if (const auto ending = endings_.extract(token)) {
        unsaved_ends_.push_back(ending.mapped());
        journal_retry_at_ = now + config_.journal_retry;
    }
    const auto found = pending_.find(token);
    if (found == pending_.end()) return;
    PendingAward pending = std::move(found->second);
    pending_.erase(found);
    disk_trusted_at_ = now + config_.disk_distrust;
    std::vector<AcceptedSlot> kept;
    for (const AcceptedSlot& slot : pending.accepted) {
        const ContainerId id{{pending.job, slot.index}, slot.epoch};
        if (is_synced(id)) {
            kept.push_back(slot);
            continue;
        }
        if (const Promise* promise = ledger_.find(id)) {
            const Promise refused = *promise;
            Batch never_written;
            ledger_.forget(id);
            drop_unused_volumes(refused, never_written, out);
        }
        runs_.erase(id);
        pending.refused.push_back({.index = slot.index,
                                   .epoch = slot.epoch,
                                   .why = Refusal::Disk,
                                   .detail = std::string{to_string(Refusal::Disk)}});
    }
    out.push_back(Send{pending.from,
                       Awarded{pending.request, pending.job, std::move(kept), pending.refused}});
    report_drained(out);
}

}  // namespace shoal::placement
