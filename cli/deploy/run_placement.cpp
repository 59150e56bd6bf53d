#include "cli/deploy/run_placement.h"

#include "cli/deploy/project_selection.h"
#include "node/base/ascii.h"
#include "node/compose/placement.h"
#include "node/job/platform.h"
#include "node/job/text.h"

#include <string>
#include <vector>

namespace shoal::cli {
namespace {

// Adds the constraint to `out`, unless it has no effect.
Outcome<void> translate_constraint(Context& context, const std::string& text, Json& out) {
    auto constraint = job::parse_constraint(text);
    if (const auto verdict = constraint ? compose::judge_constraint(*constraint) : std::nullopt) {
        if (verdict->treatment == compose::Treatment::Harmless) return {};
        const auto said = "--constraint '" + text + "': " + verdict->why;
        if (verdict->treatment != compose::Treatment::Warned) {
            return failed({Exit::Failed, "run the job", said, {}});
        }
        warn(context, said);
        return {};
    }
    const auto attribute =
        constraint ? compose::node_attribute(constraint->attribute) : std::nullopt;
    if (!attribute || *attribute == constraint->attribute) {
        out.push_back(text);
        return {};
    }
    if (lower(constraint->attribute) == "node.id") {
        const std::vector<job::Constraint*> by_id{&*constraint};
        if (auto resolved = resolve_node_ids(context, by_id); !resolved) return resolved;
    }
    constraint->attribute = *attribute;
    out.push_back(job::to_string(*constraint));
    return {};
}

}  // namespace

Outcome<void> translate_placement(Context& context, const std::string& platform, Json& job) {
    if (!platform.empty()) {
        const auto architecture = job::architecture_of_platform(platform);
        if (architecture.empty()) {
            return failed({Exit::Usage,
                           "run the job",
                           "--platform: '" + platform + "' is not linux/amd64 or linux/arm64",
                           {}});
        }
        job["constraints"].push_back(job::to_string(compose::platform_constraint(architecture)));
    }
    if (job.contains("spread")) {
        for (auto& item : job["spread"]) {
            const auto text = item.get<std::string>();
            item = compose::node_attribute(text).value_or(text);
        }
    }
    if (!job.contains("constraints")) return {};
    auto constraints = Json::array();
    for (const auto& text : texts_at(job, "constraints")) {
        if (auto done = translate_constraint(context, text, constraints); !done) return done;
    }
    job["constraints"] = std::move(constraints);
    return {};
}

}  // namespace shoal::cli
