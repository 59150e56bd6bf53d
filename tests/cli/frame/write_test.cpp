// Commands that change something: what they send, what they ask first, what they say after.
#include "tests/cli/cli_test.h"

#include <fstream>

namespace shoal::cli {
namespace {

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

const std::string kSubmission = "submission=77777777777777777777777777777777";
const std::string kWritten =
    R"({"name": "web", "generation": 3, "acked": 3, "wanted": 3, "missing": [], "submission": "77"})";
const std::string kHalfWritten =
    R"({"name": "web", "generation": 3, "acked": 1, "wanted": 3, "missing": ["b", "c"]})";
const std::string kJobFile = R"({"name": "web", "image": "example/web:1", "replicas": 2})";

nlohmann::json body_of(const FakeNode::Asked& asked) {
    return nlohmann::json::parse(asked.body);
}

class Writes : public CliTest {
protected:
    // Each time a node was told to leave.
    [[nodiscard]] std::vector<FakeNode::Asked> left() const {
        auto out = node_.asked();
        std::erase_if(out, [](const auto& one) { return one.line != "POST /v1/leave"; });
        return out;
    }
};

TEST_F(Writes, ApplySendsTheFileAsItIsAndSaysWhereToLookNext) {
    node_.answers("PUT /v1/jobs/web", kWritten);
    const auto file = node_.folder() + "/web.json";
    std::ofstream{file} << kJobFile;
    const auto ran = run({"job", "apply", file});
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_EQ(ran.out,
              "job 'web' accepted: generation 3, stored on 3 nodes\n"
              "next: shoal ps web · shoal logs web · shoal explain web\n");
    EXPECT_EQ(ran.err, "");
    ASSERT_THAT(node_.lines(), ElementsAre("PUT /v1/jobs/web?" + kSubmission));
    EXPECT_EQ(body_of(node_.asked()[0]), nlohmann::json::parse(kJobFile));
    EXPECT_THAT(node_.asked()[0].headers, HasSubstr("Content-Type: application/json"));
}

TEST_F(Writes, ApplyReadsStandardInput) {
    node_.answers("PUT /v1/jobs/web", kWritten);
    EXPECT_EQ(run({"job", "apply", "-"}, kJobFile).exit, Exit::Ok);
    EXPECT_EQ(run({"job", "apply", "-", "-q"}, kJobFile).out, "web\n");
    EXPECT_EQ(run({"job", "apply", "-", "-o", "name"}, kJobFile).out, "web\n");
    EXPECT_EQ(nlohmann::json::parse(run({"job", "apply", "-", "-o", "json"}, kJobFile).out),
              nlohmann::json::parse(kWritten))
        << "and nothing else";
}

TEST_F(Writes, ApplySaysWhatNothingKeeps) {
    node_.answers("PUT /v1/jobs/web", R"({"name": "web", "generation": 1, "unkept": ["/data"]})");
    EXPECT_THAT(run({"job", "apply", "-"}, kJobFile).err,
                AllOf(HasSubstr("warning: web: /data is lost whenever "),
                      HasSubstr("; add a volume under \"mounts\"\n")));
}

TEST_F(Writes, ApplyPassesItsFlagsOn) {
    node_.answers("PUT /v1/jobs/web", kWritten);
    EXPECT_EQ(
        run({"job", "apply", "-", "--if-absent", "--acks", "3", "--node", "b"}, kJobFile).exit,
        Exit::Ok);
    EXPECT_THAT(node_.lines(),
                ElementsAre("PUT /v1/jobs/web?if_absent=1&" + kSubmission + "&acks=3&node=b"));
}

TEST_F(Writes, ApplyRefusesWhatIsNoJobWithoutAskingANode) {
    for (const auto* text : {"", "name: web", "[]", "5", R"({"image": "x"})", R"({"name": 5})"}) {
        const auto ran = run({"job", "apply", "-"}, text);
        EXPECT_EQ(ran.exit, Exit::Failed) << text;
        EXPECT_THAT(ran.err, HasSubstr("cannot apply the job on standard input")) << text;
    }
    const auto ran = run({"job", "apply", node_.folder() + "/none.json"});
    EXPECT_EQ(ran.exit, Exit::Failed);
    EXPECT_THAT(ran.err, HasSubstr("/none.json: No such file"));
    EXPECT_EQ(run({"job", "apply", "-"}, std::string((1U << 20U) + 1, ' ')).exit, Exit::Failed);
    EXPECT_THAT(node_.asked(), IsEmpty());
}

TEST_F(Writes, ApplySaysWhereInTheFileSomethingIsWrong) {
    const auto file = node_.folder() + "/web.json";
    const auto complaint = [&](const std::string& text, const std::string& said) {
        FakeNode other;
        environment_["SHOAL_ADDR"] = other.address();
        other.refuses("PUT /v1/jobs/web", 400, "malformed", said);
        std::ofstream{file} << text;
        return run({"job", "apply", file}).err;
    };
    const std::string job =
        "{\"name\": \"web\",\n \"process\": {\n   \"usr\": \"x\"},\n \"mounts\": [{}, {}]}";
    EXPECT_THAT(complaint(job, "process.usr: unknown field"),
                HasSubstr(file + ":3:4: process.usr: unknown field"));
    EXPECT_THAT(complaint(job, "mounts[1].target: missing"), HasSubstr(file + ":4:17: mounts[1]"));
    EXPECT_THAT(complaint(job, "the disk is full"), HasSubstr("       the disk is full"));
    EXPECT_THAT(complaint("{\"name\": \"web\",\n \"image\" \"x\"}", ""), HasSubstr(file + ":2:"));
}

TEST_F(Writes, AWriteFewHaveYetIsSuccessWithAWarningThatNamesTheOthers) {
    node_.answers("POST /v1/jobs/web/scale", kHalfWritten);
    const auto ran = run({"job", "scale", "web=4"});
    EXPECT_EQ(ran.exit, Exit::Ok);
    EXPECT_EQ(ran.out, "job 'web' scaled to 4: generation 3, stored on 1 of 3 nodes\n");
    EXPECT_EQ(
        ran.err,
        "warning: the write is stored on 1 of 3 nodes, not yet on b, c; replication continues\n");
}

TEST_F(Writes, ALongListOfNodesThatLackAWriteIsNotPrintedBecauseItMayBeCut) {
    node_.answers("POST /v1/jobs/web/scale",
                  R"({"name": "web", "generation": 3, "acked": 1, "wanted": 2,
                      "missing": ["a", "b", "c", "d", "e", "f", "g", "h", "i"]})");
    EXPECT_EQ(run({"job", "scale", "web=4"}).err,
              "warning: the write is stored on 1 of 2 nodes; replication continues\n");
}

TEST_F(Writes, AcksThatWereNotReachedExit5) {
    node_.refuses("POST /v1/jobs/web/scale", 504, "timeout", "1 of 3 copies; the write stands");
    EXPECT_EQ(run({"job", "scale", "web=4", "--acks", "3"}).exit, Exit::TimedOut);
    EXPECT_THAT(node_.lines(), ElementsAre("POST /v1/jobs/web/scale?" + kSubmission + "&acks=3"));
    EXPECT_EQ(body_of(node_.asked()[0]), (nlohmann::json{{"replicas", 4}}));
}

TEST_F(Writes, ScaleWantsANameAndANumber) {
    for (const auto* word : {"web", "web=", "=4", "web=x", "web=-1", "web=4.5"}) {
        EXPECT_EQ(run({"job", "scale", word}).exit, Exit::Usage) << word;
    }
    EXPECT_THAT(node_.asked(), IsEmpty());
}

TEST_F(Writes, RemovingAJobAsksFirst) {
    node_.overlooks("GET /v1/volumes");
    node_.overlooks("GET /v1/callers");
    node_.answers("DELETE /v1/jobs/web", kWritten);
    const auto blind = run({"job", "rm", "web"});
    EXPECT_EQ(blind.exit, Exit::Usage);
    EXPECT_THAT(blind.err, HasSubstr("try: add -y to confirm"));
    in_is_terminal_ = true;
    for (const auto* no : {"n\n", "\n", "", "yeah\n"}) {
        const auto ran = run({"job", "rm", "web"}, no);
        EXPECT_EQ(ran.exit, Exit::Failed) << no;
        EXPECT_THAT(ran.err, HasSubstr("[y/N]"));
        EXPECT_THAT(ran.err, HasSubstr("nothing was changed"));
    }
    EXPECT_THAT(node_.asked(), IsEmpty());
    EXPECT_EQ(run({"job", "rm", "web"}, "y\n").exit, Exit::Ok);
    EXPECT_EQ(run({"job", "rm", "web", "-y"}).out,
              "job 'web' deleted: generation 3, stored on 3 nodes\n");
    EXPECT_THAT(node_.lines(), ElementsAre("DELETE /v1/jobs/web?" + kSubmission,
                                           "DELETE /v1/jobs/web?" + kSubmission));
    EXPECT_EQ(node_.asked()[0].body, "");
}

TEST_F(Writes, KvPutSendsTextAsTextAndBytesAsBase64) {
    node_.answers("PUT /v1/kv/app/greeting", kWritten);
    EXPECT_EQ(run({"kv", "put", "app/greeting", "hello"}).out,
              "'app/greeting' written: generation 3, stored on 3 nodes\n");
    EXPECT_EQ(run({"kv", "put", "app/greeting", "-"}, std::string("\0\xFF\n", 3)).exit, Exit::Ok);
    EXPECT_EQ(run({"kv", "put", "app/greeting", "-", "-q"}, "line\n").out, "app/greeting\n");
    const auto asked = node_.asked();
    ASSERT_EQ(asked.size(), 3U);
    EXPECT_EQ(asked[0].line, "PUT /v1/kv/app/greeting?" + kSubmission);
    EXPECT_EQ(body_of(asked[0]), (nlohmann::json{{"value", "hello"}}));
    EXPECT_EQ(body_of(asked[1]), (nlohmann::json{{"value_base64", "AP8K"}}));
    EXPECT_EQ(body_of(asked[2]), (nlohmann::json{{"value", "line\n"}}));
}

TEST_F(Writes, KvPutTakesAnyValueAsItIs) {
    node_.answers("PUT /v1/kv/k", kWritten);
    for (const std::string value :
         {"", "[1,2]", "{}", "[]", "a,b", "status", "ls", "\"q\"", "%%", "--x"}) {
        const auto ran = run({"kv", "put", "--", "k", value});
        EXPECT_EQ(ran.exit, Exit::Ok) << value << ": " << ran.err;
        EXPECT_EQ(body_of(node_.asked().back())["value"], value);
    }
}

TEST_F(Writes, KvRmDeletes) {
    node_.answers("DELETE /v1/kv/a/b", kWritten);
    EXPECT_EQ(run({"kv", "rm", "a/b"}).exit, Exit::Ok);
    EXPECT_THAT(node_.lines(), ElementsAre("DELETE /v1/kv/a/b?" + kSubmission));
}

TEST_F(Writes, InitPrintsTheLinesForTheNextMachine) {
    node_.answers("POST /v1/init",
                  R"({"cluster": "c4ca", "created": true, "address": "10.0.0.1:7373"})");
    node_.answers("GET /v1/token", R"({"token": "shoal1-abc", "address": "10.0.0.1:7373"})");
    const auto ran = run({"init"});
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_EQ(ran.out,
              "created cluster c4ca; this node is 10.0.0.1:7373\n"
              "On the next machine, with its agent running, paste both lines:\n"
              "\n"
              "    sudo shoal join 10.0.0.1:7373 --token-file -\n"
              "    shoal1-abc\n");
    EXPECT_THAT(node_.lines(), ElementsAre("POST /v1/init", "GET /v1/token"));
    EXPECT_EQ(node_.asked()[0].body, "{}");
    EXPECT_EQ(run({"init", "-q"}).out, "c4ca\n");
    EXPECT_THAT(run({"init", "-o", "json"}).out, Not(HasSubstr("shoal1-")));
}

TEST_F(Writes, InitAgainAndWhereNoTokenIsToldIsFine) {
    node_.answers("POST /v1/init", R"({"cluster": "c4ca", "created": false, "address": "x"})");
    node_.refuses("GET /v1/token", 403, "forbidden", "only on the UNIX socket");
    const auto ran = run({"init"});
    EXPECT_EQ(ran.exit, Exit::Ok);
    EXPECT_EQ(ran.out,
              "this node is already in cluster c4ca\n"
              "On this machine, 'shoal token' prints the line for the next one.\n");
}

TEST_F(Writes, TokenIsTheWholeLineOrTheTokenAlone) {
    node_.answers("GET /v1/token", R"({"token": "shoal1-abc", "address": "10.0.0.1:7373"})");
    EXPECT_EQ(run({"token"}).out,
              "    sudo shoal join 10.0.0.1:7373 --token-file -\n    shoal1-abc\n");
    EXPECT_EQ(run({"token", "-q"}).out, "shoal1-abc\n");
    EXPECT_THAT(run({"token", "-o", "yaml"}).out, HasSubstr("token: shoal1-abc\n"));
}

TEST_F(Writes, LeaveAsksFirstAndPassesItsDeadlineOn) {
    node_.answers("POST /v1/leave", R"({"state": "leaving"})", 202);
    EXPECT_EQ(run({"leave"}).exit, Exit::Usage);
    EXPECT_EQ(run({"leave", "-y", "--deadline", "soon"}).exit, Exit::Usage);
    EXPECT_THAT(left(), IsEmpty());
    const auto ran = run({"leave", "-y"});
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(ran.out, HasSubstr("leaving"));
    EXPECT_EQ(run({"leave", "-y", "--now", "--deadline", "1.5m", "-q"}).out, "");
    EXPECT_EQ(run({"leave", "-y", "-o", "json"}).out, "{\n  \"state\": \"leaving\"\n}\n");
    const auto asked = left();
    EXPECT_EQ(body_of(asked[0]), (nlohmann::json{{"now", false}}));
    EXPECT_EQ(body_of(asked[1]), (nlohmann::json{{"now", true}, {"deadline_ms", 90'000}}));
}

TEST_F(Writes, LeaveNamesWhatWillWaitForThisNodeForEver) {
    node_.answers("GET /v1/status", R"({"node": "n1"})");
    node_.answers("GET /v1/volumes", R"([
        {"name": "shop_data.0", "node": "n1", "holder": true, "slots": ["shop/db.0"]},
        {"name": "shop_cache.0", "node": "n1", "holder": true, "slots": ["shop/cache.0"]},
        {"name": "old.0", "node": "n1", "holder": false, "slots": ["old.0"]},
        {"name": "free.0", "node": "n1", "holder": true, "slots": []},
        {"name": "far.0", "node": "n2", "holder": true, "slots": ["far.0"]}])");
    node_.answers("GET /v1/jobs/shop%2Fdb", R"({"on_volume_node_loss": "wait"})");
    node_.answers("GET /v1/jobs/shop%2Fcache", R"({"on_volume_node_loss": "recreate"})");
    const auto ran = run({"leave", "--abandon-volumes"});
    EXPECT_EQ(ran.exit, Exit::Usage) << "it still asks";
    EXPECT_TRUE(ran.err.starts_with(
        "warning: shop/db.0 (volume shop_data.0) will wait for this node "
        "indefinitely; the volume data stays on its disk. To start them from a standby or with "
        "empty volumes, run 'shoal node forget --abandon-volumes n1' on another node"))
        << ran.err;
}

TEST_F(Writes, AVolumeIsRemovedFromTheNodeThatIsNamed) {
    node_.answers("GET /v1/volumes", R"([
        {"name": "data.0", "volume": "data", "node": "n1", "standing": "alive", "holder": false,
         "size": 2048, "since": "2026-01-30T10:00:00.000Z"},
        {"name": "data.0", "volume": "data", "node": "n3", "standing": "alive", "holder": true,
         "size": 1024, "since": "2026-01-31T10:00:00.000Z"},
        {"name": "one.0", "volume": "one", "node": "n3", "standing": "alive", "holder": true,
         "size": 1, "since": "2026-01-31T10:00:00.000Z"}])");
    node_.answers("DELETE /v1/volumes/data.0", R"({"removed": true})");
    node_.answers("DELETE /v1/volumes/one.0", R"({"removed": true})");
    const auto removed = [&] {
        std::vector<std::string> out;
        for (const auto& line : node_.lines()) {
            if (line.starts_with("DELETE")) out.push_back(line);
        }
        return out;
    };
    auto ran = run({"volume", "rm", "-y", "data"});
    EXPECT_EQ(ran.exit, Exit::Usage);
    EXPECT_THAT(
        ran.err,
        AllOf(HasSubstr("data.0 on n1: stale, 2.0 KiB, since 2026-01-30"),
              HasSubstr("data.0 on n3: current, 1.0 KiB, since 2026-01-31"),
              HasSubstr("try: choose a copy: shoal volume rm data.0 --node n1, or --node n3")));
    EXPECT_THAT(removed(), IsEmpty());

    EXPECT_THAT(run({"volume", "rm", "one"}).err, HasSubstr("all data in one.0 on n3 is lost"));
    ran = run({"volume", "rm", "-y", "data", "--node", "n1"});
    EXPECT_EQ(ran.out, "data.0 on n1 removed\n") << ran.err;
    EXPECT_THAT(removed(), ::testing::ElementsAre("DELETE /v1/volumes/data.0?node=n1"));
    ran = run({"volume", "rm", "-y", "one", "--node", "n1"});
    EXPECT_EQ(ran.exit, Exit::Failed);
    EXPECT_THAT(ran.err, HasSubstr("it is not on n1, but on n3"));
}

TEST_F(Writes, ResetAsksFirstAndSaysWhatItDeleted) {
    node_.answers("POST /v1/reset", R"({"deleted": ["cluster.json", "db"]})");
    EXPECT_EQ(run({"reset"}).exit, Exit::Usage);
    EXPECT_THAT(node_.asked(), IsEmpty());
    EXPECT_EQ(run({"reset", "-y"}).out,
              "deleted cluster.json\ndeleted db\nthis node is idle, with a new identity\n");
    EXPECT_EQ(run({"reset", "-y", "-o", "name"}).out, "cluster.json\ndb\n");
}

}  // namespace
}  // namespace shoal::cli
