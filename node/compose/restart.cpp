#include "node/compose/restart.h"

#include <set>
#include <string>

namespace shoal::compose {

void imply_restart(Project& project) {
    std::set<std::string> awaited;
    for (const auto& service : project.services) {
        for (const auto& dependency : service.after) {
            if (condition_of(dependency.condition) == job::After::Condition::Complete) {
                awaited.insert(dependency.service);
            }
        }
    }
    for (auto& service : project.services) {
        const auto& keys = at(at(project.root, "services"), service.name);
        const auto& deploy = at(keys, "deploy");
        const auto& mode = at(deploy, "mode").text;
        const bool implies =
            is_said(at(deploy, "replicas")) || mode == "replicated" || mode == "global";
        const bool has_policy =
            !at(keys, "restart").text.empty() || is_said(at(deploy, "restart_policy"));
        if (job::is_batch(service.job)) continue;
        if (!implies || has_policy || awaited.contains(service.name)) continue;
        service.job.restart = job::RestartPolicy::OnFailure;
        project.remarks.push_back(
            {deploy.mark, "services." + service.name +
                              ": restart is on-failure, the default with 'deploy.replicas' or "
                              "'deploy.mode'; set 'restart' for another policy"});
    }
}

}  // namespace shoal::compose
