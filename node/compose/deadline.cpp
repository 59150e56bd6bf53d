#include "node/compose/deadline.h"

#include <algorithm>

namespace shoal::compose {
namespace {

std::uint32_t read_deadline_of(const Value& owner, Problems& problems) {
    const Value& value = at(at(owner, "x-shoal"), "deadline");
    if (!is_said(value) || is_empty_text(value)) return 0;
    const auto ms = parse_span(value.text);
    if (ms && *ms <= kDeadlineMaxMs) return static_cast<std::uint32_t>(*ms);
    problems.unfit(value, "deadline", "a duration of up to 24h, such as 10m");
    return 0;
}

}  // namespace

std::uint32_t read_project_deadline(const Project& project, Problems& problems) {
    auto longest = read_deadline_of(project.root, problems);
    for (const Service& service : project.services) {
        const Value& keys = at(at(project.root, "services"), service.name);
        longest = std::max(longest, read_deadline_of(keys, problems));
    }
    return longest;
}

}  // namespace shoal::compose
