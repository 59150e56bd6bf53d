// What a change of the cluster does to a running HAProxy.
#include "tests/gateway/cluster_fixture.h"

namespace shoal::gateway {
namespace {

using placement::ClaimState;
using testing::ElementsAre;
using testing::EndsWith;
using testing::SizeIs;
using testing::StartsWith;

class Changes : public GatewayTest {
protected:
    [[nodiscard]] Servers servers() const { return wanted().servers.begin()->second.replicas; }

    // The commands that bring a worker from `running` to the present state.
    [[nodiscard]] std::vector<std::string> commands_since(const Config& running) {
        std::vector<std::string> out;
        for (auto& command : commands_for(running, without_reload(running, config()), retired_)) {
            out.push_back(std::move(command.text));
        }
        return out;
    }

    std::set<std::string> retired_;
};

TEST_F(Changes, ASuccessorIsAddedBeforeItsPredecessorIsDisabled) {
    submit("web", {{.host = "a.test", .port = 80}});
    run("web", 0);
    const auto running = config();
    run("web", 0, 1, ClaimState::Draining);
    run("web", 0, 2);
    EXPECT_EQ(without_reload(running, config()), config());
    EXPECT_THAT(commands_since(running),
                ElementsAre(StartsWith("add server"), StartsWith("enable server"),
                            EndsWith("state maint")));
    EXPECT_THAT(retired_, SizeIs(1));
}

TEST_F(Changes, NoReplicaIsAddedBehindOutdatedGuards) {
    submit("web", {{.host = "a.test", .port = 80}});
    const auto running = config();
    submit("web", {{.host = "a.test", .port = 80, .allow = {"10.0.0.0/8"}}});
    run("web", 0);
    EXPECT_THAT(commands_since(running), SizeIs(0));
}

TEST_F(Changes, StartingReplicasServeOnlyIfNoneIsHealthy) {
    submit("web", {{.host = "a.test", .port = 80}});
    run("web", 0, 1, ClaimState::Starting);
    run("web", 1);
    ASSERT_THAT(servers(), SizeIs(1));
    EXPECT_EQ(servers().begin()->second.slot, 1U);
}

TEST_F(Changes, EachReplicaOfAReleaseGetsThePortOfItsOwnVersion) {
    job::Spec spec{.name = "web", .replicas = 2, .template_gen = 2};
    spec.update.failure_action = job::FailureAction::Rollback;
    spec.routes.push_back({.host = "a.test", .port = 81});
    spec.before = job::Before{.template_gen = 1, .routing = job::EarlierRoutes{}};
    spec.before->routing->routes.push_back({.host = "a.test", .port = 80});
    time_ms_ = 1;
    submit(spec);
    for (const std::uint32_t slot : {0U, 1U}) {
        const placement::Claim claim{
            .slot = {"web", slot}, .template_gen = slot + 1, .state = ClaimState::Healthy};
        view_.see(placement::ClaimSeen{kSelf, claim.slot, claim.epoch, claim});
    }
    const auto addresses = [&] {
        std::set<std::string> out;
        for (const auto& [name, server] : servers()) {
            out.insert(server.address);
        }
        return out;
    };
    EXPECT_THAT(addresses(), ElementsAre("10.0.0.1:80", "10.0.0.2:81"));
    placement::Note note;
    note.verdicts.push_back({.generation = 2, .sees = 1});
    view_.see(placement::NoteSeen{kSelf, "web", note});
    ASSERT_EQ(view_.spec("web")->template_gen, 1U);
    EXPECT_THAT(addresses(), ElementsAre("10.0.0.1:80", "10.0.0.2:81"));
}

TEST_F(Changes, AFourthSlotTakesItsShareOfTheShardsAndNothingElseMoves) {
    submit("web", {{.host = "a.test", .port = 80, .shard = "client"}});
    for (const std::uint32_t slot : {0U, 1U, 2U}) {
        run("web", slot);
    }
    const auto before = shard_picks(servers());
    run("web", 1, 1, ClaimState::Draining);
    run("web", 1, 2);
    run("web", 3);
    const auto now = servers();
    int moved = 0;
    for (const auto& [bucket, server] : shard_picks(now)) {
        if (slot_key(server) == slot_key(before.at(bucket))) continue;
        EXPECT_EQ(now.at(server).slot, 3U);
        ++moved;
    }
    EXPECT_NEAR(moved, 64, 20);
}

TEST_F(Changes, AReplicaThatIsNotReadyNeverServes) {
    submit({.name = "web",
            .container = {.probes = {{job::ProbeType::Readiness}}},
            .routes = {{.host = "a.test", .port = 80}}});
    run("web", 0, 1, ClaimState::Starting);
    EXPECT_THAT(servers(), SizeIs(0));
    run("web", 0);
    EXPECT_THAT(servers(), SizeIs(1));
}

TEST_F(GatewayTest, AnUntriedVersionDoesNotReplaceHealthyReplicasThatCannotBeReached) {
    submit("web", {{.host = "web.test", .port = 80}});
    const placement::Claim untried{.slot = {"web", 1},
                                   .epoch = 2,
                                   .template_gen = 2,
                                   .state = placement::ClaimState::Starting};
    view_.see(placement::ClaimSeen{kSelf, untried.slot, 2, untried});
    const AddressOf only_local = [](const catalog::Candidate& one, std::uint16_t /*port*/) {
        return std::string{*one.node == kSelf ? "10.0.0.1:80" : ""};
    };
    const auto entry = table().entries.begin()->second;
    EXPECT_EQ(servers_of(view_, entry, only_local).replicas.size(), 1U);
    run("web", 0);
    EXPECT_EQ(servers_of(view_, entry, only_local).replicas.size(), 0U);
}

TEST_F(GatewayTest, AnUntriedVersionGetsNoRequestsWhenTheNodeOfItsPredecessorDies) {
    const NodeId lost{0, 1};
    submit("web", {{.host = "web.test", .port = 80}});
    run("web", 0);
    placement::Claim successor{.slot = {"web", 0},
                               .epoch = 2,
                               .template_gen = 2,
                               .replaces = placement::Replaces{lost, 1}};
    const auto servers_while = [&](placement::ClaimState state) {
        successor.state = state;
        view_.see(placement::ClaimSeen{kSelf, successor.slot, 2, successor});
        return wanted().servers.begin()->second.replicas.size();
    };
    view_.see(Instant{}, placement::PeerChanged{lost, Standing::Dead});
    EXPECT_EQ(servers_while(placement::ClaimState::Starting), 0U);
    EXPECT_EQ(servers_while(placement::ClaimState::Healthy), 1U);
    // The release is over, and then the agent restarts.
    submit({.name = "web", .template_gen = 2, .routes = {{.host = "web.test", .port = 80}}});
    EXPECT_EQ(servers_while(placement::ClaimState::Starting), 1U);
}

}  // namespace
}  // namespace shoal::gateway
