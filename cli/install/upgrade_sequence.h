// Decides from observations when an upgraded node is proven, and what `cluster upgrade` does next.
#pragma once

#include "cli/client/responses.h"

#include <chrono>
#include <optional>
#include <string>
#include <vector>

namespace shoal::cli {

// A node is proven once it has had no problem, and the same incarnation, for this long.
inline constexpr std::chrono::seconds kUpgradeProof{15};

struct UpgradeObservation {
    api::Status status{};             // from the node itself; empty if it does not answer
    std::vector<Replica> replicas{};  // likewise
    api::Node seen{};                 // from another node, if there is one
};

struct NodeUpgrade {
    api::Node before{};
    std::string version{};           // that it must report
    std::string replaced_version{};  // empty unless this command has installed the new one
    bool is_installed = false;
    std::vector<Replica> replicas{};  // that must keep running

    // observe() maintains the rest.
    std::string problem{};
    std::uint64_t incarnation = 0;
    std::optional<std::chrono::milliseconds> steady_since{};
    std::optional<std::chrono::milliseconds> proven_at{};

    void observe(const UpgradeObservation& observation, std::chrono::milliseconds now);

    [[nodiscard]] bool awaits_proof() const { return is_installed && !proven_at; }
};

struct UpgradeStep {
    enum class Kind : std::uint8_t { Install, Wait, Finish };
    Kind kind = Kind::Finish;
    std::size_t node = 0;
    friend bool operator==(const UpgradeStep&, const UpgradeStep&) = default;
};

// Never installs while a node that has the new program is unproven or has a problem.
[[nodiscard]] UpgradeStep next_upgrade_step(const std::vector<NodeUpgrade>& nodes);

// Why no agent should be restarted now, if there is a reason.
[[nodiscard]] std::string upgrade_obstacle(const std::vector<ClusterNode>& nodes,
                                           const api::Status& status,
                                           const std::vector<Volume>& volumes);

}  // namespace shoal::cli
