// How many replicas of a job each node has, and each value of the attributes in which replicas
// shall differ: so many in zone west, so many on nodes labelled disk=ssd. This is a preference: it
// orders bids and refuses none.
#pragma once

#include "placement/model/image_group.h"
#include "placement/model/view.h"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace shoal::placement {

class Spread {
public:
    // Counts what runs on present nodes.
    Spread(const View& view, const job::Spec& spec);

    void took(const NodeId& node);
    // A replica on that node ends once the one that is placed now is healthy.
    void gives_up(const NodeId& node);

    // The replicas a node has, and those it will keep.
    [[nodiscard]] std::uint64_t has(const NodeId& node) const;
    [[nodiscard]] std::uint64_t keeps(const NodeId& node) const;

    // How many replicas share each attribute with the node; the first attribute counts most. Nodes
    // that lack an attribute count as having the same value.
    [[nodiscard]] std::vector<std::uint64_t> crowd(const NodeId& node) const;

    // The replicas of the job's image group.
    [[nodiscard]] GroupCounts& group() { return group_; }

    [[nodiscard]] const GroupCounts& group() const { return group_; }

private:
    struct Count {
        std::uint64_t all = 0;
        std::uint64_t ending = 0;
    };

    [[nodiscard]] std::string value_at(std::size_t attribute, const NodeId& node) const;
    [[nodiscard]] Count at(const NodeId& node) const;

    const View& view_;
    const std::vector<std::string>& attributes_;
    std::map<NodeId, Count> nodes_;
    std::vector<std::map<std::string, std::uint64_t>> counts_;  // by attribute, then value
    GroupCounts group_;
};

}  // namespace shoal::placement
