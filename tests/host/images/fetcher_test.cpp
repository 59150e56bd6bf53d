// Blobs from nodes that die, lie, have half of it, or never had it.
#include "node/images/fetcher.h"

#include "tests/support/folder.h"

#include <asio/post.hpp>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <deque>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace shoal::host::images {
namespace {

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

constexpr NodeId kAnn{0, 1};
constexpr NodeId kHolder{0, 2};

std::size_t number(const std::string& text) {
    std::size_t out = 0;
    std::from_chars(text.data(), text.data() + text.size(), out);
    return out;
}

class FetcherTest : public ::testing::Test {
protected:
    struct Holder {
        std::string blob{};
        std::size_t pieces_left = 1000;        // then it is dead
        std::size_t in_time = kPieceMax;       // larger pieces come late
        std::deque<std::string> on_its_way{};  // said before it has the blob
    };

    FetcherTest() {
        world_.sources = [this](const std::string&, const std::string&) {
            std::vector<Source> out;
            for (const auto& [node, holder] : holders_) {
                out.push_back({.node = node, .pulls = !holder.on_its_way.empty()});
            }
            return out;
        };
        world_.disks = std::make_shared<Disks>(loop_.get_executor());
        world_.name_of = [](const NodeId& node) { return node == kAnn ? "ann" : "bob"; };
        world_.ask = [this](const NodeId& node, const http::Request& request, const auto& done) {
            asked_.push_back(node);
            const auto offset = number(request.query.at("offset"));
            const auto length = number(request.query.at("length"));
            offsets_.push_back(offset);
            lengths_.push_back(length);
            auto& holder = holders_[node];
            if (holder.pieces_left == 0) {
                asio::post(loop_, [done] { done(fail(Errc::Unavailable, "is dead")); });
                return;
            }
            if (length > holder.in_time) {
                asio::post(loop_, [done] { done(fail(Errc::TimedOut, "is slow")); });
                return;
            }
            if (request.query.contains("image") && !holder.on_its_way.empty()) {
                http::Response comes{.status = kOnItsWay, .body = holder.on_its_way.front()};
                holder.on_its_way.pop_front();
                asio::post(loop_, [done, comes] { done(comes); });
                return;
            }
            --holder.pieces_left;
            http::Response answer{
                .body = holder.blob.substr(std::min(offset, holder.blob.size()), length)};
            asio::post(loop_, [done, answer] { done(answer); });
        };
    }

    Result<void> fetch(const std::string& blob, std::int64_t size) {
        Fetcher fetcher{loop_, world_};
        return fetch(fetcher, blob, size);
    }

    Result<void> fetch(Fetcher& fetcher, const std::string& blob, std::int64_t size) {
        std::optional<Result<void>> out;
        fetcher.fetch(
            "sha256:image", {.digest = oci::sha256(blob), .size = size}, path(),
            [this] { return lengths_.size() < wanted_for_; },
            [&](Result<void> done) { out = std::move(done); });
        loop_.restart();
        loop_.run();
        if (!out) return fail(Errc::Io, "it never answered");
        return *out;
    }

    Result<void> fetch(const std::string& blob) {
        return fetch(blob, static_cast<std::int64_t>(blob.size()));
    }

    [[nodiscard]] std::string path() const { return (folder_.path() / "blob").string(); }

    [[nodiscard]] std::string content() const {
        std::ifstream in{path(), std::ios::binary};
        return {std::istreambuf_iterator<char>{in}, {}};
    }

    // Larger than two pieces.
    static std::string large() {
        std::string out;
        while (out.size() < 2 * kPieceMax + 5) {
            out += std::to_string(out.size());
        }
        return out;
    }

