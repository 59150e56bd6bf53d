// What stands between a job that was removed or stopped and its end: containers have a grace to
// stop in, and until then hold ports, memory and volumes.
#pragma once

#include "cli/frame/context.h"

#include <functional>
#include <string>

namespace shoal::cli {

// Until no replica that is no longer wanted runs on any node that can be reached, of the jobs that
// `is_meant`. Nodes that cannot be reached are named: what they run ends when they are back.
Outcome<Exit> wait_until_stopped(Context& context, const std::string& whose,
                                 const std::function<bool(const std::string& job)>& is_meant);

// The same of all jobs of a project.
Outcome<Exit> wait_until_stopped(Context& context, const std::string& project);

}  // namespace shoal::cli
