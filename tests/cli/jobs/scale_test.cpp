// The short commands that change jobs: scale, stop, start, restart and rm.
#include "cli/text/text.h"
#include "tests/cli/everyday.h"
#include "tests/cli/job_story.h"

namespace shoal::cli {
namespace {

using nlohmann::json;
using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

std::string write_answer(const std::string& name, int generation = 3) {
    return json{{"name", name}, {"generation", generation}, {"acked", 1}, {"wanted", 1}}.dump();
}

TEST_F(Everyday, ScaleWritesAllAndWaitsForAll) {
    node_.answers("POST /v1/jobs/db/scale", write_answer("db", 2));
    node_.answers("POST /v1/jobs/web/scale", write_answer("web"));
    job_becomes(node_, "db", {}, 2);
    job_becomes(node_, "web", {{.state = "healthy"}, {.state = "starting"}});
    job_becomes(node_, "web", {{.state = "healthy"}, {.state = "healthy"}});
    const auto ran = run({"scale", "db=0", "web=2"});
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_EQ(ran.err,
              "job 'db' scaled to 0: generation 2, stored on 1 node\n"
              "job 'web' scaled to 2: generation 3, stored on 1 node\n"
              "web.0 healthy on a\n"
              "web.1 starting on a\n"
              "web.1 healthy on a\n"
              "db, web: 2 of 2 replicas healthy; confirming for 5 s\n");
    EXPECT_GE(now_, std::chrono::seconds{5});
    EXPECT_EQ(json::parse(node_.asked()[1].body), (json{{"replicas", 2}}));
    EXPECT_EQ(json::parse(run({"scale", "web=2", "-o", "json"}).out)[0]["name"], "web");
    EXPECT_EQ(run({"scale", "web=2", "db=0", "-q"}).out, "web\ndb\n");
}

TEST_F(Everyday, AFailedWaitBlamesOnlyTheJobsThatAreNotHealthy) {
    node_.answers("POST /v1/jobs/db/scale", write_answer("db"));
    node_.answers("POST /v1/jobs/web/scale", write_answer("web"));
    job_becomes(node_, "db", {{.state = "healthy"}});
    job_becomes(node_, "web", {{.state = "starting"}});
    EXPECT_THAT(run({"scale", "db=1", "web=1"}).err, HasSubstr("shoal: cannot get web healthy\n"));
}

TEST_F(Everyday, ScaleDetachedAnswersWithTheWrites) {
    node_.answers("POST /v1/jobs/web/scale", write_answer("web"));
    const auto ran = run({"scale", "-d", "web=2"});
    EXPECT_EQ(ran.out, "job 'web' scaled to 2: generation 3, stored on 1 node\n");
    EXPECT_EQ(now_, std::chrono::seconds{0});
    EXPECT_EQ(run({"scale", "-d", "web", "2"}).out, ran.out);
    EXPECT_EQ(json::parse(run({"scale", "-d", "web=2", "-o", "json"}).out),
              json::array({json::parse(write_answer("web"))}));
}

TEST_F(Everyday, ScaleChecksEveryWordBeforeItChangesAnything) {
    EXPECT_EQ(run({"scale", "web=2", "db"}).exit, Exit::Usage);
    EXPECT_EQ(run({"scale"}).exit, Exit::Usage);
    EXPECT_THAT(node_.asked(), IsEmpty());
}

TEST_F(Everyday, OneWriteThatFailsDoesNotStopTheOthers) {
    node_.refuses("POST /v1/jobs/none/scale", 404, "not-found", "there is no job 'none'", {},
                  "no-such-job");
    node_.answers("POST /v1/jobs/web/scale", write_answer("web"));
    const auto ran = run({"scale", "none=1", "web=2"});
    EXPECT_EQ(ran.exit, Exit::Failed);
    EXPECT_EQ(ran.out, "job 'web' scaled to 2: generation 3, stored on 1 node\n");
    EXPECT_THAT(ran.err, HasSubstr("cannot scale job 'none'"));
}

TEST_F(Everyday, RmAsksOnceForAll) {
    node_.overlooks("GET /v1/volumes");
    node_.overlooks("GET /v1/callers");
    node_.answers("DELETE /v1/jobs/db", write_answer("db"));
    node_.answers("DELETE /v1/jobs/web", write_answer("web"));
    const auto blind = run({"rm", "db", "web"});
    EXPECT_EQ(blind.exit, Exit::Usage);
    EXPECT_THAT(blind.err, HasSubstr("delete the jobs 'db', 'web'"));
    in_is_terminal_ = true;
    EXPECT_EQ(run({"rm", "db", "web"}, "n\n").exit, Exit::Failed);
    EXPECT_THAT(node_.asked(), IsEmpty());
    const auto ran = run({"rm", "db", "web"}, "y\n");
    EXPECT_EQ(ran.exit, Exit::Ok);
    EXPECT_EQ(ran.out,
              "job 'db' deleted: generation 3, stored on 1 node\n"
              "job 'web' deleted: generation 3, stored on 1 node\n");
    EXPECT_EQ(run({"rm", "-y", "db", "web", "-q"}).out, "db\nweb\n");
    EXPECT_EQ(json::parse(run({"rm", "-y", "db", "-o", "json"}).out)[0]["name"], "db");
}

using Turning = CliTest;

TEST_F(Turning, JobsAreStoppedAndStartedByAnyNameThatIsClear) {
    node_.answers("GET /v1/jobs", R"([{"name": "app/front"}, {"name": "app/db"}, {"name": "web"},
                                      {"name": "shop/db"}])");
    for (const auto* name : {"app/front", "app/db", "web"}) {
        node_.answers("POST /v1/jobs/" + url_escaped(name) + "/stop", write_answer(name));
        node_.answers("POST /v1/jobs/" + url_escaped(name) + "/restart", write_answer(name));
    }
    node_.answers("GET /v1/slots", R"([{"job": "web", "index": 0, "state": "draining", "node": "a",
                                        "reachable": true}])");
    node_.answers("GET /v1/slots", "[]");
    auto ran = run({"stop", "web", "front"});
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_EQ(ran.out,
              "job 'web' stopped: generation 3, stored on 1 node\n"
              "job 'app/front' stopped: generation 3, stored on 1 node\n");
    EXPECT_GT(now_.count(), 0) << "until the last replica has ended";
    EXPECT_EQ(run({"restart", "-d", "-q", "app"}).out, "app/front\napp/db\n");
    ran = run({"restart", "db"});
    EXPECT_EQ(ran.exit, Exit::Usage);
    EXPECT_THAT(ran.err, HasSubstr("the name matches several jobs: app/db, shop/db"));
    ran = run({"start", "wep"});
    EXPECT_EQ(ran.exit, Exit::Failed);
    EXPECT_THAT(ran.err, HasSubstr("did you mean 'web'?"));
}

