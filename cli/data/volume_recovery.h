// `shoal volume restore`, and what other commands say and do about deleted volumes.
#pragma once

#include "cli/frame/program.h"

#include <string>
#include <vector>

namespace shoal::cli {

// The rows of api::kListDeletedVolumes.
[[nodiscard]] Outcome<std::vector<Volume>> deleted_volumes(Context& context);

// The anonymous volumes of these jobs, with their sizes. It is empty if they cannot be listed.
[[nodiscard]] std::vector<Volume> anonymous_volumes_of(Context& context,
                                                       const std::vector<std::string>& jobs);

// "shop_data.0 on n1 (12 MiB)"
[[nodiscard]] std::string volume_with_size(const Volume& volume);

// Names each of these anonymous volumes that has data, and the command that brings it back.
void warn_of_deleted_data(Context& context, const std::vector<Volume>& volumes,
                          std::string_view restore_flags = {});

void add_volume_recovery_commands(Program& program, CLI::App& group);

}  // namespace shoal::cli
