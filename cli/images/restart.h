// `shoal restart [--pull] NAME...`
#pragma once

#include "cli/frame/commands.h"

namespace shoal::cli {

void add_restart_command(Program& program);

}  // namespace shoal::cli
