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

std::string conflict_of(const Json& job, WallTime now) {
    std::vector<std::string> lost;
    for (const auto& version : items_at(job, "losing")) {
        lost.push_back(
            fmt::format("the {} at {} ({} ago)", is_set(version, "deleted") ? "deletion" : "change",
                        text_at(version, "author"), age_of(text_at(version, "at"), now)));
    }
    // Nodes of 0.1.0 do not say whose it is.
    if (lost.empty()) lost.emplace_back("one of the changes");
    return fmt::format(
        "changed concurrently on different nodes; lost: {}. To resolve the conflict, write the "
        "intended version again with shoal up, shoal job apply or shoal scale",
        join(lost, ", "));
}

std::vector<std::string> conflicts(Context& context) {
    const std::string wanted = "look for conflicts";
    const auto jobs = context.client.call({.wanted = wanted, .path = "/v1/jobs"});
    std::vector<std::string> out;
    if (!jobs) return out;
    for (const auto& one : jobs->body) {
        if (!is_set(one, "conflict")) continue;
        if (out.size() == kNamedMax) {
            out.emplace_back("more jobs are in conflict: shoal ls");
            break;
        }
        const auto name = text_at(one, "name");
        const auto job = context.client.call({.wanted = wanted, .path = job_path(name)});
        out.push_back(fmt::format("job '{}' was {}", name,
                                  conflict_of(job ? job->body : one, context.world.wall())));
    }
    return out;
}

}  // namespace shoal::cli
