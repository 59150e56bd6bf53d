#include "node/host/features/jobs/newer_job.h"

#include "node/base/level.h"
#include "node/host/core/node_names.h"
#include "node/job/newer.h"
#include "placement/model/level.h"
#include "placement/rules/older_nodes.h"

#include <fmt/format.h>

#include <string>

namespace shoal::host {

std::optional<OperationError> refuse_newer(const Sight& sight, const job::Spec& spec) {
    const auto& view = sight.cluster.view();
    const auto common = placement::common_level(view, sight.now);
    if (!common.held_by) return std::nullopt;
    const auto known = view.jobs.find(spec.name);
    const auto sealed_at = known == view.jobs.end() ? 0 : known->second.sealed_at;
    const auto newer = job::members_above(std::max(common.level, sealed_at), spec);
    if (newer.empty()) return std::nullopt;
    const auto name = display_name(sight.cluster, *common.held_by);
    const auto facts = view.facts.find(*common.held_by);
    const auto version = facts == view.facts.end() ? std::string{} : facts->second.version;
    return OperationError{
        Errc::Conflict,
        newer.front() + ": node " + name + " runs shoal " + version + ", which does not know it",
        "upgrade " + name + " first, or leave it out"};
}

api::Warnings upgrade_warnings(const Sight& sight) {
    const auto& view = sight.cluster.view();
    api::Warnings out;
    for (const auto& [node, level] : view.older) {
        if (!view.is_present(node)) continue;
        if (level < kSupportedLevel) {
            out.push_back(
                {"older-node",
                 fmt::format("{0} runs shoal {1}, which cannot share a cluster with this "
                             "version, and gets no new replicas: upgrade {0}",
                             display_name(sight.cluster, node), view.facts.at(node).version)});
            continue;
        }
        std::vector<std::string> jobs;
        for (const auto& [name, job] : view.jobs) {
            if (placement::is_too_old(view, node, name)) jobs.push_back(name);
        }
        if (jobs.empty()) continue;
        const auto more = jobs.size() > 1 ? fmt::format(" and {} more", jobs.size() - 1) : "";
        out.push_back({.kind = "older-node",
                       .text = fmt::format(
                           "{0} runs shoal {1} and gets no replicas of job {2}{3}: upgrade {0}",
                           display_name(sight.cluster, node), view.facts.at(node).version,
                           jobs.front(), more),
                       .job = jobs.front()});
    }
    return out;
}

}  // namespace shoal::host
