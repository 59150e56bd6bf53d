// The short commands: ls, ps, inspect, explain of one replica, events -w.
#include "tests/cli/everyday.h"

#include "tests/cli/job_story.h"

namespace shoal::cli {
namespace {

using nlohmann::json;
using ::testing::AllOf;
using ::testing::HasSubstr;

TEST_F(Everyday, LsIsOneLineAJobWithWhatIsWrong) {
    EXPECT_EQ(run({"ls"}).out,
              "NAME   IMAGE           REPLICAS   PORTS               NOTE\n"
              "db     example/db      1/1        5432:5432           -\n"
              "web    example/web:1   1/4        8080:80,53:53/udp   CONFLICT, 1 backoff, "
              "2 pending\n");
    EXPECT_EQ(run({"ls", "-q"}).out, "db\nweb\n");
    EXPECT_EQ(run({"ls", "-o", "name"}).out, "db\nweb\n");
    EXPECT_EQ(json::parse(run({"ls", "-o", "json"}).out), json::parse(kJobs));
    EXPECT_THAT(run({"ls", "-o", "wide"}).out, HasSubstr("GENERATION   NOTE\n"));
    stops_after(1);
    EXPECT_EQ(run({"ls", "-w", "-q"}).out, "db\nweb\n\ndb\nweb\n");
}

TEST_F(Everyday, LsShowsAnUpdateThatIsStuck) {
    node_.answers("GET /v1/slots", R"([
        {"job": "web", "state": "healthy", "outdated": true, "successor": {"state": "backoff"}},
        {"job": "web", "state": "healthy", "outdated": true}])");
    (void)run({"ls"});  // This consumes the fixture's answer.
    EXPECT_THAT(run({"ls"}).out, HasSubstr("1 failing to update, 1 outdated\n"));
}

TEST_F(Everyday, PsListsTheReplicasOfAllJobs) {
    EXPECT_EQ(run({"ps"}).out,
              "REPLICA   NODE   STATE     AGE   RESTARTS   PORTS   DETAIL\n"
              "db.0      a      healthy   1h    0          5432    -\n"
              "web.0     b      backoff   2s    3          8080    exited with status 1\n"
              "web.1     -      pending   -     0          -       -\n"
              "web.2     -      pending   -     0          -       -\n");
    EXPECT_EQ(run({"ps", "-q"}).out, "db.0\nweb.0\nweb.1\nweb.2\n");
    EXPECT_EQ(json::parse(run({"ps", "-o", "json"}).out), json::parse(kSlots));
    EXPECT_THAT(run({"ps", "-o", "wide"}).out, HasSubstr("EPOCH   SINCE"));
}

TEST_F(Everyday, WidePsShowsTheAddress) {
    node_.answers("GET /v1/jobs/a", R"({"name": "a", "slots": [{"address": "10.200.3.7"}]})");
    EXPECT_THAT(run({"ps", "a", "-o", "wide"}).out, HasSubstr(" 10.200.3.7 "));
}

TEST_F(Everyday, PsOfAJobIsOfThatJob) {
    job_becomes(node_, "db", {{.state = "healthy"}, {.state = "pending"}});
    EXPECT_EQ(run({"ps", "db", "-o", "name"}).out, "db.0\ndb.1\n");
    EXPECT_EQ(json::parse(run({"ps", "db", "-o", "json"}).out)[1]["job"], "db");
    node_.refuses("GET /v1/jobs/none", 404, "not-found", "there is no job 'none'", {},
                  "no-such-job");
    EXPECT_EQ(run({"ps", "none"}).exit, Exit::Failed);
}

TEST_F(Everyday, AnErrorIsWrappedOnATerminalAndNeverCut) {
    const std::string detail =
        "no such image: example/web@sha256:0123456789abcdef0123456789abcdef "
        "(the registry said 404)";
    job_becomes(node_, "bad", {{.state = "backoff", .detail = detail}});
    EXPECT_THAT(run({"ps", "bad"}).out, HasSubstr(detail + "\n")) << "one line in a pipe";
    out_is_terminal_ = true;
    environment_["NO_COLOR"] = "1";
    width_ = 90;
    EXPECT_EQ(run({"ps", "bad"}).out,
              "REPLICA   NODE   STATE     AGE   RESTARTS   PORTS   DETAIL\n"
              "bad.0     a      backoff   10s   0          8080    no such image:\n"
              "                                                    "
              "example/web@sha256:0123456789abcdef0123456789abcdef\n"
              "                                                    (the registry said 404)\n");
}

TEST_F(Everyday, InspectFindsJobsAndNodes) {
    job_becomes(node_, "web", {{.state = "healthy"}});
    node_.refuses("GET /v1/nodes/web", 404, "not-found", "there is no node 'web'; there are a");
    EXPECT_THAT(run({"inspect", "web"}).out, HasSubstr("replicas     1/1\n"));
    EXPECT_EQ(run({"inspect", "web", "-q"}).out, "web\n");
    node_.refuses("GET /v1/jobs/a", 404, "not-found", "there is no job 'a'", {}, "no-such-job");
    node_.answers("GET /v1/nodes/a", R"({"name": "a", "standing": "alive"})");
    EXPECT_THAT(run({"inspect", "a"}).out, HasSubstr("standing      alive\n"));
    EXPECT_EQ(json::parse(run({"inspect", "a", "-o", "json"}).out)["standing"], "alive");
}

TEST_F(Everyday, InspectOfABothOrNeitherSaysSo) {
    job_becomes(node_, "x", {});
    node_.answers("GET /v1/nodes/x", R"({"name": "x"})");
    const auto both = run({"inspect", "x"});
    EXPECT_EQ(both.exit, Exit::Conflict);
    EXPECT_THAT(both.err, AllOf(HasSubstr("it is the name of a job and of a node"),
                                HasSubstr("shoal job inspect x, or shoal node inspect x")));
    node_.refuses("GET /v1/jobs/y", 404, "not-found", "there is no job 'y'", {}, "no-such-job");
    node_.refuses("GET /v1/nodes/y", 404, "not-found", "there is no node 'y'; there are a");
    const auto neither = run({"inspect", "y"});
    EXPECT_EQ(neither.exit, Exit::Failed);
    EXPECT_THAT(neither.err, AllOf(HasSubstr("there is no job 'y'\n"),
                                   HasSubstr("there is no node 'y'; there are a\n")));
    node_.refuses("GET /v1/jobs/y-0", 404, "not-found", "there is no job 'y-0'", {}, "no-such-job");
    node_.refuses("GET /v1/nodes/y.0", 404, "not-found", "there is no node 'y.0'");
    EXPECT_THAT(run({"inspect", "y.0"}).err, HasSubstr("there is no job 'y'\n"));
}

TEST_F(Everyday, LsMarksAStoppedJob) {
    node_.answers("GET /v1/jobs", R"([{"name": "idle", "mode": "replicated", "replicas": 0}])");
    EXPECT_EQ(run({"ls"}).out.find("stopped"), std::string::npos) << "the fixture's jobs";
    EXPECT_THAT(run({"ls"}).out, HasSubstr("stopped\n"));
}

using Registering = CliTest;

TEST_F(Registering, WithATtlSaysHowToReportHealth) {
    node_.answers("PUT /v1/services/api", R"({"id": "api"})");
    EXPECT_THAT(run({"service", "register", "api", "--ttl", "5s"}).out,
                HasSubstr("every 5s:\n  POST /v1/services/api/health with {"));
    EXPECT_EQ(run({"service", "register", "api"}).out, "'api' registered with ID api\n");
}

TEST_F(Registering, ReportsAnIntervalThatNoCheckUses) {
    node_.answers("PUT /v1/services/api", R"({"id": "api"})");
    EXPECT_THAT(run({"service", "register", "api", "--ttl", "5s", "--every", "2s"}).err,
                HasSubstr("--every has no effect"));
    EXPECT_EQ(run({"service", "register", "api", "--check-tcp", "a:1", "--every", "2s"}).err, "");
}

TEST_F(Everyday, ImagesArePrunedOnOneNodeHoweverItIsCalled) {
    node_.answers("GET /v1/nodes", R"([{"name": "a", "standing": "alive", "self": true},
                                       {"name": "b", "standing": "alive", "self": false}])");
    node_.answers("POST /v1/images/prune", R"({"removed": ["sha256:aa"], "bytes": 5})");
    EXPECT_THAT(run({"image", "prune", "--node", "5f3a"}).out, HasSubstr("1 image removed"));
    EXPECT_THAT(run({"image", "prune"}).out, HasSubstr("2 images removed"));
}

