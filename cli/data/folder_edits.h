// Edits of a host directory whose data has moved into a volume: `shoal volume edits`, and the check
// that keeps `up` from ignoring them.
#pragma once

#include "cli/data/host_folders.h"
#include "cli/frame/commands.h"

namespace shoal::cli {

Outcome<void> refuse_edited_folders(Context& context, const std::string& wanted,
                                    const std::vector<HostFolder>& folders);

// The canonical paths that the present nodes have recorded for the directories that became this
// volume.
[[nodiscard]] std::vector<std::string> original_paths(Context& context, const std::string& volume);

// Waits until the node of a moved host directory has recorded its files, so that it notices an edit
// that follows the command at once. `old` is the volume's row from before the move. Returns a line
// that says what has become of the directory.
[[nodiscard]] std::string await_original(Context& context, const Volume& old);

void add_volume_edits_command(Program& program, CLI::App& group);

}  // namespace shoal::cli
