#include "placement/rules/defaults/split_volumes.h"

#include "node/base/ascii.h"
#include "node/base/level.h"
#include "node/job/image_volumes.h"

#include <algorithm>
#include <set>

namespace shoal::placement {
namespace {

bool is_written_apart(const Mount& mount) {
    return mount.kind == MountKind::Volume && !mount.shared && !mount.implied && !mount.read_only;
}

// How many replicas of the stored job have that volume, or had it before the job was stopped.
std::uint32_t replicas_with_volume(const job::Spec* stored, const std::string& volume) {
    if (stored == nullptr || stored->global) return 0;
    const auto is_meant = [&](const Mount& mount) {
        return is_written_apart(mount) && mount.source == volume;
    };
    if (std::ranges::none_of(stored->container.mounts, is_meant)) return 0;
    const auto stopped = stored->container.labels.find(kStoppedJobLabel);
    if (stored->replicas != 0 || stopped == stored->container.labels.end()) return stored->replicas;
    return parse_number<std::uint32_t>(stopped->second).value_or(0);
}

}  // namespace

std::vector<std::string> unasked_splits(const View& view, const job::Spec& spec) {
    // In manifests, only the claim templates of a StatefulSet are not shared.
    const bool is_from_manifest = spec.container.labels.contains(job::kImageVolumesLabel);
    // Replicas that must be on different nodes could not share a volume anyway.
    const bool is_apart = spec.global || spec.per_node_max == 1;
    // Beside an older member, no job can store its consent.
    if (is_apart || spec.replicas < 2 || spec.separate_volumes || is_from_manifest ||
        view.has_member_below(kLevel)) {
        return {};
    }
    std::set<std::string> out;
    for (const Mount& mount : spec.container.mounts) {
        if (is_written_apart(mount) && !view.holder({mount.source, spec.replicas - 1}) &&
            replicas_with_volume(view.spec(spec.name), mount.source) < spec.replicas) {
            out.insert(mount.source);
        }
    }
    return {out.begin(), out.end()};
}

}  // namespace shoal::placement
