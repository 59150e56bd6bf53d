// Open questions: an inquiry is what this node asks witnesses about a member that it cannot reach;
// an examination is its own look at a member that others ask about.
#pragma once

#include "membership/claim.h"
#include "membership/messages.h"
#include "membership/proofs.h"
#include "membership/witnesses.h"
#include "node/base/endpoint.h"
#include "node/base/id.h"
#include "node/base/time.h"

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace shoal::membership {

// A question about one member, and the votes on it so far. One `answered` ends it in the member's
// favour, so all votes that are kept are against it.
struct Inquiry {
    Question question{};
    bool refused = false;  // its host refused this node's own connection
    std::size_t needed = 0;
    std::vector<Witness> waiting_for{};
    std::vector<Vote> elected{};  // the beginning of a certificate
    std::size_t stood_in = 0;     // votes of members that stand in for absent witnesses
    Instant again_at = kNever;    // then witnesses that have not voted are asked again
    Instant ends = kNever;
    Instant started{};

    [[nodiscard]] std::size_t votes() const { return elected.size() + stood_in; }
};

// This node's own look at a member. One look answers all who ask about the member meanwhile.
struct Examination {
    struct Asker {
        NodeId node{};
        Endpoint at{};
        std::uint64_t question = 0;
    };

    Incarnation incarnation = 0;
    Endpoint at{};
    std::vector<Asker> askers{};
    std::vector<Sequence> pings{};
    bool refused = false;  // its host refused a connection
    Instant ping_at = kNever;
    Instant ends = kNever;  // without an answer until then we vote against it
    std::optional<Reach> found{};
    Instant forget_at = kNever;  // until then a lost vote is sent again
    Instant started{};
};

}  // namespace shoal::membership
