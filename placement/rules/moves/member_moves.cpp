#include "placement/rules/moves/member_moves.h"

#include "placement/model/image_group.h"
#include "placement/rules/copy_queries.h"
#include "placement/rules/ordered_start.h"

namespace shoal::placement {
namespace {

bool starts_on_other_node(const View& view, const NodeId& own, const job::Spec& spec,
                          std::uint32_t index) {
    const auto volumes = job::volumes_of(spec.container.mounts, index);
    const auto holder = volumes.empty() ? std::nullopt : view.holder(volumes.front());
    if (!holder || *holder == own || !view.is_present(*holder)) return false;
    return std::ranges::none_of(view.claims_at({spec.name, index}), [&](const auto& item) {
        const Claim& claim = item.second;
        const bool has_run =
            claim.state > ClaimState::Starting && claim.state != ClaimState::Stopped;
        return item.first.first == *holder && (has_run || claim.restarts > 0);
    });
}

}  // namespace

std::optional<SlotId> starting_member(const View& view, const NodeId& holder,
                                      const std::vector<VolumeId>& volumes) {
    for (const job::Spec* spec : jobs_mounting(view, volumes)) {
        auto members = turn_partners(view, *spec);
        if (role_in_group(spec->name).empty()) members.clear();
        if (!job::is_batch(*spec) && !spec->global) members.push_back(spec);
        for (const job::Spec* member : members) {
            for (std::uint32_t index = 0; index < member->replicas; ++index) {
                if (starts_on_other_node(view, holder, *member, index))
                    return SlotId{member->name, index};
            }
        }
    }
    return std::nullopt;
}

}  // namespace shoal::placement
