// Gives the jobs of a project's release their marks, and keeps the marks through later changes.
#pragma once

#include "placement/model/gateway_ports.h"
#include "placement/model/view.h"

namespace shoal::placement {

struct ReleaseDraft {
    std::string project{};
    job::ReleaseInfo info{};
    bool rollback = false;
    std::vector<job::Spec> jobs{};  // after accept_job()
    std::vector<std::string> removals{};
    std::vector<std::string> stops{};
    std::vector<std::string> awaited{};  // the unchanged jobs whose own release is still open
    bool by_default = false;             // of `rollback`
};

// Returns all jobs that the release has to write, with those that it ends first. They include the
// jobs that it adopts from an unfinished release.
[[nodiscard]] std::vector<job::Spec> mark_members(const View& view, const GatewayPorts& gateway,
                                                  const ReleaseDraft& draft);

// Whether the release of that name would still be rolled back as a whole if it failed.
[[nodiscard]] bool may_roll_back(const View& view, const std::string& name);

// Returns what to store for a change such as `scale`, which starts from the job in the view.
[[nodiscard]] job::Spec keep_marks(const View& view, job::Spec accepted);

// The names of the jobs that this one depends on, directly or through others.
[[nodiscard]] std::set<std::string> all_dependencies(const View& view, const job::Spec& spec);

}  // namespace shoal::placement
