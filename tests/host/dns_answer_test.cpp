// Questions as resolvers ask them, and what they get.
#include "node/host/dns/answer.h"
#include "node/host/dns/server.h"

#include <asio/io_context.hpp>
#include <asio/ip/udp.hpp>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string_view>

namespace shoal::host::dns {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

constexpr std::uint16_t kA = 1;
constexpr std::uint16_t kAaaa = 28;
constexpr std::size_t kHead = 12;

// By hand, without what answers them.
Bytes question(std::string_view name, std::uint16_t type) {
    Bytes out{0x12, 0x34, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0};
    while (!name.empty()) {
        const auto end = std::min(name.find('.'), name.size());
        out.push_back(static_cast<std::uint8_t>(end));
        out.insert(out.end(), name.begin(), name.begin() + static_cast<std::ptrdiff_t>(end));
        name.remove_prefix(std::min(end + 1, name.size()));
    }
    out.push_back(0);
    for (const unsigned byte : {0U, unsigned{type}, 0U, 1U}) {
        out.push_back(static_cast<std::uint8_t>(byte));
    }
    return out;
}

struct Counts {
    unsigned status;
    unsigned answers;
    unsigned authorities;
    bool cut;
    friend bool operator==(const Counts&, const Counts&) = default;
};

Counts counts(const Bytes& bytes) {
    if (bytes.size() < kHead) return {99, 0, 0, false};
    return {bytes[3] & 15U, bytes[6] * 256U + bytes[7], bytes[8] * 256U + bytes[9],
            (bytes[2] & 2U) != 0};
}

class Answers : public testing::Test {
protected:
    Answers() {
        known_.domain = "shoal.internal";
        known_.zone["web.shop.shoal.internal"].addresses = {"192.0.2.1", "2001:db8::1"};
    }

    Bytes ask(std::string_view name, std::uint16_t type, bool by_tcp = false) {
        const auto bytes = question(name, type);
        return answer(known_, {bytes, by_tcp, 7, near_}).value_or(Bytes{0});
    }

