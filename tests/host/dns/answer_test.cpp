// Questions as resolvers ask them, and what they get.
#include "node/network/dns/answer.h"

#include "node/network/dns/answer_cache.h"
#include "node/network/dns/server.h"

#include <asio/io_context.hpp>
#include <asio/ip/udp.hpp>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>
#include <string_view>

namespace shoal::host::dns {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

constexpr std::uint16_t kA = 1;
constexpr std::uint16_t kNs = 2;
constexpr std::uint16_t kSoa = 6;
constexpr std::uint16_t kPtr = 12;
constexpr std::uint16_t kAaaa = 28;
constexpr std::uint16_t kSrv = 33;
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

bool ends_with(const Bytes& answer, const Bytes& tail) {
    return answer.size() > tail.size() && std::equal(tail.rbegin(), tail.rend(), answer.rbegin());
}

bool contains(const Bytes& answer, const Bytes& part) {
    return std::search(answer.begin(), answer.end(), part.begin(), part.end()) != answer.end();
}

// Sends one question by UDP and waits for its answer.
Bytes ask_by_udp(const Endpoint& at, const Bytes& bytes) {
    asio::io_context loop;
    asio::ip::udp::socket socket{loop};
    socket.connect({asio::ip::make_address(at.ip), at.port});
    socket.send(asio::buffer(bytes));
    Bytes got(512);
    got.resize(socket.receive(asio::buffer(got)));
    return got;
}

class Answers : public testing::Test {
protected:
    Answers() { set("web.shop.shoal.internal", {.addresses = {"192.0.2.1", "2001:db8::1"}}); }

    void set(const std::string& name, const catalog::Records& records) {
        known_.zone.replace(name, {{name, records}});
    }

    Bytes ask(std::string_view name, std::uint16_t type, bool by_tcp = false) {
        const auto bytes = question(name, type);
        return answer(known_, {bytes, by_tcp, 7, near_}).value_or(Bytes{0});
    }

