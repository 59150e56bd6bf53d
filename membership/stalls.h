// Tells a stalled agent from a lost host, and notices when this agent has stalled itself.
//
// The kernel of a stalled agent still completes TCP handshakes. While it does, the agent's silence
// means nothing for the grace period, then counts as a refusal, and after six grace periods as
// silence. The time runs from the first accusation that the agent has not answered.
#pragma once

#include "membership/claim.h"
#include "membership/types.h"
#include "node/base/id.h"
#include "node/base/time.h"

#include <cstdint>
#include <map>
#include <optional>
#include <utility>

namespace shoal::membership {

class Stalls {
public:
    void set_grace(Duration grace) { grace_ = grace; }

    [[nodiscard]] bool has_grace() const { return grace_ > Duration{}; }

    // Starts the node's grace period, unless it has started already.
    void accused(Instant now, const NodeId& node);
    // The node's next accusation starts a new grace period.
    void cleared(const NodeId& node);
    void probed(Instant now, const StreamProbed& probe);

    // What the node's silence since `asked` counts as; nothing during its grace period.
    [[nodiscard]] std::optional<Reach> judge(Instant now, const NodeId& node, Instant asked) const;
    [[nodiscard]] Instant grace_ends(Instant now, const NodeId& node) const;

    // Whether the node's host has held an unanswered connection since shortly before `asked`.
    [[nodiscard]] bool accepts_connections(const NodeId& node, Instant asked) const;

    // Whether a tick that was `due` must leave the deadlines for answers until resumes_at(). After
    // a stall of this agent, the answers may be waiting in its sockets.
    [[nodiscard]] bool postpones(Instant now, Instant due);

    [[nodiscard]] Instant resumes_at() const { return resumes_at_.value_or(Instant::min()); }

private:
    Duration grace_{};
    std::map<NodeId, Instant> accused_at_;
    // When the connection of each probe was last known to be open, by node and question.
    std::map<std::pair<NodeId, std::uint64_t>, Instant> open_at_;
    std::optional<Instant> resumes_at_;
};

}  // namespace shoal::membership
