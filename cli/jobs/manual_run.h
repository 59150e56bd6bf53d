// `shoal job run NAME`: starts a run of a scheduled or manual job, and shows its output and result.
#pragma once

#include "cli/frame/program.h"

namespace shoal::cli {

void add_manual_run_command(Program& program, CLI::App& group);

}  // namespace shoal::cli
