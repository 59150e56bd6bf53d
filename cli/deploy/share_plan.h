// What the plan of `shoal up` says about NFS and CIFS shares.
#pragma once

#include "cli/client/responses.h"
#include "cli/text/json.h"

#include <string>
#include <vector>

namespace shoal::cli {

// A line for each share of the job, and what keeps two writers apart. Options are never shown.
[[nodiscard]] std::vector<std::string> share_lines(const Job& job);

// Empty unless the job has a share and asks for a standby or a backup.
[[nodiscard]] std::string share_protection_note(const Job& job);

}  // namespace shoal::cli
