// `shoal stats`: what replicas use, from two answers of every node.
#include "tests/cli/cli_test.h"

namespace shoal::cli {
namespace {

using nlohmann::json;
using ::testing::Contains;
using ::testing::HasSubstr;

class StatsTest : public CliTest {
protected:
    StatsTest() {
        node_.answers("GET /v1/nodes",
                      R"([{"name": "a", "id": "id-a", "standing": "alive"},
                          {"name": "b", "id": "id-b", "standing": "unreachable"},
                          {"name": "c", "id": "id-c", "standing": "left"}])");
    }

    static json container(int index, std::uint64_t cpu_ns, std::uint64_t limit = 0) {
        return {{"job", "web"},
                {"index", index},
                {"epoch", 1},
                {"cpu_ns", cpu_ns},
                {"processes", 3},
                {"memory_bytes", 5U << 20U},
                {"memory_limit_bytes", limit},
                {"received_bytes", 2048},
                {"sent_bytes", 0},
                {"read_bytes", 0},
                {"written_bytes", 3U << 20U}};
    }

    void then(std::uint64_t at_ns, const std::vector<json>& containers) {
        node_.answers("GET /v1/stats",
                      json{{"node", "a"}, {"at_ns", at_ns}, {"containers", containers}}.dump());
    }
};

TEST_F(StatsTest, AShareOfACoreIsWhatWasUsedBetweenTwoAnswers) {
    then(1'000'000'000, {container(0, 500), container(1, 7'000'000'000, 64U << 20U)});
    then(3'000'000'000, {container(0, 500), container(1, 8'000'000'000, 64U << 20U)});
    const auto ran = run({"stats"});
    EXPECT_EQ(ran.exit, Exit::Ok);
    EXPECT_EQ(
        ran.out,
        "NAME    NODE   CPU      MEMORY             PROCESSES   NET IN / OUT    DISK IN / OUT\n"
        "web.0   a      0.0 %    5.0 MiB            3           2.0 KiB / 0 B   0 B / 3.0 MiB\n"
        "web.1   a      50.0 %   5.0 MiB / 64 MiB   3           2.0 KiB / 0 B   0 B / 3.0 MiB\n");
    EXPECT_THAT(ran.err, HasSubstr("b cannot be queried: it is unreachable"));
    EXPECT_EQ(now_.count(), 1'000);
}

TEST_F(StatsTest, WhatHasJustBegunHasNoShareYet) {
    then(1'000'000'000, {});
    then(2'000'000'000, {container(0, 500)});
    EXPECT_THAT(run({"stats"}).out, HasSubstr("web.0   a      -"));
}

TEST_F(StatsTest, MemoryThatIsNotMeasuredIsLeftOut) {
    auto unmeasured = container(0, 500);
    unmeasured["memory_bytes"] = 0;
    then(1'000'000'000, {unmeasured});
    then(2'000'000'000, {unmeasured});
    EXPECT_THAT(run({"stats"}).out, HasSubstr("0.0 %   -        3"));
}

TEST_F(StatsTest, OneJobAloneIsAskedForAndJsonHasTheNumbers) {
    node_.answers("GET /v1/jobs/web", R"({"name": "web"})");
    then(1'000'000'000, {container(0, 0)});
    then(2'000'000'000, {container(0, 250'000'000)});
    const auto ran = run({"stats", "web", "-o", "json"});
    EXPECT_EQ(json::parse(ran.out)[0]["cores"], 0.25);
    EXPECT_THAT(node_.lines(), Contains("GET /v1/stats?job=web&node=id-a"));
}

TEST_F(StatsTest, AReplicaOrAPodCanBeNamed) {
    node_.answers("GET /v1/jobs", R"([{"name": "web"}])");
    node_.answers("GET /v1/jobs/web",
                  R"({"name": "web", "process": {"hostname": "web-{{.Replica.Index}}"}})");
    then(1'000'000'000, {container(0, 0), container(1, 0)});
    EXPECT_EQ(run({"stats", "web.0", "-o", "name"}).out, "web.0\n");
    EXPECT_EQ(run({"stats", "web-1", "-o", "name"}).out, "web.1\n");
    EXPECT_THAT(run({"stats", "web-2"}).err, HasSubstr("web-2 is not running"));
}

TEST_F(StatsTest, AJobThatDoesNotExistIsSaidNotToExist) {
    node_.refuses("GET /v1/jobs/wbe", 404, "not-found", "there is no job 'wbe'", {}, "no-such-job");
    const auto ran = run({"stats", "wbe"});
    EXPECT_EQ(ran.exit, Exit::Failed);
    EXPECT_THAT(ran.err, HasSubstr("there is no job 'wbe'"));
}

}  // namespace
}  // namespace shoal::cli
