// A command that is run in a container for somebody who is connected to it.
#pragma once

#include "node/api/exec_frame.h"
#include "node/base/result.h"
#include "node/platform/sys/pipe.h"
#include "placement/model/types.h"

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace shoal::host {

struct ExecWish {
    placement::ContainerId id{};
    std::vector<std::string> command{};
    // Empty: as the container's own program has it.
    std::string user{};  // "name", "uid:gid"
    std::string directory{};
    std::vector<std::string> environment{};  // NAME=value; others stay
    bool input = false;                      // it may read what the caller sends
    std::optional<api::TerminalSize> terminal{};
};

// The command runs. Whoever gets this calls it once, with the connection to the caller, on which
// frames of node/api/exec_frame.h pass from then on. If nobody calls it, the command is ended.
using ExecBegun = std::function<void(std::shared_ptr<Pipe>)>;

// NotFound: the container has no such program. Refused: it cannot be started. Conflict: the
// container does not run. Full: too many run already.
using ExecAnswer = std::function<void(Result<ExecBegun>)>;

}  // namespace shoal::host
