// `shoal service register|deregister`: services that shoal did not start.
#pragma once

#include "cli/frame/program.h"

namespace shoal::cli {

void add_register_commands(Program& program, CLI::App& group);

}  // namespace shoal::cli
