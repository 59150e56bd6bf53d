#include "cli/jobs/conflict.h"

#include "cli/jobs/job.h"
#include "cli/text/human.h"
#include "cli/text/text.h"

#include <fmt/format.h>

#include <cstddef>

namespace shoal::cli {
namespace {

constexpr std::size_t kNamedMax = 3;

}  // namespace

std::string conflict_of(const Job& job, WallTime now) {
    std::vector<std::string> lost;
    for (const auto& version : job.losing) {
        lost.push_back(fmt::format("the {} at {} ({} ago)", version.deleted ? "deletion" : "change",
                                   version.author, age_of(version.at, now)));
    }
    if (lost.empty()) lost.emplace_back("one of the changes");
    return fmt::format(
        "changed concurrently on different nodes; lost: {}. To resolve the conflict, write the "
        "intended version again with shoal up, shoal job apply or shoal scale",
        join(lost, ", "));
}

std::vector<std::string> conflicts(Context& context, const std::vector<JobLine>& jobs) {
    const std::string wanted = "look for conflicts";
    std::vector<std::string> out;
    for (const auto& one : jobs) {
        if (!one.conflict) continue;
        if (out.size() == kNamedMax) {
            out.emplace_back("more jobs are in conflict: shoal ls");
            break;
        }
        const auto job = fetch_job(context.client, one.name, wanted);
        out.push_back(fmt::format("job '{}' was {}", one.name,
                                  conflict_of(job.value_or(Job{}), context.world.wall())));
    }
    return out;
}

}  // namespace shoal::cli
