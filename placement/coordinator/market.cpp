// The coordinator's rounds of bids: the request, the answers, and which node wins each slot.
#include "node/base/cause.h"
#include "node/base/mutant.h"
#include "node/job/pod.h"
#include "placement/coordinator/auction.h"
#include "placement/coordinator/coordinator.h"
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

// A job that soon ends, and the replacement of a lost replica, should start where the image is.
bool has_time_to_fetch(const View& view, const job::Spec& spec, const Need& need) {
    const bool is_service = spec.restart == RestartPolicy::Always || says_it_serves(spec) ||
                            !image_group_of(view, spec.name).empty();
    return is_service && !(need.replaces && need.replaces->kind == ReplaceKind::PresumedLost);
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
    BidRequest request{.request = round.request,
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
                       .balances = true,
                       .can_fetch = has_time_to_fetch(view_, spec, missing.front()),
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
    if (image_group_of(view_, spec.name).size() > kGroupMax) return out;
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

}  // namespace shoal::placement