    tests::Folder folder_;
    asio::io_context loop_{1};
    std::map<NodeId, Holder> holders_;
    std::vector<NodeId> asked_;
    std::vector<std::size_t> offsets_;
    std::vector<std::size_t> lengths_;
    std::size_t wanted_for_ = 1000;  // pieces
    Fetcher::World world_;
};

TEST_F(FetcherTest, ComesPieceByPiece) {
    holders_[kAnn] = {large()};
    ASSERT_TRUE(fetch(large()));
    EXPECT_EQ(content(), large());
    EXPECT_THAT(offsets_, ElementsAre(0, kPieceMax, 2 * kPieceMax));
}

TEST_F(FetcherTest, EndsInTheMiddleOnceNobodyWantsIt) {
    holders_[kAnn] = {large()};
    wanted_for_ = 1;
    EXPECT_EQ(fetch(large()).error().code, Errc::Unavailable);
    EXPECT_EQ(content().size(), kPieceMax) << "and is there should anybody want it again";
}

TEST_F(FetcherTest, ADocumentComesWithoutKnowingItsSize) {
    holders_[kAnn] = {"{}"};
    ASSERT_TRUE(fetch("{}", 0));
    EXPECT_EQ(content(), "{}");
}

TEST_F(FetcherTest, AnotherHolderGoesOnWhereOneDied) {
    holders_[kAnn] = {large(), 1};
    holders_[kHolder] = {large()};
    ASSERT_TRUE(fetch(large()));
    EXPECT_EQ(content(), large());
    EXPECT_EQ(std::count(offsets_.begin(), offsets_.end(), 0U), 1) << "nothing came twice";
}

TEST_F(FetcherTest, OverASlowLinkSmallerPiecesComeInTime) {
    holders_[kAnn] = {.blob = large(), .in_time = 300'000};
    Fetcher fetcher{loop_, world_};
    ASSERT_TRUE(fetch(fetcher, large(), static_cast<std::int64_t>(large().size())));
    EXPECT_EQ(content(), large());
    EXPECT_EQ(std::count(lengths_.begin(), lengths_.end(), kPieceMax), 1);
    // The next blob begins with what has proved itself.
    std::filesystem::remove(path());
    lengths_.clear();
    ASSERT_TRUE(fetch(fetcher, large(), static_cast<std::int64_t>(large().size())));
    EXPECT_LE(lengths_.front(), 300'000 + kPieceMin);
}

TEST_F(FetcherTest, TheRestOfABlobSaysNothingOfTheLink) {
    holders_[kAnn] = {large()};
    Fetcher fetcher{loop_, world_};
    for (int i = 0; i < 2; ++i) {
        std::filesystem::remove(path());
        ASSERT_TRUE(fetch(fetcher, large(), static_cast<std::int64_t>(large().size())));
    }
    EXPECT_EQ(std::count(lengths_.begin(), lengths_.end(), kPieceMax), 4);
}

TEST_F(FetcherTest, WhoAsksTheRegistryIsWaitedForWhileItGetsOn) {
    holders_[kAnn] = {.blob = large(), .on_its_way = {"1", "2", "3", "4", "5", "6"}};
    ASSERT_TRUE(fetch(large()));
    EXPECT_EQ(content(), large());
    holders_[kAnn].on_its_way = {20, "no further"};
    std::filesystem::remove(path());
    const auto given_up = fetch(large());
    ASSERT_FALSE(given_up);
    EXPECT_EQ(given_up.error().code, Errc::NotFound) << "and the registry is asked from here";
    EXPECT_THAT(given_up.error().detail,
                HasSubstr("ann: its download from the registry makes no progress"));
}

TEST_F(FetcherTest, WhatNobodyWaitsForLeavesTheWireToOthers) {
    holders_[kAnn] = {large()};
    world_.rate = [](const std::string&) { return std::uint64_t{40} << 20U; };
    const auto began = std::chrono::steady_clock::now();
    ASSERT_TRUE(fetch(large()));
    // Two pieces of 4 MiB, and a rest.
    EXPECT_GE(std::chrono::steady_clock::now() - began, std::chrono::milliseconds{200});
}

TEST_F(FetcherTest, WhatAnEarlierAttemptLeftIsNotFetchedAgain) {
    holders_[kAnn] = {large(), 1};
    ASSERT_FALSE(fetch(large()));
    holders_[kAnn].pieces_left = 1000;
    offsets_.clear();
    ASSERT_TRUE(fetch(large()));
    EXPECT_EQ(offsets_.front(), kPieceMax);
    EXPECT_EQ(content(), large());
}

TEST_F(FetcherTest, WrongBytesAreThrownAwayAndTheirSenderIsNotAskedAgain) {
    auto wrong = large();
    wrong.back() = 'x';
    holders_[kAnn] = {wrong};
    holders_[kHolder] = {large()};
    ASSERT_TRUE(fetch(large()));
    EXPECT_EQ(content(), large());
    EXPECT_EQ(std::count(asked_.begin(), asked_.end(), kAnn), 3);
}

TEST_F(FetcherTest, AnOldFileThatIsWrongCostsNobodyHisName) {
    std::ofstream{path()} << "xx";
    holders_[kAnn] = {"{}"};
    ASSERT_TRUE(fetch("{}"));
    EXPECT_EQ(content(), "{}");
    std::ofstream{path()} << "far too long";
    ASSERT_TRUE(fetch("{}"));
}

TEST_F(FetcherTest, FailsWithWhatEachHolderSaid) {
    holders_[kAnn] = {"{", 1000};
    holders_[kHolder] = {"{}", 0};
    const auto got = fetch("{}");
    ASSERT_FALSE(got);
    EXPECT_EQ(got.error().code, Errc::NotFound);
    EXPECT_THAT(got.error().detail,
                AllOf(HasSubstr("ann: it has only a part of it"), HasSubstr("bob: is dead")));
}

TEST_F(FetcherTest, FailsWhereNobodyHasIt) {
    const auto got = fetch("{}");
    ASSERT_FALSE(got);
    EXPECT_EQ(got.error().detail, "no node that can be reached holds it");
}

TEST_F(FetcherTest, AnswersNobodyOnceItIsGone) {
    holders_[kAnn] = {"{}"};
    bool answered = false;
    {
        Fetcher fetcher{loop_, world_};
        fetcher.fetch(
            "sha256:image", {.digest = oci::sha256("{}"), .size = 2}, path(), [] { return true; },
            [&](const Result<void>&) { answered = true; });
    }
    loop_.run();
    EXPECT_FALSE(answered);
}

}  // namespace
}  // namespace shoal::host::images
