// How the coordinator replaces a replica: beside the old one, or in its place, where it writes
// to a volume or needs the same port.
#include "node/base/mutant.h"
#include "placement/coordinator/coordinator.h"
#include "placement/coordinator/gathering.h"
#include "placement/rules/cordon.h"
#include "placement/rules/implied.h"
#include "placement/rules/older_nodes.h"
#include "placement/rules/publishing.h"
#include "placement/rules/release_rules.h"
#include "placement/rules/slots.h"
#include "placement/rules/upkeep.h"

#include <algorithm>
#include <utility>

namespace shoal::placement {
namespace {

// Returns the first port of each overlap between the host ports of a wish and those of a replica.
std::vector<std::uint16_t> common_ports(const PortWish& wish, const Claim& claim) {
    std::vector<std::uint16_t> out;
    if (wish.host_port == 0) return out;
    const auto wanted = job::span_of(Protocol::Tcp, wish.host_port, port_count(wish));
    for (const job::PortSpan& span : published_spans(claim)) {
        if (span.overlaps(wanted)) out.push_back(std::max(span.first, wanted.first));
    }
    return out;
}

// Whether the new replica asks for a port of the host by number that the old one has, unless both
// share it.
bool ports_collide(const Claim& old, const job::Spec& spec) {
    for (const PortWish& wish : spec.container.ports) {
        for (const auto port : common_ports(wish, old)) {
            if (!wish.shared || !shares_port(old, port)) return true;
        }
    }
    return false;
}

// Whether the port that the new replica wants for itself would still be shared on the node when the
// old one has ended.
bool stays_shared(const View& view, const Held& old, const job::Spec& spec) {
    const auto& wishes = spec.container.ports;
    const auto is_in_the_way = [&](const Claim& claim) {
        return std::any_of(wishes.begin(), wishes.end(), [&](const PortWish& wish) {
            const auto ports = common_ports(wish, claim);
            return !wish.shared && std::any_of(ports.begin(), ports.end(),
                                               [&](auto port) { return shares_port(claim, port); });
        });
    };
    if (!is_in_the_way(old.claim)) return false;
    for (const auto& [slot, claims] : view.claims_of_job(spec.name)) {
        for (const auto& [owner, claim] : claims) {
            const bool beside = owner.first == old.node && claim.slot != old.claim.slot;
            if (beside && is_live(claim.state) && is_in_the_way(claim)) return true;
        }
    }
    return false;
}

// Whether a replica that gets its first volumes may create them on its present node. In the first
// rounds, that must be among the best nodes for the jobs that they connect.
bool may_gather_on(Gathering gathering, const Due& due, bool is_patient) {
    if (!gathering.has_other_members(due.index)) return true;
    const auto own = gathering.rating(due.index, due.old.node);
    const auto best = is_patient ? gathering.favourite(due.index) : std::nullopt;
    return own.exclusion.empty() && (!best || own.fit <= gathering.rating(due.index, *best).fit);
}

}  // namespace

// Whether the job's present template was started for this slot and failed.
bool Coordinator::has_failed(const job::Spec& spec, std::uint32_t index) const {
    const auto& of_slot = view_.claims_at({spec.name, index});
    return std::any_of(of_slot.begin(), of_slot.end(), [&](const auto& item) {
        const Claim& claim = item.second;
        return claim.state == ClaimState::Failed && !claim.of_node && is_of(claim, spec);
    });
}

// How a replica is replaced. The new one starts first if the two can run beside one another, on the
// same node or on two. If they cannot, or if there is no room for both, the old one ends first.
Need Coordinator::update_of(const Survey& survey, const Due& due) const {
    const std::uint32_t index = due.index;
    const Held& old = due.old;
    const Instant now = survey.now;
    const job::Spec& spec = survey.spec_for(view_, index);
    const Job& job = survey.job;
    const auto pinned = pins_.of(now, spec, index).only;
    Need need{.index = index,
              .replaces = Replaces{old.node, old.claim.epoch, ReplaceKind::Moved},
              .only = spec.global ? old.node : pinned,
              .fallback = &spec != &survey.spec};
    if (!need.only && !due.may_stay) need.only = move_target(view_, old.node, old.claim);
    // If the rounds before were about other replicas, this one still gets rounds of its own.
    const auto patience = config_.patience + (survey.missing.empty() ? 0U : 2U);
    // If the new template failed to start, lack of room is not the reason. Then the old replica
    // runs on, for the new one may never run.
    const bool no_room = ports_collide(old.claim, spec) ||
                         (job.failures >= patience && !job.holder_was_late &&
                          !has_failed(spec, index) && !awaits_late_room(view_, spec.name) &&
                          job.places.awaits_room_until(config_.room_wait) <= now);
    // If the node may no longer run the job, the new replica starts elsewhere.
    const bool may_stay =
        due.may_stay && unfit(now, old.node, spec).empty() && !stays_shared(view_, old, spec) &&
        (pinned || !mounts_shared_volume(spec) ||
         may_gather_on(gathering_of(now, spec, survey.job), due, job.failures < patience));
    // With `order: stop-first` the old replica's node is tried first, and later every other round.
    const bool stop_first = survey.rules.pace.stop_first;
    const bool prefers_place =
        stop_first ? job.failures < patience || job.failures % 2 == 0 : no_room;
    const bool in_place =
        pinned ? pinned == old.node && (writes_to_volume(spec) || stop_first || no_room)
               : prefers_place && may_stay;
    // An older node does not stop its replica for a successor that waits elsewhere.
    need.stop_elsewhere = stop_first && !in_place && !cannot_read(view_, old.node, spec.name);
    if (in_place) {
        need.only = old.node;
        need.stop_first = true;
    }
    return need;
}

}  // namespace shoal::placement
