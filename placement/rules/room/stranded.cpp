#include "placement/rules/room/stranded.h"

#include "placement/rules/copy_groups.h"
#include "placement/rules/room/precedence.h"
#include "placement/rules/slots.h"

#include <algorithm>

namespace shoal::placement {

bool is_stranded(const View& view, const std::vector<VolumeId>& volumes, Headroom room) {
    std::vector<const job::Spec*> waiting;
    for (const auto& [spec, index] : replicas_mounting(view, volumes)) {
        bool has_ended = false;
        for (const auto& [owner, claim] : view.claims_at({spec->name, index})) {
            if (owner.first == view.self && is_live(claim.state)) return false;
            has_ended = has_ended || is_over(claim, *spec);
        }
        if (!has_ended && work_class(*spec) != WorkClass::Batch) waiting.push_back(spec);
    }
    if (waiting.empty() || !view.facts.contains(view.self)) return false;
    const Occupancy occupancy{view};
    return std::ranges::any_of(waiting, [&](const job::Spec* spec) {
        const auto reason = occupancy.objection(view.self, *spec, room);
        return reason && (reason->filter == Filter::Cpu || reason->filter == Filter::Memory);
    });
}

}  // namespace shoal::placement
