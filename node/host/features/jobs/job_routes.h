// The part of the API about jobs: which there are, where their replicas run, and changing them.
#pragma once

#include "node/host/router/call.h"

namespace shoal::host {

void list_jobs(const Call& call);
void list_slots(const Call& call);
void explain_job(const Call& call);
void show_job(const Call& call);
void show_time_zone(const Call& call);

void put_job(const Call& call);
void scale_job(const Call& call);
void stop_job(const Call& call);
void start_job(const Call& call);
void restart_job(const Call& call);
void renew_job(const Call& call);
void pause_job(const Call& call);
void resume_job(const Call& call);
void promote_job(const Call& call);
void refresh_job(const Call& call);
void weigh_job(const Call& call);
void delete_job(const Call& call);

// What the answer to a submitted job has besides its receipt.
[[nodiscard]] nlohmann::json submission_json(const ClusterView& cluster, const std::string& name,
                                             const SubmissionId& release,
                                             const std::vector<std::string>& unkept);

}  // namespace shoal::host
