// `shoal exec`: what a node is asked for, and the conversation with the command.
#include "cli/jobs/exec_talk.h"
#include "node/api/exec_frame.h"
#include "tests/cli/cli_test.h"

#include <array>
#include <csignal>
#include <sys/socket.h>
#include <thread>
#include <unistd.h>

namespace shoal::cli {
namespace {

using api::ExecFrame;
using api::ExecKind;
using nlohmann::json;
using ::testing::HasSubstr;
using ::testing::StartsWith;

class Execs : public CliTest {
protected:
    void runs(const std::vector<std::string>& states) {
        auto slots = json::array();
        for (const auto& state : states) {
            slots.push_back({{"index", slots.size()},
                             {"epoch", 7 + slots.size()},
                             {"state", state},
                             {"node", std::string(1, static_cast<char>('a' + slots.size()))}});
        }
        node_.answers("GET /v1/jobs/shop%2Fweb",
                      json{{"name", "shop/web"}, {"slots", slots}}.dump());
    }

    void refuses(const std::string& slot, int status, const std::string& code) {
        node_.refuses("POST /v1/slots/shop%2Fweb." + slot + "/exec", status, code, "it says why");
    }

    json asked_for() { return json::parse(node_.asked().back().body); }
};

TEST_F(Execs, ANodeIsAskedForAllThatWasTyped) {
    runs({"healthy"});
    refuses("0", 422, "not-started");
    environment_["HERE"] = "yes";
    const auto ran = run({"exec", "-iu", "fish:shoal", "-w", "/tmp", "-e", "A=b=c", "-e", "HERE",
                          "shop/web", "ls", "-la", "--node", "x", "--", "-t"});
    EXPECT_EQ(ran.exit, Exit::NotStarted);
    EXPECT_THAT(ran.err, HasSubstr("it says why"));
    EXPECT_EQ(node_.lines().back(), "POST /v1/slots/shop%2Fweb.0/exec?node=a");
    EXPECT_THAT(node_.asked().back().headers, HasSubstr("Upgrade: shoal-exec"));
    EXPECT_EQ(asked_for(), (json{{"command", {"ls", "-la", "--node", "x", "--", "-t"}},
                                 {"environment", {"A=b=c", "HERE=yes"}},
                                 {"user", "fish:shoal"},
                                 {"directory", "/tmp"},
                                 {"input", true},
                                 {"epoch", 7}}));
}

TEST_F(Execs, OfSeveralReplicasAHealthyOneIsTakenAndNamed) {
    runs({"failed", "unhealthy", "healthy"});
    refuses("2", 422, "no-program");
    const auto ran = run({"exec", "shop/web", "nope"});
    EXPECT_EQ(ran.exit, Exit::NoProgram);
    EXPECT_THAT(ran.err, StartsWith("shop/web.2 on c\n"));
    EXPECT_EQ(asked_for()["epoch"], 9);
}

TEST_F(Execs, OneReplicaIsTakenAsItIs) {
    runs({"healthy", "unhealthy"});
    refuses("1", 409, "not-running");
    const auto ran = run({"exec", "shop/web.1", "--", "true"});
    EXPECT_EQ(ran.exit, Exit::Failed);
    EXPECT_EQ(asked_for()["command"], json({"true"}));
    EXPECT_EQ(node_.lines().back(), "POST /v1/slots/shop%2Fweb.1/exec?node=b");
}

TEST_F(Execs, WhereNothingRunsThereIsNothingToAsk) {
    runs({"failed", "pulling"});
    const auto ran = run({"exec", "shop/web", "true"});
    EXPECT_EQ(ran.exit, Exit::Failed);
    EXPECT_THAT(ran.err, HasSubstr("the job has no running replica"));
    EXPECT_EQ(node_.lines().size(), 1U);
}

TEST_F(Execs, AReplicaWithoutANodeIsNotLookedForHere) {
    node_.answers("GET /v1/jobs/web", R"({"name": "web", "slots": [
        {"index": 0, "state": "pending", "node": ""},
        {"index": 1, "state": "pending", "node": "", "last_node": "b"}]})");
    for (const auto& words : {std::vector<std::string>{"exec", "web", "true"},
                              {"exec", "web.1", "true"},
                              {"cp", "web:/etc/hosts", node_.folder()}}) {
        const auto ran = run(words);
        EXPECT_EQ(ran.exit, Exit::Failed);
        EXPECT_THAT(ran.err, HasSubstr("web.1 was last on node b, whose agent does not answer"));
    }
    EXPECT_THAT(run({"exec", "web.0", "true"}).err, HasSubstr("web.0 is not running on any node"));
}