TEST_F(Turning, StartRestartsOnlyJobsWhoseReplicasHaveExited) {
    node_.answers("GET /v1/jobs", R"([{"name": "done"}, {"name": "broken"}, {"name": "web"}])");
    job_becomes(node_, "done", {{.state = "complete"}});
    job_becomes(node_, "broken", {{.state = "failed"}});
    job_becomes(node_, "web", {{.state = "healthy"}});
    node_.answers("POST /v1/jobs/done/restart", write_answer("done"));
    node_.answers("POST /v1/jobs/broken/restart", write_answer("broken"));
    node_.answers("POST /v1/jobs/web/start", write_answer("web"));
    const auto ran = run({"start", "-d", "done", "broken", "web"});
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(ran.out, AllOf(HasSubstr("'done' started"), HasSubstr("'broken' started"),
                               HasSubstr("'web' was not stopped")));
}

TEST_F(Turning, RestartWritesADependencyBeforeTheJobThatWaitsForIt) {
    node_.answers("GET /v1/jobs", R"([{"name": "db1"}, {"name": "db2"}])");
    node_.answers("GET /v1/jobs/db1", R"({"name": "db1", "after": [{"job": "db2"}]})");
    job_becomes(node_, "db2", {{.state = "healthy"}});
    node_.answers("POST /v1/jobs/db1/restart", write_answer("db1"));
    node_.answers("POST /v1/jobs/db2/restart", write_answer("db2"));
    EXPECT_EQ(run({"restart", "-d", "-q", "db1", "db2"}).out, "db2\ndb1\n");
}

