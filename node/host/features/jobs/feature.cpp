#include "node/host/features/jobs/feature.h"

#include "node/base/ascii.h"
#include "node/base/level.h"
#include "node/host/core/node_names.h"
#include "node/host/features/jobs/admission.h"
#include "node/host/features/jobs/ending_view.h"
#include "node/host/features/jobs/history_routes.h"
#include "node/host/features/jobs/job_routes.h"
#include "node/host/features/jobs/newer_job.h"
#include "node/host/features/jobs/open_access.h"
#include "node/host/features/jobs/release_routes.h"
#include "node/host/features/jobs/release_view.h"
#include "node/host/features/jobs/run_routes.h"
#include "node/host/features/jobs/slow_starts.h"
#include "node/host/features/jobs/time_zones.h"
#include "node/host/features/jobs/volume_remarks.h"
#include "placement/failover/shared_nodes.h"
#include "placement/model/level.h"

#include <array>
#include <utility>

namespace shoal::host {
namespace {

template <jobs::Action kAction>
void job_action(const TypedCall<api::JobAction>& call) {
    act_on_job(call, kAction);
}

constexpr std::array kJobRoutes{
    route<api::kListJobs, list_jobs>(),
    route<api::kExplainJob, explain_job>(),
    route<api::kShowJob, show_job>(),
    route<api::kPutJob, put_job>(),
    route<api::kRemoveJob, delete_job>(),
    route<api::kScaleJob, scale_job>(),
    route<api::kStopJob, job_action<jobs::Action::Stop>>(),
    route<api::kStartJob, job_action<jobs::Action::Start>>(),
    route<api::kRestartJob, job_action<jobs::Action::Restart>>(),
    route<api::kRefreshJob, refresh_job>(),
    route<api::kRunJob, request_run>(),
    route<api::kShowRun, show_run>(),
    route<api::kRenewJob, renew_job>(),
    route<api::kPauseJob, job_action<jobs::Action::Pause>>(),
    route<api::kResumeJob, job_action<jobs::Action::Resume>>(),
    route<api::kPromoteJob, job_action<jobs::Action::Promote>>(),
    route<api::kWeighJob, weigh_job>(),
    route<api::kListReleases, list_releases>(),
    route<api::kAbortRelease, abort_release>(),
    route<api::kReleaseProject, post_release>(),
    route<api::kShowRollout, show_rollout>(),
    route<api::kDiffReleases, diff_releases>(),
    route<api::kShowRollback, show_rollback>(),
    route<api::kRollBack, roll_back>(),
    route<api::kListSlots, list_slots>(),
    route<api::kShowTimeZone, show_time_zone>(),
};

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

// upgrade_warnings() reports the nodes below the supported level.
api::Warnings older_node_warnings(const ClusterView& cluster, Instant now) {
    std::vector<std::string> names;
    for (const auto& [node, facts] : cluster.view().facts) {
        if (node != cluster.view().self && facts.level >= kSupportedLevel && facts.level < kLevel &&
            placement::is_counted_on(cluster.view(), node, now)) {
            names.push_back(display_name(cluster, node));
        }
    }
    if (names.empty()) return {};
    std::ranges::sort(names);
    const auto* state = names.size() == 1 ? " runs an older shoal: until it is"
                                          : " run an older shoal: until they are";
    return {
        {"older-node", join(names, ", ") + state + " upgraded, jobs cannot use newer features"}};
}

}  // namespace

JobsFeature::JobsFeature() : Feature(kJobRoutes) {}

api::Warnings JobsFeature::warnings(const Member& member) const {
    const auto sight = member.sight();
    auto out = upgrade_warnings(sight);
    append(out, time_zone_warnings(sight.cluster.view(), member.clock().wall()));
    append(out, unknown_job_warnings(sight.cluster.view(), member.clock().wall()));
    append(out, release_warnings(sight.cluster.view()));
    append(out, reverted_secret_warnings(sight.cluster));
    append(out, jobs::conflict_warnings(sight.cluster));
    append(out, open_access_warnings(sight.cluster));
    append(out, older_node_warnings(sight.cluster, sight.now));
    append(out, slow_start_warnings(sight.cluster.view(), member.clock().wall()));
    append(out, volume_warnings(sight.cluster));
    for (auto& shared : placement::shared_nodes(sight.cluster.view())) {
        out.push_back(shared_node_warning(sight.cluster, std::move(shared)));
    }
    return out;
}

}  // namespace shoal::host
