// `shoal volume mv` and `sync`.
#pragma once

#include "cli/frame/program.h"

#include <string>

namespace shoal::cli {

// Cancels the volume's move, or waits for its end if it is too late for that. Returns its new row.
Outcome<Volume> end_move(Context& context, const Volume& volume);

// The line that reports a finished move.
[[nodiscard]] std::string move_report(const Volume& volume);

void add_volume_move_commands(Program& program, CLI::App& group);

}  // namespace shoal::cli
