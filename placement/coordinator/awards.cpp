// The coordinator's awards, from their sending until their claims arrive.
#include "node/base/mutant.h"
#include "placement/coordinator/coordinator.h"
#include "placement/model/prices.h"

#include <algorithm>
#include <utility>

namespace shoal::placement {
namespace {

// A hostile answer must not leave the coordinator without epochs.
void learn_epoch(Epoch& issued, const RefusedSlot& slot) {
    if (slot.highest_epoch < kEpochMax) issued = std::max(issued, slot.highest_epoch);
}

}  // namespace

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
    if (project.empty() || facts == view_.facts.end()) return;
    const auto share = std::max(permille_of(reserved(spec), facts->second.capacity), 1U);
    for (const auto& [request, name] : rounds_) {
        if (job::project_of(name) != project || SHOAL_MUTANT(IgnoreGroupAwards)) continue;
        jobs_.change(name).round->won_since[to] += share * static_cast<std::uint32_t>(slots.size());
    }
}

// NOLINTNEXTLINE(readability-make-member-function-const): the job belongs to the coordinator.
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
        learn_epoch(job.issued[slot.index], slot);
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
