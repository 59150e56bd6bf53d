#include "placement/model/secret_record.h"

#include "node/base/mutant.h"

#include <algorithm>

namespace shoal::placement {

bool is_well_formed(const SecretRecord& record) {
    constexpr std::size_t kEncryptionBytes = 16;
    const auto& boxes = record.boxes;
    const auto is_unordered = [](const SecretKeyBox& a, const SecretKeyBox& b) {
        return !(a.node < b.node);
    };
    const auto bytes_max = job::kSecretBytesMax + (boxes.empty() ? 0 : kEncryptionBytes);
    return !record.value.empty() && record.value.size() <= bytes_max &&
           (record.project.empty() || job::is_name(record.project)) &&
           record.constraints.size() <= job::kConstraintsMax &&
           record.constraints.empty() == boxes.empty() && boxes.size() <= kSecretNodesMax &&
           std::adjacent_find(boxes.begin(), boxes.end(), is_unordered) == boxes.end();
}

bool SecretScope::allows_job(std::string_view name) const {
    return project.empty() || job::project_of(name) == project || SHOAL_MUTANT(SecretOfAnyProject);
}

bool SecretScope::allows_node(const NodeId& node) const {
    return nodes.empty() || std::binary_search(nodes.begin(), nodes.end(), node);
}

SecretScope scope_of(const SecretRecord& record) {
    SecretScope out{.project = record.project};
    for (const SecretKeyBox& box : record.boxes) {
        out.nodes.push_back(box.node);
    }
    return out;
}

std::string secret_obstacle(const std::string& secret, const SecretScope* scope,
                            std::string_view job_name, const NodeId& node) {
    const auto name = secret.substr(0, job::kSecretNameMax);
    if (scope == nullptr) return "lacks secret '" + name + "' (shoal secret put " + name + ")";
    if (!scope->allows_job(job_name)) {
        return "may not mount secret '" + name + "', which belongs to another project";
    }
    if (scope->allows_node(node)) return {};
    return "cannot read secret '" + name + "', which is limited to other nodes";
}

}  // namespace shoal::placement
