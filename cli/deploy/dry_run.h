// `shoal up --dry-run`: the plan as the result of the command, and what a dry run cannot know.
#pragma once

#include "cli/jobs/compose_file.h"
#include "cli/jobs/project_plan.h"
#include "node/api/endpoints/release_writes.h"

#include <cstdint>
#include <string>
#include <vector>

namespace shoal::cli {

struct DryRunOptions {
    bool pull = false;
    bool build = false;
    bool show_values = false;
    std::uint64_t ttl_ms = 0;  // of the project; 0: it has none
};

// Prints the plan on standard output. `tree` is its text. The node gets only read requests.
Outcome<Exit> print_dry_run(Context& context, const ComposeFile& file,
                            const std::vector<Step>& steps, const std::string& tree,
                            const std::vector<api::RoomRemark>& room, const DryRunOptions& options);

}  // namespace shoal::cli
