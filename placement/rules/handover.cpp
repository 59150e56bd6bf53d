#include "placement/rules/handover.h"

#include "node/base/mutant.h"
#include "node/job/port_range.h"
#include "node/job/shares.h"
#include "placement/rules/occupancy.h"
#include "placement/rules/pace.h"
#include "placement/rules/slots.h"

#include <algorithm>

namespace shoal::placement {
namespace {

bool writes_to_source(const job::Spec* spec, const Mount& wanted) {
    return spec != nullptr && std::ranges::any_of(spec->container.mounts, [&](const Mount& mount) {
               return mount.kind == wanted.kind && mount.source == wanted.source &&
                      !mount.read_only;
           });
}

// The job as it runs before the release; null if it is new or stopped.
const job::Spec* running_version(const View& view, const job::Spec& next) {
    const job::Spec* current = view.spec(next.name);
    return current != nullptr && (current->replicas != 0 || current->global) ? current : nullptr;
}

bool takes_data(const View& view, const job::Spec& next, const job::Spec& old) {
    return std::ranges::any_of(old.container.mounts, [&](const Mount& mount) {
        const bool has_data = mount.kind == MountKind::Volume || mount.kind == MountKind::Bind ||
                              job::has_writable_share({mount});
        return has_data && !mount.read_only && writes_to_source(&next, mount) &&
               !writes_to_source(running_version(view, next), mount);
    });
}

bool takes_host_port(const job::Spec& next, const job::Spec& old, const GatewayPorts& gateway) {
    if (next.container.process.host_network && old.container.process.host_network) return true;
    return std::ranges::any_of(next.container.ports, [&](const PortWish& wish) {
        const auto collides = [&](const PortWish& held) {
            return job::want_same_host_port(wish, held);
        };
        return std::ranges::any_of(old.container.ports, collides) ||
               (!old.routes.empty() && std::ranges::count(gateway.ports, wish.host_port) != 0);
    });
}

// Returns how many of the job's replicas fit, at the latest when tasks have ended, and adds them.
std::size_t occupy(const View& view, Occupancy& occupancy, const job::Spec& spec) {
    std::size_t placed = 0;
    for (const WantedSlot& slot : wanted_slots(view, spec)) {
        const auto room =
            occupancy.find_room(nodes_with_facts(view, slot.node), spec, Preemption::Tasks);
        if (!room) continue;
        occupancy.take(*room, spec);
        ++placed;
    }
    return placed;
}

// How many replicas of the release fit, with or without the services whose removal is deferred.
std::size_t replicas_that_fit(const View& view, const std::vector<job::Spec>& members,
                              bool beside_removed) {
    Occupancy occupancy{view};
    for (const job::Spec& spec : members) {
        if (!beside_removed || !spec.marks->deferred) occupancy.vacate(spec.name);
    }
    std::size_t out = 0;
    for (const job::Spec& spec : members) {
        if (!spec.marks->ends_job()) out += occupy(view, occupancy, spec);
    }
    return out;
}

void add_rival(job::Spec& spec, const std::string& name) {
    if (std::ranges::count(spec.marks->rivals, name) == 0) spec.marks->rivals.push_back(name);
}

// Pairs each ending service with the jobs for which `needs` is true. Returns whether there are any.
bool hand_over_where(std::vector<job::Spec>& members, const auto& needs) {
    bool any = false;
    for (job::Spec& old : members) {
        if (!old.marks->ends_job() || job::is_batch(old) || old.replicas == 0) continue;
        for (job::Spec& next : members) {
            if (next.marks->ends_job() || !needs(next, old)) continue;
            old.marks->deferred = false;
            add_rival(old, next.name);
            add_rival(next, old.name);
            any = true;
        }
    }
    return any;
}

bool has_ending_replica(const View& view, const std::string& name) {
    const job::Spec* spec = view.spec(name);
    for (const auto& [slot, claims] : view.claims_of_job(name)) {
        for (const auto& [owner, claim] : claims) {
            const bool runs = is_live(claim.state) || claim.state == ClaimState::Draining;
            const bool ends = spec == nullptr || !may_have(*spec, slot.index, owner.first) ||
                              (view.release(name).is_going_back() && view.is_outdated(claim));
            if (runs && ends && view.is_present(owner.first)) return true;
        }
    }
    return false;
}

// Whether a concurrent release has kept the job's predecessor as `other`, or handed it to `other`.
bool has_lost_handover_to(const View& view, const std::string& name, const std::string& other) {
    const job::Spec* successor = view.marked(name);
    if (successor == nullptr || successor->marks->ends_job()) return false;
    const job::ReleaseInfo& own = successor->marks->release;
    return std::ranges::any_of(successor->marks->rivals, [&](const std::string& rival) {
        const job::Spec* predecessor = view.marked(rival);
        if (predecessor == nullptr) return false;
        const job::ReleaseMarks& marks = *predecessor->marks;
        // A release that knew of this one would have a higher number.
        return marks.release.id != own.id && marks.release.number <= own.number &&
               (rival == other || std::ranges::count(marks.rivals, other) != 0);
    });
}

}  // namespace

void plan_handovers(const View& view, const GatewayPorts& gateway, std::vector<job::Spec>& members,
                    bool rolls_back) {
    if (std::ranges::none_of(members, [](const auto& one) { return one.marks->ends_job(); }))
        return;
    const bool moves_data = hand_over_where(
        members, [&](const auto& next, const auto& old) { return takes_data(view, next, old); });
    hand_over_where(members, [&](const auto& next, const auto& old) {
        return takes_host_port(next, old, gateway) ||
               (update_pace(old).stop_first && !job::is_batch(next) &&
                running_version(view, next) == nullptr);
    });
    if (replicas_that_fit(view, members, true) < replicas_that_fit(view, members, false)) {
        hand_over_where(members, [](const auto& /*next*/, const auto& /*old*/) { return true; });
    }
    // A failure reverses a handover, but only a rollback gives changed data to an earlier version.
    const auto changes_data = [](const job::Spec& spec) {
        return spec.marks->role == job::MemberRole::Changed && !spec.marks->rivals.empty() &&
               !job::volumes_of(spec.container.mounts, 0).empty();
    };
    if (rolls_back || moves_data || std::ranges::any_of(members, changes_data)) return;
    for (job::Spec& spec : members) {
        // A job that an earlier release has retired does not return with this one.
        const bool stays_retired = spec.marks->ends_job() && running_version(view, spec) == nullptr;
        if (!spec.marks->rivals.empty() && !stays_retired) spec.marks->reverts = true;
    }
}

std::optional<std::string> waits_for_handover(const View& view, const job::Spec& spec) {
    const job::Spec* marked = view.marked(spec.name);
    if (marked == nullptr || SHOAL_MUTANT(StartBesideRemoved)) return std::nullopt;
    for (const auto& rival : marked->marks->rivals) {
        if (has_ending_replica(view, rival)) return "waiting for " + rival + " to stop";
    }
    return std::nullopt;
}

bool are_competing_successors(const View& view, const std::string& a, const std::string& b) {
    return a != b && (has_lost_handover_to(view, a, b) || has_lost_handover_to(view, b, a));
}

}  // namespace shoal::placement
