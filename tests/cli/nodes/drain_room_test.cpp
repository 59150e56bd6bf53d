// `shoal node drain` while a replica waits for the room of batch tasks or of victims.
#include "tests/cli/cli_test.h"

namespace shoal::cli {
namespace {

using DrainBesideTasks = CliTest;

TEST_F(DrainBesideTasks, WaitsForTenMinutes) {
    node_.answers("GET /v1/nodes/a", R"({"name": "a", "id": "9f", "standing": "alive"})");
    node_.answers("GET /v1/volumes", "[]");
    node_.answers("POST /v1/nodes/a/drain", R"({"name": "a"})");
    node_.answers("GET /v1/nodes/9f/drain",
                  R"({"name": "a", "standing": "alive", "mode": "drained", "applied": true,
  "replicas": [{"job": "web", "state": "pending", "detail": "why", "awaits": ["night"]}]})");
    const auto ran = run({"node", "drain", "a"});
    EXPECT_EQ(ran.exit, Exit::NotPlaced) << ran.err;
    EXPECT_EQ(ran.out, "web.0: why (night)\n");
    EXPECT_EQ(std::chrono::floor<std::chrono::minutes>(now_).count(), 10);
}

using DrainWithVolumes = CliTest;

TEST_F(DrainWithVolumes, NamesTheVictimsOfAMoveOnce) {
    node_.answers("GET /v1/nodes/a", R"({"name": "a", "id": "9f", "standing": "alive"})");
    node_.answers("GET /v1/volumes", "[]");
    node_.answers("POST /v1/nodes/a/drain", R"({"name": "a"})");
    node_.answers("GET /v1/nodes/9f/drain",
                  R"({"name": "a", "standing": "alive", "mode": "drained", "applied": true,
  "replicas": [{"job": "db", "state": "moving", "detail": "it preempts", "awaits": ["lab"]}]})");
    const auto ran = run({"node", "drain", "a", "--volumes", "--timeout", "2s"});
    EXPECT_EQ(ran.exit, Exit::TimedOut) << ran.err;
    EXPECT_EQ(ran.out, "db.0: it preempts (lab)\n");
}

}  // namespace
}  // namespace shoal::cli
