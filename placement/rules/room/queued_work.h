// The replicas that wait for batch tasks to end, as any node can tell from its view. This is an
// estimate for reports and offers: only the executors know their waiting lines.
#pragma once

#include "placement/rules/occupancy.h"
#include "placement/rules/slots.h"

#include <cstdint>
#include <optional>
#include <set>
#include <vector>

namespace shoal::placement {

// The slots that have no replica, or only a lost one, and that the parallelism of a batch admits.
// A job that waits for another one has none.
[[nodiscard]] std::vector<WantedSlot> unplaced_slots(const View& view, const job::Spec& spec,
                                                     Instant now);

// Whether the slot belongs to another node, or needs a volume that this node cannot provide.
[[nodiscard]] bool is_bound_elsewhere(const View& view, const job::Spec& spec,
                                      const WantedSlot& slot, const NodeId& node);

struct QueuedReplicas {
    std::uint32_t count = 0;
    std::vector<NodeId> nodes{};  // that will have room; of a batch, only the first ones
};

class QueuedWork {
public:
    // The view must outlive this object, and must not change meanwhile.
    QueuedWork(const View& view, Instant now) : view_(view), now_(now) {}

    // The unplaced replicas that a node with batch tasks could run once these have ended. The
    // replicas of other jobs are counted only once for all calls.
    [[nodiscard]] QueuedReplicas of(const job::Spec& spec);

private:
    void count_replicas();

    const View& view_;
    Instant now_;
    std::optional<Occupancy> without_tasks_;
    std::set<NodeId> nodes_with_tasks_;
};

}  // namespace shoal::placement
