#include "cli/deploy/project_ttl.h"

#include "cli/frame/write.h"
#include "cli/text/duration.h"
#include "cli/text/text.h"
#include "node/api/endpoints/job_writes.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>

namespace shoal::cli {
namespace {

constexpr std::chrono::days kProjectTtlMax{49};  // `ttl_ms` has 32 bits.

bool has_permanent_job(const std::vector<Job>& jobs, const std::string& project) {
    return std::ranges::any_of(
        jobs, [&](const Job& job) { return belongs_to(job, project) && job.ttl_ms == 0; });
}

}  // namespace

Outcome<void> apply_ttl_flag(Context& context, compose::Project& project, const std::string& flag) {
    const auto ttl = parse_duration(flag);
    if (!ttl || *ttl < std::chrono::seconds{1} || *ttl > kProjectTtlMax) {
        return failed({Exit::Usage,
                       {},
                       "--ttl: '" + flag + "' is not a duration from 1s to 49d",
                       "--ttl 2h"});
    }
    const auto existing = jobs_of_project(context, project.name);
    if (!existing) return failed(existing.error());
    if (has_permanent_job(*existing, project.name)) {
        return failed({Exit::Conflict, "bring up project '" + project.name + "'",
                       "the project exists without a time to live, and --ttl would remove it",
                       "-p NAME for a separate project"});
    }
    for (auto& service : project.services) {
        service.job.ttl_ms = static_cast<std::uint32_t>(ttl->count());
    }
    return {};
}

ProjectTtl ttl_of_project(const compose::Project& project, const std::vector<Job>& existing) {
    ProjectTtl out;
    if (!has_permanent_job(existing, project.name)) {
        for (const auto& job : existing) {
            if (!belongs_to(job, project.name)) continue;
            out.ms = std::max(out.ms, job.ttl_ms);
            out.jobs.push_back(job.name);
        }
    }
    for (const auto& service : project.services) {
        if (service.job.ttl_ms != 0) out.ms = service.job.ttl_ms;
    }
    return out;
}

Outcome<void> renew_project(Context& context, const std::string& project, const ProjectTtl& ttl,
                            const std::vector<Step>& steps) {
    if (ttl.ms == 0) return {};
    std::set<std::string> names(ttl.jobs.begin(), ttl.jobs.end());
    for (const auto& step : steps) {
        // A restart does not renew the job.
        if (step.kind != Step::Kind::Keep && step.kind != Step::Kind::Start) names.erase(step.name);
    }
    std::vector<api::Written> receipts;
    for (const auto& name : names) {
        const auto answer = send(context, api::kRenewJob,
                                 {.wanted = fmt::format("renew job '{}'", name),
                                  .name = name,
                                  .body = {static_cast<std::uint32_t>(ttl.ms)}});
        if (!answer) return failed(answer.error());
        receipts.push_back(answer->written);
    }
    warn_of(context, receipts);
    if (context.talkative()) {
        const std::chrono::milliseconds span{static_cast<std::int64_t>(ttl.ms)};
        context.world.err << fmt::format(
            "project {} expires in {}, with the volumes that it creates; 'shoal up' renews it\n",
            printable(project), time_span(span));
    }
    return {};
}

}  // namespace shoal::cli
