// `shoal run --rm`: a command that runs to its end somewhere, as if it ran here.
#include "cli/deploy/attached_output.h"
#include "tests/cli/cli_test.h"
#include "tests/cli/job_story.h"

#include <thread>

namespace shoal::cli {
namespace {

using nlohmann::ordered_json;
using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::StartsWith;

class RunsOnce : public CliTest {
protected:
    RunsOnce() {
        node_.overlooks("GET /v1/images");
        node_.answers("PUT /v1/jobs/job",
                      R"({"name": "job", "generation": 3, "acked": 1, "wanted": 1})");
        node_.answers("DELETE /v1/jobs/job",
                      R"({"name": "job", "generation": 4, "acked": 1, "wanted": 1})");
        node_.answers("GET /v1/nodes", R"([{"name": "a", "id": "id-a", "standing": "alive"}])");
    }

    void becomes(const std::string& state, int exit_code = -1, const std::string& detail = {}) {
        auto job = job_now("job", {{.state = state, .detail = detail}});
        if (exit_code >= 0) job["slots"][0]["exit_code"] = exit_code;
        node_.answers("GET /v1/jobs/job", ordered_json::parse(job.dump()).dump());
    }

    void writes(const std::string& stdout_text, const std::string& stderr_text = {}) {
        auto lines = ordered_json::array();
        for (const auto& [stream, text] :
             {std::pair{"stdout", stdout_text}, std::pair{"stderr", stderr_text}}) {
            if (text.empty()) continue;
            lines.push_back({{"slot", 0},
                             {"epoch", 1},
                             {"stream", stream},
                             {"at", "2026-01-31T09:00:01.000Z"},
                             {"text", text}});
        }
        node_.answers(
            "GET /v1/logs/job",
            ordered_json{{"job", "job"},
                         {"lines", lines},
                         {"containers",
                          {{{"slot", 0}, {"epoch", 1}, {"written", "2026-01-31T09:00:05.000Z"}}}},
                         {"cursor", "c"},
                         {"more", false}}
                .dump());
    }

    Ran once(std::vector<std::string> words = {}) {
        words.insert(words.begin(), {"run", "--rm", "--name", "job"});
        words.insert(words.end(), {"img", "do", "it"});
        return run(words);
    }

    void expect_removed() {
        EXPECT_THAT(node_.lines(), Contains(StartsWith("DELETE /v1/jobs/job")));
    }
};

TEST_F(RunsOnce, WhatItWritesIsShownAndItsJobIsRemoved) {
    becomes("starting");
    becomes("healthy");
    becomes("complete", 0);
    writes("hello", "a remark");  // Before the start, this page may be of an earlier job.
    writes("hello", "a remark");
    writes("", "");
    const auto ran = once();
    EXPECT_EQ(ran.exit, Exit::Ok);
    EXPECT_EQ(ran.out, "hello\n");
    EXPECT_EQ(ran.err, "a remark\n");
    expect_removed();
    EXPECT_EQ(nlohmann::json::parse(node_.asked()[0].body)["restart"], "never");
}

class RunsAttached : public RunsOnce {
protected:
    // `state` is that of the attached output. A released agent reports none.
    void page(const std::string& lines, const std::string& state, const std::string& gaps = "",
              char run = '7') {
        const auto attached = R"(, "attached": {"run": ")" + std::string(32, run) +
                              R"(", "state": ")" + state + R"("})";
        node_.answers("GET /v1/logs/job", R"({"cursor": "c", "lines": [)" + lines +
                                              R"(], "gaps": [)" + gaps +
                                              R"(], "containers": [{"epoch": 1)" +
                                              (state.empty() ? "" : attached) + "}]}");
    }

    const std::string chunk_ =
        R"({"epoch": 1, "stream": "stdout", "text_base64": "/w0=", "partial": true})";
};

TEST_F(RunsAttached, BytesArriveUntilTheNodeSaysThatTheyAreComplete) {
    becomes("starting");
    becomes("complete", 0);
    page(chunk_, "complete", "", '1');  // of an earlier job with this name
    page(chunk_, "open");
    for (int silent = 0; silent < 5; ++silent) {
        page("", "open");
    }
    page(chunk_, "complete");
    page("", "complete");
    const auto ran = once();
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_EQ(ran.out, "\xFF\r\xFF\r");
}

TEST_F(RunsAttached, DroppedOutputIsAFailure) {
    becomes("complete", 0);
    page(chunk_, "open", R"({"epoch": 1, "stream": "stdout", "bytes": 5})");
    page("", "complete");
    const auto ran = once();
    EXPECT_EQ(ran.exit, Exit::Failed);
    EXPECT_THAT(ran.err, HasSubstr("node a dropped 5 B of stdout"));
    expect_removed();
}

TEST_F(RunsAttached, DamagedOutputIsAFailure) {
    becomes("complete", 0);
    page("", "damaged");
    EXPECT_EQ(once().exit, Exit::Failed);
}

TEST_F(RunsAttached, OutputThatNeverCompletesIsAFailure) {
    becomes("complete", 0);
    page("", "open");
    const auto ran = once();
    EXPECT_EQ(ran.exit, Exit::Failed);
    EXPECT_THAT(ran.err, HasSubstr("the output may be incomplete"));
}

TEST_F(RunsAttached, ASecondStartAfterOutputIsAFailure) {
    becomes("healthy");
    job_becomes(node_, "job", {{.state = "complete", .node = "b", .epoch = 2}});
    page(chunk_, "open");
    page("", "");
    const auto ran = once();
    EXPECT_EQ(ran.exit, Exit::Failed);
    EXPECT_THAT(ran.err, HasSubstr("restarted on b"));
}

