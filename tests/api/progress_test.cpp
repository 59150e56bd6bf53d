// The progress of a release, the state of a job and the end of a drain.
#include "node/api/progress.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>

namespace shoal::api {
namespace {

// All replicas have had their state since 100 seconds after the epoch.
ReleaseStatus release_of_slots(const std::string& slots, std::int64_t ms_later = 60'000) {
    auto document = nlohmann::ordered_json::parse(R"({"replicas": 2, "slots": [)" + slots + "]}");
    for (auto& slot : document["slots"]) {
        slot["since"] = "1970-01-01T00:01:40.000Z";
    }
    return release_status(read_response<JobStatus>(document), WallTime{100'000 + ms_later});
}

TEST(Release, IsSteadyAfterAllReplicasWereHealthyForFiveSeconds) {
    const std::string slots = R"({"state": "healthy"}, {"state": "complete"})";
    EXPECT_EQ(release_of_slots(slots, 4'999), (ReleaseStatus{2, 2, 2, false}));
    EXPECT_EQ(release_of_slots(slots, 5'000), (ReleaseStatus{2, 2, 2, true}));
    EXPECT_TRUE(release_of_slots(R"({"state": "complete"}, {"state": "complete"})", 0).steady);
}

TEST(Release, CountsOnlyReplicasThatArePlaced) {
    EXPECT_EQ(release_of_slots(R"({"state": "pending"}, {"state": "waiting"})"),
              (ReleaseStatus{2, 0, 0, false}));
    EXPECT_EQ(release_of_slots(R"({"state": "starting"}, {"state": "healthy"})"),
              (ReleaseStatus{2, 2, 1, false}));
    EXPECT_EQ(release_of_slots(R"({"state": "healthy"})"), (ReleaseStatus{2, 1, 1, false}));
}

TEST(Release, CountsTheSuccessorOfAnOutdatedReplica) {
    const std::string old = R"({"state": "healthy"}, {"state": "healthy", "outdated": true)";
    EXPECT_EQ(release_of_slots(old + "}"), (ReleaseStatus{2, 1, 1, false}));
    EXPECT_EQ(release_of_slots(old + R"(, "successor": {"state": "backoff"}})"),
              (ReleaseStatus{2, 2, 1, false}));
    EXPECT_EQ(release_of_slots(old + R"(, "successor": {"state": "healthy"}})"),
              (ReleaseStatus{2, 2, 2, false}))
        << "the outdated replica still runs";
}

TEST(Release, IsReadFromTheFieldAndComputedOnlyWithoutIt) {
    auto answer = nlohmann::ordered_json::parse(R"({"replicas": 1, "slots": [7]})");
    EXPECT_EQ(release_status(read_response<JobStatus>(answer), WallTime{}),
              (ReleaseStatus{1, 0, 0, false}));
    const ReleaseStatus reported{4, 3, 2, true};
    answer["release"] = nlohmann::ordered_json::parse(
        R"({"wanted": 4, "updated": 3, "healthy": 2, "steady": true})");
    EXPECT_EQ(release_status(read_response<JobStatus>(answer), WallTime{}), reported);
}

std::string state_of_slots(std::initializer_list<const char*> states, bool is_batch = false) {
    JobSummary job{.replicas = states.size()};
    std::vector<Slot> slots;
    for (const char* state : states) {
        slots.emplace_back().state = state;
        if (is_batch) slots.back().attempt = 1;
        if (slots.back().state == "healthy") ++job.healthy;
    }
    return job_state(job, "current", slots);
}

TEST(JobState, FollowsFromTheReplicas) {
    EXPECT_EQ(state_of_slots({}), "stopped");
    EXPECT_EQ(state_of_slots({"complete"}), "complete");
    EXPECT_EQ(state_of_slots({"healthy", "complete"}), "healthy");
    EXPECT_EQ(state_of_slots({"healthy", "failed"}), "degraded");
    EXPECT_EQ(state_of_slots({"pulling", "pending"}), "starting");
    EXPECT_EQ(state_of_slots({"pending"}), "down");
    EXPECT_EQ(state_of_slots({"failed", "complete"}), "failed");
    const Slot restarting{{.state = "starting", .restarts = 5}};
    EXPECT_EQ(job_state({.replicas = 1}, "", {restarting}), "down");
    EXPECT_EQ(state_of_slots({"healthy", "waiting"}, true), "in-progress");
    EXPECT_EQ(state_of_slots({"healthy", "failed"}, true), "failed");
}

TEST(JobState, IsThatOfItsRunsOrOfAnUnfinishedRelease) {
    JobSummary job;
    EXPECT_EQ(job_state(job, "paused", {}), "paused");
    job.trigger = "schedule";
    EXPECT_EQ(job_state(job, "", {}), "scheduled");
    job.last_run = JobRun{.state = "failed"};
    EXPECT_EQ(job_state(job, "", {}), "failed");
    job.suspended = true;
    EXPECT_EQ(job_state(job, "", {}), "stopped");
}

TEST(DrainProgress, IsFinishedWhenOnlyReplicasThatStayAreLeft) {
    Drain drain{{.mode = "drained"}};
    EXPECT_FALSE(is_drain_finished(drain));
    drain.applied = true;
    drain.replicas.resize(1);
    for (const std::string state :
         {"moving", "stopping", "running", "pending", "no-place", "global", "volume"}) {
        drain.replicas[0].state = state;
        EXPECT_EQ(is_drain_finished(drain), state == "global" || state == "volume") << state;
    }
    drain.drain_deadline = "2027-01-01T00:00:00Z";
    EXPECT_FALSE(is_drain_finished(drain));
}

}  // namespace
}  // namespace shoal::api