TEST_F(Execs, WhatCannotWorkIsRefusedHere) {
    EXPECT_THAT(run({"exec", "web"}).err, HasSubstr("shoal exec -it web sh"));
    EXPECT_THAT(run({"exec", "-it", "web", "sh"}).err, HasSubstr("not a terminal"));
    runs({"healthy"});
    EXPECT_THAT(run({"exec", "-e", "NOWHERE", "shop/web", "sh"}).err,
                HasSubstr("not set in the current environment"));
    EXPECT_EQ(node_.lines().size(), 1U) << "the job alone was looked at";
}

TEST_F(Execs, BytesThatAreNotUtf8AreRefusedWithTheirPlace) {
    runs({"healthy"});
    const std::vector<std::pair<std::vector<std::string>, std::string>> cases{
        {{"exec", "shop/web", "echo", "a\xFF"}, "command[1]"},
        {{"exec", "-e", "A=\xFF", "shop/web", "env"}, "environment[0]"},
        {{"cp", "shop/web:/\xFF", node_.folder()}, "the path in the container"},
        {{"run", "img", "echo", "a\xFF"}, "command[1]"},
        {{"run", "-e", "A=\xFF", "img"}, "environment.A"},
        {{"run", "--label", "a=\xFF", "img"}, "labels.a"},
        {{"run", "--label", "\xFF=a", "img"}, "a name in labels"},
        {{"service", "register", "x", "--tag", "\xFF"}, "tags[0]"}};
    for (const auto& [words, place] : cases) {
        const auto ran = run(words);
        EXPECT_EQ(ran.exit, Exit::Usage) << ran.err;
        EXPECT_THAT(ran.err, HasSubstr(place + " is not valid UTF-8"));
    }
}

// ---- the conversation

// A socket to a command that the test plays, and pipes for what this process writes.
class ExecTalk : public ::testing::Test {
protected:
    ExecTalk() {
        (void)::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, line_.data());
        (void)::pipe(out_.data());
        (void)::pipe(err_.data());
    }

    ~ExecTalk() override {
        for (const int one : {line_[0], line_[1], out_[0], out_[1], err_[0], err_[1]}) {
            ::close(one);
        }
    }

    void says(const ExecFrame& frame) const {
        const auto bytes = api::encode(frame);
        (void)!::write(line_[1], bytes.data(), bytes.size());
    }

    [[nodiscard]] ExecEnds ends(int in = -1, int signals = -1) const {
        return {.in = in, .out = out_[1], .err = err_[1], .signals = signals};
    }

    // All that comes until nothing more can.
    static std::string read_all(int from) {
        std::string out;
        std::array<char, 4096> piece{};
        for (ssize_t size = 0; (size = ::read(from, piece.data(), piece.size())) > 0;) {
            out.append(piece.data(), static_cast<std::size_t>(size));
        }
        return out;
    }

    // The next frame from the command line; InputEnd if there is no other.
    ExecFrame hears() {
        for (;;) {
            const auto frame = reader_.next();
            if (frame && *frame) return **frame;
            std::array<char, 4096> piece{};
            const auto size = ::read(line_[1], piece.data(), piece.size());
            if (!frame || size <= 0) return {ExecKind::InputEnd, {}};
            reader_.push({piece.data(), static_cast<std::size_t>(size)});
        }
    }

    std::array<int, 2> line_{};
    std::array<int, 2> out_{};
    std::array<int, 2> err_{};
    api::ExecReader reader_{api::ExecSender::Caller};
};

