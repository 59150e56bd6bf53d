// The only way from a request to a stored job: Member lets no other class submit one.
#pragma once

#include "node/api/warning.h"
#include "node/host/core/access.h"
#include "node/host/core/member.h"

#include <cstdint>
#include <string>
#include <vector>

namespace shoal::host::jobs {

enum class WriteKind : std::uint8_t {
    Whole,    // a submission or a rollback
    Backup,   // a restore, which also brings back the maintenance pages of the job's hosts
    Change,   // an action on the stored job, such as `scale`
    Renewal,  // a new expiry or weight, which keeps the version that is in force
};

class Admission {
public:
    // Stores the job unless it adds something that the caller may not have (Denied), or that
    // conflicts with the gateway (Conflict, Malformed).
    static void write(Member& member, const access::Grant& grant, agent::ClientJob job,
                      WriteKind kind, const WriteCallback& done);

    // Applies the same rules to the project as the release leaves it.
    [[nodiscard]] static OperationResult<void> check(const ClusterView& cluster,
                                                     const access::Grant& grant,
                                                     const agent::ClientRelease& release);
    static void write(Member& member, const Caller& caller, agent::ClientRelease release,
                      const WriteCallback& done);
};

// Conflict: a route of another project inherits a guard from this job, and would be open without
// it.
[[nodiscard]] OperationResult<void> admit_removal(const ClusterView& cluster,
                                                  const job::Spec& spec);

// Names the job of a release that an error is about.
[[nodiscard]] OperationError about_job(const std::string& name, OperationError error);

// The conflicts among stored jobs, for the status.
[[nodiscard]] api::Warnings conflict_warnings(const ClusterView& cluster);

}  // namespace shoal::host::jobs
