// Decides when a node takes over the registrations of lost nodes, and when it releases its own to a
// node that has taken them over. The daemon and the simulator both run this code, and only apply
// the plan that it returns.
#pragma once

#include "node/catalog/revocations.h"

#include <chrono>
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

namespace shoal::catalog {

// A plan is made only for a while after a change.
class TakeoverSchedule {
public:
    static constexpr Duration kInterval = std::chrono::seconds{3};
    // Longer than any delay of a plan: after this time without a change, nothing is left to do.
    static constexpr Duration kQuietAfter = std::chrono::seconds{60};

    // Whether to make a plan now. `last_change` differs after every change of a registration or a
    // member, anywhere in the cluster.
    [[nodiscard]] bool is_due(Instant now, bool settled, std::uint64_t last_change);

private:
    Instant next_{};
    Instant changed_at_{};
    std::uint64_t last_change_ = 0;
};

// What a plan needs to know about the node that makes it.
struct TakeoverNode {
    bool settled = false;  // false: the node has just started, and may know of no other node yet
    // The registration that the node holds under an ID, or null.
    std::function<const Registration*(const std::string& id)> find{};
    // Whether a check of the registration means something else on another host.
    std::function<bool(const Registration&)> is_host_bound{};
    // When a client last registered an ID with the running agent, or 0. It may be left out.
    std::function<WallTime(const std::string& id)> registered_at{};
};

// The steps are applied in the order of the fields.
struct TakeoverPlan {
    std::vector<Registration> reclaim{};  // to publish again, with a higher `moves`
    std::vector<Revocation> revoke{};     // to publish: earlier leases of what is released
    std::vector<std::string> release{};   // IDs to delete: they were taken over or ended elsewhere
    std::set<Revocation> withdraw{};      // to delete: they are no longer needed
    std::vector<Registration> adopt{};    // to publish, as far as there is room: their node is lost
};

[[nodiscard]] TakeoverPlan plan_takeover(Instant now, const placement::View& view,
                                         const ServiceFacts& facts, const TakeoverNode& node);

}  // namespace shoal::catalog
