// Which ports replicas share, and with whom.
#include "placement/rules/publishing.h"

#include "node/base/level.h"
#include "placement/rules/implied.h"
#include "tests/placement/lone_executor.h"

#include <gtest/gtest.h>

namespace shoal::placement {
namespace {

using job::Publish;

job::Spec on_port_80(Publish where, const std::string& name = "web") {
    auto spec = job(3, 1, name);
    spec.container.ports = {{.host_port = 80, .container_port = 8000}};
    spec.container.publish = where;
    return spec;
}

job::Spec with_publishing(job::Spec spec, bool cluster_can = true,
                          const job::Spec* before = nullptr) {
    imply(spec, {.before = before});
    share_ports(spec, before, cluster_can);
    return spec;
}

bool is_shared(const job::Spec& spec) {
    return any_shared(spec.container.ports);
}

TEST(Publishing, SharesAsTheJobSaysOrTheClusterCan) {
    EXPECT_TRUE(is_shared(with_publishing(on_port_80(Publish::Usual))));
    EXPECT_FALSE(is_shared(with_publishing(on_port_80(Publish::Usual), false)));
    EXPECT_FALSE(is_shared(with_publishing(on_port_80(Publish::Host))));
    EXPECT_TRUE(is_shared(with_publishing(on_port_80(Publish::Ingress), false)));
    auto spec = on_port_80(Publish::Usual);
    spec.global = true;
    EXPECT_FALSE(is_shared(with_publishing(spec)));
    spec.container.publish = Publish::All;
    EXPECT_TRUE(is_shared(with_publishing(spec)));
    spec.container.process.host_network = true;
    EXPECT_FALSE(is_shared(with_publishing(spec)));
}

TEST(Publishing, SharesOneNumberWithoutAnAddressAlone) {
    auto spec = on_port_80(Publish::All);
    spec.container.ports = {{.container_port = 1},
                            {.host_ip = "127.0.0.1", .host_port = 2, .container_port = 2},
                            {.host_port = 3, .container_port = 3, .host_port_last = 9}};
    EXPECT_FALSE(is_shared(with_publishing(spec)));
}

TEST(Publishing, LeavesAJobThatIsOnlyScaled) {
    for (const bool could : {false, true}) {
        auto spec = on_port_80(Publish::Usual);
        const auto before = with_publishing(spec, could);
        spec.replicas = 7;
        EXPECT_EQ(with_publishing(spec, !could, &before).container, before.container);
        spec.container.image = "other";
        EXPECT_EQ(is_shared(with_publishing(spec, !could, &before)), !could);
    }
}

TEST(Publishing, ReplacesContainersOnlyIfTheirPortsChange) {
    const auto hash = [](Publish where, bool can) {
        return job::template_hash(with_publishing(on_port_80(where), can).container);
    };
    EXPECT_EQ(hash(Publish::Usual, false), hash(Publish::Host, true));
    EXPECT_EQ(hash(Publish::Usual, true), hash(Publish::All, true));
    EXPECT_NE(hash(Publish::Usual, true), hash(Publish::Host, true));
}

TEST(Publishing, NeedsEveryNodeThatRunsContainers) {
    View view{.self = kSelf};
    EXPECT_FALSE(can_share_ports(view, kMorning));
    view.facts[kSelf] = {.runtime = true, .level = kLevel, .routes = true};
    view.see(kMorning, {kAnn, Standing::Alive, false});
    view.facts[kAnn] = {.runtime = false, .level = kLevel};
    EXPECT_TRUE(can_share_ports(view, kMorning));
    view.facts[kAnn] = {.runtime = true, .level = kLevel};
    EXPECT_FALSE(can_share_ports(view, kMorning));
    view.see(kMorning, {kAnn, Standing::Left, false});
    EXPECT_TRUE(can_share_ports(view, kMorning));
}

struct SharedPorts : testing::Test {
    SharedPorts() {
        auto facts = facts_of("self");
        facts.routes = true;
        (void)lone.starts(facts);
    }

    // Empty if it bids.
    std::string why_not(const job::Spec& spec, std::optional<Instead> instead = {}) {
        auto request = request_for(spec);
        request.instead = instead;
        const auto no = sent<NoBid>(lone.asked(request));
        return no.empty() ? "" : no[0].reasons.at(0).detail;
    }

    LoneExecutor lone;
    job::Spec shared = with_publishing(on_port_80(Publish::Usual));
    job::Spec own = with_publishing(on_port_80(Publish::Host));
    std::string taken = "host port 80 is taken by web.0";
};

TEST_F(SharedPorts, HoldSeveralReplicasEachWithAPortOfItsOwn) {
    EXPECT_EQ(sent<Bid>(lone.asked(request_for(shared, 3))).at(0).prices.size(), 3U);
    const auto answer = lone.takes(shared, {{0, 1, {}}, {1, 1, {}}});
    const auto starts = all<StartContainer>(answer);
    ASSERT_EQ(starts.size(), 2U);
    EXPECT_NE(starts[0].host_ports, starts[1].host_ports);
    const Claim claim = *last_said(answer, starts[0].id)->claim;
    EXPECT_EQ(claim.host_ports, std::vector<std::uint16_t>{80});
    EXPECT_EQ(claim.serves.at(0), (ServedPort{{8000, Protocol::Tcp}, starts[0].host_ports.at(0)}));
    EXPECT_TRUE(shares_port(claim, 80));
}

TEST_F(SharedPorts, BelongToOneJob) {
    (void)lone.runs(shared);
    for (const auto where : {Publish::Usual, Publish::Host}) {
        const auto other = with_publishing(on_port_80(where, "blog"));
        EXPECT_EQ(why_not(other), taken);
        EXPECT_EQ(refused(lone.takes(other, {{0, 1, {}}})).at(0).why, Refusal::NoCapacity);
    }
}

TEST_F(SharedPorts, FollowAPortOfTheHostOnlyInItsPlace) {
    (void)lone.runs(own);
    EXPECT_EQ(why_not(shared), taken);
    EXPECT_EQ(why_not(shared, Instead{0, 1}), "");
}

TEST_F(SharedPorts, BecomeAPortOfTheHostWithTheLastReplica) {
    (void)lone.runs(shared);
    EXPECT_EQ(why_not(own, Instead{0, 1}), "");
    (void)lone.runs(shared, 1);
    EXPECT_EQ(why_not(own, Instead{0, 1}), "host port 80 is taken by web.1");
}

TEST_F(SharedPorts, AreFreeWhenAllHaveEnded) {
    Ledger ledger{{4000, 4 * kGiB}, {}};
    for (const std::uint32_t index : {0U, 1U}) {
        (void)ledger.add({.slot = {"web", index}, .epoch = 1, .spec = shared});
        (void)ledger.end({{"web", index}, 1});
    }
    for (const std::uint32_t index : {0U, 1U}) {
        EXPECT_FALSE(ledger.lacking({}, shared.container.ports, 1).empty());
        ledger.ended({{"web", index}, 1});
    }
    EXPECT_TRUE(ledger.lacking({}, own.container.ports, 1).empty());
}

TEST_F(SharedPorts, NeedANodeThatRoutes) {
    LoneExecutor plain;
    (void)plain.starts();
    EXPECT_EQ(sent<NoBid>(plain.asked(request_for(shared))).at(0).reasons.at(0).detail, kNoRoutes);
}

}  // namespace
}  // namespace shoal::placement
