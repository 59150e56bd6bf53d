// A secret as it is stored in the shared map, under "secret/NAME" (docs/decisions/secrets.md).
#pragma once

#include "node/base/bytes.h"
#include "node/base/fields.h"
#include "node/base/id.h"
#include "node/base/result.h"
#include "node/job/spec.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace shoal::placement {

inline constexpr std::string_view kSecretPrefix = "secret/";
// The keys for this many nodes fit into one entry beside the largest value and constraints.
inline constexpr std::size_t kSecretNodesMax = 1000;

// The key of a limited secret, encrypted for one node.
struct SecretKeyBox {
    NodeId node{};
    Blob key{};
    friend bool operator==(const SecretKeyBox&, const SecretKeyBox&) = default;
};

auto fields(Is<SecretKeyBox> auto& v) {
    return std::tie(v.node, v.key);
}

struct SecretRecord {
    std::string project{};                       // empty: the jobs of all projects may mount it
    std::vector<job::Constraint> constraints{};  // empty: every node can read it
    Blob value{};                                // encrypted if there are constraints
    std::vector<SecretKeyBox> boxes{};           // for the nodes that matched, ordered by node
    // If the release of a project has written it: the name and the number of that release, and the
    // encoded record that it has replaced.
    std::string release{};
    std::uint64_t number = 0;
    Blob earlier{};
    friend bool operator==(const SecretRecord&, const SecretRecord&) = default;

    static constexpr std::size_t kReleasedFields = 4;  // see fields_in_use()
};

auto fields(Is<SecretRecord> auto& v) {
    return std::tie(v.project, v.constraints, v.value, v.boxes, v.release, v.number, v.earlier);
}

[[nodiscard]] Bytes encode_secret(const SecretRecord& record);
[[nodiscard]] Result<SecretRecord> decode_secret(ByteView bytes);

// Whether a node can have written the record. One that fails counts as missing.
[[nodiscard]] bool is_well_formed(const SecretRecord& record);

// Who may read a secret. Placement knows no more of it.
struct SecretScope {
    std::string project{};
    std::vector<NodeId> nodes{};  // sorted; empty: all nodes
    friend bool operator==(const SecretScope&, const SecretScope&) = default;

    [[nodiscard]] bool allows_job(std::string_view name) const;
    [[nodiscard]] bool allows_node(const NodeId& node) const;
};

auto fields(Is<SecretScope> auto& v) {
    return std::tie(v.project, v.nodes);
}

[[nodiscard]] SecretScope scope_of(const SecretRecord& record);

// Returns why the node cannot give the secret to the job, as words that follow the node's name, or
// an empty string. `scope` is null if the secret is missing.
[[nodiscard]] std::string secret_obstacle(const std::string& secret, const SecretScope* scope,
                                          std::string_view job_name, const NodeId& node);

// An input: the current scope of a secret, or its removal.
struct SecretChanged {
    std::string name{};
    std::optional<SecretScope> scope{};
};

auto fields(Is<SecretChanged> auto& v) {
    return std::tie(v.name, v.scope);
}

}  // namespace shoal::placement
