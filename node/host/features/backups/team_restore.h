// Limits a deploy token to the backups of its own projects.
#pragma once

#include "node/host/features/backups/actions.h"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace shoal::host::backup {

// The names in `body` have not been validated.
[[nodiscard]] Result<void> check_team_task(const ClusterView& cluster, const access::Grant& grant,
                                           const std::string& action,
                                           const api::BackupRequest& body);

[[nodiscard]] bool may_back_up(const ClusterView& cluster, const access::Grant& grant,
                               const std::vector<VolumeId>& volumes);

// The same refusal for a volume of another team and for one that does not exist.
[[nodiscard]] Result<json> deny_backup(const access::Grant& grant, const std::string& volume);

// Stands for any error of the target, which a team may not see.
[[nodiscard]] std::string unreadable_for_team(const VolumeId& volume);

// For each volume that the task names and its caller has, the `since` of the backups that belong to
// that caller. It blocks.
using Lineages = std::map<VolumeId, std::set<std::string>>;
[[nodiscard]] Result<Lineages> team_lineages(const Task& task);

// Returns the task with the ID of a backup that its caller may read. It blocks.
[[nodiscard]] Result<Task> choose_team_backup(Task task, const VolumeId& volume);

// Gives the new volume to the project of its source, if it is named after that project. It blocks.
[[nodiscard]] Result<void> record_restored_owner(Worker& worker, const VolumeId& source,
                                                 const VolumeId& target);

}  // namespace shoal::host::backup
