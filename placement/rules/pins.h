// Where a slot may run because of its volumes: a volume is a directory of one node.
#pragma once

#include "node/base/id.h"
#include "node/base/time.h"
#include "placement/model/view.h"
#include "placement/rules/coordinator_config.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>

namespace shoal::placement {

// When a node counts as lost for this job; kNever while it does not.
[[nodiscard]] Instant lost_at(const View& view, const Delays& delays, const NodeId& node,
                              const job::Spec& spec);

class Pins {
public:
    Pins(const View& view, const CoordinatorConfig& config) : view_(view), config_(config) {}

    struct Pin {
        std::optional<NodeId> only{};
        std::string waits{};    // not empty: it may run nowhere yet, for this reason
        std::string why{};      // why on `only` alone
        bool is_split = false;  // it waits because its volumes are on several nodes
    };

    // All volumes of a slot have to be on one node.
    [[nodiscard]] Pin of(Instant now, const job::Spec& spec, std::uint32_t index) const;

    // The node that holds the volume for this job, or has just been awarded it. Empty if the job
    // would create the volume.
    [[nodiscard]] std::optional<NodeId> node_of(Instant now, const job::Spec& spec,
                                                const VolumeId& id) const;

    // The slot was awarded to that node. It counts as the holder of the slot's volumes until it
    // says itself that it is, or for as long as that may take.
    void expect(Instant now, const NodeId& node, const job::Spec& spec, std::uint32_t index);
    void expect_no_more(const NodeId& node, const job::Spec& spec, std::uint32_t index);

    // When the wait for one of the slot's volumes ends by itself. No message tells that.
    [[nodiscard]] Instant until(Instant now, const job::Spec& spec, std::uint32_t index) const;

private:
    struct Expected {
        NodeId node{};
        Instant until{};
    };

    [[nodiscard]] Instant given_up_at(const NodeId& holder, const job::Spec& spec,
                                      const VolumeId& id) const;
    [[nodiscard]] std::optional<NodeId> holder_of(Instant now, const VolumeId& id) const;

    const View& view_;
    const CoordinatorConfig& config_;
    std::map<VolumeId, Expected> expected_{};
};

}  // namespace shoal::placement
