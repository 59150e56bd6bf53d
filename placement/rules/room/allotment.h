// Divides the free room of one node among the jobs that wait for it.
#pragma once

#include "placement/rules/room/precedence.h"

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace shoal::placement {

struct Waiter {
    std::string job{};
    Precedence precedence{};
    Resources need{};  // of one replica
    std::uint32_t slots = 1;
    bool keeps_room = false;  // While it does not fit, lower ranks may not delay it.
    std::uint64_t turn = 0;   // The lower number has waited longer.
    Resources preemptible{};  // It can get this room too, once that is enough.
    bool is_assured = false;  // The free room and that of its victims are enough for it now.
};

// The jobs of a project within one class share the room equally with those of other projects.
using Tenant = std::pair<WorkClass, std::string>;

[[nodiscard]] Tenant tenant_of(WorkClass work, const std::string& job);

struct TenantUse {
    Resources reserved{};
    std::uint64_t served = 0;  // the turn at which it last got room from the line
};

struct NodeRoom {
    Resources capacity{};
    Resources free{};
    Resources eventual{};  // free once the batch tasks and the stopping replicas have ended
    std::map<Tenant, TenantUse> tenants{};
};

// Room for one replica, which no job of a lower rank may use.
struct KeptRoom {
    std::string job{};
    Precedence precedence{};
    Resources need{};
    bool is_free = false;  // Otherwise, the replica waits for others to end.
};

// Gives out one replica at a time, each to the waiter with the best rank, and returns them in that
// order. Behind a waiter that keeps room, no batch task starts, and a service starts only if the
// waiter will still fit.
[[nodiscard]] std::vector<KeptRoom> allot(const std::vector<const Waiter*>& waiters, NodeRoom room);

}  // namespace shoal::placement
