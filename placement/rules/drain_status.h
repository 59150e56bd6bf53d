// How far the drain of a node is: the replicas that it still has, and what each is waiting for.
// Any node can compute this from its view.
#pragma once

#include "placement/model/view.h"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::placement {

enum class DrainState : std::uint8_t {
    Moving,    // its replacement is starting, or another replica of its job is
    Stopping,  // it is being stopped
    Running,   // it runs once, and is left to finish
    Pending,   // another node has room or will have, but none has taken it yet
    NoPlace,   // no other node can take it
    Volume,    // it stays with its volume
    Global,    // it stays, because its job runs on every node
};

[[nodiscard]] std::string_view to_string(DrainState state);

struct RemainingReplica {
    SlotId slot{};
    Epoch epoch = 0;
    DrainState state = DrainState::Pending;
    std::string detail{};
    bool canary = false;
    // It is pending until replicas of these jobs have ended: batch tasks, or those it preempts.
    std::set<std::string> awaited{};
};

[[nodiscard]] std::vector<RemainingReplica> drain_status(const View& view, const NodeId& node);

// Whether the node is present, runs containers and is open.
[[nodiscard]] bool accepts_replicas(const View& view, const NodeId& node);

}  // namespace shoal::placement
