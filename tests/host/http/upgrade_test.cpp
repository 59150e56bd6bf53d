// Connections that leave HTTP: to this node, and through it to another one.
#include "node/platform/http/client.h"
#include "tests/host/http/fake_pipe.h"
#include "tests/host/http/http_caller.h"

#include <utility>

namespace shoal::host::http::tests {
namespace {

using shoal::host::tests::FakePipe;
using ::testing::HasSubstr;
using ::testing::StartsWith;

constexpr const char* kOffer = "Connection: Upgrade\r\nUpgrade: shoal-exec\r\n";

class HttpUpgradeTest : public ServerTest {
protected:
    HttpUpgradeTest() { keep = true; }

    // Says everything back, until the caller finishes.
    static void echo(const std::shared_ptr<Pipe>& pipe) {
        pipe->read([pipe](Result<Bytes> got) {
            if (!got) return;
            if (got->empty()) return pipe->finish();
            pipe->write(std::move(*got), [pipe](const Result<void>& written) {
                if (written) echo(pipe);
            });
        });
    }

    void agree(const Respond& respond) {
        Response out{};
        out.status = 101;
        out.upgrade = std::make_shared<const Upgrade>(Upgrade{"shoal-exec", echo});
        respond(std::move(out));
    }

    void is_asked(std::size_t times) {
        ASSERT_TRUE(until([&] { return pending.size() == times; }));
    }

    void hears_an_echo(Caller& caller) {
        const auto agreed = caller.answer();
        EXPECT_EQ(agreed.status, 101);
        EXPECT_THAT(agreed.head, HasSubstr("Upgrade: shoal-exec\r\n"));
        EXPECT_THAT(agreed.head, HasSubstr("Connection: Upgrade\r\n"));
        const std::string much(100'000, 'x');  // a socket holds that
        caller.send_at_once(much);
        caller.finish();
        EXPECT_EQ(caller.all_until_the_end(), "first" + much);
        EXPECT_TRUE(until([&] { return server->connections() == 0; })) << "and nothing is left";
    }
};

TEST_F(HttpUpgradeTest, BytesPassBothWaysAlsoThoseThatCameWithTheRequest) {
    serve();
    auto caller = call();
    caller.send(put("{}", kOffer) + "first");
    is_asked(1);
    EXPECT_EQ(offered_upgrade(requests[0]), "shoal-exec");
    agree(pending[0]);
    hears_an_echo(caller);
}

TEST_F(HttpUpgradeTest, AnotherNodeIsReachedThroughThisOne) {
    serve();
    auto caller = call();
    caller.send(put("{}", kOffer) + "first");
    is_asked(1);
    auto [here, there] = FakePipe::make(loop);
    server->serve(std::move(there), NodeId{1, 2});
    forward(loop, std::exchange(here, {}), requests[0], {},
            [respond = pending[0]](Result<Response> got) {
                ASSERT_TRUE(got) << got.error().detail;
                respond(std::move(*got));
            });
    is_asked(2);
    EXPECT_EQ(offered_upgrade(requests[1]), "shoal-exec");
    agree(pending[1]);
    hears_an_echo(caller);
}

TEST_F(HttpUpgradeTest, AnotherNodeMaySayNo) {
    auto ends = FakePipe::make(loop);
    Request request{.method = "POST", .path = "/", .headers = {{"upgrade", "shoal-exec"}}};
    std::optional<Result<Response>> answer;
    forward(loop, std::exchange(ends.first, {}), request, {},
            [&](Result<Response> got) { answer = std::move(got); });
    ends.second->write(to_bytes("HTTP/1.1 404 Not Found\r\nContent-Length: 2\r\n\r\nno"),
                       [](const Result<void>&) {});
    ASSERT_TRUE(until([&] { return answer.has_value(); }));
    ASSERT_TRUE(*answer);
    EXPECT_EQ((*answer)->status, 404);
    EXPECT_EQ((*answer)->body, "no");
    EXPECT_THAT(ends.second->arrived, StartsWith("POST / HTTP/1.1\r\n"));
}

TEST_F(HttpUpgradeTest, WhoeverLeavesBeforeTheAnswerGetsNoConnection) {
    serve();
    bool begun = false;
    {
        auto caller = call();
        caller.send(put("{}", kOffer));
        is_asked(1);
    }
    const auto kept = std::make_shared<int>(0);
    Response out{};
    out.status = 101;
    out.upgrade = std::make_shared<const Upgrade>(
        Upgrade{"shoal-exec", [&begun, kept](const std::shared_ptr<Pipe>&) { begun = true; }});
    std::exchange(pending, {})[0](std::exchange(out, {}));
    EXPECT_TRUE(until([&] { return server->connections() == 0 && kept.use_count() == 1; }))
        << "what waits for him is let go of";
    EXPECT_FALSE(begun);
}

TEST_F(HttpUpgradeTest, OtherProtocolsAreNotOffered) {
    serve();
    auto caller = call();
    caller.send(put("{}", "Connection: Upgrade\r\nUpgrade: h2c\r\n"));
    is_asked(1);
    EXPECT_EQ(offered_upgrade(requests[0]), "");
}

}  // namespace
}  // namespace shoal::host::http::tests
