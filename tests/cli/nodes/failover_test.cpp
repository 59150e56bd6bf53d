// `shoal doctor --failover` in a cluster that is too large for one response.
#include "tests/cli/cli_test.h"

namespace shoal::cli {
namespace {

using FailoverCommand = CliTest;

TEST_F(FailoverCommand, AsksForTheOmittedNodes) {
    node_.answers("GET /v1/failover", R"({"nodes": [{"node": "a"}], "omitted": ["b"]})");
    node_.answers("GET /v1/failover", R"({"nodes": [{"node": "b", "weaknesses": [{}]}]})");
    EXPECT_EQ(run({"doctor", "--failover", "-q"}).out, "b\n");
    EXPECT_THAT(node_.lines(), ::testing::ElementsAre("GET /v1/failover", "GET /v1/failover?of=b"));
}

}  // namespace
}  // namespace shoal::cli
