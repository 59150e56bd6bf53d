// Reads which jobs are exempt from the isolation of projects. See docs/decisions/isolation.md.
#pragma once

#include "node/platform/view/cluster_view.h"
#include "node/runtime/service_table.h"

#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

namespace shoal::host::isolation {

// Keys of the shared map. A name follows each of the last three.
inline constexpr const char* kPrefix = "isolation/";
inline constexpr const char* kEnforcedKey = "isolation/enforced";
inline constexpr const char* kAllowedProjectPrefix = "isolation/project/";
inline constexpr const char* kAllowedJobPrefix = "isolation/job/";
inline constexpr const char* kLegacyPrefix = "isolation/legacy/";

struct LegacyRecord {
    std::uint64_t generation = 0;  // of the job; a deletion from then on voids the record
    std::string reached{};         // the first foreign job that it was seen to reach
};

auto fields(Is<LegacyRecord> auto& v) {
    return std::tie(v.generation, v.reached);
}

[[nodiscard]] Blob encode_record(const LegacyRecord& record);

// It is valid until the loop turns.
class Policy {
public:
    explicit Policy(const ClusterView& cluster);

    [[nodiscard]] Exemption exemption_of(const std::string& job) const;

    // Returns the job whose exemption applies: the service of a hook job, or else the job itself.
    [[nodiscard]] std::string subject_of(const std::string& job) const;

    // Returns nothing if the job has no record, or one that is void.
    [[nodiscard]] std::optional<LegacyRecord> record_of(const std::string& job) const;

    // Whether the job has legacy access even without a record, and should get one.
    [[nodiscard]] bool predates_isolation(const std::string& job) const;

    // Returns the rest of each key that has this prefix.
    [[nodiscard]] std::vector<std::string> names_below(const std::string& prefix) const;

    [[nodiscard]] bool has(const std::string& key) const;

    // Whether the node has published agent::kIsolatingFact.
    [[nodiscard]] bool is_isolating(const NodeId& node) const;

    // The other members that run release 0.3.0 or an older one.
    [[nodiscard]] const std::vector<NodeId>& older_nodes() const { return older_nodes_; }

    // Whether any job can predate the isolation without having a record.
    [[nodiscard]] bool is_upgrading() const { return is_upgrading_; }

private:
    ClusterView cluster_;
    std::vector<NodeId> older_nodes_;
    bool is_upgrading_ = false;
    bool has_entries_ = false;
};

}  // namespace shoal::host::isolation