TEST_F(Everyday, ExplainOfOneReplicaLeavesTheOthersOut) {
    job_becomes(node_, "web", {{.state = "pending"}, {.state = "pending"}, {.state = "healthy"}});
    node_.answers("GET /v1/jobs/web/explain", R"({"name": "web", "coordinator": "", "wanted": 3,
        "healthy": 1, "pending": [{"index": 0, "sentence": "no room"},
                                  {"index": 1, "sentence": "no label gpu"}],
        "nodes": [{"node": "a", "bids": true, "price": 500, "reasons": [], "age_s": 1}]})");
    EXPECT_EQ(run({"explain", "web.1"}).out,
              "REPLICA   NODE   STATE     AGE   RESTARTS   PORTS   DETAIL\n"
              "web.1     -      pending   10s   0          8080    -\n"
              "\n"
              "web: 1 of 3 replicas healthy, coordinated by nobody\n"
              "replica 1: no label gpu\n"
              "\n"
              "NODE   BIDS   PRICE   HEARD    REASONS\n"
              "a      yes    500     1s ago   -\n");
    const auto told = json::parse(run({"explain", "web.1", "-o", "json"}).out);
    EXPECT_EQ(told["slot"]["index"], 1);
    EXPECT_EQ(told["pending"].size(), 1U);
    EXPECT_EQ(run({"explain", "web.2", "-o", "name"}).out, "web.2\n");
    const auto beyond = run({"explain", "web.3"});
    EXPECT_EQ(beyond.exit, Exit::Failed);
    EXPECT_THAT(beyond.err, HasSubstr("job 'web' has 3 replicas, numbered from 0"));
}

