#include "node/host/features/offers/offered_room.h"

#include "placement/model/room.h"
#include "placement/rules/room/precedence.h"
#include "placement/rules/room/queued_work.h"

#include <algorithm>
#include <set>
#include <string_view>

namespace shoal::host::offers {
namespace {

using placement::reduced_by;
using Projects = std::set<std::string_view>;

struct RoomDivision {
    job::Resources free{};
    job::Resources shared{};  // what backlogs and frameworks divide among themselves
    job::Resources held{};    // by frameworks
    Projects backlogs{};
    Projects frameworks{};
};

bool is_native_batch(const job::Spec* spec) {
    return spec != nullptr && !spec->from_offer &&
           placement::work_class(*spec) == placement::WorkClass::Batch;
}

Projects projects_with_backlog(const placement::View& view, Instant now) {
    Projects out;
    for (const auto& [name, known] : view.jobs) {
        const auto project = job::project_of(name);
        if (!is_native_batch(known.spec.get()) || out.contains(project)) continue;
        if (!placement::unplaced_slots(view, *known.spec, now).empty()) out.insert(project);
    }
    return out;
}

void add_replica(const job::Spec* spec, const placement::Claim& claim, const Projects& backlogs,
                 RoomDivision& room) {
    // A replica that is stopping still holds its room.
    if (!is_live(claim.state) && claim.state != placement::ClaimState::Draining) return;
    room.free = reduced_by(room.free, claim.need);
    if (spec != nullptr && spec->from_offer) {
        room.held = placement::sum_of(room.held, claim.need);
        room.frameworks.insert(job::project_of(spec->name));
    } else if (is_native_batch(spec) && backlogs.contains(job::project_of(spec->name))) {
        room.backlogs.insert(job::project_of(spec->name));
    } else {
        room.shared = reduced_by(room.shared, claim.need);
    }
}

// A request for offers names no project, so the frameworks have one share together. While they are
// below it, they can get one more task.
job::Resources rest_of_share(const RoomDivision& room, job::Resources need) {
    if (room.backlogs.empty()) return {};
    const auto parts = std::max<std::size_t>(room.frameworks.size(), 1);
    const auto part_of = [&](std::uint64_t amount) {
        return amount / (parts + room.backlogs.size()) * parts;
    };
    const job::Resources share{static_cast<std::uint32_t>(part_of(room.shared.cpu_milli)),
                               part_of(room.shared.memory_bytes)};
    const auto rest = reduced_by(share, room.held);
    if (rest.cpu_milli == 0 || rest.memory_bytes == 0) return {};
    return placement::smaller_of(placement::larger_of(rest, need),
                                 reduced_by(room.shared, room.held));
}

}  // namespace

RoomByNode offered_room(const placement::View& view, Instant now, job::Resources need,
                        const RoomByNode& kept) {
    std::map<NodeId, RoomDivision> nodes;
    for (const auto& [node, facts] : view.facts) {
        const auto its = kept.find(node);
        const auto all =
            its == kept.end() ? facts.capacity : reduced_by(facts.capacity, its->second);
        nodes[node] = {.free = all, .shared = all};
    }
    const auto backlogs = projects_with_backlog(view, now);
    for (const auto& [slot, claims] : view.claims) {
        for (const auto& [owner, claim] : claims) {
            add_replica(view.spec(slot.job), claim, backlogs, nodes[owner.first]);
        }
    }
    RoomByNode out;
    for (const auto& [node, room] : nodes) {
        out[node] = placement::larger_of(room.free, rest_of_share(room, need));
    }
    return out;
}

}  // namespace shoal::host::offers
