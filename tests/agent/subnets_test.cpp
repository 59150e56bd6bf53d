// Whose claim of a subnet counts, and what a node says of its own.
#include "node/agent/subnets.h"

#include "node/base/wire.h"
#include "tests/agent/lone.h"

#include <gtest/gtest.h>

namespace shoal::agent {
namespace {

constexpr std::uint32_t kSubnet = 0x0AC0'0000;

TEST(SubnetClaims, AreReadOnlyIfANodeCouldMakeThem) {
    const SubnetClaim sound{kSubnet, 24, 1, std::string(43, 'A') + "=", 7374, 1500};
    EXPECT_EQ(read_subnet_claim(wire::encode(sound)), sound);
    const std::vector<SubnetClaim> unsound{{0, 0},
                                           {kSubnet, 15},
                                           {kSubnet, 33},
                                           {kSubnet + 1, 24},
                                           {kSubnet, 24, ~std::uint64_t{0}},
                                           {kSubnet, 24, 1, "", 7374},
                                           {kSubnet, 24, 1, "\n" + sound.key.substr(1), 7374}};
    for (const auto& claim : unsound) {
        EXPECT_FALSE(read_subnet_claim(wire::encode(claim)));
    }
}

struct SubnetOwners : testing::Test {
    SubnetOwners() { bob_is(Standing::Alive); }

    void bob_is(Standing standing) { view.see(kMorning, {kBob, standing, false}); }

    [[nodiscard]] std::set<NodeId> owners() const { return subnet_owners(view, claims); }

    placement::View view{.self = kAnn};
    SubnetClaims claims{{kAnn, {kSubnet, 24, 2}}, {kBob, {kSubnet, 24, 1}}};
};

TEST_F(SubnetOwners, AreTheOlderThenTheLowerId) {
    EXPECT_EQ(owners(), std::set{kBob});
    EXPECT_TRUE(has_lost_subnet(view, claims));
    claims[kBob].rank = 2;
    EXPECT_EQ(owners(), std::set{kAnn});
    EXPECT_FALSE(has_lost_subnet(view, claims));
    EXPECT_FALSE(has_lost_subnet(view, {})) << "it has claimed none";
}

TEST_F(SubnetOwners, DoNotLieWithinOneAnother) {
    claims[kAnn].base += 256;
    EXPECT_EQ(owners(), (std::set{kAnn, kBob}));
    claims[kBob].prefix = 16;
    EXPECT_EQ(owners(), std::set{kBob});
    claims[kBob].rank = 3;
    EXPECT_EQ(owners(), std::set{kAnn});
}

TEST_F(SubnetOwners, AreTheDeadOnlyWhereNobodyElseWantsIt) {
    bob_is(Standing::Unreachable);
    EXPECT_EQ(owners(), std::set{kBob});
    bob_is(Standing::Dead);
    EXPECT_EQ(owners(), std::set{kAnn});
    claims[kAnn].base += 256;
    EXPECT_EQ(owners(), (std::set{kAnn, kBob}));
    bob_is(Standing::Left);
    EXPECT_EQ(owners(), std::set{kAnn});
}

TEST(NetworkFacts, AreWhatTheLogLacksOrHasTooMuch) {
    Lone lone;
    (void)lone.starts();
    const placement::ContainerId id{{"web", 0}, 1};
    const auto says = [&](const ContainerAddresses& addresses) {
        const auto facts =
            network_facts(lone.agent().store(), lone.self(), {kSubnet, 24}, addresses);
        (void)lone.synced(lone.step(HostFacts{facts}));
        (void)lone.waits(seconds{1});
        return facts.size();
    };
    const auto address_at = [&](const NodeId& node) {
        return container_address(lone.agent().store(), lone.self(), node, id);
    };
    EXPECT_EQ(says({{id, kSubnet + 2}}), 2U);
    EXPECT_EQ(address_at(lone.self()), kSubnet + 2);
    EXPECT_EQ(address_at(kAnn), 0U);
    lone.boots_again();
    EXPECT_EQ(says({{id, kSubnet + 2}}), 0U);
    EXPECT_EQ(says({}), 1U);
    EXPECT_EQ(address_at(lone.self()), 0U);
}

}  // namespace
}  // namespace shoal::agent
