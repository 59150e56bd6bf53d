// The JSON that follows from the tables of the responses.
#include "node/api/endpoints/jobs.h"
#include "node/api/endpoints/nodes.h"
#include "node/api/endpoints/status.h"

#include <gtest/gtest.h>

namespace shoal::api {
namespace {

TEST(Responses, AreReadDespiteMissingUnknownAndMistypedFields) {
    const auto job = read_response<JobDetails>(nlohmann::ordered_json::parse(R"({
        "name": "web", "image": 7, "replicas": -1, "newer": {}, "release": "soon",
        "labels": {"a": "b"}, "slots": [7, {"index": 2, "exit_code": -1, "attempt": null}]})"));
    EXPECT_EQ(job.name, "web");
    EXPECT_EQ(job.image, "");
    EXPECT_EQ(job.replicas, 0U);
    EXPECT_FALSE(job.release);
    EXPECT_EQ(job.labels.at("a"), "b");
    ASSERT_EQ(job.slots.size(), 1U);
    EXPECT_EQ(job.slots[0].index, 2U);
    EXPECT_EQ(job.slots[0].exit_code, -1);
    EXPECT_FALSE(job.slots[0].attempt);
}

TEST(Responses, DistinguishEmptyMissingAndNullFields) {
    EXPECT_EQ(write_json(JobRun{.exit_code = 0}).dump(),
              R"({"detail":"","exit_code":0,"node":"","state":"","time":"","twice":false})");
    const auto idle = write_json(Status{});
    EXPECT_TRUE(idle.at("cluster").is_null());
    EXPECT_TRUE(idle.at("network").is_null());
    EXPECT_FALSE(idle.contains("jobs"));
    EXPECT_EQ(write_json(Status{.cluster = "c"}).at("jobs").dump(), "0");
}

}  // namespace
}  // namespace shoal::api
