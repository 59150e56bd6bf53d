// What the other members would conclude if a member lost its power now.
#pragma once

#include "membership/roster_view.h"

#include <vector>

namespace shoal::membership {

struct ExpectedVerdict {
    Standing standing = Standing::Unreachable;  // or Dead, if enough witnesses are present
    Duration after{};                           // an estimate for a network without loss
};

// `members` includes this node and `lost`.
[[nodiscard]] ExpectedVerdict expected_verdict(const std::vector<Member>& members,
                                               const Claim& lost, Instant now);

}  // namespace shoal::membership
