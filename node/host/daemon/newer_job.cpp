#include "node/host/daemon/newer_job.h"

#include "node/host/daemon/views.h"
#include "node/job/newer.h"
#include "placement/level.h"

#include <string>

namespace shoal::host {

std::string version_of(const placement::NodeFacts& facts) {
    return facts.version == "0.1.0" && facts.level > kFirstLevel ? "0.2.0" : facts.version;
}

std::optional<http::Response> refuse_newer(const Sight& sight, const job::Spec& spec) {
    const auto& view = sight.agent.placement().view();
    const auto common = placement::common_level(view, sight.now);
    if (!common.held_by) return std::nullopt;
    const auto newer = job::members_above(common.level, spec);
    if (newer.empty()) return std::nullopt;
    const auto name = display_name(sight.agent, *common.held_by);
    const auto facts = view.facts.find(*common.held_by);
    const auto version = facts == view.facts.end() ? std::string{} : version_of(facts->second);
    return http::json_error(
        409, "conflict",
        newer.front() + ": node " + name + " runs shoal " + version + ", which does not know it",
        "upgrade " + name + " first, or leave it out");
}

}  // namespace shoal::host
