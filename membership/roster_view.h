// Read access to the members that a node knows. Code that only reads uses this class, so it is not
// recompiled when the private parts of Membership change.
#pragma once

#include "membership/claim.h"
#include "node/base/endpoint.h"
#include "node/base/id.h"
#include "node/base/standing.h"
#include "node/base/time.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace shoal::membership {

class Membership;

// What is believed of one node, for people and for the other machines.
struct Member {
    Claim claim{};
    Standing standing = Standing::Alive;
    Instant since{};               // when it got this standing, on our clock
    Duration rtt{};                // smoothed round trip; zero = not measured
    bool announced = false;        // it said it would restart
    std::uint32_t health = 0;      // how unwell it last said it is: 0 well ... 8
    Reach link = Reach::Answered;  // how our own last probe of it ended
    Instant heard{};               // when it last spoke to us itself; the epoch = never
    bool streams_blocked = false;  // it answers pings, but accepts no connection from here
    Exclusion exclusion = Exclusion::None;
    bool stalled = false;  // its host has lately accepted a connection that got no answer
};

// The functions are those of Membership.
class RosterView {
public:
    // The view is a cheap handle, like a string_view: the machine must outlive it and its copies.
    RosterView(const Membership& membership)  // NOLINT(google-explicit-constructor)
        : membership_(&membership) {}

    [[nodiscard]] NodeId self() const;
    [[nodiscard]] std::vector<Member> members() const;
    [[nodiscard]] std::optional<Member> find(NodeId node) const;
    [[nodiscard]] const Endpoint* endpoint_of(const NodeId& node) const;

private:
    const Membership* membership_;
};

}  // namespace shoal::membership
