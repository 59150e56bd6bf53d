// Turns a client's job, or its release of a project, into writes of the shared map.
#pragma once

#include "node/agent/types.h"
#include "placement/placement.h"
#include "store/store.h"

namespace shoal::agent {

struct WriteContext {
    const store::Store& store;
    const placement::Placement& placement;
    Instant now{};
};

struct JobWrites {
    std::optional<store::Write> record{};  // of the version that the job replaces
    ClientWrite job{};
};

// The job's pieces must have been written.
[[nodiscard]] Result<JobWrites> writes_of(const WriteContext& context, const ClientJob& request);

// A repeated release writes nothing, and only counts the copies of its record again.
[[nodiscard]] Result<store::WriteBatch> writes_of(const WriteContext& context,
                                                  const ClientRelease& request);

// What a coordinator makes of a job. The batch is empty if somebody has changed the job meanwhile.
[[nodiscard]] store::WriteBatch writes_of(const WriteContext& context,
                                          const placement::WriteJob& wish, WallTime wall);

}  // namespace shoal::agent
