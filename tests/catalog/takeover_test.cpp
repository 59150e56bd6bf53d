// What a node plans to do with the registrations of other nodes and with its own, and how often.
#include "node/catalog/takeover.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

namespace shoal::catalog {
namespace {

struct Takeover : testing::Test {
    static Registration billing(std::uint32_t moves) {
        return {.id = "b1", .name = "billing", .address = "192.0.2.7", .port = 80, .moves = moves};
    }

    void holds(const Registration& what) {
        own = what;
        facts.emplace_back(view.self, Blob{encode_registration(what)});
    }

    void other_holds(const NodeId& node, Standing standing, const Registration& what) {
        view.see(Instant{}, placement::PeerChanged{node, standing});
        facts.emplace_back(node, Blob{encode_registration(what)});
    }

    [[nodiscard]] TakeoverPlan plan(bool settled = true) const {
        const auto find = [this](const std::string& id) -> const Registration* {
            return own && own->id == id ? &*own : nullptr;
        };
        const auto is_host_bound = [this](const Registration& /*what*/) { return host_bound; };
        return plan_takeover(Instant{std::chrono::minutes{1}}, view, facts,
                             {.settled = settled,
                              .find = find,
                              .is_host_bound = is_host_bound,
                              .registered_at = [this](const std::string&) { return registered; }});
    }

    NodeId ann{0, 2};
    NodeId bob{0, 3};
    placement::View view{.self = {0, 1}};
    ServiceFacts facts;
    std::optional<Registration> own;
    bool host_bound = false;
    WallTime registered{};
};

TEST_F(Takeover, AdoptsFromALostNodeOnceSettled) {
    other_holds(ann, Standing::Dead, billing(0));
    EXPECT_THAT(plan(false).adopt, testing::IsEmpty());
    EXPECT_THAT(plan().adopt, testing::ElementsAre(billing(1)));
}

TEST_F(Takeover, LeavesWhatIsBoundToItsHost) {
    other_holds(ann, Standing::Dead, billing(0));
    host_bound = true;
    EXPECT_THAT(plan().adopt, testing::IsEmpty());
}

TEST_F(Takeover, HoldsOneRegistrationForEachId) {
    auto namesake = billing(0);
    namesake.address = "192.0.2.8";
    other_holds(ann, Standing::Dead, billing(0));
    other_holds(bob, Standing::Dead, namesake);
    EXPECT_THAT(plan().adopt, testing::SizeIs(1));
    namesake.address = "192.0.2.9";
    holds(namesake);
    EXPECT_THAT(plan().adopt, testing::IsEmpty());
}

TEST_F(Takeover, ReleasesToALaterHolderAndRevokesEarlierCopies) {
    other_holds(ann, Standing::Dead, billing(0));
    holds(billing(1));
    other_holds(bob, Standing::Alive, billing(2));
    const auto planned = plan(false);
    EXPECT_THAT(planned.release, testing::ElementsAre("b1"));
    EXPECT_THAT(planned.revoke, testing::ElementsAre(Revocation{0, ann, "b1"}));
    EXPECT_THAT(planned.reclaim, testing::IsEmpty());
}

// Otherwise no node would adopt the service if the suspicion turns out to be true.
TEST_F(Takeover, DoesNotRevokeTheSuspectedNodeThatItReleasesTo) {
    holds(billing(0));
    other_holds(ann, Standing::Suspect, billing(1));
    EXPECT_THAT(plan().release, testing::ElementsAre("b1"));
    EXPECT_THAT(plan().revoke, testing::IsEmpty());
}

TEST_F(Takeover, DeletesWhatWasEndedElsewhereUnlessItWasRegisteredAgain) {
    holds(billing(0));
    facts.emplace_back(ann, Blob{encode_revocation({0, view.self, "b1"})});
    EXPECT_THAT(plan().release, testing::IsEmpty());
    facts.emplace_back(bob, Blob{encode_revocation({0, view.self, "b1", {}, WallTime{5}})});
    EXPECT_THAT(plan(false).release, testing::ElementsAre("b1"));
    registered = WallTime{6};
    EXPECT_THAT(plan().release, testing::IsEmpty());
    EXPECT_THAT(plan().reclaim, testing::ElementsAre(billing(1)));
}

TEST_F(Takeover, WithdrawsARevocationWhoseLeaseIsGone) {
    const Revocation revocation{0, ann, "b1"};
    facts.emplace_back(view.self, Blob{encode_revocation(revocation)});
    EXPECT_THAT(plan(false).withdraw, testing::IsEmpty());
    EXPECT_THAT(plan().withdraw, testing::ElementsAre(revocation));
}

TEST(TakeoverTiming, PlansAtIntervalsUntilAMinuteAfterTheLastChange) {
    TakeoverSchedule schedule;
    const auto is_due = [&](int second, std::uint64_t last_change, bool settled = true) {
        return schedule.is_due(Instant{std::chrono::seconds{second}}, settled, last_change);
    };
    EXPECT_TRUE(is_due(100, 1));
    EXPECT_FALSE(is_due(102, 1));
    EXPECT_TRUE(is_due(103, 1));
    EXPECT_TRUE(is_due(160, 1));
    EXPECT_FALSE(is_due(163, 1));
    EXPECT_TRUE(is_due(166, 2));
    EXPECT_TRUE(is_due(300, 2, false)) << "the minute begins when the node is settled";
    EXPECT_TRUE(is_due(360, 2));
}

}  // namespace
}  // namespace shoal::catalog
