// `shoal restart REPLICA [--empty]`.
#pragma once

#include "cli/frame/context.h"

#include <string>

namespace shoal::cli {

struct ReplicaRestart {
    std::string name{};
    bool empty = false;
    bool detach = false;
};

Outcome<Exit> restart_replica(Context& context, const ReplicaRestart& restart);

}  // namespace shoal::cli
