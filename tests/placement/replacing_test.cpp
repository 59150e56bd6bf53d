// Updates: the new one first where both can run, else the old one ends before the new one starts.
#include "tests/placement/with_volumes.h"
#include "tests/placement/world.h"

#include <gtest/gtest.h>

namespace shoal::placement {
namespace {

// ---- replacing in place

struct InPlace : testing::Test {
    InPlace() {
        (void)lone.starts();
        (void)lone.learns(old_spec);
        old_id = lone.runs(old_spec);
    }

    Effects awards_update(const job::Spec& spec, Epoch epoch, bool stop_first) {
        (void)lone.learns(spec);
        auto request = request_for(spec);
        request.instead = Instead{0, epoch - 1};
        const auto bids = sent<Bid>(lone.asked(request));
        const Award award{
            .request = 9,
            .ticket = bids.empty() ? 0 : bids[0].ticket,
            .spec = spec,
            .slots = {{0, epoch, Replaces{kSelf, epoch - 1, ReplaceKind::Moved}, stop_first}}};
        auto out = lone.awarded(award);
        LoneExecutor::append(out, lone.synced(out));
        return out;
    }

    LoneExecutor lone;
    job::Spec old_spec = with_volume(job(1, 1));
    job::Spec new_spec = with_volume(job(1, 2));
    ContainerId old_id{};
    ContainerId new_id{{"web", 0}, 2};
};

TEST_F(InPlace, TheOldOneStopsAndOnlyThenTheNewOneStarts) {
    const auto taken = awards_update(new_spec, 2, true);
    ASSERT_EQ(accepted(taken).size(), 1U);
    EXPECT_TRUE(stops(taken, old_id, StopReason::Replaced));
    EXPECT_FALSE(starts(taken, new_id));
    EXPECT_TRUE(starts(lone.reports(old_id, ContainerState::Gone), new_id));
}

TEST_F(InPlace, TwoOnOneVolumeAreNeverBesideOneAnotherWhateverTheAwardSays) {
    const auto taken = awards_update(new_spec, 2, false);
    EXPECT_TRUE(stops(taken, old_id, StopReason::Replaced));
    EXPECT_FALSE(starts(taken, new_id));
}

TEST_F(InPlace, AReaderWaitsForAPredecessorThatWrites) {
    new_spec.container.mounts[0].read_only = true;
    EXPECT_FALSE(starts(awards_update(new_spec, 2, false), new_id));
}

TEST_F(InPlace, BothTogetherHoldWhatTheLargerOneNeeds) {
    new_spec.container.need = {3500, 3 * kGiB};
    ASSERT_EQ(accepted(awards_update(new_spec, 2, true)).size(), 1U);
    EXPECT_EQ(lone.used(), (Resources{3500, 3 * kGiB}));
    (void)lone.synced(lone.reports(old_id, ContainerState::Gone));
    EXPECT_EQ(lone.used(), (Resources{3500, 3 * kGiB}));
    EXPECT_EQ(lone.machine().ledger().all().size(), 1U);
}

TEST_F(InPlace, ARestartInBetweenChangesNothing) {
    (void)awards_update(new_spec, 2, true);
    LoneExecutor again{lone.disk()};
    (void)again.learns(new_spec);
    auto effects = again.starts(facts_of("self"), {{old_id, ContainerState::Running}});
    const auto images = all<CheckContainer>(effects).at(0);
    LoneExecutor::append(effects, again.checks({new_id, images.number, CheckOutcome::Passed}));
    EXPECT_TRUE(stops(effects, old_id, StopReason::Replaced));
    EXPECT_FALSE(starts(effects, new_id));
    EXPECT_EQ(again.used(), (Resources{1000, kGiB}));
    EXPECT_TRUE(starts(again.reports(old_id, ContainerState::Gone), new_id));
}

// The older one would start when its turn comes, after the newer.
TEST_F(InPlace, NothingNewerStartsBesideOneThatWaits) {
    (void)awards_update(job(1, 2), 2, true);
    const auto no = refused(awards_update(job(1, 3), 3, false));
    ASSERT_EQ(no.size(), 1U);
    EXPECT_EQ(no[0].why, Refusal::Taken);
}

TEST_F(InPlace, OneThatWaitsIsNotWaitedFor) {
    (void)awards_update(new_spec, 2, true);
    const auto third = with_volume(job(1, 3));
    const auto no = refused(awards_update(third, 3, true));
    ASSERT_EQ(no.size(), 1U);
    EXPECT_EQ(no[0].why, Refusal::Taken);
}

TEST_F(InPlace, AJobDeletedMeanwhileStartsNothing) {
    (void)awards_update(new_spec, 2, true);
    EXPECT_TRUE(stops(lone.learns_of_deletion("web"), new_id, StopReason::JobDeleted));
    EXPECT_FALSE(starts(lone.reports(old_id, ContainerState::Gone), new_id));
}

TEST(Replacing, TakesOverAHostPort) {
    LoneExecutor lone;
    (void)lone.starts();
    auto spec = job();
    spec.container.ports = {{.host_port = 80, .container_port = 80}};
    (void)lone.runs(spec);
    auto next = job(1, 2);
    next.container.ports = spec.container.ports;
    EXPECT_EQ(sent<NoBid>(lone.asked(request_for(next))).size(), 1U) << "the port is taken";
    auto request = request_for(next);
    request.instead = Instead{0, 1};
    ASSERT_EQ(sent<Bid>(lone.asked(request)).size(), 1U);
}

// ---- updates without volumes

struct Updates : Pinning {
    job::Spec plain(std::uint64_t template_gen, std::uint16_t host_port = 0) {
        auto spec = job(1, template_gen, name);
        spec.container.ports = {{.host_port = host_port, .container_port = 80}};
        return spec;
    }

