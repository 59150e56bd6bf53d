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
    return failure.cause == Cause::NoSuchRoute ? older_agent_failure(failure.wanted) : failure;
}

}  // namespace shoal::cli
