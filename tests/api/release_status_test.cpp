// How far a release is, computed from the replicas in a job's JSON.
#include "node/api/release_status.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>

namespace shoal::api {
namespace {

// All replicas have had their state since 100 seconds after the epoch.
ReleaseStatus release_of_slots(const std::string& slots, std::int64_t ms_later = 60'000) {
    auto document = nlohmann::json::parse(R"({"replicas": 2, "slots": [)" + slots + "]}");
    for (auto& slot : document["slots"]) {
        slot["since"] = "1970-01-01T00:01:40.000Z";
    }
    return release_status(document, WallTime{100'000 + ms_later});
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
    EXPECT_EQ(read_release(answer, WallTime{}), (ReleaseStatus{1, 0, 0, false}));
    const ReleaseStatus reported{4, 3, 2, true};
    answer["release"] = nlohmann::ordered_json::parse(release_json(reported).dump());
    EXPECT_EQ(read_release(answer, WallTime{}), reported);
}

}  // namespace
}  // namespace shoal::api
