#include "node/compose/priorities.h"

#include "node/base/ascii.h"
#include "node/job/priority.h"

#include <optional>

namespace shoal::compose {
namespace {

std::optional<std::int32_t> read_priority_of(const Value& owner, Problems& problems) {
    const Value& value = at(at(owner, "x-shoal"), "priority");
    if (!is_said(value) || is_empty_text(value)) return std::nullopt;
    const auto priority = parse_number<std::int32_t>(value.text);
    if (!priority) problems.unfit(value, "priority", job::kPriorityRule);
    return priority;
}

}  // namespace

void read_priorities(Project& project, Problems& problems) {
    for (Service& service : project.services) {
        const auto own = read_priority_of(at(at(project.root, "services"), service.name), problems);
        service.says_priority = own.has_value();
        service.job.priority = own.value_or(0);
    }
    set_project_priority(project, read_priority_of(project.root, problems).value_or(0));
}

void set_project_priority(Project& project, std::int32_t priority) {
    for (Service& service : project.services) {
        if (!service.says_priority) service.job.priority = priority;
    }
}

}  // namespace shoal::compose
