// The command line without the daemon: every command but `agent`.
#pragma once

#include "cli/frame/program.h"
#include "cli/frame/world.h"

#include <string>
#include <vector>

namespace shoal::cli {

// Adds every command except `agent`, which needs the daemon.
void add_commands(Program& program);

// The exit status. `arguments` without the program's name.
int run(World& world, std::vector<std::string> arguments);

}  // namespace shoal::cli