TEST_F(RunsAttached, BytesThatAReleasedAgentReplacedAreAFailure) {
    becomes("complete", 0);
    page(R"({"epoch": 1, "stream": "stdout", "text": "\ufffd"})", "");
    page("", "");
    const auto ran = once();
    EXPECT_EQ(ran.exit, Exit::Failed);
    EXPECT_THAT(ran.err, HasSubstr("node a runs an older shoal"));
}

// A stream whose writes return only when the node has had three requests.
class StalledPipe : public std::streambuf {
public:
    explicit StalledPipe(const FakeNode& node) : node_(node) {}

private:
    std::streamsize xsputn(const char* /*bytes*/, std::streamsize count) override {
        const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds{60};
        while (node_.lines().size() < 3 && std::chrono::steady_clock::now() < deadline) {
            std::this_thread::yield();
        }
        return count;
    }

    const FakeNode& node_;
};

TEST_F(RunsAttached, TheNodeHearsFromAReaderThatIsBlocked) {
    page(chunk_, "open");
    StalledPipe pipe{node_};
    std::ostream out{&pipe};
    std::stringstream others;
    World world{.in = others, .out = out, .err = others};
    Context context{world, {}, Client{{.addresses = parse_addresses(node_.address()).value()}}};
    AttachedOutput output{context, "job", std::string(32, '7'), std::chrono::milliseconds{1}};
    output.copy_page({{.state = "healthy", .node = "a", .epoch = 1}});
    EXPECT_EQ(node_.lines().at(2), "GET /v1/logs/job?epoch=1&raw=1&cursor=c&node=a");
}

TEST_F(RunsOnce, AProgramThatCannotStartIsReportedOnce) {
    becomes("failed", 0, "the program 'do' was not found in the container");
    writes("", "runc create failed: unable to start container process");
    writes("");
    out_is_terminal_ = true;
    const auto ran = once();
    EXPECT_EQ(ran.exit, Exit::Unhealthy);
    EXPECT_THAT(ran.err, HasSubstr("the program 'do' was not found"));
    EXPECT_THAT(ran.err, Not(HasSubstr("runc")));
}

TEST_F(RunsOnce, ATerminalGetsNoLinesOfAnEarlierJobWithThisName) {
    out_is_terminal_ = true;
    job_becomes(node_, "job", {{.state = "complete", .epoch = 2}});
    writes("earlier");
    writes("");
    EXPECT_EQ(once().out, "");
}

TEST_F(RunsOnce, ItsStatusIsOurs) {
    becomes("failed", 7, "exited with 7");
    writes("");
    const auto ran = once();
    EXPECT_EQ(static_cast<int>(ran.exit), 7);
    EXPECT_EQ(ran.err, "job.0 exited on a: exited with 7\n");
    expect_removed();
}

TEST_F(RunsOnce, WhatNeverStartedMayElsewhereForAMoment) {
    becomes("failed", 0, "no such image");
    writes("");
    const auto ran = once();
    EXPECT_EQ(ran.exit, Exit::Unhealthy);
    EXPECT_THAT(ran.err, HasSubstr("job.0: no such image"));
    EXPECT_GE(now_.count(), 2'000);
    expect_removed();
}

TEST_F(RunsOnce, AnInterruptRemovesItToo) {
    becomes("healthy");
    writes("");
    stops_after(3);
    EXPECT_EQ(once().exit, Exit::Interrupted);
    EXPECT_TRUE(heeds_interrupt_);
    expect_removed();
}

TEST_F(RunsOnce, ItEndsWithTheTimeGiven) {
    becomes("healthy");
    writes("");
    const auto ran = once({"--timeout", "3s"});
    EXPECT_EQ(ran.exit, Exit::TimedOut);
    EXPECT_THAT(ran.err, HasSubstr("the command did not exit within the timeout"));
    expect_removed();
}

TEST_F(RunsOnce, NoNodeTakesIt) {
    becomes("pending");
    writes("");
    node_.answers("GET /v1/jobs/job/explain",
                  R"({"name": "job", "coordinator": "a", "wanted": 1, "healthy": 0,
                      "pending": [{"index": 0, "sentence": "no node has room"}],
                      "nodes": [{"node": "a", "bids": false, "price": 0, "reasons": ["memory"], "age_s": 0.1}]})");
    const auto ran = once();
    EXPECT_EQ(ran.exit, Exit::NotPlaced);
    expect_removed();
}

TEST_F(RunsOnce, SaysWhyItIsStillPendingAtTheTimeout) {
    becomes("pending");
    writes("");
    node_.answers("GET /v1/jobs/job/explain",
                  R"({"name": "job", "coordinator": "a", "wanted": 1, "healthy": 0,
                      "pending": [{"index": 0, "sentence": "no node has room"}], "nodes": []})");
    const auto ran = once({"--timeout", "3s"});
    EXPECT_EQ(ran.exit, Exit::NotPlaced);
    EXPECT_THAT(ran.err, HasSubstr("no node has room"));
    expect_removed();
}

TEST_F(RunsOnce, WhatContradictsItIsRefused) {
    const auto ran = once({"--restart", "always"});
    EXPECT_EQ(ran.exit, Exit::Usage);
    EXPECT_THAT(ran.err, HasSubstr("cannot be used together"));
    EXPECT_THAT(node_.asked(), ::testing::IsEmpty());
}

TEST_F(RunsOnce, NoReplicasAreRefused) {
    stops_after(3);
    const auto ran = once({"--replicas", "0"});
    EXPECT_EQ(ran.exit, Exit::Usage);
    EXPECT_THAT(ran.err, HasSubstr("with --replicas 0 it never starts"));
    EXPECT_TRUE(node_.lines().empty());
}

}  // namespace
}  // namespace shoal::cli
