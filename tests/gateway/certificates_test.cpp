// When a certificate is requested.
#include "node/gateway/certificates.h"

#include "node/base/level.h"

#include <gtest/gtest.h>

namespace shoal::gateway {
namespace {

constexpr std::int64_t kDayMs = 86'400'000;

TEST(Renewal, IsDueWithAThirdOfTheLifeLeft) {
    const placement::CertificateStatus status{.not_before = {kDayMs}, .not_after = {91 * kDayMs}};
    EXPECT_FALSE(is_order_due(status, {}, {60 * kDayMs}));
    EXPECT_TRUE(is_order_due(status, {}, {62 * kDayMs}));
    EXPECT_TRUE(is_order_due(status, {.is_outdated = true}, {2 * kDayMs}));
    EXPECT_TRUE(is_order_due({}, {}, {kDayMs}));
}

TEST(Renewal, FailuresBackOffUntilTheSettingsChange) {
    auto status = after_failure({}, {"refused"}, "old", {});
    EXPECT_EQ(status.retry_at.ms, 60'000);
    status = after_failure(status, {"refused"}, "old", {});
    EXPECT_EQ(status.retry_at.ms, 120'000);
    for (int i = 0; i < 100; ++i) {
        status = after_failure(status, {"refused"}, "old", {});
    }
    EXPECT_EQ(status.retry_at.ms, kDayMs / 4);
    EXPECT_FALSE(is_order_due(status, {.attempt_tag = "old"}, {1}));
    EXPECT_TRUE(is_order_due(status, {.attempt_tag = "new"}, {1}));
}

TEST(Renewal, IsDueWhenTheHostArrivesAndThenRetriedSoon) {
    auto status = after_failure({.failures = 12}, {.awaits_host = true}, "", {});
    EXPECT_FALSE(is_order_due(status, {}, {1}));
    status = after_host_arrived(status);
    EXPECT_TRUE(is_order_due(status, {}, {1}));
    EXPECT_EQ(after_failure(status, {}, "", {}).retry_at.ms, 16 * 60'000);
}

TEST(Renewal, WaitsAsLongAsTheCaDemands) {
    EXPECT_EQ(after_failure({}, {.retry_after = std::chrono::hours{24}}, "", {}).retry_at.ms,
              kDayMs);
}

TEST(Responsibility, IsSharedWithNodesOfTheLastRelease) {
    const NodeId released{0, 2};
    placement::View here;
    placement::View there;
    here.self = {0, 1};
    there.self = released;
    for (placement::View* view : {&here, &there}) {
        view->see(Instant{},
                  placement::PeerChanged{view == &here ? released : here.self, Standing::Alive});
        view->see(placement::FactsSeen{here.self, placement::NodeFacts{.level = kLevel}});
        view->see(placement::FactsSeen{released, placement::NodeFacts{.level = kSupportedLevel}});
    }
    for (char letter = 'a'; letter <= 'z'; ++letter) {
        const std::string host = letter + std::string{".test"};
        EXPECT_NE(is_responsible(here, host), is_responsible(there, host)) << host;
    }
}

TEST(Expiry, IsAProblemWithASixthOfTheLifeLeftButAtMostTwoWeeks) {
    const auto problem = [](std::int64_t life, std::int64_t left) {
        return placement::certificate_problem("a.test", {.not_after = {life * kDayMs}},
                                              {(life - left) * kDayMs});
    };
    EXPECT_EQ(problem(365, 15), "");
    EXPECT_EQ(problem(365, 13), "the certificate of a.test expires in 13 days");
    EXPECT_EQ(problem(6, 2), "");
    EXPECT_EQ(problem(6, 0), "the certificate of a.test has expired");
}

}  // namespace
}  // namespace shoal::gateway
