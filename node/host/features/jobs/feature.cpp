#include "node/host/features/jobs/feature.h"

#include "node/base/ascii.h"
#include "node/host/core/node_names.h"
#include "node/host/features/jobs/admission.h"
#include "node/host/features/jobs/ending_view.h"
#include "node/host/features/jobs/history_routes.h"
#include "node/host/features/jobs/job_routes.h"
#include "node/host/features/jobs/newer_job.h"
#include "node/host/features/jobs/release_routes.h"
#include "node/host/features/jobs/release_view.h"
#include "node/host/features/jobs/run_routes.h"
#include "node/host/features/jobs/time_zones.h"
#include "node/host/features/jobs/volume_remarks.h"
#include "placement/failover/shared_nodes.h"
#include "placement/model/level.h"

#include <array>
#include <utility>

namespace shoal::host {
namespace {

// clang-format off

constexpr auto kJobShapes = std::to_array<Shape>({
    {"RollbackWrite", "Written name:text action:text"},
    {"NewSecret", "name:text value_base64:text project?:text"},
    {"NewRelease", "jobs?:[NewJob] restart?:[text] remove?:[text] keep?:[text] secrets?:[NewSecret] restart_users?:flag only_outdated?:flag start_here?:flag rollback?:flag deadline_ms?:number based_on?:number dry_run?:flag"},
    {"ReleaseWrite", "Written name:text unkept?:[text] volumes?:[text] release?:number"},
});

constexpr auto kJobRoutes = std::to_array<Route>({
    {"GET", "/v1/jobs", Who::Member, "", "", "[JobLine]", "lists the jobs", list_jobs},
    {"GET", "/v1/jobs/{name}/explain", Who::Member, "", "", "Explanation", "explains why replicas of a job are not placed", explain_job},
    {"GET", "/v1/jobs/{name}", Who::Member, "", "", "Job JobStatus", "returns a job and its replicas", show_job},
    {"PUT", "/v1/jobs/{name}", Who::Member, "acks:number submission:text if_absent:number release:text user:text message:text", "NewJob", "Written name:text unkept:[text] volumes?:[text] release?:number", "creates or updates a job", put_job},
    {"DELETE", "/v1/jobs/{name}", Who::Member, kOfWrite, "", "Written name:text", "removes a job", delete_job},
    {"POST", "/v1/jobs/{name}/scale", Who::Member, kOfNewWrite, "replicas:number", "Written name:text", "sets the number of replicas of a job", scale_job},
    {"POST", "/v1/jobs/{name}/stop", Who::Member, kOfWrite, "{}", "Written name:text", "stops a job's replicas and remembers their number", stop_job},
    {"POST", "/v1/jobs/{name}/start", Who::Member, kOfWrite, "{}", "Written name:text", "starts the replicas of a stopped job", start_job},
    {"POST", "/v1/jobs/{name}/restart", Who::Member, kOfWrite, "{}", "Written name:text", "replaces a job's replicas with a rolling update", restart_job},
    {"POST", "/v1/jobs/{name}/refresh", Who::Member, "acks:number submission:text release:text user:text message:text", "{}", "Written name:text", "restarts a job with the images that the cluster now knows for its tags", refresh_job},
    {"POST", "/v1/jobs/{name}/run", Who::Member, kOfWrite, "at?:text no_deps?:flag", "Written name:text", "requests a run of a scheduled or manual job", request_run},
    {"POST", "/v1/jobs/{name}/renew", Who::Member, kOfWrite, "ttl_ms?:number", "Written name:text", "restarts the time to live of a job", renew_job},
    {"POST", "/v1/jobs/{name}/pause", Who::Member, kOfWrite, "{}", "Written name:text", "pauses the release that is under way", pause_job},
    {"POST", "/v1/jobs/{name}/resume", Who::Member, kOfWrite, "{}", "Written name:text", "resumes a paused release, or tries a failed one again", resume_job},
    {"POST", "/v1/jobs/{name}/promote", Who::Member, kOfWrite, "{}", "Written name:text", "promotes the canaries of a job, so that its release continues", promote_job},
    {"POST", "/v1/jobs/{name}/weights", Who::Member, kOfWrite, "weights:{number|null} move_sticky?:flag", "Written name:text", "overrides the weight of a job, or of its slots, at the gateway", weigh_job},
    {"GET", "/v1/releases/{name}", Who::Member, "", "", "[PastRelease]", "lists the releases of a job or a project", list_releases},
    {"POST", "/v1/releases/{name}/abort", Who::Member, "acks:number submission:text id:text", "{}", "Written id:text", "makes the release of a project fail", abort_release},
    {"POST", "/v1/releases/{name}", Who::Member, "acks:number submission:text user:text message:text", "NewRelease", "Written name:text jobs:[ReleaseWrite] secrets:[text]", "releases jobs, secrets and removals of a project together", post_release},
    {"GET", "/v1/rollouts/{name}", Who::Member, "id:text", "", "Rollout", "returns the progress of a project's release", show_rollout},
    {"GET", "/v1/diffs/{name}", Who::Member, "from:text to:text show_values:flag", "", "ReleaseDiff", "compares two releases", diff_releases},
    {"GET", "/v1/rollbacks/{name}", Who::Member, "to:text show_values:flag secrets:flag", "", "RollbackPlan", "returns the plan of a rollback", show_rollback},
    {"POST", "/v1/rollbacks/{name}", Who::Member, "acks:number submission:text release:text user:text message:text", "to:text secrets?:flag", "[RollbackWrite]", "returns a job or a project to an earlier release", roll_back},
    {"GET", "/v1/slots", Who::Member, "ending:flag|number", "", "[JobSlot|EndingSlot]", "lists the replicas of all jobs, or the replicas that are still stopping", list_slots},
    {"GET", "/v1/timezones/{name}", Who::Member, "", "", "name:text now:text", "returns the time in a time zone, if this node knows the zone", show_time_zone},
});

// clang-format on

api::Warning shared_node_warning(const ClusterView& cluster, placement::SharedNode shared) {
    constexpr std::size_t kNamesShown = 5;
    const auto more = shared.jobs.size() - std::min(shared.jobs.size(), kNamesShown);
    shared.jobs.resize(shared.jobs.size() - more);
    return {"shared-node",
            shoal::join(shared.jobs, ", ") +
                (more == 0 ? "" : " and " + std::to_string(more) + " more") +
                " have the same image, and would fail together with " +
                display_name(cluster, shared.node) + "; to separate them: " + shared.fix,
            shared.job};
}

}  // namespace

JobsFeature::JobsFeature() : Feature(kJobRoutes, kJobShapes) {}

api::Warnings JobsFeature::warnings(const Member& member) const {
    const auto sight = member.sight();
    auto out = upgrade_warnings(sight);
    append(out, time_zone_warnings(sight.cluster.view(), member.clock().wall()));
    append(out, unknown_job_warnings(sight.cluster.view(), member.clock().wall()));
    append(out, release_warnings(sight.cluster.view()));
    append(out, jobs::conflict_warnings(sight.cluster));
    const auto level = placement::common_level(sight.cluster.view(), sight.now);
    if (level.held_by) {
        out.push_back(
            {"older-node",
             display_name(sight.cluster, *level.held_by) +
                 " runs an older shoal: until it is upgraded, jobs cannot use newer features"});
    }
    append(out, volume_warnings(sight.cluster));
    for (auto& shared : placement::shared_nodes(sight.cluster.view())) {
        out.push_back(shared_node_warning(sight.cluster, std::move(shared)));
    }
    return out;
}

}  // namespace shoal::host
