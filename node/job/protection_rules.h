// What the standby and backup settings of a job (data_protection.h) mean, and which are valid.
#pragma once

#include "node/job/spec.h"

#include <string>

namespace shoal::job {

[[nodiscard]] bool asks_for_standby(const Spec& spec, const std::string& volume);
[[nodiscard]] bool asks_for_backup(const Spec& spec, const std::string& volume);

[[nodiscard]] Result<void> validate_protection(const Spec& spec);

// Refuses settings that have no effect. Only a submitted job is checked, because a failed release
// combines these settings with the mounts of an earlier version.
[[nodiscard]] Result<void> validate_protection_applies(const Spec& spec);

// Gives a job that a rollback restores the standby and the backup that are enabled now.
void keep_protection(Spec& restored, const Spec& current);

}  // namespace shoal::job
