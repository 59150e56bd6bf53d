// One node, for every command that shows one.
#pragma once

#include "cli/frame/context.h"
#include "cli/frame/program.h"

#include <string>

namespace shoal::cli {

// How long a node has had its standing: "12s"; empty if the node that answers does not say.
[[nodiscard]] std::string standing_age(std::optional<double> seconds);

// "0.41ms"; empty if it was never measured.
[[nodiscard]] std::string round_trip(const api::Link& node);

// All about one node, and what it runs.
Outcome<View> node_view(Context& context, const std::string& name);

void add_reachability_command(Program& program, CLI::App& group);
void add_maintenance_commands(Program& program, CLI::App& group);
void add_forget_command(Program& program, CLI::App& group);
void add_revoke_command(Program& program, CLI::App& group);

}  // namespace shoal::cli
