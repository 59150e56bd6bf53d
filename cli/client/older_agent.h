// The failure of a command that the answering agent is too old for.
#pragma once

#include "cli/text/failure.h"

#include <string>

namespace shoal::cli {

[[nodiscard]] inline Failure older_agent_failure(const std::string& wanted) {
    return {Exit::Conflict, wanted,
            "the agent that answered runs an older shoal, which does not support this",
            "upgrade that node first"};
}

// Rewords the error of an agent that does not have the route yet.
[[nodiscard]] inline Failure naming_older_agent(const Failure& failure) {
    const bool lacks_route = failure.happened.starts_with("POST is not possible on ") ||
                             failure.happened.starts_with("there is nothing at ");
    return lacks_route ? older_agent_failure(failure.wanted) : failure;
}

}  // namespace shoal::cli
