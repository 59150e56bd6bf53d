// The coordinator's market: whom to ask, what to take, what to do with the answers.
#include "node/base/mutant.h"
#include "node/job/pod.h"
#include "node/job/text.h"
#include "placement/coordinator/auction.h"
#include "placement/coordinator/coordinator.h"
#include "placement/model/prices.h"
#include "placement/model/share_permits.h"
#include "placement/rules/cordon.h"
#include "placement/rules/older_nodes.h"
#include "placement/rules/platforms.h"
#include "placement/rules/publishing.h"
#include "placement/rules/reload_rules.h"
#include "placement/rules/slots.h"

#include <algorithm>
#include <tuple>
#include <utility>

namespace shoal::placement {
namespace {

// The most that is kept of a node's reasons, for each job and node; they are shown to people.
constexpr std::size_t kReasonsKept = 16;
constexpr std::size_t kDetailKept = 700;
// How often a job looks whether the rest of its project has arrived.
constexpr Duration kGatheringPoll = std::chrono::milliseconds{100};

// In a large cluster, a member of an image group asks more nodes, to find one without a member.
std::size_t group_size_to_ask(const View& view, const std::string& job) {
    constexpr std::size_t kCountedMax = 16;
    return std::min(image_group_of(view, job).size(), kCountedMax);
}

// A job that soon ends, and the replacement of a lost replica, should start where the image is.
bool has_time_to_fetch(const View& view, const job::Spec& spec, const Need& need) {
    const bool is_service = spec.restart == RestartPolicy::Always || says_it_serves(spec) ||
                            !image_group_of(view, spec.name).empty();
    return is_service && !(need.replaces && need.replaces->kind == ReplaceKind::PresumedLost);
}

// The nodes that are asked in any case.
std::set<NodeId> wanted_nodes(const View& view, const job::Spec& spec,
                              const std::vector<Need>& missing, Gathering& gathering) {
    std::set<NodeId> out;
    for (const Need& need : missing) {
        if (const auto node = need.only ? need.only : home_node(view, spec, need))
            out.insert(*node);
        if (need.only || volumes_of(spec.container.mounts, need.index).empty()) continue;
        if (const auto node = gathering.favourite(need.index)) out.insert(*node);
    }
    return out;
}

bool replaces_running_replicas(const std::vector<Need>& missing) {
    return !missing.empty() && missing.front().replaces &&
           missing.front().replaces->kind == ReplaceKind::Moved;
}

}  // namespace

Duration Coordinator::retry_after(std::uint32_t failures) {
    Duration wait = config_.retry_min;
    for (std::uint32_t i = 0; i < failures && wait < config_.retry_max; ++i) {
        wait *= 2;
    }
    wait = std::min(wait, config_.retry_max);
    const auto half = static_cast<std::uint64_t>(wait.count()) / 2;
    return wait - Duration{static_cast<Duration::rep>(random_.below(half + 1))};
}

std::vector<Reason> unfit_by_facts(const View& view, const NodeId& node, const job::Spec& spec) {
    std::vector<Reason> out;
    const NodeFacts& facts = view.facts.at(node);
    if (!facts.runtime) out.push_back({Filter::NoRuntime, 0, 0, std::string{kNoRuntime}});
    if (facts.draining) out.push_back({Filter::Draining, 0, 0, "is draining", Cause::NodeLeaving});
    if (is_too_old(view, node, spec.name)) {
        out.push_back({Filter::Constraint, 0, 0, std::string{kNeedsUpgrade}});
    }
    if (!has_variant(spec, facts)) {
        out.push_back({Filter::Constraint, 0, 0, missing_variant(spec, facts)});
    }
    for (const Constraint& constraint : spec.constraints) {
        if (!holds(constraint, facts)) {
            out.push_back({Filter::Constraint, 0, 0, "does not match " + to_string(constraint),
                           Cause::ConstraintUnmet});
        }
    }
    for (auto& why :
         view.secrets.obstacles(spec.name, job::secret_names(spec.container.secrets), node)) {
        out.push_back({Filter::Constraint, 0, 0, std::move(why)});
    }
    if (needs_privilege(spec.container) && !facts.privileged && !view.permits.cover(spec, node)) {
        out.push_back({Filter::Privilege, 0, 0, std::string{kNoPrivilege}});
    } else if (lacks_strict_permit(view, spec, node)) {
        out.push_back({Filter::Privilege, 0, 0, std::string{kNoStrictPermit}});
    }
    if (facts.runtime && !facts.routes && any_shared(spec.container.ports)) {
        out.push_back({Filter::Constraint, 0, 0, std::string{kNoRoutes}});
    }
    if (const auto bind = forbidden_bind(spec.container.mounts, facts.binds); !bind.empty()) {
        out.push_back(
            {Filter::Bind, 0, 0,
             "does not allow containers to mount " + bind + " (its agent's --allow-bind)"});
    }
    if (auto why = share_obstacle(view, spec, node, facts); !why.empty()) {
        out.push_back({Filter::Bind, 0, 0, std::move(why)});
    }
    return out;
}

// Why a node is not even asked, by what is known of it here.
std::vector<Reason> Coordinator::unfit(Instant now, const NodeId& node,
                                       const job::Spec& spec) const {
    std::vector<Reason> out;
    if (!view_.is_present(node)) {
        // Its claims may have come before membership has named it.
        const auto peer = view_.peers.find(node);
        const auto what =
            peer == view_.peers.end() ? "not known here yet" : to_string(peer->second.standing);
        out.push_back({Filter::Unreachable, 0, 0, "is " + std::string{what}});
        return out;
    }
    if (!view_.facts.contains(node)) {
        out.push_back({Filter::NotSettled, 0, 0, "has not reported its capacity yet"});
        return out;
    }
    out = unfit_by_facts(view_, node, spec);
    const auto failed = failed_on_.find({spec.name, spec.template_gen, node});
    if (failed != failed_on_.end() && failed->second.until > now) {
        out.push_back({Filter::Backoff, 0, 0, "failed to run it a moment ago"});
    }
    return out;
}

// The wanted nodes come first, and those that have declined last. Otherwise the order is random.
void Coordinator::order_candidates(const Job& job, const std::set<NodeId>& wanted,
                                   std::vector<NodeId>& fit) {
    random_.shuffle(std::span{fit});
    const auto new_ones = std::partition(fit.begin(), fit.end(),
                                         [&](const NodeId& node) { return wanted.contains(node); });
    std::partition(new_ones, fit.end(),
                   [&](const NodeId& node) { return !has_declined(job, node); });
}

// Which nodes to ask for bids. Nodes that alone can take a slot are always among them, then others
// at random. Doubtful ones (doubts_about) are asked when the others were not enough.
std::vector<NodeId> Coordinator::candidates(Instant now, const job::Spec& spec, Job& job,
                                            const std::vector<Need>& missing) {
    auto gathering = gathering_of(now, spec, job);
    const auto wanted = wanted_nodes(view_, spec, missing, gathering);
    const bool others_too =
        std::any_of(missing.begin(), missing.end(), [](const Need& need) { return !need.only; });
    std::vector<NodeId> fit;
    std::vector<NodeId> doubtful;
    const auto weigh = [&](const NodeId& node) {
        auto reasons = unfit(now, node, spec);
        add_closed_reason(view_, node, spec, missing, reasons);
        if (spec.global && !wanted.contains(node)) {
            if (reasons.empty())
                reasons.push_back({Filter::PerNodeMax, 1, 1, "already has its replica"});
        } else if (!others_too && !wanted.contains(node)) {
            reasons.push_back(
                {Filter::Volume, 0, 0, only_there(view_, pins_, now, spec, missing.front())});
        } else if (auto why = gathering.exclusion(node, missing); !why.empty()) {
            reasons.push_back({Filter::Volume, 0, 0, std::move(why)});
        }
        const bool is_fit = reasons.empty();
        if (is_fit) reasons = doubts_about(now, node);
        if (is_fit && (reasons.empty() || wanted.contains(node))) {
            fit.push_back(node);
            return;
        }
        if (is_fit) doubtful.push_back(node);
        job.verdicts[node] = {node, false, 0, std::move(reasons), now};
    };
    weigh(view_.self);
    for (const auto& [node, peer] : view_.peers) {
        if (peer.standing != Standing::Left) weigh(node);
    }
    if (const auto places = places_for(spec.name, job); !places.empty()) {
        const auto has_none = [&](const NodeId& node) { return !places.contains(node); };
        std::erase_if(fit, has_none);
        std::erase_if(doubtful, has_none);
    }
    auto first = job.places.inviting();
    first.insert(wanted.begin(), wanted.end());
    order_candidates(job, first, fit);
    // More nodes are asked after each round in vain.
    const auto few = std::max({std::size_t{config_.candidates_min}, missing.size() * 2,
                               group_size_to_ask(view_, spec.name)});
    const auto most =
        std::min<std::size_t>(few << std::min(job.failures, 8U), config_.candidates_max);
    if (fit.size() > std::max(most, first.size())) fit.resize(std::max(most, first.size()));
    if (!fit.empty() && job.failures == 0) return fit;
    random_.shuffle(std::span{doubtful});
    if (doubtful.size() > most) doubtful.resize(most);
    fit.insert(fit.end(), doubtful.begin(), doubtful.end());
    return fit;
}

// Forgets failures of all templates of the job but this one.
void Coordinator::forget_failures(const std::string& job, std::uint64_t but) {
    auto at = failed_on_.lower_bound({job, 0, NodeId{}});
    while (at != failed_on_.end() && std::get<std::string>(at->first) == job) {
        at = std::get<std::uint64_t>(at->first) == but ? std::next(at) : failed_on_.erase(at);
    }
}

void Coordinator::solicit(Instant now, const job::Spec& spec, Job& job,
                          const std::vector<Need>& missing, Effects& out) {
    forget_failures(spec.name, spec.template_gen);
    if (mounts_shared_volume(spec) && gathering_of(now, spec, job).waits(missing)) {
        job.look_at = std::min(job.look_at, now + kGatheringPoll);
        return;
    }
    const auto fit = candidates(now, spec, job, missing);
    Round round{.request = ++last_request_, .deadline = now + config_.bid_deadline};
    // An update in place is asked for alone.
    if (const Need& first = missing.front(); first.stop_first) {
        round.instead = Instead{first.index, first.replaces->epoch};
    }
    round.preempts = std::ranges::max(missing, {}, &Need::preempts).preempts;
    BidRequest request{
        .request = round.request,
        .job = spec.name,
        .template_gen = spec.template_gen,
        .slots = static_cast<std::uint32_t>(missing.size()),
        .need = reserved(spec),
        .ports = spec.container.ports,
        .constraints = spec.constraints,
        .per_node_max = spec.per_node_max,
        .privileged = needs_privilege(spec.container),
        .instead = round.instead,
        .image = spec.container.image,
        .devices = job::devices_of(spec.container),
        .secrets = job::secret_names(spec.container.secrets),
        .balances = view_.balances(),
        .can_fetch = view_.balances() && has_time_to_fetch(view_, spec, missing.front()),
        .preempts = round.preempts};
    for (const NodeId& node : fit) {
        request.keeps_no_room = !job.places.ask(node, missing.size());
        round.asked.insert(node);
        job.verdicts[node] = {node, false, 0, {{Filter::NoAnswer, 0, 0, "has not answered"}}, now};
        out.push_back(Send{node, request});
    }
    for (const NodeId& node : job.places.inviting()) {  // These cannot take the job any more.
        job.places.leave(spec.name, node, out);
    }
    rounds_.emplace(round.request, spec.name);
    job.round = std::move(round);
    if (job.round->asked.empty()) clear(now, spec, job, out);
}

Coordinator::Job* Coordinator::asking(Request request) {
    const auto name = rounds_.find(request);
    return name == rounds_.end() ? nullptr : &jobs_.change(name->second);
}

void Coordinator::hear(Instant now, NodeId from, const Bid& bid) {
    Job* job = asking(bid.request);
    if (job == nullptr || job->round->asked.erase(from) == 0) return;
    const std::uint32_t price = bid.prices.empty() ? 0 : bid.prices.front();
    Verdict& verdict = job->verdicts[from] = {from, true, price, {}, now};
    if (bid.lacks_image) {
        verdict.reasons.push_back(
            {Filter::Image, 0, 0, "has to fetch the image, which can raise its price"});
    }
    if (bid.harm) {
        verdict.reasons.push_back(
            {Filter::Memory, 0, 0, "has to stop replicas of a lower priority", Cause::Preempted});
    }
    job->places.heard(from, bid);
    Bid& kept = job->round->bids[from];
    kept = bid;
    if (kept.prices.size() > kSlotsPerAward) kept.prices.resize(kSlotsPerAward);
}

void Coordinator::hear(Instant now, NodeId from, const NoBid& no) {
    Job* job = asking(no.request);
    if (job == nullptr || job->round->asked.erase(from) == 0) return;
    job->places.heard(now, from, no);
    auto reasons = no.reasons;
    if (reasons.size() > kReasonsKept) reasons.resize(kReasonsKept);
    for (Reason& reason : reasons) {
        if (reason.detail.size() > kDetailKept) reason.detail.resize(kDetailKept);
    }
    job->verdicts[from] = {from, false, 0, std::move(reasons), now};
}

std::vector<NodeId> Coordinator::Job::unclaimed(Instant now, const View& view,
                                                const std::string& name) const {
    std::vector<NodeId> out;
    const auto is_seen = [&](std::uint32_t index, Epoch epoch) {
        return view.highest_epoch({name, index}) >= epoch;
    };
    for (const auto& [request, open] : awards) {
        for (const AwardedSlot& slot : open.award.slots) {
            if (!is_seen(slot.index, slot.epoch)) out.push_back(open.to);
        }
    }
    for (const auto& [index, taken] : accepted) {
        if (!is_seen(index, taken.epoch) && taken.until > now) out.push_back(taken.by);
    }
    return out;
}

// The spread of the job's replicas over the nodes. Awarded slots count although their claims have
// not come yet; replicas that are replaced now do not.
Spread Coordinator::spread_of(Instant now, const job::Spec& spec, const Job& job,
                              const std::vector<Need>& missing) const {
    Spread out{view_, spec};
    for (const NodeId& node : job.unclaimed(now, view_, spec.name)) {
        out.took(node);
    }
    for (const Need& need : missing) {
        const bool moves = need.replaces && need.replaces->kind == ReplaceKind::Moved;
        if (moves) out.gives_up(need.replaces->node);
    }
    // Counting takes time for each member, and prices alone spread a group of this size.
    constexpr std::size_t kGroupMax = 64;
    if (!view_.balances() || image_group_of(view_, spec.name).size() > kGroupMax) return out;
    out.group().add_group_of(spec.name);
    for (const auto& name : image_group_of(view_, spec.name)) {
        const Job* member = jobs_.find(name);
        if (member == nullptr || SHOAL_MUTANT(IgnoreGroupAwards)) continue;
        for (const NodeId& node : member->unclaimed(now, view_, name)) {
            out.group().add(node, name);
        }
    }
    return out;
}

// One pass over the slots; each pick counts the picks before it.
void Coordinator::clear(Instant now, const job::Spec& asked, Job& job, Effects& out) {
    const Round round = std::move(*job.round);
    job.round.reset();
    rounds_.erase(round.request);
    line_up(now);
    Instant again = kNever;
    auto missing = needs(now, *view_.spec(asked.name), job, again);
    if (has_reloads(missing)) missing.clear();  // The next look requests them.
    const job::Spec& spec = spec_to_place(view_, asked.name, missing);
    if (!missing.empty() && !may_begin(spec, job, out)) {
        job.look_at = again;  // Meanwhile a job that it comes after has changed.
        return;
    }
    auto gathering = gathering_of(now, spec, job);
    if (gathering.waits(missing)) {
        job.look_at = now;
        return;
    }
    Auction auction{view_,    spec, round.bids, round.instead, spread_of(now, spec, job, missing),
                    gathering};
    auction.preempts = round.preempts;
    auction.limit_preemption(job.verdicts, job.failures);
    auction.raise_prices(round.won_since);
    for (const auto& [node, bid] : round.bids) {
        if (!doubts_about(now, node).empty()) auction.doubtful.insert(node);
    }
    auction.wait_for_late_nodes(job.verdicts, job.failures);
    std::vector<Need> unplaced;
    for (const Need& need : missing) {
        // An earlier pick may have decided on which node this slot's volume is.
        const auto only = need.only ? need.only : pins_.of(now, spec, need.index).only;
        const auto taker = auction.best_bidder(need, only);
        if (!taker) {
            unplaced.push_back(need);
            continue;
        }
        Epoch& issued = job.issued[need.index];
        issued = std::max(issued, view_.highest_epoch({spec.name, need.index})) + 1;
        issued = std::max(issued, spec.run.first_epoch);
        auction.give(*taker, need, issued);
        pins_.expect(now, *taker, spec, need.index);
    }
    for (const auto& [node, bid] : round.bids) {
        const auto won = auction.picks.find(node);
        if (won == auction.picks.end()) {
            job.places.leave(spec.name, node, out);  // Its room must not be kept in vain.
            continue;
        }
        const Preemption scope = bid.harm ? round.preempts : Preemption::None;
        award(now, spec, job, {node, bid.ticket, std::move(won->second), scope}, out);
    }
    const bool changes = replaces_running_replicas(missing);
    if (!unplaced.empty()) {
        job.change_next = !changes;
        if (changes)
            job.holder_was_late = is_holder_late(job.verdicts, unplaced.front(), job.failures);
        explain_missing(spec, job, unplaced.size(), changes, out);
        job.look_at = std::min(again, now + retry_after(job.failures++));
        if (!job.places.inviting().empty()) {  // Room has become free during the round.
            job.look_at = now;
            return;
        }
        // A change of a connected job can admit another node, and brings no news of room.
        if (!unplaced.front().only && gathering.has_other_members(unplaced.front().index)) return;
        return rest(now, spec.name, job, std::move(unplaced));
    }
    (changes ? job.not_changed : job.not_placed).clear();
    job.failures = 0;
    job.places.leave_all(spec.name, out);
    // What was missing has come about meanwhile: the job is looked at as a whole.
    job.look_at = missing.empty() ? now : again;
}

void Coordinator::award(Instant now, const job::Spec& spec, Job& job, const Winner& won,
                        Effects& out) {
    const auto& [to, ticket, slots, preempts] = won;
    OpenAward open{.to = to,
                   .award = {.request = ++last_request_,
                             .ticket = ticket,
                             .spec = spec,
                             .slots = slots,
                             .preempts = preempts},
                   .expires = now + config_.award_life,
                   .resend_at = now + config_.award_resend};
    std::string text = "placed on " + view_.name_of(to);
    if (&spec != view_.spec(spec.name)) text += kWithFallback;
    for (const AwardedSlot& slot : open.award.slots) {
        out.push_back(
            SlotDecided{{spec.name, slot.index},
                        slot.replaces ? SlotDecided::What::Replacing : SlotDecided::What::Awarded,
                        to,
                        text});
    }
    out.push_back(Send{to, open.award});
    job.awards[open.award.request] = std::move(open);
    // The services of a project ask at the same time, and would all choose the same node.
    const auto project = job::project_of(spec.name);
    const auto facts = view_.facts.find(to);
    if (project.empty() || facts == view_.facts.end() || !view_.balances()) return;
    const auto share = std::max(permille_of(reserved(spec), facts->second.capacity), 1U);
    for (const auto& [request, name] : rounds_) {
        if (job::project_of(name) != project || SHOAL_MUTANT(IgnoreGroupAwards)) continue;
        jobs_.change(name).round->won_since[to] += share * static_cast<std::uint32_t>(slots.size());
    }
}

void Coordinator::tend_awards(Instant now, Job& job, Effects& out) {
    std::erase_if(job.awards, [&](const auto& item) {
        if (item.second.expires > now) return false;
        job.look_at = now;  // No answer for as long as the ticket lived: the slots are open again.
        return true;
    });
    for (auto& [request, open] : job.awards) {
        if (open.resend_at > now) continue;
        open.resend_at = now + config_.award_resend;
        out.push_back(Send{open.to, open.award});
    }
}

void Coordinator::hear(Instant now, NodeId from, const Awarded& answer) {
    if (jobs_.find(answer.job) == nullptr) return;
    Job& job = jobs_.change(answer.job);
    const auto open = job.awards.find(answer.request);
    if (open == job.awards.end() || open->second.to != from) return;
    const auto& slots = open->second.award.slots;
    // Slots that were not in the award are ignored.
    const auto asked = [&](const auto& slot) {
        return std::any_of(slots.begin(), slots.end(), [&](const AwardedSlot& one) {
            return one.index == slot.index && one.epoch == slot.epoch;
        });
    };
    for (const AcceptedSlot& slot : answer.accepted) {
        if (!asked(slot)) continue;
        job.accepted[slot.index] = {from, slot.epoch, now + config_.claim_wait};
    }
    bool taken = false;
    for (const RefusedSlot& slot : answer.refused) {
        if (!asked(slot)) continue;
        Epoch& issued = job.issued[slot.index];
        // A hostile answer must not leave us without epochs.
        if (slot.highest_epoch < kEpochMax) issued = std::max(issued, slot.highest_epoch);
        taken = taken || slot.why == Refusal::Taken || slot.why == Refusal::Volume;
        if (slot.why == Refusal::Disk) job.holder_was_late = true;
        pins_.expect_no_more(from, open->second.award.spec, slot.index);
    }
    job.awards.erase(open);
    if (answer.refused.empty()) {
        job.look_at = std::min(job.look_at, now + config_.claim_wait);
        return;
    }
    // "Taken": that node knows a claim which has not reached this one. Give it time.
    const Duration wait = taken ? config_.retry_max / 5 : retry_after(job.failures++);
    job.look_at = std::min(job.look_at, now + wait);
}

}  // namespace shoal::placement
