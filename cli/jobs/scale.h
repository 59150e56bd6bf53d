// Restarts jobs. The command is in cli/images, because it can pull their images first.
#pragma once

#include "cli/frame/context.h"

#include <string>
#include <vector>

namespace shoal::cli {

struct ScaleArguments {
    std::vector<std::string> words{};
    bool detach = false;
    bool force = false;
    bool separate_volumes = false;
    bool pull = false;  // A restart uses the digests that the cluster now knows.
};

Outcome<Exit> restart_jobs(Context& context, const ScaleArguments& arguments);

}  // namespace shoal::cli
