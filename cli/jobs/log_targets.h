// Which jobs and replicas the names after `shoal logs` stand for.
#pragma once

#include "cli/jobs/log_nodes.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace shoal::cli {

struct LogTarget {
    std::string name{};  // as it was typed, without the replica
    std::optional<std::uint64_t> slot{};
    std::vector<std::string> jobs{};       // never empty: a job that was removed has logs as well
    std::optional<std::uint64_t> epoch{};  // of the canary, if one was named
};

// With `project`, the names are its services. Without names, the target is that project, or the one
// of this folder.
Outcome<std::vector<LogTarget>> log_targets(Context& context, std::vector<std::string> names,
                                            const std::string& project);

// Returns `common` for each job or replica of the targets, so that no line is asked for twice.
[[nodiscard]] std::vector<LogWish> wishes_for(const std::vector<LogTarget>& targets,
                                              const LogWish& common);

}  // namespace shoal::cli
