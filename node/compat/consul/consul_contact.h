// How well this node is connected, in the terms of Consul's consistency modes. Pure.
#pragma once

#include "membership/roster_view.h"

#include <chrono>
#include <vector>

namespace shoal::host::consul {

struct Contact {
    bool reaches_half = true;  // of the members, itself included
    // Since it last heard from more than half of them; zero while it does.
    std::chrono::milliseconds last{0};
};

[[nodiscard]] Contact contact_of(const std::vector<membership::Member>& members, Instant now);

}  // namespace shoal::host::consul