TEST_F(Turning, StartRunsAFinishedBatchAgain) {
    node_.answers("GET /v1/jobs", R"([{"name": "bat"}])");
    auto job = job_now("bat", {{.state = "complete"}, {.state = "failed"}});
    for (auto& slot : job["slots"]) {
        slot["attempt"] = 1;
    }
    node_.answers("GET /v1/jobs/bat", job.dump());
    node_.answers("POST /v1/jobs/bat/restart", write_answer("bat"));
    const auto ran = run({"start", "-d", "bat"});
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(ran.out, HasSubstr("'bat' started"));
}

TEST_F(Turning, StartAndRestartRefuseHookJobsAndManualJobs) {
    node_.answers("GET /v1/jobs", R"([{"name": "p/web/pre-1"}, {"name": "settle"}])");
    node_.answers("GET /v1/jobs/" + url_escaped("p/web/pre-1"),
                  R"({"name": "p/web/pre-1", "replicas": 1, "hooks": {"kind": "pre_start"}})");
    node_.answers("GET /v1/jobs/settle", R"({"name": "settle", "trigger": "manual"})");
    for (const auto* verb : {"start", "restart"}) {
        const auto hook = run({verb, "-d", "p/web/pre-1"});
        EXPECT_EQ(hook.exit, Exit::Conflict);
        EXPECT_THAT(hook.err, HasSubstr("shoal up"));
        const auto manual = run({verb, "-d", "settle"});
        EXPECT_EQ(manual.exit, Exit::Conflict);
        EXPECT_THAT(manual.err, HasSubstr("shoal job run settle"));
    }
}

// The node refuses each write for which a test has set no answer.
TEST_F(Turning, StartReplacesNoReplicaThatRuns) {
    node_.answers("GET /v1/jobs", R"([{"name": "web"}])");
    job_becomes(node_, "web", {{.state = "complete"}, {.state = "healthy"}});
    node_.answers("POST /v1/jobs/web/start", write_answer("web"));
    const auto ran = run({"start", "-d", "web"});
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(ran.err, HasSubstr("rolling update: shoal restart web\n"));
}

TEST_F(Turning, StartRepeatsNoMigrationAndOnlyAOneOffJobThatIsNamed) {
    node_.answers("GET /v1/jobs", R"([{"name": "p/api"}, {"name": "p/db"}, {"name": "p/seed"}])");
    for (const std::string name : {"p/api", "p/db", "p/seed"}) {
        auto job = job_now(name, {{.state = "complete"}});
        const bool is_server = name == "p/api";
        if (is_server) {
            job["restart"] = "always";
            job["after"] =
                nlohmann::ordered_json::parse(R"([{"job": "p/db", "condition": "complete"}])");
        }
        const auto path = "/v1/jobs/" + url_escaped(name);
        node_.answers("GET " + path, job.dump());
        node_.answers("POST " + path + (is_server ? "/restart" : "/start"), write_answer(name));
    }
    auto ran = run({"start", "-d", "p"});
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(ran.err,
                AllOf(HasSubstr("shoal restart p/db\n"), HasSubstr("shoal restart p/seed\n")));
    node_.answers("POST /v1/jobs/p%2Fseed/restart", write_answer("p/seed"));
    ran = run({"start", "-d", "p/db", "seed"});
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(ran.err,
                AllOf(HasSubstr("shoal restart p/db\n"), ::testing::Not(HasSubstr("p/seed"))));
}

TEST_F(Turning, AServiceIsFoundWithoutItsProjectWhereThatIsClear) {
    node_.answers("GET /v1/jobs",
                  R"([{"name": "app/front"}, {"name": "app/db"}, {"name": "shop/db"}])");
    for (const auto* verb :
         {"POST /v1/jobs/front/scale", "DELETE /v1/jobs/front", "DELETE /v1/jobs/db"}) {
        node_.refuses(verb, 404, "not-found", "there is no job 'front'", {}, "no-such-job");
    }
    node_.answers("POST /v1/jobs/app%2Ffront/scale", write_answer("app/front"));
    node_.answers("DELETE /v1/jobs/app%2Ffront", write_answer("app/front"));
    EXPECT_THAT(run({"scale", "-d", "front=2"}).out, HasSubstr("job 'app/front' scaled to 2: "));
    EXPECT_THAT(run({"rm", "-y", "front"}).out, HasSubstr("job 'app/front' deleted: "));
    EXPECT_EQ(run({"rm", "-y", "db"}).exit, Exit::Failed) << "two projects have one";
}

}  // namespace
}  // namespace shoal::cli
