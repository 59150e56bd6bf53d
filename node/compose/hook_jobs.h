// The jobs that run a service's `pre_start` hooks and its `x-shoal.verify`. Each is described as a
// service of its own, named SERVICE/pre-N or SERVICE/verify.
#pragma once

#include "node/compose/project.h"

#include <set>
#include <string>
#include <vector>

namespace shoal::compose {

// Returns the service's container without what makes it a server, and with the hook's own settings.
[[nodiscard]] job::Template pre_start_container(const Service& service, const PreStartHook& hook);

[[nodiscard]] bool is_volume_of_replica(const job::Mount& mount);

// Returns the one-off job (node/job/one_off.h) that runs `command` in the service's container.
// `id` is random and hexadecimal. `is_running`: the service has replicas, which reserve its room.
[[nodiscard]] Service one_off_service(const Service& service, const PreStartHook& command,
                                      const std::string& id, bool is_running);

// Checks what `x-shoal.verify` names, decides which of those services get no job of their own, and
// adds remarks on the volumes of hooks. `named` are the services on the command line, and
// `disabled` those whose profiles are not enabled.
void settle_hooks(Project& project, const std::vector<std::string>& named,
                  const std::set<std::string>& disabled, Problems& problems);

// Returns everything that becomes a job, in the order in which it is written. A service follows its
// hook jobs, because writing the service is what starts them.
[[nodiscard]] std::vector<Service> services_to_deploy(const Project& project);

}  // namespace shoal::compose
