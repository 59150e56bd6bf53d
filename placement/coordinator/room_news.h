// Jobs that rest because every node has declined them, and the news that a node may have room.
//
// Such jobs are told of new room a few at a time, with a pause before the next ones and a longer
// one before all are told again: thousands of them cost next to nothing, and they do not all ask at
// once.
#pragma once

#include "node/base/id.h"
#include "node/base/time.h"

#include <cstddef>
#include <functional>
#include <map>
#include <set>
#include <string>

namespace shoal::placement {

class RoomNews {
public:
    void add(const std::string& job) { resting_.insert(job); }

    void remove(const std::string& job) { resting_.erase(job); }

    [[nodiscard]] std::size_t resting() const { return resting_.size(); }

    // The node may have room that it did not have before.
    void has_room(Instant now, const NodeId& node);

    void forget(const NodeId& node) { since_.erase(node); }

    // Whether what the node said at that moment is outdated.
    [[nodiscard]] bool is_newer(const NodeId& node, Instant said) const;

    // When jobs are to be told.
    [[nodiscard]] Instant due() const { return tell_at_; }

    // Tells as many as may be told now. `wake` says whether one of the nodes is any use to the job.
    using Wake = std::function<bool(const std::string& job, const std::set<NodeId>& nodes)>;
    void tell(Instant now, const Wake& wake);

private:
    std::set<std::string> resting_{};
    std::map<NodeId, Instant> since_{};  // when each node last had new room
    std::set<NodeId> news_{};            // nodes that no resting job knows of yet
    std::set<NodeId> told_of_{};         // nodes that resting jobs are being told of
    std::string told_last_{};            // the last job that was told; empty: all were
    Instant tell_at_ = kNever;
    Instant told_all_until_{};  // the next round of telling begins no sooner
};

}  // namespace shoal::placement
