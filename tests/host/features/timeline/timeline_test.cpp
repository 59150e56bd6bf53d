// Which changes of the cluster state are events of the timeline, and how several nodes' are merged.
#include "node/base/cause.h"
#include "node/host/features/timeline/observer.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

namespace shoal::host::timeline {
namespace {

using placement::ClaimState;
using Words = std::vector<std::string>;

NodeId numbered_node(std::uint64_t number) {
    NodeId out;
    out.low = number;
    return out;
}

struct Timeline : testing::Test {
    Timeline() {
        view.self = a;
        view.facts[a].name = "a";
        view.facts[b].name = "b";
        view.facts[c].name = "c";
        restart();
    }

    void restart() {
        observer = std::make_unique<Observer>(
            view, [this](const Observation& observation) { recorded.push_back(observation); });
    }

    void publish(const NodeId& node, const placement::Claim& claim) const {
        observer->see(moment,
                      store::FactChanged{node, placement::claim_key(claim.slot, claim.epoch),
                                         Blob{placement::encode_claim(claim)}});
    }

    void change(const NodeId& node, const std::string& key) const {
        observer->see(moment, store::FactChanged{.origin = node, .key = key});
    }

    void change(const NodeId& node, Standing before, Standing after) const {
        observer->see(moment, membership::MemberChanged{
                                  .node = node, .boot = 7, .before = before, .after = after});
    }

    void add_job(const job::Spec& spec) {
        view.jobs[spec.name].spec = std::make_shared<const job::Spec>(spec);
    }

    [[nodiscard]] Words texts() const {
        Words out;
        for (const auto& observation : recorded) {
            out.push_back(observation.event.code + ": " + observation.event.text);
        }
        return out;
    }

    [[nodiscard]] placement::Claim successor(placement::ReplaceKind kind) const {
        return {.slot = {"web", 0},
                .epoch = 2,
                .replaces = placement::Replaces{b, 1, kind},
                .state = ClaimState::Starting,
                .since = moment.now};
    }

