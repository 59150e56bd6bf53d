#include "cli/input/project_priority.h"

#include "node/api/access_token.h"
#include "node/api/endpoints/ui.h"
#include "node/base/ascii.h"
#include "node/compose/priorities.h"
#include "node/job/priority.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <optional>

namespace shoal::cli {
namespace {

job::Spec priority_settings_of(const Json& json) {
    return {.priority = json.value("priority", 0), .preempts = json.value("preempts", true)};
}

// Default values are left out, as in the responses of an agent.
void set_priority_settings(Json& json, const job::Spec& settings) {
    json.erase("priority");
    json.erase("preempts");
    if (settings.priority != 0) json["priority"] = settings.priority;
    if (!settings.preempts) json["preempts"] = false;
}

// Returns nothing unless the caller has a deploy token.
std::optional<std::int32_t> priority_limit_of_caller(Context& context) {
    if (!context.client.settings().bearer.starts_with(api::kAccessTokenPrefix)) return std::nullopt;
    const auto rights = context.client.call(api::kShowSession, {"read the rights of the token"});
    if (!rights || rights->role != "deploy") return std::nullopt;
    return rights->max_priority;
}

}  // namespace

Outcome<void> apply_priority_flag(compose::Project& project, const std::string& flag) {
    const auto priority = parse_number<std::int32_t>(flag);
    if (!priority) {
        return failed({Exit::Usage,
                       {},
                       fmt::format("--priority: '{}' is not {}", flag, job::kPriorityRule),
                       "--priority 100"});
    }
    compose::set_project_priority(project, *priority);
    return {};
}

void apply_token_priorities(Context& context, std::vector<Json>& wanted,
                            const std::vector<Job>& existing) {
    const auto has_priority = [](const Job& job) { return job.json.contains("priority"); };
    const auto states_priority = [](const Json& job) { return job.contains("priority"); };
    if (std::ranges::none_of(existing, has_priority) &&
        std::ranges::none_of(wanted, states_priority))
        return;
    const auto limit = priority_limit_of_caller(context);
    if (!limit) return;
    for (Json& json : wanted) {
        const auto there = std::ranges::find(existing, text_at(json, "name"), &Job::name);
        if (there == existing.end()) continue;
        const auto stored = priority_settings_of(there->json);
        auto settings = priority_settings_of(json);
        const auto stated = settings.priority;
        job::apply_priority_limit(settings, &stored, *limit);
        set_priority_settings(json, settings);
        if (stated == 0 || stated == settings.priority) continue;
        warn(context,
             fmt::format("{} keeps the priority {}, which is above the limit of the access "
                         "token; only an administrator can lower it to {}",
                         there->name, settings.priority, stated));
    }
}

}  // namespace shoal::cli
