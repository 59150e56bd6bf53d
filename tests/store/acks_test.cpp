// When a write that waits for copies is answered, and when it is sent again.
#include "store/acks.h"

#include <gtest/gtest.h>

#include <chrono>
#include <limits>

namespace shoal::store {
namespace {

class AcksTest : public testing::Test {
protected:
    [[nodiscard]] Acks::Waiting write() const {
        return {.request = 1,
                .key = "k",
                .version = 7,
                .wanted = 3,
                .deadline = deadline_,
                .resend_at = resend_at_};
    }

    const Instant start_{};
    const Instant resend_at_ = start_ + std::chrono::seconds{1};
    const Instant deadline_ = start_ + std::chrono::seconds{2};
    const NodeId a_{1, 1};
    const NodeId b_{2, 2};
    Peers peers_{{a_, Standing::Alive}, {b_, Standing::Alive}};
    Acks acks_;
};

TEST_F(AcksTest, AWriteWithTooFewCopiesIsSentAgainOnce) {
    acks_.wait(write());
    acks_.heard(a_, "k", 7);
    EXPECT_TRUE(acks_.take_due(start_, peers_).empty());
    EXPECT_EQ(acks_.wakeup(), resend_at_);

    auto due = acks_.take_due(resend_at_, peers_);
    ASSERT_EQ(due.size(), 1U);
    EXPECT_EQ(std::get<Acks::Resend>(due[0]).key, "k");
    EXPECT_EQ(std::get<Acks::Resend>(due[0]).version, 7U);
    EXPECT_TRUE(acks_.take_due(resend_at_, peers_).empty());
    EXPECT_EQ(acks_.wakeup(), deadline_);

    due = acks_.take_due(deadline_, peers_);
    ASSERT_EQ(due.size(), 1U);
    EXPECT_EQ(std::get<WriteDone>(due[0]).acked, 2U);
    EXPECT_EQ(acks_.wakeup(), kNever);
}

TEST_F(AcksTest, AWriteWithEnoughCopiesIsNotSentAgain) {
    acks_.wait(write());
    acks_.heard(a_, "k", 7);
    acks_.heard(b_, "k", 7);
    const auto due = acks_.take_due(resend_at_, peers_);
    ASSERT_EQ(due.size(), 1U);
    EXPECT_EQ(std::get<WriteDone>(due[0]).acked, 3U);
    EXPECT_EQ(acks_.wakeup(), kNever);
}

TEST_F(AcksTest, AWriteThatIsAnsweredEarlyWithTooFewCopiesIsSentAgainAfterTheAnswer) {
    acks_.wait(write());
    acks_.heard(a_, "k", 7);
    peers_[b_] = Standing::Dead;
    const auto due = acks_.take_due(start_, peers_);
    ASSERT_EQ(due.size(), 2U);
    EXPECT_TRUE(std::holds_alternative<WriteDone>(due[0]));
    EXPECT_TRUE(std::holds_alternative<Acks::Resend>(due[1]));
}

TEST_F(AcksTest, AWriteWithoutAResendIsOnlyAnsweredWhateverItsRequestNumber) {
    auto waiting = write();
    waiting.request = std::numeric_limits<std::uint64_t>::max();
    waiting.resend_at = kNever;
    acks_.wait(waiting);
    EXPECT_EQ(acks_.wakeup(), deadline_);
    const auto due = acks_.take_due(deadline_, peers_);
    ASSERT_EQ(due.size(), 1U);
    EXPECT_EQ(std::get<WriteDone>(due[0]).request, waiting.request);
}

}  // namespace
}  // namespace shoal::store