    void place(const job::Spec& spec, std::uint16_t port) {
        for (const auto& [to, award] : awards(all_bid(lone.learns(spec)))) {
            auto claim = claim_of(spec, 0, award.slots.at(0).epoch);
            claim.host_ports = {port};
            (void)lone.hears(to, Awarded{award.request, name, {{0, claim.epoch, 1}}, {}});
            (void)lone.sees(to, claim);
        }
    }

    Effects round_after_refusals(const Effects& asked, Filter filter) {
        for (const NodeId& node : asked_of(asked)) {
            (void)lone.declines(node, asked, {filter, 1, 0, "declines"});
        }
        Effects next;
        for (int step = 0; step < 600 && sent<BidRequest>(next).empty(); ++step) {
            next = lone.waits(std::chrono::milliseconds{10});
        }
        return next;
    }

    // What the coordinator would have end first once nobody had room three times.
    std::optional<Instead> replaced_after_refusals(Effects asked) {
        for (int round = 0; round < 3; ++round) {
            asked = round_after_refusals(asked, Filter::Cpu);
        }
        const auto requests = sent<BidRequest>(asked);
        EXPECT_FALSE(requests.empty());
        return requests.empty() ? std::nullopt : requests.back().instead;
    }
};

TEST_F(Updates, StartFirstWhereTheyCan) {
    place(plain(1), 20'000);
    const auto asked = lone.learns(plain(2), 2);
    EXPECT_EQ(asked_of(asked), (std::vector{kAnn, kBob, kSelf}));
    const auto given = awards(all_bid(asked));
    ASSERT_EQ(given.size(), 1U);
    EXPECT_FALSE(given[0].award.slots.at(0).stop_first);
}

TEST_F(Updates, StopFirstForAHostPort) {
    place(plain(1, 80), 80);
    const auto asked = lone.learns(plain(2, 80), 2);
    EXPECT_EQ(asked_of(asked), (std::vector{kBob}));
    EXPECT_TRUE(awards(all_bid(asked)).at(0).award.slots.at(0).stop_first);
}

struct SharedUpdates : Updates {
    // Whether the first of so many replicas on one node ends before its successor starts.
    bool stops_first(bool was_shared, bool is_shared, std::uint32_t replicas = 1) {
        for (const NodeId& node : {kAnn, kBob}) {
            auto facts = facts_of(to_short(node));
            facts.routes = true;
            (void)lone.meets(node, facts);
        }
        for (std::uint32_t index = 0; index < replicas; ++index) {
            auto old = claim_of(plain(1, 80), index, 1);
            old.host_ports = {80};
            if (was_shared) old.serves = {{{80, Protocol::Tcp}, 20'000}};
            (void)lone.sees(kBob, old);
        }
        auto next = plain(2, 80);
        next.replicas = replicas;
        next.container.ports[0].shared = is_shared;
        return awards(all_bid(lone.learns(next, 2))).at(0).award.slots.at(0).stop_first;
    }
};

TEST_F(SharedUpdates, StartFirst) {
    EXPECT_FALSE(stops_first(true, true));
}

TEST_F(SharedUpdates, StopFirstToBeginSharing) {
    EXPECT_TRUE(stops_first(false, true));
}

TEST_F(SharedUpdates, StopFirstToEndSharing) {
    EXPECT_TRUE(stops_first(true, false));
}

TEST_F(SharedUpdates, GoElsewhereWhileASiblingSharesThePort) {
    EXPECT_FALSE(stops_first(true, false, 2));
}

TEST_F(Updates, GoElsewhereIfTheOldNodeMayNotHaveIt) {
    place(plain(1, 80), 80);
    auto next = plain(2, 80);
    next.constraints = {{"node.name", Constraint::Op::Equals, "ann"}};
    const auto given = awards(all_bid(lone.learns(next, 2)));
    ASSERT_EQ(given.size(), 1U);
    EXPECT_EQ(given[0].to, kAnn);
    EXPECT_FALSE(given[0].award.slots.at(0).stop_first);
}

// The registry was there before the table of members.
TEST_F(Updates, GoElsewhereIfTheOldNodeIsNotKnownYet) {
    auto old = claim_of(plain(1, 80), 0, 1);
    old.host_ports = {80};
    (void)lone.sees({0, 77}, old);
    const auto given = awards(all_bid(lone.learns(plain(2, 80), 2)));
    ASSERT_EQ(given.size(), 1U);
    EXPECT_FALSE(given[0].award.slots.at(0).stop_first);
}

TEST_F(Updates, TakeTheOldOnesPlaceWhenThereIsNoRoomBesideIt) {
    place(plain(1), 20'000);
    EXPECT_EQ(replaced_after_refusals(lone.learns(plain(2), 2)), (Instead{0, 1}));
}

TEST_F(Updates, StartFirstAfterTheNodeOfTheOldReplicaWasNotReady) {
    place(plain(1), 20'000);
    auto asked = lone.learns(plain(2), 2);
    for (const auto filter : {Filter::NotSettled, Filter::NotSettled, Filter::NotSettled,
                              Filter::NoAnswer, Filter::Unwell}) {
        asked = round_after_refusals(asked, filter);
        ASSERT_FALSE(sent<BidRequest>(asked).empty());
        EXPECT_EQ(sent<BidRequest>(asked).back().instead, std::nullopt);
    }
    EXPECT_EQ(replaced_after_refusals(asked), (Instead{0, 1})) << "now the nodes are full";
}

TEST_F(Updates, StartFirstAfterADiskOrTheRuntimeHasFailedBriefly) {
    place(plain(1), 20'000);
    auto asked = lone.learns(plain(2), 2);
    for (const auto filter : {Filter::Disk, Filter::Disk, Filter::Disk, Filter::NoRuntime}) {
        asked = round_after_refusals(asked, filter);
        EXPECT_EQ(sent<BidRequest>(asked).at(0).instead, std::nullopt);
    }
}

TEST_F(Updates, WaitSomeRoundsForAnotherNodeThatHasJustStarted) {
    place(plain(1), 20'000);
    auto asked = lone.learns(plain(2), 2);
    for (int round = 0; round < 9; ++round) {
        EXPECT_EQ(sent<BidRequest>(asked).at(0).instead, std::nullopt) << round;
        (void)lone.declines(kAnn, asked, {Filter::NotSettled, 0, 0, "has just started"});
        asked = round_after_refusals(asked, Filter::Cpu);
    }
    EXPECT_EQ(sent<BidRequest>(asked).at(0).instead, (Instead{0, 1}));
}

TEST(ReadOnlyVolumes, LetTheNewReplicaStartFirst) {
    const auto reader = [](std::uint64_t gen) {
        auto spec = with_volume(job(1, gen));
        spec.container.mounts[0].read_only = true;
        return spec;
    };
    World world{3};
    world.submits(reader(1));
    const auto before = world.running("web");
    const auto node = static_cast<std::size_t>(std::ranges::find(before, 1U) - before.begin());
    Effects& effects = world.told(node);
    effects.clear();
    world.submits(reader(2));
    world.runs(seconds{30});
    const auto first = std::ranges::find_if(effects, [](const Effect& effect) {
        return std::holds_alternative<StartContainer>(effect) ||
               std::holds_alternative<StopContainer>(effect);
    });
    ASSERT_NE(first, effects.end());
    EXPECT_TRUE(std::holds_alternative<StartContainer>(*first));
    EXPECT_EQ(world.running("web"), before);
    EXPECT_EQ(world.containers(node).begin()->epoch, 2U);
}

// The new one may never run; what ends for it would be missed.
TEST_F(Updates, LeaveTheOldOneAloneWhereTheNewOneFailed) {
    place(plain(1), 20'000);
    (void)lone.learns(plain(2), 2);
    const auto asked = lone.sees(kAnn, claim_of(plain(2), 0, 2, ClaimState::Failed));
    EXPECT_EQ(replaced_after_refusals(asked), std::nullopt);
}

}  // namespace
}  // namespace shoal::placement
