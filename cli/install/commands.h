// The commands that install shoal on other machines.
#pragma once

#include "cli/frame/program.h"

namespace shoal::cli {

void add_node_add_command(Program& program);
void add_cluster_upgrade_command(Program& program);

}  // namespace shoal::cli
