// The position of this node in the order of the nodes that may act for a job. Every node computes
// the same order from the members that are present, so nobody has to be elected.
#pragma once

#include "node/base/id.h"
#include "placement/model/view.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace shoal::placement {

class Rank {
public:
    // How many nodes behind the first one stand in for it.
    static constexpr std::size_t kStandIns = 2;

    // Brings the rank up to date. It is recomputed only if the roster or the job's order changed.
    void refresh(const View& view, const std::string& job);

    [[nodiscard]] bool is_first() const { return above_.empty(); }

    [[nodiscard]] bool is_first_or_stand_in() const { return above_.size() <= kStandIns; }

    // All nodes that come before this one. It looks at every member.
    [[nodiscard]] static std::vector<NodeId> all_above(const View& view, const std::string& job);

    // The same. Behind the stand-ins, it may hold only as many as prove that position.
    [[nodiscard]] const std::vector<NodeId>& above() const { return above_; }

private:
    std::uint64_t version_ = 0;  // View::roster_version + 1 when above_ was computed
    std::string key_;            // see View::order_key
    std::uint32_t level_ = 0;    // see level_needed()
    std::vector<NodeId> above_;
};

}  // namespace shoal::placement