TEST_F(Everyday, ReplicasOfAGlobalJobAreCalledByTheirNodes) {
    node_.answers("GET /v1/jobs/logs",
                  R"({"name": "logs", "mode": "global", "replicas": 2,
        "slots": [{"index": 3000000001, "of": "a", "state": "healthy", "node": "a"},
                  {"index": 3000000002, "of": "b", "state": "pending", "node": ""}]})");
    node_.answers("GET /v1/jobs/logs/explain", R"({"name": "logs", "coordinator": "",
        "wanted": 2, "healthy": 1, "nodes": [],
        "pending": [{"index": 3000000002, "of": "b", "sentence": "no room"}]})");
    EXPECT_EQ(run({"ps", "logs", "-o", "name"}).out, "logs@a\nlogs@b\n");
    EXPECT_THAT(run({"explain", "logs@b"}).out,
                AllOf(HasSubstr("\nlogs@b    -"), HasSubstr("\non b: no room\n")));
    const auto nowhere = run({"explain", "logs@c"});
    EXPECT_EQ(nowhere.exit, Exit::Failed);
    EXPECT_THAT(nowhere.err, HasSubstr("job 'logs' has no replica for a node 'c'"));
}

TEST_F(Everyday, EventsWatchedAreFollowed) {
    node_.answers("GET /v1/events", R"({"next": 2, "events": [{"sequence": 1, "text": "x"}]})");
    stops_after(0);
    EXPECT_EQ(run({"events", "-w", "-o", "json"}).out, "{\"sequence\":1,\"text\":\"x\"}\n");
}

