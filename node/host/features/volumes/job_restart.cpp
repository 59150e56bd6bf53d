#include "node/host/features/volumes/job_restart.h"

#include "node/api/endpoints/job_writes.h"
#include "node/host/router/answers.h"
#include "placement/rules/copy_groups.h"

#include <set>

namespace shoal::host {

JobRestart plan_job_restart(const Call& call, const job::VolumeId& id) {
    using placement::ClaimState;
    const auto& view = call.member().cluster().view();
    const auto group = placement::group_around(view, view.self, id);
    std::set<std::string> jobs;
    for (const auto& replica : placement::replicas_mounting(view, group)) {
        for (const auto& [owner, claim] : view.claims_at({replica.spec->name, replica.index})) {
            const bool runs = claim.state == ClaimState::Starting ||
                              claim.state == ClaimState::Healthy ||
                              claim.state == ClaimState::Unhealthy;
            if (runs && owner.first == view.self) jobs.insert(replica.spec->name);
        }
    }
    JobRestart out{.ask = call.ask, .request = call.request, .jobs = {jobs.begin(), jobs.end()}};
    out.request.query.clear();
    out.request.headers["content-type"] = "application/json";
    out.request.body = "{}";
    return out;
}

void restart_jobs(JobRestart restart, const http::Response& outcome, const Respond& respond) {
    if (restart.jobs.empty()) return respond(outcome);
    const auto name = restart.jobs.back();
    restart.jobs.pop_back();
    restart.request.path = api::kRestartJob.path_for(name);
    restart.ask(restart.request, [restart, name, outcome, respond](const http::Response& response) {
        const auto failure =
            error(Errc::Conflict,
                  "the directory is accepted, but job '" + name + "' may still use the earlier one",
                  "shoal restart " + name);
        restart_jobs(restart, response.status < 300 ? outcome : failure, respond);
    });
}

}  // namespace shoal::host
