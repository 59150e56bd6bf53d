// The part of a node's facts that says whether it accepts replicas, and which ones should leave it.
#pragma once

#include "node/base/fields.h"
#include "node/base/id.h"
#include "node/base/time.h"
#include "placement/model/claim.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <tuple>

namespace shoal::placement {

enum class NodeMode : std::uint8_t {
    Open = 0,
    Cordoned = 1,  // accepts no new replicas
    Drained = 2,   // the same, and its replicas move to other nodes
};

[[nodiscard]] constexpr bool valid(NodeMode mode) {
    return mode <= NodeMode::Drained;
}

[[nodiscard]] constexpr NodeMode if_unknown(NodeMode /*mode*/) {
    return NodeMode::Cordoned;
}

[[nodiscard]] constexpr std::string_view to_string(NodeMode mode) {
    if (mode == NodeMode::Open) return "open";
    return mode == NodeMode::Cordoned ? "cordoned" : "drained";
}

// The phases of the drain that precedes a shutdown or a leave. The node is cordoned in all but the
// first, until its agent exits.
enum class Departure : std::uint8_t {
    None = 0,
    Announced = 1,  // other nodes that shut down at the same time can still announce that
    Moving = 2,
    // Others keep these facts while the node reboots, so they must not ask for moves any more.
    Finished = 3,
};

[[nodiscard]] constexpr bool valid(Departure departure) {
    return departure <= Departure::Finished;
}

[[nodiscard]] constexpr Departure if_unknown(Departure /*departure*/) {
    return Departure::Finished;
}

// One step of a rebalance. It names the epoch, so it happens at most once.
struct ReplicaMove {
    SlotId slot{};
    Epoch epoch = 0;
    NodeId to{};
    WallTime requested{};  // distinguishes a new attempt from one that has expired
    friend bool operator==(const ReplicaMove&, const ReplicaMove&) = default;
};

auto fields(Is<ReplicaMove> auto& v) {
    return std::tie(v.slot, v.epoch, v.to, v.requested);
}

struct Availability {
    static constexpr std::size_t kReleasedFields = 4;  // see fields_in_use()
    NodeMode mode = NodeMode::Open;
    Departure departure = Departure::None;
    bool evicting = false;  // the deadline of the drain has passed: only global jobs may run here
    std::optional<ReplicaMove> move{};
    bool moves_all_volumes = false;  // The drain also moves those without a standby.
    friend bool operator==(const Availability&, const Availability&) = default;

    [[nodiscard]] bool is_open() const {
        return mode == NodeMode::Open && departure == Departure::None;
    }

    [[nodiscard]] bool is_drained() const {
        return mode == NodeMode::Drained || departure == Departure::Moving;
    }
};

auto fields(Is<Availability> auto& v) {
    return std::tie(v.mode, v.departure, v.evicting, v.move, v.moves_all_volumes);
}

}  // namespace shoal::placement
