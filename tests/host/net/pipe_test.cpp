// A pipe to a peer, over which one node's API is asked through another.
#include "tests/host/net/net_pair.h"

#include <optional>

namespace shoal::host::tests {
namespace {

struct PipeTest : TransportTest {};

TEST_F(PipeTest, PassesAPipeToAPeer) {
    auto& a = node();
    auto& b = node(second());
    std::shared_ptr<Pipe> near;
    a.transport->open_relay(b.id(), b.at, [&](Result<std::shared_ptr<Pipe>> pipe) {
        ASSERT_TRUE(pipe) << pipe.error().detail;
        near = *pipe;
    });
    ASSERT_TRUE(until([&] { return near && !b.pipes.empty(); }));
    const auto far = std::exchange(b.pipes, {}).front();
    EXPECT_EQ(far->peer(), a.id());

    const std::string big(3U << 20U, 'q');
    std::string got;
    bool over = false;
    std::function<void(Result<Bytes>)> take = [&](Result<Bytes> piece) {
        ASSERT_TRUE(piece) << piece.error().detail;
        over = piece->empty();
        got += to_text(*piece);
        if (!over) far->read(take);
    };
    far->read(take);
    near->write(to_bytes(big), [&](Result<void> sent) {
        EXPECT_TRUE(sent);
        near->finish();
    });
    ASSERT_TRUE(until([&] { return over; }));
    EXPECT_EQ(got, big);

    std::string answer;
    near->read([&](Result<Bytes> piece) { answer = to_text(*piece); });
    far->write(to_bytes("200 OK"), [&](Result<void>) { far->finish(); });
    ASSERT_TRUE(until([&] { return !answer.empty(); }));
    EXPECT_EQ(answer, "200 OK");
    EXPECT_TRUE(a.broken.empty());
    EXPECT_TRUE(b.broken.empty());
}

TEST_F(PipeTest, TellsTheReaderOfAPipeThatThePeerDied) {
    auto& a = node();
    auto& b = node(second());
    std::shared_ptr<Pipe> near;
    a.transport->open_relay(
        b.id(), b.at, [&](Result<std::shared_ptr<Pipe>> pipe) { near = pipe.value_or(nullptr); });
    ASSERT_TRUE(until([&] { return near && !b.pipes.empty(); }));
    std::optional<Result<Bytes>> read;
    near->read([&](Result<Bytes> piece) { read = std::move(piece); });
    drop(b);
    ASSERT_TRUE(until([&] { return read.has_value(); }));
    EXPECT_FALSE(*read);
}

TEST_F(PipeTest, SaysWhyARelayCannotBeOpened) {
    auto& a = node();
    auto& b = node(second());
    const auto at = b.at;
    drop(b);
    std::optional<Error> error;
    a.transport->open_relay({1, 1}, at, [&](Result<std::shared_ptr<Pipe>> pipe) {
        if (!pipe) error = pipe.error();
    });
    ASSERT_TRUE(until([&] { return error.has_value(); }));
    EXPECT_NE(error->detail.find(to_string(at)), std::string::npos);
}

}  // namespace
}  // namespace shoal::host::tests
