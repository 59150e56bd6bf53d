// Who goes on with what was registered with a node that is lost.
#include "node/catalog/leases.h"

#include "node/catalog/binding.h"
#include "node/catalog/services.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::catalog {
namespace {

using std::chrono::seconds;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

constexpr NodeId kOne{0, 1};
constexpr NodeId kTwo{0, 2};
constexpr NodeId kLost{0, 3};

Registration api() {
    return {.id = "b1", .name = "api", .address = "192.0.2.77", .port = 9000};
}

// As `self` sees the three.
placement::View view_of(const NodeId& self, Standing of_lost) {
    placement::View out{.self = self};
    for (const NodeId& node : {kOne, kTwo, kLost}) {
        if (node == self) continue;
        out.see(Instant{}, placement::PeerChanged{node, node == kLost ? of_lost : Standing::Alive});
    }
    return out;
}

constexpr Instant kLater{kTakenOverAfter};

TEST(Leases, OfAContainerStayWithItsNodeAndAreHiddenWithoutItsHost) {
    std::vector<Lease> all{{kLost, api()}};
    all[0].what.binding = Binding{.api = "consul", .job = "shop/api"};
    for (const NodeId& node : {kOne, kTwo}) {
        EXPECT_THAT(orphans(kLater, view_of(node, Standing::Dead), all), IsEmpty());
    }
    EXPECT_THAT(current(view_of(kOne, Standing::AgentDown), all), SizeIs(1));
    EXPECT_THAT(current(view_of(kOne, Standing::Unreachable), all), IsEmpty());
}

TEST(Leases, OfAContainerWithoutItsAgentAreHiddenAfterAShutdownOrAReplacement) {
    std::vector<Lease> all{{kLost, api()}};
    all[0].what.binding = Binding{.api = "consul", .job = "shop/api"};
    auto view = view_of(kOne, Standing::AgentDown);
    view.facts[kLost].availability.departure = placement::Departure::Finished;
    EXPECT_THAT(current(view, all), IsEmpty());
    all.push_back({kTwo, all[0].what});
    all[1].what.id = "b2";
    all[1].what.health = Health::Passing;
    EXPECT_THAT(current(view_of(kOne, Standing::AgentDown), all), ElementsAre(&all[1]));
}

TEST(Leases, OfAContainerStayHealthyWhileItsAgentRestarts) {
    std::vector<Lease> all{{kLost, api()}, {kTwo, api()}};
    all[0].what.binding = Binding{.api = "eureka", .job = "shop/api"};
    all[1].what.id = "b2";
    all[0].what.health = all[1].what.health = Health::Passing;
    auto view = view_of(kOne, Standing::AgentDown);
    for (const bool announced : {false, true}) {
        view.peers.at(kLost).announced = announced;
        EXPECT_EQ(registered({.view = view, .leases = all}).at(0).instances.at(0).answers,
                  announced);
    }
}

TEST(Leases, InAnotherNamespaceAreAnotherServiceForPlacement) {
    auto what = api();
    what.binding = Binding{.api = "nacos", .job = "shop/api"};
    placement::SelfRegistrations all;
    add_bound(what, all);
    what.labels["nacos.namespace"] = "test";
    add_bound(what, all);
    EXPECT_THAT(all.replicas.at(container_of(*what.binding)).names, SizeIs(2));
}

TEST(Leases, OfALostNodeGoOnAtExactlyOneOther) {
    const std::vector<Lease> all{{kLost, api()}};
    std::size_t takers = 0;
    for (const NodeId& node : {kOne, kTwo}) {
        const auto view = view_of(node, Standing::AgentDown);
        EXPECT_THAT(orphans(kLater - seconds{1}, view, all), IsEmpty()) << "it may be back soon";
        const auto taken = orphans(kLater, view, all);
        takers += taken.size();
        for (const auto& one : taken) {
            EXPECT_EQ(one.moves, 1U);
        }
    }
    EXPECT_EQ(takers, 1U);
    EXPECT_THAT(orphans(kLater, view_of(kOne, Standing::Alive), all), IsEmpty());
}

TEST(Leases, OfALostNodeGoOnAtANodeThatDoesNotHaveTheirId) {
    auto namesake = api();
    namesake.address = "192.0.2.78";
    for (const auto& [holder, other] : {std::pair{kOne, kTwo}, std::pair{kTwo, kOne}}) {
        const std::vector<Lease> all{{kLost, api()}, {holder, namesake}};
        EXPECT_THAT(orphans(kLater, view_of(other, Standing::Dead), all), SizeIs(1));
    }
}

TEST(Leases, OfWhatSpeaksForItselfEnd) {
    auto speaks = api();
    speaks.check.kind = Check::Kind::Ttl;
    auto speaks_too = api();
    speaks_too.more_checks = {speaks.check};
    for (const NodeId& node : {kOne, kTwo}) {
        const auto view = view_of(node, Standing::Dead);
        EXPECT_THAT(orphans(kLater, view, {{kLost, speaks}}), IsEmpty());
        EXPECT_THAT(orphans(kLater, view, {{kLost, speaks_too}}), IsEmpty());
    }
}

TEST(Leases, AreGivenUpByWhoComesBack) {
    auto moved = api();
    moved.moves = 1;
    const std::vector<Lease> all{{kLost, api()}, {kOne, moved}};
    EXPECT_THAT(taken_over(view_of(kLost, Standing::Alive), all), ElementsAre("b1"));
    EXPECT_THAT(taken_over(view_of(kOne, Standing::Alive), all), IsEmpty());
    EXPECT_THAT(orphans(kLater, view_of(kTwo, Standing::Dead), all), IsEmpty())
        << "the first has it";
}

// Both sides of a cut may have taken it over.
TEST(Leases, OfTwoWhoTookThemOneGivesThemUp) {
    auto moved = api();
    moved.moves = 1;
    const std::vector<Lease> all{{kOne, moved}, {kTwo, moved}};
    EXPECT_THAT(taken_over(view_of(kOne, Standing::Dead), all), ElementsAre("b1"));
    EXPECT_THAT(taken_over(view_of(kTwo, Standing::Dead), all), IsEmpty());
}

// A client that finds its node slow goes to another, and does not say good-bye.
TEST(Leases, FollowTheirClient) {
    const std::vector<Lease> before{{kTwo, api()}};
    auto anew = api();
    anew.moves = moves_of(kOne, before, anew);
    const std::vector<Lease> all{before[0], {kOne, anew}};
    EXPECT_THAT(taken_over(view_of(kTwo, Standing::Alive), all), ElementsAre("b1"));
    EXPECT_THAT(taken_over(view_of(kOne, Standing::Alive), all), IsEmpty());
    EXPECT_EQ(moves_of(kOne, all, anew), anew.moves) << "to register again changes nothing";
    EXPECT_EQ(moves_of(kOne, {}, api()), 0U);
}

TEST(Leases, CountOnceForEachService) {
    auto moved = api();
    moved.moves = 1;
    const auto view = view_of(kTwo, Standing::Alive);
    const std::vector<Lease> twice{{kLost, api()}, {kOne, moved}};
    ASSERT_THAT(current(view, twice), SizeIs(1));
    EXPECT_EQ(current(view, twice)[0]->node, kOne);
    auto elsewhere = api();
    elsewhere.address = "192.0.2.78";
    const std::vector<Lease> two{{kLost, api()}, {kOne, elsewhere}};
    EXPECT_THAT(current(view, two), SizeIs(2)) << "two hosts may each have their own";
    EXPECT_THAT(current(view_of(kTwo, Standing::Dead), two), SizeIs(1));
}

}  // namespace
}  // namespace shoal::catalog