    NodeId a = numbered_node(10);
    NodeId b = numbered_node(11);
    NodeId c = numbered_node(12);
    Moment moment{WallTime{1'800'000'000'000}, true};
    placement::View view;
    std::vector<Observation> recorded;
    std::unique_ptr<Observer> observer;
};

TEST_F(Timeline, AFailureAndAReturnAreOneEventEach) {
    change(b, Standing::Alive, Standing::Suspect);
    change(b, Standing::Suspect, Standing::Alive);
    change(b, Standing::Alive, Standing::AgentDown);
    change(b, Standing::AgentDown, Standing::Dead);
    change(b, Standing::Dead, Standing::Alive);
    change(c, Standing::Alive, Standing::Unreachable);
    EXPECT_EQ(texts(), (Words{"node-failed: b has failed, and its status is agent-down",
                              "node-returned: b is reachable again from a",
                              "node-unreachable: c is unreachable from a"}));
}

TEST_F(Timeline, OnlyFiveNodesRecordWhatOthersDo) {
    for (std::uint64_t number = 1; number <= 5; ++number) {
        EXPECT_TRUE(is_recorder(view));
        view.peers[numbered_node(number)] = {};
    }
    publish(b, {.slot = {"web", 0}, .state = ClaimState::Failed, .since = moment.now});
    publish(a, {.slot = {"web", 1}, .state = ClaimState::Failed, .since = moment.now});
    EXPECT_EQ(texts(), Words{"replica-failed: web.1 has failed on a"});
    view.peers[numbered_node(1)].standing = Standing::Dead;
    EXPECT_TRUE(is_recorder(view));
}

TEST_F(Timeline, ACrashLoopIsFoldedAndQuotesNothing) {
    placement::Claim claim{.slot = {"web", 0},
                           .state = ClaimState::Backoff,
                           .exit_code = 3,
                           .detail = "swordfish",
                           .detail_code = {Cause::Exited}};
    for (claim.restarts = 1; claim.restarts <= 1000; ++claim.restarts) {
        claim.since = {moment.now.ms + std::int64_t{claim.restarts} * 1000};
        publish(b, claim);
    }
    ASSERT_EQ(texts(),
              (Words{"replica-crashed: web.0 has crashed on b with exit code 3, restart 1",
                     "replica-crashed: web.0 has crashed on b with exit code 3, restart 600"}));
    EXPECT_EQ(recorded[0].series, Series::Crashes);
    EXPECT_EQ(line_of(recorded[0].event).find("swordfish"), std::string::npos);
    EXPECT_TRUE(line_of(recorded[0].event).starts_with(kAuditLineStart));
}

TEST_F(Timeline, TheRestartOfAContainerInAPodIsACrash) {
    const placement::Claim claim{.slot = {"web", 0}, .state = ClaimState::Healthy, .restarts = 1};
    publish(a, claim);
    moment.now.ms += 3'600'000;
    publish(a, claim);
    EXPECT_EQ(texts(), Words{"replica-crashed: web.0 has crashed on a, restart 1"});
}

TEST_F(Timeline, TasksAreFoldedIntoTheirOwnSeries) {
    job::Spec spec;
    spec.name = "backlog";
    spec.batch.enabled = true;
    add_job(spec);
    for (std::uint32_t index = 0; index < 100; ++index) {
        publish(b,
                {.slot = {"backlog", index}, .state = ClaimState::Complete, .since = moment.now});
        publish(b, {.slot = {"backlog", 100 + index},
                    .state = ClaimState::Draining,
                    .since = moment.now,
                    .detail = "preempted by web",
                    .detail_code = {Cause::Preempted}});
    }
    ASSERT_EQ(texts(), Words{"replica-preempted: backlog.100 on b is preempted by web"});
    EXPECT_EQ(recorded[0].series, Series::Tasks);
}

TEST_F(Timeline, ARebalanceCountsWhenTheNewReplicaStands) {
    auto claim = successor(placement::ReplaceKind::Moved);
    view.facts[b].availability.move = placement::ReplicaMove{claim.slot, 1, c};
    publish(c, claim);
    view.facts[b].availability.move.reset();
    EXPECT_EQ(texts(), Words{});
    claim.state = ClaimState::Healthy;
    publish(c, claim);
    claim.epoch = 3;  // This is an update.
    publish(c, claim);
    view.facts[b].availability.mode = placement::NodeMode::Drained;
    claim.epoch = 4;
    publish(c, claim);
    EXPECT_EQ(texts(), (Words{"replica-rebalanced: web.0 was moved from b to c by a rebalance",
                              "replica-drained: web.0 was moved from b to c by a drain"}));
}

TEST_F(Timeline, AReplacementIsNotRecordedAgainAfterARestart) {
    auto claim = successor(placement::ReplaceKind::PresumedLost);
    claim.state = ClaimState::Healthy;
    publish(c, claim);
    view.claims.set(claim.slot, {c, claim.epoch}, Shared<placement::Claim>{claim});
    restart();
    publish(c, claim);
    EXPECT_EQ(texts(), Words{"replica-replaced: web.0 runs on c, in place of the replica that was "
                             "lost with b"});
}

TEST_F(Timeline, ATakeoverHasTheSpanOfTheLostWritesAndALaterMoveIsNoTakeover) {
    const placement::VolumeId volume{"data", 0};
    placement::VolumeRecord record{.since = moment.now};
    record.ancestors.push_back({.copied = {moment.now.ms - 42'000}, .automatic = true});
    view.volumes[volume][b] = record;
    change(b, placement::volume_key(volume));
    restart();
    view.volumes[volume][c] = record;
    change(c, placement::volume_key(volume));
    ASSERT_EQ(texts(), Words{"volume-taken-over: the standby on b has taken over data.0; it lacks "
                             "the writes after 2027-01-15T07:59:18.000Z, 42s earlier"});
    EXPECT_EQ(recorded[0].event.lost_from, "2027-01-15T07:59:18.000Z");
    EXPECT_EQ(recorded[0].event.volume, "data");
}

TEST_F(Timeline, AKeptCopyReplacesAVolumeAndAMoveDoesNot) {
    const placement::VolumeId volume{"data", 0};
    view.volumes[volume][b] = {.since = moment.now};
    change(b, placement::volume_key(volume));
    auto& record = view.volumes[volume][a] = {.since = moment.now, .promoted = true};
    change(a, placement::volume_key(volume));
    EXPECT_EQ(texts(), Words{"volume-moved: data.0 was moved from b to a"});
    recorded.clear();
    record.since.ms += 1000;
    change(a, placement::volume_key(volume));
    EXPECT_EQ(
        texts(),
        Words{"volume-replaced: a kept copy or a backup on a has replaced the data of data.0"});
}

TEST_F(Timeline, AMoveOfAVolumeIsRecordedOnce) {
    const placement::VolumeId volume{"data", 0};
    view.volumes[volume][b] = {.since = moment.now};
    change(b, placement::volume_key(volume));
    view.volumes[volume][a] = {.version = 2, .since = moment.now, .promoted = true};
    change(a, placement::volume_key(volume));
    change(a, placement::volume_key(volume));
    restart();
    change(a, placement::volume_key(volume));
    EXPECT_EQ(texts(), Words{"volume-moved: data.0 was moved from b to a"});
}

TEST_F(Timeline, AChangeOfBatchesAloneIsNoRelease) {
    job::Spec batch{.name = "etl/shard"};
    batch.batch.enabled = true;
    add_job(batch);
    const std::string name = placement::release_name("etl", {});
    view.releases[name] = placement::ProjectRelease{.members = {{"etl/shard", 1}}};
    placement::Note note;
    note.outcome = {.sees = 1, .result = placement::ReleaseResult::Succeeded};
    view.notes.see({b, name, note});
    change(b, "note/" + name);
    EXPECT_EQ(texts(), Words{});
}

TEST_F(Timeline, AnAddressMovesOnce) {
    auto& state = view.addresses["192.0.2.1"].nodes[b];
    change(b, "address/192.0.2.1");
    state.holds = true;
    state.since = moment.now;
    change(b, "address/192.0.2.1");
    change(b, "address/192.0.2.1");
    EXPECT_EQ(texts(), Words{"address-moved: b has taken the address 192.0.2.1"});
}

TEST_F(Timeline, TheOutcomeOfAReleaseIsRecordedOnce) {
    const std::string name = placement::release_name("shop", {});
    placement::ProjectRelease release{.members = {{"shop/web", 1}}, .rollback = true};
    release.info.number = 8;
    view.releases[name] = release;
    placement::Note note;
    note.outcome = {.sees = 1, .result = placement::ReleaseResult::Failed, .job = "shop/web"};
    view.notes.see({b, name, note});
    change(b, "note/" + name);
    restart();
    change(c, "note/" + name);
    ASSERT_EQ(
        texts(),
        Words{"release-failed: release 8 of shop has failed at shop/web, and is rolled back"});
    EXPECT_EQ(recorded[0].event.project, "shop");
}

TEST_F(Timeline, TheMergeKeepsTheEarliestObservationAndEachLossOfAConnection) {
    const auto down = presence_id("b", 7, false);
    const auto up = presence_id("b", 7, true);
    Words times;
    for (const auto& event : merged({{"7", down},
                                     {"2", down},
                                     {"1", down},
                                     {"3", "takeover"},
                                     {"4", up},
                                     {"5", up},
                                     {"6", "takeover"}})) {
        times.push_back(event.time);
    }
    EXPECT_EQ(times, (Words{"1", "3", "4", "7"}));
}

}  // namespace
}  // namespace shoal::host::timeline
