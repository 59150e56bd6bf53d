#include "placement/rules/defaults/only_copies.h"

#include "placement/rules/copy_groups.h"
#include "placement/rules/copy_rules.h"
#include "placement/rules/implied.h"

#include <algorithm>

namespace shoal::placement {
namespace {

// The volumes of a global job belong to their nodes, and no other node could use them.
bool could_be_used_elsewhere(const View& view, const VolumeId& id, const VolumeRecord& record) {
    return record.used && id.index < job::kReplicasMax && is_meant_to_last(view, id, record);
}

}  // namespace

bool is_meant_to_last(const View& view, const VolumeId& id, const VolumeRecord& record) {
    if (record.expires != WallTime{}) return false;
    if (!record.job.empty()) {
        const job::Spec* owner = view.stored(record.job);
        if (owner == nullptr || starts_afresh(*owner)) return false;
    }
    const auto jobs = jobs_mounting(view, {id});
    const auto is_cache = [&](const job::Spec* spec) {
        return may_recreate(view, *spec, id) ||
               (spec->standby.copies != 0 && std::ranges::contains(spec->standby.exclude, id.name));
    };
    return jobs.empty() || !std::ranges::all_of(jobs, is_cache);
}

std::vector<VolumeId> only_copies(const View& view, const NodeId& node) {
    std::vector<VolumeId> out;
    for (const auto& [id, records] : view.volumes) {
        const auto own = records.find(node);
        if (own == records.end() || !could_be_used_elsewhere(view, id, own->second)) continue;
        const auto is_other_record = [&](const auto& item) {
            return item.first != node && !view.has_left(item.first);
        };
        const auto is_other_copy = [&](const auto& copy) { return copy.node != node; };
        if (std::ranges::none_of(records, is_other_record) &&
            std::ranges::none_of(usable_copies(view, id), is_other_copy)) {
            out.push_back(id);
        }
    }
    return out;
}

std::vector<VolumeId> stranded_by_leaving(const View& view, bool moves) {
    std::vector<VolumeId> out;
    for (const auto& [id, records] : view.volumes) {
        if (view.holder(id) != view.self ||
            !could_be_used_elsewhere(view, id, records.at(view.self)))
            continue;
        const auto takes_over = [&](const auto& copy) {
            return copy->state == CopyState::Standby &&
                   obstacle_besides_room(view, copy.node, {id}).empty();
        };
        if (!moves || std::ranges::none_of(usable_copies(view, id), takes_over)) out.push_back(id);
    }
    return out;
}

}  // namespace shoal::placement