    Known known_;
    const Near* near_ = nullptr;
};

TEST_F(Answers, AreOfTheTypeThatIsAskedFor) {
    EXPECT_EQ(counts(ask("web.shop.shoal.internal", kA)), (Counts{0, 1, 0, false}));
    EXPECT_EQ(counts(ask("Web.Shop.Shoal.Internal", kAaaa)), (Counts{0, 1, 0, false}));
}

TEST_F(Answers, AreThoseOfTheAskersProjectFirst) {
    const auto ends_with = [](const Bytes& answer, const Bytes& tail) {
        return answer.size() > tail.size() &&
               std::equal(tail.rbegin(), tail.rend(), answer.rbegin());
    };
    Near near{.project = "shop"};
    near.zone["web"].addresses = {"10.9.0.7"};
    EXPECT_EQ(counts(ask("web", kA)), (Counts{3, 0, 1, false}));
    near_ = &near;
    EXPECT_TRUE(ends_with(ask("Web", kA), {10, 9, 0, 7}));
    EXPECT_TRUE(ends_with(ask("web.shop.shoal.internal", kA), {10, 9, 0, 7}));
    EXPECT_EQ(counts(ask("web.other.shoal.internal", kA)), (Counts{3, 0, 1, false}));
    EXPECT_EQ(counts(ask("web", kAaaa)), (Counts{0, 0, 1, false}));
}

// Musl asks for both kinds at once, and takes an error for one as an error for both.
TEST_F(Answers, SayThatThereIsNoneWithoutAnError) {
    known_.zone["web.shop.shoal.internal"].addresses = {"192.0.2.1"};
    EXPECT_EQ(counts(ask("web.shop.shoal.internal", kAaaa)), (Counts{0, 0, 1, false}));
    EXPECT_EQ(counts(ask("nobody.shoal.internal", kA)), (Counts{3, 0, 1, false}));
}

TEST_F(Answers, SurviveWhatIsNoName) {
    known_.zone["web.shop.shoal.internal"].places = {{80, 1, std::string(64, 'x') + ".shop"},
                                                     {80, 1, "a..b"}};
    constexpr std::uint16_t kSrv = 33;
    EXPECT_EQ(counts(ask("web.shop.shoal.internal", kSrv)), (Counts{0, 2, 0, false}));
}

TEST_F(Answers, LeaveToOthersWhatIsTheirs) {
    EXPECT_THAT(ask("example.org", kA), IsEmpty());
    EXPECT_EQ(counts(ask("web", kA)).status, 3U) << "nobody outside knows names without a dot";
}

TEST_F(Answers, BringTheAddressesOfARegisteredHostAlong) {
    Known outside{.domain = "example"};
    outside.zone["app.example"].addresses = {"192.0.2.9"};
    known_.zone["users.shoal.internal"].hosts = {"app.example"};
    Server theirs;
    Server ours;
    theirs.show(std::make_shared<Known>(outside));
    ours.show(std::make_shared<Known>(known_));
    const Endpoint any{"127.0.0.1", 0};
    const auto at = ours.listen(any, {theirs.listen(any, {}).value()}).value();
    asio::io_context loop;
    asio::ip::udp::socket socket{loop};
    socket.connect({asio::ip::make_address(at.ip), at.port});
    socket.send(asio::buffer(question("users.shoal.internal", kA)));
    Bytes got(512);
    got.resize(socket.receive(asio::buffer(got)));
    ASSERT_EQ(counts(got), (Counts{0, 2, 0, false}));
    EXPECT_THAT(Bytes(got.end() - 4, got.end()), ElementsAre(192, 0, 2, 9));
}

TEST_F(Answers, AreTheAliasAloneWhereNobodyKnowsItsHost) {
    known_.zone["users.shoal.internal"].hosts = {"app.example"};
    const auto bytes = question("users.shoal.internal", kA);
    EXPECT_EQ(counts(answer_with(known_, {bytes}, {})), (Counts{0, 1, 0, false}));
    const auto foreign = question("app.example", kA);
    EXPECT_EQ(question_for_others(known_, {foreign}), foreign);
    EXPECT_EQ(counts(answer_with(known_, {foreign}, {})).status, 2U);
}

// The name server of the host may pass such a name back here, and so on for ever.
TEST_F(Answers, AskNobodyElseForAHostOfTheirOwnZone) {
    known_.zone["users.shoal.internal"].hosts = {"web.shop.shoal.internal"};
    EXPECT_EQ(counts(ask("users.shoal.internal", kA)), (Counts{0, 2, 0, false}));
    known_.zone["users.shoal.internal"].hosts = {"users.shoal.internal"};
    EXPECT_EQ(counts(ask("users.shoal.internal", kA)), (Counts{0, 1, 0, false}));
}

TEST_F(Answers, AreCutWhereTheyDoNotFit) {
    auto& addresses = known_.zone["web.shop.shoal.internal"].addresses;
    addresses.clear();
    for (int i = 1; i <= 200; ++i) {
        addresses.push_back("192.0.2." + std::to_string(i));
    }
    const auto cut = ask("web.shop.shoal.internal", kA);
    EXPECT_LE(cut.size(), 512U);
    EXPECT_TRUE(counts(cut).cut);
    EXPECT_GT(counts(cut).answers, 15U);
    EXPECT_EQ(counts(ask("web.shop.shoal.internal", kA, true)), (Counts{0, 200, 0, false}));
}

TEST_F(Answers, AreNotGivenToWhatIsNoQuestion) {
    auto bytes = question("web.shop.shoal.internal", kA);
    bytes[2] |= 0x80;  // an answer
    EXPECT_FALSE(answer(known_, {bytes}));
    for (std::size_t size = 0; size < bytes.size(); ++size) {
        EXPECT_FALSE(answer(known_, {ByteView{bytes}.first(size)})) << size;
    }
}

TEST(Failures, HaveTheNumberOfTheQuestion) {
    const auto bytes = failure(question("example.org", kA));
    ASSERT_THAT(bytes, SizeIs(kHead));
    EXPECT_EQ(bytes[0], 0x12);
    EXPECT_EQ(counts(bytes).status, 2U);
}

TEST(Upstream, IsTheHostsButNeverThisServer) {
    const std::string text =
        "search x\nnameserver 192.0.2.53\nnameserver 127.0.0.1\nnameserver bad\n";
    EXPECT_THAT(servers_in(text, {"127.0.0.1", 53}), ElementsAre(Endpoint{"192.0.2.53", 53}));
    EXPECT_THAT(servers_in(text, {"0.0.0.0", 53}), ElementsAre(Endpoint{"192.0.2.53", 53}));
    EXPECT_THAT(servers_in(text, {"127.0.0.1", 5353}), SizeIs(2));
}

}  // namespace
}  // namespace shoal::host::dns
