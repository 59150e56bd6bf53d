// Whether the executor has room for a request or an award: free room by the order of its waiting
// line, or that of replicas with a lower priority.
#include "placement/executor/executor.h"
#include "placement/model/room.h"

#include <algorithm>
#include <utility>

namespace shoal::placement {
namespace {

bool is_about_room(const Reason& reason) {
    return reason.filter == Filter::Cpu || reason.filter == Filter::Memory;
}

Resources need_beyond(Resources need, const Promise* instead) {
    return instead == nullptr ? need : reduced_by(need, reserved(instead->spec));
}

}  // namespace

Executor::Admission Executor::admit(Instant now, const BidRequest& request, NodeId from,
                                    std::uint32_t slots, std::vector<Reason>& reasons) {
    if (!std::ranges::all_of(reasons, is_about_room)) {
        line_.withdraw(request.job, from);
        return {};
    }
    const RoomRequest room{.job = request.job,
                           .need = need_beyond(request.need, instead_of(request)),
                           .slots = slots,
                           .asker = from,
                           .keeps_room = !request.keeps_no_room,
                           .preempts = request.preempts};
    const std::uint32_t admitted = line_.admit(now, room);
    if (admitted != 0 && reasons.empty()) return {.slots = std::min(admitted, slots)};
    if (const auto choice = victims_for(now, room); !choice.victims.empty()) {
        reasons.clear();
        return {.slots = 1, .harm = choice.harm};
    }
    const Filter filter = reasons.empty() ? Filter::Memory : reasons.front().filter;
    if (reasons.empty()) {
        const auto ahead = line_.kept_before(now, request.job);
        const std::string others = ahead.empty() ? "other jobs" : ahead.front().job;
        reasons.push_back({filter, 0, 0, "keeps its free room for " + others, Cause::RoomKept});
    }
    if (line_.will_have_room(now, request.job)) {
        reasons.push_back(
            {filter, 0, 0, "will have room when other replicas have ended", Cause::Queued});
    }
    return {};
}

// Returns the replicas that have to stop first, or nothing if there is no room.
std::optional<std::vector<Victim>> Executor::admit(Instant now, const Award& award, NodeId from,
                                                   const AwardedSlot& slot) {
    const Resources need = reserved(award.spec);
    const Promise* instead =
        ledger_.find({{award.spec.name, slot.index}, predecessor(award, slot)});
    const RoomRequest room{.job = award.spec.name,
                           .need = need_beyond(need, instead),
                           .asker = from,
                           .is_award = true,
                           .preempts = award.preempts};
    std::vector<Victim> out;
    if (line_.admit(now, room) != 0 && ledger_.lacking(need, {}, 1, instead).empty()) return out;
    for (const Occupant& victim : victims_for(now, room).victims) {
        out.push_back({victim.id, ledger_.find(victim.id)->token});
    }
    return out.empty() ? std::nullopt : std::optional{std::move(out)};
}

}  // namespace shoal::placement
