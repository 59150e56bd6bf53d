// The secrets that this node knows, without their values, and the jobs that name each.
#pragma once

#include "node/base/id.h"
#include "node/job/spec.h"
#include "placement/model/project_release.h"
#include "placement/model/secret_record.h"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace shoal::placement {

class SecretIndex {
public:
    // Returns false if the scope is unchanged.
    bool see(const SecretChanged& changed);
    // `spec` is the job as it was written, or nothing if it was deleted.
    void see_job(const std::string& name, const std::optional<job::Spec>& spec);
    // The same for a job with release marks.
    void see_member(const job::Spec& stored, const ResolvedMember& member);

    [[nodiscard]] const std::map<std::string, SecretScope>& all() const { return scopes_; }

    // The jobs that name the secret in their current or their last good version.
    [[nodiscard]] std::set<std::string> users(const std::string& secret) const;

    // One reason for each of the secrets that the node cannot give to the job.
    [[nodiscard]] std::vector<std::string> obstacles(const std::string& job_name,
                                                     const std::vector<std::string>& secrets,
                                                     const NodeId& node) const;

    // Whether a secret of the job is limited to other nodes. A missing secret excludes no node.
    [[nodiscard]] bool excludes(const job::Spec& spec, const NodeId& node) const;

private:
    [[nodiscard]] const SecretScope* find(const std::string& secret) const;

    std::map<std::string, SecretScope> scopes_{};
    std::map<std::string, std::set<std::string>> users_{};     // by secret
    std::map<std::string, std::vector<std::string>> names_{};  // by job
};

}  // namespace shoal::placement
