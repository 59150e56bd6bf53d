#include "placement/rules/room/allotment.h"

#include "node/base/mutant.h"
#include "placement/model/prices.h"
#include "placement/model/room.h"

#include <algorithm>
#include <tuple>

namespace shoal::placement {
namespace {

// A waiter while the room is being divided.
struct Contender {
    const Waiter* waiter = nullptr;
    TenantUse* tenant = nullptr;
    std::uint32_t slots = 0;
    std::uint64_t turn = 0;
};

// Later than every real turn.
constexpr std::uint64_t kFirstPlannedTurn = std::uint64_t{1} << 63U;

}  // namespace

Tenant tenant_of(WorkClass work, const std::string& job) {
    return {work, std::string{job::project_of(job)}};
}

std::vector<KeptRoom> allot(const std::vector<const Waiter*>& waiters, NodeRoom room) {
    Resources given;  // of the eventual room, and of the room that waiters can preempt
    const auto will_fit = [&](const Waiter& waiter) {
        return fits_into(sum_of(given, waiter.need), sum_of(room.eventual, waiter.preemptible));
    };
    std::vector<Contender> rest;
    for (const Waiter* waiter : waiters) {
        if (!will_fit(*waiter)) continue;
        TenantUse& tenant = room.tenants[tenant_of(waiter->precedence.work, waiter->job)];
        rest.push_back({waiter, &tenant, waiter->slots, waiter->turn});
    }
    bool is_blocked = false;
    const auto is_out = [&](const Contender& one) {
        const Waiter& waiter = *one.waiter;
        const bool is_task = waiter.precedence.work == WorkClass::Batch;
        return one.slots == 0 || (is_task && is_blocked) || !will_fit(waiter) ||
               !(waiter.keeps_room || fits_into(waiter.need, room.free));
    };
    const auto rank = [&](const Contender& one) {
        const TenantUse tenant = SHOAL_MUTANT(IgnoreShares) ? TenantUse{} : *one.tenant;
        return std::tuple{one.waiter->precedence.key(), permille_of(tenant.reserved, room.capacity),
                          tenant.served, one.turn};
    };
    std::vector<KeptRoom> out;
    for (std::uint64_t turn = kFirstPlannedTurn;; ++turn) {
        std::erase_if(rest, is_out);
        if (rest.empty()) return out;
        Contender& next = *std::ranges::min_element(rest, {}, rank);
        const Waiter& waiter = *next.waiter;
        const bool is_free = fits_into(waiter.need, room.free);
        out.push_back({waiter.job, waiter.precedence, waiter.need, is_free});
        // A task that starts now gives its room back, so it leaves the eventual room as it is.
        if (!is_free || waiter.precedence.work != WorkClass::Batch)
            given = sum_of(given, waiter.need);
        if (!is_free) {
            is_blocked = !SHOAL_MUTANT(TasksPassTheLine);
            next.slots = 0;
            if (waiter.is_assured) room.free = reduced_by(room.free, waiter.need);
            continue;
        }
        room.free = reduced_by(room.free, waiter.need);
        *next.tenant = {sum_of(next.tenant->reserved, waiter.need), turn};
        next.turn = turn;
        --next.slots;
    }
}

}  // namespace shoal::placement
