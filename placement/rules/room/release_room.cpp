#include "placement/rules/room/release_room.h"

#include "node/job/port_range.h"
#include "placement/model/ledger.h"
#include "placement/model/room.h"
#include "placement/rules/accept.h"
#include "placement/rules/occupancy.h"
#include "placement/rules/pace.h"
#include "placement/rules/pins.h"
#include "placement/rules/reload_rules.h"
#include "placement/rules/room/precedence.h"
#include "placement/rules/slots.h"
#include "placement/rules/upkeep.h"

#include <algorithm>

namespace shoal::placement {
namespace {

// Whether its updates stop the old replica first, however much room there is.
bool always_stops_first(const job::Spec& spec) {
    return update_pace(spec).stop_first || writes_to_volume(spec) ||
           std::ranges::any_of(spec.container.ports, [](const PortWish& wish) {
               return job::names_host_port(wish) && !wish.shared;
           });
}

class ReleaseForecaster {
public:
    // The view has the jobs of the release already.
    ReleaseForecaster(const View& view, Instant now, const std::vector<std::string>& removals)
        : view_(view), now_(now), removals_(removals), occupancy_(view) {}

    void free_dropped_slots(const job::Spec& spec) {
        for (const auto& [slot, claims] : view_.claims_of_job(spec.name)) {
            for (const auto& [owner, claim] : claims) {
                if (is_live(claim.state) && !may_have(spec, slot.index, owner.first))
                    occupancy_.remove(owner.first, spec.name, claim.need);
            }
        }
    }

    // Services are updated at the same time, so each keeps the room of one old replica.
    void release(const job::Spec& spec) {
        std::optional<Held> outgoing;
        bool is_full = false;  // No node has room for another replica of the job.
        for (const WantedSlot& slot : wanted_slots(view_, spec)) {
            const auto only = slot.node ? slot.node : pins_.of(now_, spec, slot.index).only;
            const auto old = replica_in(spec, slot.index);
            if (!old) {
                is_full = add_unless_full(spec, only, is_full);
            } else if (is_replaced(spec, *old)) {
                if (outgoing) occupancy_.remove(outgoing->node, spec.name, outgoing->claim.need);
                const bool starts_first = update(spec, nodes_with_facts(view_, only), *old);
                outgoing = starts_first ? std::optional{*old} : std::nullopt;
                is_full = false;  // The new replica may be smaller.
            }
        }
    }

    [[nodiscard]] const RoomTroubles& troubles() const { return troubles_; }

private:
    [[nodiscard]] std::optional<Held> replica_in(const job::Spec& spec, std::uint32_t index) const {
        for (Held& one : view_.claims_of({spec.name, index})) {
            if (is_over(one.claim, spec) ||
                (is_live(one.claim.state) && view_.is_present(one.node)))
                return std::move(one);
        }
        return std::nullopt;
    }

    // Returns whether it is known afterwards that no node has room.
    bool add_unless_full(const job::Spec& spec, const std::optional<NodeId>& only, bool is_full) {
        if (!only) return is_full || !add_replica(spec, nodes_with_facts(view_));
        add_replica(spec, nodes_with_facts(view_, only));
        return is_full;
    }

    // Old replicas stay beside canaries.
    [[nodiscard]] bool is_replaced(const job::Spec& spec, const Held& old) const {
        return !is_of(old.claim, spec) && spec.hold.canary == 0 && view_.facts.contains(old.node) &&
               decide_reload(view_, spec, old) == ReloadDecision::Replace;
    }

    // A removed service hands its room over before another service is preempted.
    bool add_replica(const job::Spec& spec, const std::vector<NodeId>& nodes) {
        if (take_room(spec, nodes, Preemption::Tasks, RoomTrouble::Waits)) return true;
        for (const auto& name : removals_) {
            occupancy_.vacate(name);
        }
        return take_room(spec, nodes, Preemption::Any, RoomTrouble::Waits);
    }

    // Returns true if the new replica starts beside the old one.
    bool update(const job::Spec& spec, const std::vector<NodeId>& nodes, const Held& old) {
        if (!always_stops_first(spec)) {
            if (take_room(spec, nodes, Preemption::Tasks, RoomTrouble::UpdateWaits)) return true;
            if (occupancy_.load(old.node, reserved(spec)) > kFullLoad)
                troubles_.try_emplace({spec.name, RoomTrouble::StopsFirst});
        }
        if (fits_into(reserved(spec), old.claim.need)) return false;
        occupancy_.remove(old.node, spec.name, old.claim.need);
        if (!take_room(spec, {old.node}, Preemption::Any, RoomTrouble::Waits))
            occupancy_.add(old.node, spec.name, old.claim.need);
        return false;
    }

    bool take_room(const job::Spec& spec, const std::vector<NodeId>& nodes, Preemption scope,
                   RoomTrouble if_waiting) {
        const auto room = occupancy_.find_room(nodes, spec, scope);
        if (!room) return false;
        occupancy_.take(*room, spec);
        for (const Occupant& victim : room->victims) {
            troubles_[{spec.name, RoomTrouble::Preempts}].insert(victim.id.slot.job);
        }
        for (const auto& batch : room->awaited) {
            troubles_[{spec.name, if_waiting}].insert(batch);
        }
        return true;
    }

    const View& view_;
    Instant now_;
    const std::vector<std::string>& removals_;
    CoordinatorConfig config_{};
    Pins pins_{view_, config_};
    Occupancy occupancy_;
    RoomTroubles troubles_;
};

}  // namespace

RoomTroubles forecast_release(const View& view, Instant now, const std::vector<job::Spec>& jobs,
                              const std::vector<std::string>& removals) {
    View next = view;
    std::vector<std::string> services;
    for (const job::Spec& spec : jobs) {
        const std::uint64_t generation = next.jobs[spec.name].gen + 1;
        next.see(JobChanged{spec.name, generation,
                            accept_job(view, spec, view.spec(spec.name), generation)});
        if (next.spec(spec.name) != nullptr && !job::is_batch(spec) && !job::is_hook(spec))
            services.push_back(spec.name);
    }
    sort_by_precedence(next, services);
    ReleaseForecaster forecaster{next, now, removals};
    for (const auto& name : services) {
        forecaster.free_dropped_slots(*next.spec(name));
    }
    for (const auto& name : services) {
        forecaster.release(*next.spec(name));
    }
    return forecaster.troubles();
}

}  // namespace shoal::placement