TEST_F(ExecTalk, OutputAndStatusArrive) {
    says({ExecKind::Output, std::string{"o\0\xFF", 3}});
    says({ExecKind::Errors, "e"});
    says(api::byte_frame(ExecKind::Exit, 200));
    const auto first = api::encode({ExecKind::Output, "first "});
    const auto ended = talk(line_[0], first, ends());
    ASSERT_TRUE(ended);
    EXPECT_EQ(static_cast<int>(*ended), 200);
    ::close(std::exchange(out_[1], -1));
    ::close(std::exchange(err_[1], -1));
    EXPECT_EQ(read_all(out_[0]), std::string("first o\0\xFF", 9));
    EXPECT_EQ(read_all(err_[0]), "e");
}

TEST_F(ExecTalk, ABrokenConnectionAndTroubleAreNoStatus) {
    says({ExecKind::Trouble, "containerd has gone"});
    const auto troubled = talk(line_[0], {}, ends());
    ASSERT_FALSE(troubled);
    EXPECT_EQ(troubled.error().happened, "containerd has gone");
    ::shutdown(line_[1], SHUT_WR);
    const auto broken = talk(line_[0], {}, ends());
    ASSERT_FALSE(broken);
    EXPECT_EQ(broken.error().exit, Exit::Unreachable);
}

TEST_F(ExecTalk, NoMoreIsSentAheadThanTheWindowAllows) {
    std::array<int, 2> in{};
    ASSERT_EQ(::pipe(in.data()), 0);
    std::thread typist{[to = in[1]] {
        const std::string all(api::kExecWindow + 100, 'x');
        for (std::size_t at = 0; at < all.size();) {
            const auto size = ::write(to, all.data() + at, all.size() - at);
            if (size <= 0) break;
            at += static_cast<std::size_t>(size);
        }
        ::close(to);
    }};
    std::thread talking{[this, from = in[0]] {
        const auto ended = talk(line_[0], {}, ends(from));
        EXPECT_TRUE(ended && *ended == Exit::Ok);
        ::shutdown(line_[0], SHUT_WR);
    }};
    const auto hears_exactly = [this](std::size_t wanted) {
        std::size_t heard = 0;
        while (heard < wanted) {
            const auto frame = hears();
            if (frame.kind != ExecKind::Input) break;
            heard += frame.bytes.size();
        }
        EXPECT_EQ(heard, wanted);
    };
    hears_exactly(api::kExecWindow);
    says(api::taken_frame(40));
    hears_exactly(40);
    says(api::taken_frame(100));
    hears_exactly(60);
    EXPECT_EQ(hears(), (ExecFrame{ExecKind::InputEnd, {}}));
    says(api::byte_frame(ExecKind::Exit, 0));
    talking.join();
    typist.join();
    ::close(in[0]);
}

TEST_F(ExecTalk, ATimeoutEndsTheWait) {
    const auto ended = talk(line_[0], {}, ends(), std::chrono::milliseconds{1});
    ASSERT_FALSE(ended);
    EXPECT_EQ(ended.error().exit, Exit::TimedOut);
}

TEST_F(ExecTalk, SignalsArePassedOn) {
    const HeldSignals signals;
    (void)::raise(SIGINT);
    std::thread command{[this] {
        EXPECT_EQ(hears(), api::byte_frame(ExecKind::Signal, SIGINT));
        says(api::byte_frame(ExecKind::Exit, 130));
    }};
    const auto ended = talk(line_[0], {}, ends(-1, signals.descriptor()));
    command.join();
    EXPECT_TRUE(ended && *ended == Exit::Interrupted);
}

}  // namespace
}  // namespace shoal::cli
