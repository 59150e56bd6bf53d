// Chooses the node of a replica with regard to the jobs that must share a node with each other
// (connected_jobs.h). The first of them that is placed decides for all, because its volumes stay.
#pragma once

#include "placement/coordinator/connected_jobs.h"
#include "placement/rules/occupancy.h"
#include "placement/rules/rollout.h"

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace shoal::placement {

// It is about one job, and is valid for one step.
class Gathering {
public:
    // How well a node suits; lower is better, and the first field counts most.
    struct Fit {
        std::uint32_t taken_ports = 0;   // the members whose host port is in use there
        std::uint64_t overload = 0;      // in millionths of the node, without its batch tasks
        std::uint64_t overload_now = 0;  // with them
        std::uint64_t lot = 0;           // breaks ties if the members have several coordinators
        friend auto operator<=>(const Fit&, const Fit&) = default;
    };

    struct Rating {
        std::string exclusion{};  // why the replica must not start there; empty if it may
        Fit fit{};
        bool is_apart = false;  // Other volumes with an unseen user are on other nodes only.
    };

    // `may_wait`: there is still time to wait for jobs, permits and volumes that are on their way.
    Gathering(const View& view, const Pins& pins, Instant now, const job::Spec& spec,
              bool may_wait);

    // Counts a replica that was awarded and has no claim yet.
    void add_award(const NodeId& node, const job::Spec& spec);

    // Whether a volume would be created before enough is known to choose its node.
    [[nodiscard]] bool waits(const std::vector<Need>& missing);

    [[nodiscard]] bool has_other_members(std::uint32_t index);
    [[nodiscard]] const Rating& rating(std::uint32_t index, const NodeId& node);
    // Why the node may take none of the missing replicas; empty if it may take one.
    [[nodiscard]] std::string exclusion(const NodeId& node, const std::vector<Need>& missing);
    // One of the best nodes that accept replicas now. Empty if all nodes are equally good.
    [[nodiscard]] std::optional<NodeId> favourite(std::uint32_t index);

private:
    struct Choice {
        std::map<NodeId, Rating> ratings{};
        bool has_other_members = false;
        bool is_uncertain = false;
    };

    // A job of the project that lacks replicas, and whose volumes have chosen their node.
    struct Awaited {
        ConnectedJobs::Member member{};
        NodeId node{};
    };

    [[nodiscard]] const Choice& choice_for(std::uint32_t index);
    [[nodiscard]] Choice choose(const ConnectedJobs& group);
    [[nodiscard]] Fit fit_of(const ConnectedJobs& group, const NodeId& node);
    [[nodiscard]] const std::vector<Awaited>& awaited();
    [[nodiscard]] const Occupancy& occupancy();
    [[nodiscard]] std::set<NodeId> nodes_with_unseen_users() const;

    const View& view_;
    const Pins& pins_;
    Instant now_;
    const job::Spec& spec_;
    bool may_wait_;
    std::vector<std::pair<NodeId, const job::Spec*>> uncounted_awards_{};
    // These are computed when they are first needed.
    std::optional<Occupancy> occupancy_{};
    std::optional<std::vector<Awaited>> awaited_{};
    std::map<std::uint32_t, Choice> choices_{};
};

}  // namespace shoal::placement