    Known known_{.domain = "shoal.internal", .node = "n1"};
    const Near* near_ = nullptr;
};

TEST_F(Answers, AreOfTheTypeThatIsAskedFor) {
    EXPECT_EQ(counts(ask("web.shop.shoal.internal", kA)), (Counts{0, 1, 0, false}));
    EXPECT_EQ(counts(ask("Web.Shop.Shoal.Internal", kAaaa)), (Counts{0, 1, 0, false}));
}

TEST_F(Answers, AreThoseOfTheAskersProjectFirst) {
    const Near near{.hosts = "10.9.0.7\tweb\n", .project = "shop"};
    EXPECT_EQ(counts(ask("web", kA)), (Counts{3, 0, 1, false}));
    near_ = &near;
    EXPECT_TRUE(ends_with(ask("Web", kA), {10, 9, 0, 7}));
    EXPECT_TRUE(ends_with(ask("web.shop.shoal.internal", kA), {10, 9, 0, 7}));
    EXPECT_EQ(counts(ask("web.other.shoal.internal", kA)), (Counts{3, 0, 1, false}));
    EXPECT_EQ(counts(ask("web", kAaaa)), (Counts{0, 0, 1, false}));
}

TEST_F(Answers, KnowAllThatTheHostsFileOfTheAskerHas) {
    const Near near{.hosts =
                        "127.0.0.1 localhost\n::1 localhost ip6-localhost\n"
                        "10.9.0.2\tpond.sea Pond # me\n10.9.0.1 host.shoal.internal\n10.9.0.8 pond",
                    .zone = {{"tasks.web", {.addresses = {"10.9.0.3", "10.9.0.4"}}}}};
    near_ = &near;
    EXPECT_TRUE(ends_with(ask("host.shoal.internal", kA), {10, 9, 0, 1}));
    EXPECT_TRUE(ends_with(ask("pond", kA), {10, 9, 0, 2}));
    EXPECT_EQ(counts(ask("pond", kA)).answers, 1U);
    EXPECT_EQ(counts(ask("localhost", kAaaa)).answers, 1U);
    EXPECT_TRUE(ends_with(ask("2.0.9.10.in-addr.arpa", kPtr), {3, 's', 'e', 'a', 0}));
    EXPECT_EQ(counts(ask("tasks.web", kA)).answers, 2U);
    EXPECT_THAT(ask("me", kA), IsEmpty());
}

TEST_F(Answers, LeadAContainerToAReplicaItselfAndOthersToItsNode) {
    const std::string slot = "0.web.shop.shoal.internal";
    set(slot, {.addresses = {"192.0.2.1"}, .places = {{0x4e21, 1, slot, 0x1f90}}});
    EXPECT_TRUE(ends_with(ask(slot, kA), {192, 0, 2, 1}));
    EXPECT_TRUE(contains(ask(slot, kSrv), {0, 1, 0x4e, 0x21}));
    const Near near{.hosts = "10.9.0.7 0.web.shop\n", .project = "shop"};
    near_ = &near;
    EXPECT_TRUE(ends_with(ask(slot, kA), {10, 9, 0, 7}));
    EXPECT_TRUE(contains(ask(slot, kSrv), {0, 1, 0x1f, 0x90}));
    EXPECT_TRUE(ends_with(ask(slot, kSrv), {10, 9, 0, 7}));
}

TEST_F(Answers, OfAContainerComeFromTheHostForShortNamesAndConsul) {
    const Near near;
    for (const auto* name : {"nas", "vault.service.consul"}) {
        near_ = nullptr;
        EXPECT_EQ(counts(ask(name, kA)).status, 3U);
        near_ = &near;
        EXPECT_THAT(ask(name, kA), IsEmpty());
        const auto bytes = question(name, kA);
        const Asked asked{.bytes = bytes, .near = &near};
        const auto forward = forward_of(known_, asked);
        EXPECT_TRUE(forward.is_unlikely);
        for (const auto& upstream : {Bytes{}, failure(bytes, Failure::Server)}) {
            EXPECT_EQ(counts(answer_with(known_, asked, forward, upstream)).status, 3U);
        }
    }
}

TEST_F(Answers, ForReservedNamesNeverComeFromOtherServers) {
    const Near near{.hosts = "10.9.0.7 db-0.db\n",
                    .zone = {{"db", {.addresses = {"10.9.0.7"}, .places = {{5, 1, "db-0.db", 5}}}}},
                    .reserved = {"db.dev", ".cluster.local"}};
    near_ = &near;
    for (const auto* name : {"DB.dev", "a.b.svc.cluster.local"}) {
        EXPECT_EQ(counts(ask(name, kA)).status, 3U) << name;
    }
    for (const auto* name : {"www.db.dev", "go.dev", "mycluster.local"}) {
        EXPECT_THAT(ask(name, kA), IsEmpty()) << name;
    }
    EXPECT_TRUE(contains(ask("db", kSrv), {0, 1, 0, 5, 4, 'd', 'b', '-', '0'}));
}

TEST_F(Answers, HaveTheRecordsOfBothZones) {
    set("shoal.internal", {});
    set("consul", {});
    set("pg.service.consul", {.addresses = {"192.0.2.5"}});
    for (const auto* apex : {"shoal.internal", "consul"}) {
        EXPECT_EQ(counts(ask(apex, kSoa)), (Counts{0, 1, 0, false}));
        EXPECT_TRUE(contains(ask(apex, kNs), {2, 'n', '1', 4, 'n', 'o', 'd', 'e'}));
    }
    EXPECT_TRUE(ends_with(ask("pg.service.dc1.consul", kA), {192, 0, 2, 5}));
    EXPECT_FALSE(contains(ask("none.service.consul", kA), to_bytes("shoal")));
}

TEST_F(Answers, RefuseALaterVersionOfEdns) {
    auto bytes = question("web.shop.shoal.internal", kA);
    bytes[11] = 1;
    bytes.insert(bytes.end(), {0, 0, 41, 4, 0, 0, 1, 0, 0, 0, 0});
    const auto got = answer(known_, {bytes}).value_or(Bytes{});
    EXPECT_EQ(counts(got), (Counts{0, 0, 0, false}));
    EXPECT_TRUE(ends_with(got, {1, 0, 0, 0, 0, 0})) << "BADVERS, and version 0";
}

// Musl asks for both kinds at once, and takes an error for one as an error for both.
TEST_F(Answers, SayThatThereIsNoneWithoutAnError) {
    set("web.shop.shoal.internal", {.addresses = {"192.0.2.1"}});
    EXPECT_EQ(counts(ask("web.shop.shoal.internal", kAaaa)), (Counts{0, 0, 1, false}));
    EXPECT_EQ(counts(ask("nobody.shoal.internal", kA)), (Counts{3, 0, 1, false}));
}

TEST_F(Answers, SurviveWhatIsNoName) {
    set("web.shop.shoal.internal",
        {.places = {{80, 1, std::string(64, 'x') + ".shop"}, {80, 1, "a..b"}}});
    EXPECT_EQ(counts(ask("web.shop.shoal.internal", kSrv)), (Counts{0, 2, 0, false}));
}

TEST_F(Answers, LeaveToOthersWhatIsTheirs) {
    EXPECT_THAT(ask("example.org", kA), IsEmpty());
    EXPECT_EQ(counts(ask("web", kA)).status, 3U) << "nobody outside knows names without a dot";
}

TEST_F(Answers, BringTheAddressesOfARegisteredHostAlong) {
    Known outside{.domain = "example"};
    outside.zone.replace("", {{"app.example", {.addresses = {"192.0.2.9"}}}});
    set("users.shoal.internal", {.hosts = {"app.example"}});
    Server without_upstream;
    Server theirs;
    Server ours;
    theirs.show(std::move(outside));
    ours.show(std::move(known_));
    const Endpoint any{"127.0.0.1", 0};
    const auto refuses = without_upstream.listen(any, {}, false).value();
    EXPECT_EQ(counts(ask_by_udp(refuses, question("app.example", kA))).status, 5U);
    const auto at =
        ours.listen(any, {refuses, theirs.listen(any, {}, false).value()}, false).value();
    const auto got = ask_by_udp(at, question("users.shoal.internal", kA));
    ASSERT_EQ(counts(got), (Counts{0, 2, 0, false}));
    EXPECT_THAT(Bytes(got.end() - 4, got.end()), ElementsAre(192, 0, 2, 9));
}

TEST_F(Answers, AreTheAliasAloneWhereNobodyKnowsItsHost) {
    set("users.shoal.internal", {.hosts = {"app.example"}});
    const auto bytes = question("users.shoal.internal", kA);
    const auto forward = forward_of(known_, {bytes});
    EXPECT_EQ(counts(answer_with(known_, {bytes}, forward, {})), (Counts{0, 1, 0, false}));
    const auto foreign = question("app.example", kA);
    EXPECT_EQ(forward_of(known_, {foreign}).question, foreign);
    EXPECT_EQ(counts(answer_with(known_, {foreign}, {}, {})).status, 2U);
}

// The name server of the host may pass such a name back here, and so on for ever.
TEST_F(Answers, AskNobodyElseForAHostOfTheirOwnZone) {
    set("users.shoal.internal", {.hosts = {"web.shop.shoal.internal"}});
    EXPECT_EQ(counts(ask("users.shoal.internal", kA)), (Counts{0, 2, 0, false}));
    set("users.shoal.internal", {.hosts = {"users.shoal.internal"}});
    EXPECT_EQ(counts(ask("users.shoal.internal", kA)), (Counts{0, 1, 0, false}));
}

TEST_F(Answers, AreCachedForEachAskerUnlessTheirOrderChanges) {
    AnswerCache cache;
    const Near near{.hosts = "10.9.0.7 web.shop.shoal.internal\n"};
    auto query = question("web.shop.shoal.internal", kA);
    auto expected = cache.answer(known_, {query}).value();
    set("web.shop.shoal.internal", {.addresses = {"192.0.2.1", "192.0.2.2"}});
    expected[1] = ++query[1];
    EXPECT_EQ(cache.answer(known_, {query}), expected);
    EXPECT_TRUE(
        ends_with(cache.answer(known_, {.bytes = query, .near = &near}).value(), {10, 9, 0, 7}));
    cache.clear();
    std::set<Bytes> orders;
    for (std::uint64_t draw = 0; draw < 20; ++draw) {
        orders.insert(cache.answer(known_, {.bytes = query, .draw = draw}).value());
    }
    EXPECT_THAT(orders, SizeIs(2));
}

TEST_F(Answers, AreNotCachedBeyondAChangeOfTheZone) {
    Server server;
    const auto at = server.listen({"127.0.0.1", 0}, {}, false).value();
    const std::string name = "web.shop.shoal.internal";
    // The server answers some dozen queries in a row before it takes a change.
    const auto becomes = [&](const Bytes& address) {
        for (int attempt = 0; attempt < 1000; ++attempt) {
            if (ends_with(ask_by_udp(at, question(name, kA)), address)) return true;
        }
        return false;
    };
    server.show(std::move(known_));
    EXPECT_TRUE(becomes({192, 0, 2, 1}));
    server.change({{name, {{name, {.addresses = {"192.0.2.2"}}}}}});
    EXPECT_TRUE(becomes({192, 0, 2, 2}));
    Known other{.domain = "shoal.internal"};
    other.zone.replace(name, {{name, {.addresses = {"192.0.2.3"}}}});
    server.show(std::move(other));
    EXPECT_TRUE(becomes({192, 0, 2, 3}));
}

TEST_F(Answers, AreCutWhereTheyDoNotFit) {
    std::vector<std::string> addresses;
    for (int i = 1; i <= 200; ++i) {
        addresses.push_back("192.0.2." + std::to_string(i));
    }
    set("web.shop.shoal.internal", {.addresses = addresses});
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

TEST(Failures, RepeatTheQuestion) {
    const auto asked = question("example.org", kA);
    const auto bytes = failure(asked, Failure::Server);
    EXPECT_TRUE(ends_with(bytes, Bytes(asked.begin() + 4, asked.end())));
    EXPECT_EQ(bytes[0], 0x12);
    EXPECT_EQ(counts(bytes).status, 2U);
}

TEST(Upstream, IsNeverTheStubOfSystemdResolved) {
    EXPECT_EQ(without_stub("nameserver 127.0.0.53\n", "behind"), "behind");
    EXPECT_EQ(without_stub("nameserver 127.0.0.1\n", "behind"), "nameserver 127.0.0.1\n");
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
