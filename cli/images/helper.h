// A program that is asked one thing: it reads that on its standard input and answers on its
// standard output, as Docker's credential helpers do.
#pragma once

#include "node/base/result.h"

#include <chrono>
#include <string>
#include <vector>

namespace shoal::cli {

// `command` is looked up in PATH. What it complains of on standard error is not shown.
//
// NotFound: there is no such program. Refused: it ended with a failure, and what it said. TimedOut:
// it was still at it after `patience`, and is killed. Io: it cannot be asked.
[[nodiscard]] Result<std::string> ask_helper(const std::vector<std::string>& command,
                                             const std::string& question,
                                             std::chrono::milliseconds patience);

}  // namespace shoal::cli