TEST_F(Everyday, TheirNamesAreCompleted) {
    node_.answers("GET /v1/nodes", R"([{"name": "a"}])");
    const auto complete = [&](std::vector<std::string> words) {
        words.insert(words.begin(), {"__complete", "--"});
        return run(std::move(words)).out;
    };
    EXPECT_EQ(complete({"inspect", ""}), "db\nweb\na\n");
    EXPECT_EQ(complete({"ps", "w"}), "web\n");
    EXPECT_EQ(complete({"rm", "db", ""}), "db\nweb\n");
    EXPECT_EQ(complete({"scale", "d"}), "db\n");
    EXPECT_EQ(complete({"run", "--env"}), "--env\n--env-file\n");
    EXPECT_EQ(complete({"doc"}), "doctor\n");
    EXPECT_EQ(complete({"run", ""}), "");
}

TEST_F(Everyday, AnswersOfTheWrongShapeShowGaps) {
    FakeNode odd;
    environment_["SHOAL_ADDR"] = odd.address();
    for (const auto* body : {"null", "5", "[5, null, {}]", R"({"slots": [5, {}]})"}) {
        for (const auto* path : {"/v1/jobs", "/v1/slots", "/v1/jobs/x", "/v1/jobs/x/explain"}) {
            odd.answers(std::string{"GET "} + path, body);
        }
    }
    odd.refuses("GET /v1/nodes/x", 404, "not-found", "no");
    const std::vector<std::vector<std::string>> commands = {
        {"ls"}, {"ps"}, {"ps", "x"}, {"inspect", "x"}};
    for (int round = 0; round < 4; ++round) {
        for (const auto& command : commands) {
            EXPECT_EQ(run(command).exit, Exit::Ok) << command.front() << " round " << round;
        }
    }
}

// What each of them lists is its own.
class Listing : public CliTest {};

TEST_F(Listing, WhatIsDoneIsNotMissing) {
    node_.answers("GET /v1/jobs",
                  R"([{"name": "once", "image": "i", "replicas": 1, "healthy": 0}])");
    node_.answers("GET /v1/slots", R"([{"job": "once", "index": 0, "state": "complete"}])");
    EXPECT_THAT(run({"ls"}).out, ::testing::ContainsRegex("once +i +1/1 +- +1 complete\n"));
}

TEST_F(Listing, AProjectIsAllOfItsJobs) {
    node_.refuses("GET /v1/jobs/shop", 404, "not-found", "there is no job 'shop'", {},
                  "no-such-job");
    node_.answers("GET /v1/slots",
                  R"([{"job": "shop/web", "index": 0}, {"job": "shop/db", "index": 1},
                                       {"job": "shopping/web", "index": 0}])");
    EXPECT_EQ(run({"ps", "-q", "Shop"}).out, "shop/web.0\nshop/db.1\n");
    node_.refuses("GET /v1/jobs/none", 404, "not-found", "there is no job 'none'", {},
                  "no-such-job");
    EXPECT_THAT(run({"ps", "none"}).err, HasSubstr("there is no job 'none'"));
}

TEST_F(Everyday, AServiceGoesByItsNameInTheFile) {
    node_.answers("GET /v1/jobs/c20%2Ftide-chart-2",
                  R"({"name": "c20/tide-chart-2", "slots": [{"index": 0}, {"index": 1}]})");
    EXPECT_EQ(run({"ps", "-q", "c20/Tide.Chart-2"}).out,
              "c20/tide-chart-2.0\nc20/tide-chart-2.1\n");
    EXPECT_EQ(run({"job", "inspect", "-q", "c20/Tide.Chart-2"}).out, "c20/tide-chart-2\n");
    node_.answers("POST /v1/jobs/c20%2Ftide-chart-2/scale", R"({"generation": 2})");
    EXPECT_EQ(run({"scale", "-d", "c20/Tide.Chart-2=2"}).exit, Exit::Ok);
}

using ServiceList = CliTest;

TEST_F(ServiceList, DoesNotCallAnExcludedReplicaHealthy) {
    node_.answers("GET /v1/services", R"json({"services": [{"name": "web", "instances": [
        {"replica": "0", "node": "a", "state": "healthy", "answers": false}]}]})json");
    EXPECT_THAT(run({"service", "ls"}).out, HasSubstr("not ready (last reported healthy)"));
}

}  // namespace
}  // namespace shoal::cli
