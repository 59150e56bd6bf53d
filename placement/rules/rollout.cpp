#include "placement/rules/rollout.h"

#include <algorithm>
#include <tuple>

namespace shoal::placement {
namespace {

// An update takes a fourth of the replicas at a time, rounded up: half a minute for any number of
// them.
constexpr std::size_t kParts = 4;

}  // namespace

std::vector<Need> next_changes(const Progress& progress, std::vector<Due> due,
                               const Successor& successor) {
    // An update never makes a hole bigger: it goes on only while everything else stands.
    // If the job sets the size of a batch, that many replicas may stop first at the same time.
    if ((progress.under_way && !progress.batch) || progress.slowed || progress.has_gaps) return {};
    const std::size_t most = progress.batch.value_or((progress.slots + kParts - 1) / kParts);
    // What can be made right where it is comes first: what has to move may find no place.
    std::ranges::sort(due, {}, [&](const Due& one) {
        // A member that is down is repaired before another one stops.
        const bool can_wait = progress.descends && one.old.claim.state == ClaimState::Healthy;
        return std::tuple{one.is_retry, !one.may_stay, can_wait,
                          progress.descends ? ~one.index : one.index};
    });
    std::vector<Need> out;
    for (const Due& one : due) {
        if (out.size() == most) break;
        const auto need = successor(one);
        if (!need) continue;
        // A replica that takes the place of the old one is replaced alone, and may begin while a
        // few others prove themselves.
        if (need->stop_first || need->stop_elsewhere) {
            if (out.empty() && progress.on_trial + progress.starting < most) out.push_back(*need);
            break;
        }
        // All others begin once those before them have proven themselves.
        if (progress.under_way || progress.on_trial > 0) break;
        out.push_back(*need);
    }
    return out;
}

}  // namespace shoal::placement
