// What stands between a job that was removed or stopped and its end: containers have a grace to
// stop in, and until then hold ports, memory and volumes.
#pragma once

#include "cli/frame/context.h"

#include <chrono>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace shoal::cli {

// Until no replica that is no longer wanted runs on any node that can be reached, of the jobs that
// `is_meant`. Nodes that cannot be reached are named: what they run ends when they are back.
Outcome<Exit> wait_until_stopped(Context& context, const std::string& whose,
                                 const std::function<bool(const std::string& job)>& is_meant);

// The same of all jobs of a project.
Outcome<Exit> wait_until_stopped(Context& context, const std::string& project);

// Lets a command stop or remove several jobs in the reverse order of their dependencies.
class StopOrder {
public:
    // `jobs` may include some that are not stopped, but through which others depend on each other.
    // Without jobs, nothing is reordered or waited for.
    StopOrder(Context& context, const std::vector<Job>& jobs);

    // Whether the job `first` is stopped before the job `second`. It is a strict weak ordering.
    [[nodiscard]] bool precedes(const std::string& first, const std::string& second) const;

    // Call this before each job is stopped. It waits for those dependents of the job for which it
    // was called earlier. All waits together end with the command's timeout, and the remaining jobs
    // are then stopped at once. It fails only if the user interrupts it.
    Outcome<void> await_turn(const std::string& job);

private:
    Context& context_;
    std::map<std::string, std::set<std::string>> dependents_{};  // direct or not
    std::set<std::string> stopping_{};
    std::chrono::milliseconds deadline_;
};

// The jobs and all that they come after. A job that cannot be read is left out.
std::vector<Job> jobs_with_dependencies(Context& context, std::vector<std::string> names);

}  // namespace shoal::cli
