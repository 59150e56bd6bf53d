// The probe cycle, and what is concluded from it first-hand.
#include "tests/membership/lone.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>

namespace shoal::membership {
namespace {

struct Probing : AmongOthers {
    // One probe that nobody answers, relays included.
    Effects unanswered() {
        (void)lone.next_ping();
        return lone.waits(milliseconds{499});
    }
};

TEST_F(Probing, AsksEverybodyOnceALapAndNeverItself) {
    meet({kAnn, kBob, kCarol});
    std::vector<NodeId> order;
    for (int i = 0; i < 12; ++i) {
        const auto ping = lone.next_ping();
        EXPECT_NE(ping.first, kSelf);
        order.push_back(ping.first);
        (void)lone.answers(ping);
    }
    std::map<NodeId, int> asked;
    for (const NodeId& node : order) {
        ++asked[node];
    }
    // The first lap may have begun before all were known.
    for (const NodeId& node : {kAnn, kBob, kCarol}) {
        EXPECT_GE(asked[node], 3) << node.low;
        EXPECT_LE(asked[node], 5) << node.low;
    }
}

TEST_F(Probing, GivesANewcomerAPlaceInTheLapUnderWay) {
    meet({kAnn, kBob});
    (void)lone.answers(lone.next_ping());
    (void)lone.meets(kCarol);
    std::set<NodeId> asked;
    for (int i = 0; i < 3; ++i) {
        const auto ping = lone.next_ping();
        asked.insert(ping.first);
        (void)lone.answers(ping);
    }
    EXPECT_TRUE(asked.contains(kCarol));
}

TEST_F(Probing, OfManyLooksAfterTheNextByIdEveryThirdTime) {
    (void)lone.starts();
    for (std::uint64_t i = 1; i <= 40; ++i) {
        (void)lone.meets({0, 79 + 2 * i});  // 81, 83, ..., 159
    }
    for (const NodeId next : {NodeId{0, 101}, NodeId{0, 103}}) {
        int asked = 0;
        for (int i = 0; i < 12; ++i) {
            const auto ping = lone.next_ping();
            asked += ping.first == next ? 1 : 0;
            (void)lone.answers(ping);
        }
        EXPECT_GE(asked, 4);
        (void)lone.hears(next, Gossip{{claim(next, Health::Left)}});
    }
}

TEST_F(Probing, LeavesOthersInPeaceWhenTheAnswerComes) {
    meet({kAnn, kBob});
    (void)lone.answers(lone.next_ping());
    const auto rest = lone.waits(milliseconds{300});
    EXPECT_TRUE(sent<PingFor>(rest).empty());
    EXPECT_FALSE(has<ProbeStream>(rest));
}

TEST_F(Probing, AsksOthersAndTheStreamWhenTheAnswerIsLate) {
    meet({kAnn, kBob, kCarol, {0, 4}, {0, 5}});
    const auto ping = lone.next_ping();
    const auto early = lone.waits(milliseconds{199});
    EXPECT_TRUE(sent<PingFor>(early).empty());
    const auto late = lone.waits(milliseconds{1});
    const auto asked = sent<PingFor>(late);
    EXPECT_EQ(asked.size(), 3U);
    for (const PingFor& request : asked) {
        EXPECT_EQ(request.target, ping.first);
        EXPECT_EQ(request.sequence, ping.second.sequence);
        EXPECT_EQ(request.endpoint, at(ping.first));
    }
    for (const Send& send : all<Send>(late)) {
        if (std::holds_alternative<PingFor>(send.message)) {
            EXPECT_NE(send.to, ping.first);
        }
    }
    ASSERT_EQ(all<ProbeStream>(late).size(), 1U);
    EXPECT_EQ(all<ProbeStream>(late)[0].peer, ping.first);
}

// After a cut most relays are lost as well: asking them is asking nobody.
TEST_F(Probing, AsksThoseWhoSpokeLately) {
    const std::vector<NodeId> speakers{kAnn, kBob, kCarol, {0, 4}};
    meet({kAnn, kBob, kCarol, {0, 4}, {0, 5}, {0, 6}, {0, 7}, {0, 8}, {0, 9}, {0, 10}, {0, 11}});
    std::size_t asked = 0;
    for (int step = 0; step < 60; ++step) {
        for (const NodeId& node : speakers) {
            (void)lone.hears(node, Gossip{});
        }
        for (const Send& send : all<Send>(lone.waits(milliseconds{100}))) {
            if (step < 30 || !std::holds_alternative<PingFor>(send.message)) continue;
            EXPECT_NE(std::find(speakers.begin(), speakers.end(), send.to), speakers.end());
            ++asked;
        }
    }
    EXPECT_GT(asked, 0U);
}

TEST_F(Probing, WaitsThreeRoundTripsOnceItKnowsThem) {
    meet({kAnn});
    const auto first = lone.next_ping();
    (void)lone.waits(milliseconds{30});
    (void)lone.answers(first);
    EXPECT_EQ(lone.machine().find(kAnn)->rtt, milliseconds{30});
    (void)lone.next_ping();
    EXPECT_FALSE(has<ProbeStream>(lone.waits(milliseconds{89})));
    EXPECT_TRUE(has<ProbeStream>(lone.waits(milliseconds{1})));
}

TEST_F(Probing, TakesAnAnswerPassedOnForAnAnswer) {
    meet({kAnn, kBob});
    const auto ping = lone.next_ping();
    (void)lone.waits(milliseconds{200});
    const NodeId relay = ping.first == kAnn ? kBob : kAnn;
    (void)lone.hears(relay, Ack{ping.first, ping.second.sequence, 0, {}});
    (void)lone.waits(milliseconds{310});
    EXPECT_EQ(lone.standing(ping.first), Standing::Alive);
    EXPECT_EQ(lone.machine().local_health(), 0U);
    EXPECT_EQ(lone.machine().find(ping.first)->link, Reach::Silent) << "to us it was";
}

TEST_F(Probing, AcceptsNoAnswerToAnotherQuestion) {
    meet({kAnn});
    const auto ping = lone.next_ping();
    (void)lone.hears(kBob, Ack{kAnn, ping.second.sequence + 1, 0, {}});
    (void)lone.hears(kBob, Ack{{}, ping.second.sequence, 0, {}});
    (void)lone.waits(milliseconds{500});
    EXPECT_EQ(lone.standing(kAnn), Standing::Suspect);
}

// Of two nobody can be a witness.
TEST_F(Probing, AccusesWhoNobodyCouldReachAndSaysSo) {
    meet({kAnn});
    const auto effects = unanswered();
    const auto later = lone.waits(milliseconds{1});
    EXPECT_EQ(lone.standing(kAnn), Standing::Suspect);
    ASSERT_TRUE(change_of(later, kAnn));
    EXPECT_EQ(change_of(later, kAnn)->before, Standing::Alive);
    EXPECT_EQ(change_of(later, kAnn)->after, Standing::Suspect);
    const auto said = claims_sent(lone.waits(milliseconds{200}));
    const auto accused = [](const auto& one) {
        return one->about == kAnn && one->health == Health::Suspect;
    };
    EXPECT_TRUE(std::any_of(said.begin(), said.end(), accused)) << "the accused hears of it";
    EXPECT_FALSE(change_of(effects, kAnn));
}

TEST_F(Probing, CallsASilentSuspectUnreachableAndNeverDead) {
    meet({kAnn});
    (void)unanswered();
    const auto waited = lone.waits(seconds{60});
    EXPECT_EQ(lone.standing(kAnn), Standing::Unreachable);
    EXPECT_EQ(change_of(waited, kAnn)->before, Standing::Suspect);
    for (const auto& said : claims_sent(waited)) {
        EXPECT_LE(said->health, Health::Suspect) << "silence is our opinion alone";
    }
}

TEST_F(Probing, GivesASuspectItsTime) {
    meet({kAnn});
    (void)unanswered();
    (void)lone.waits(milliseconds{1});
    ASSERT_EQ(lone.standing(kAnn), Standing::Suspect);
    (void)lone.waits(milliseconds{1990});
    EXPECT_EQ(lone.standing(kAnn), Standing::Suspect);
    (void)lone.waits(milliseconds{10});
    EXPECT_EQ(lone.standing(kAnn), Standing::Unreachable);
}

TEST_F(Probing, KeepsAskingTheUnreachableAndTellsItOfTheAccusation) {
    meet({kAnn});
    (void)unanswered();
    (void)lone.waits(seconds{60});
    const auto ping = lone.next_ping();
    EXPECT_EQ(ping.first, kAnn);
    ASSERT_FALSE(ping.second.news.empty());
    EXPECT_EQ(ping.second.news[0]->about, kAnn);
    EXPECT_EQ(ping.second.news[0]->health, Health::Suspect);
    const auto heard = lone.answers(ping);
    EXPECT_EQ(lone.standing(kAnn), Standing::Suspect) << "speaks again, has not refuted yet";
    (void)lone.meets(kAnn, 2);
    EXPECT_EQ(lone.standing(kAnn), Standing::Alive);
    EXPECT_TRUE(has<MemberChanged>(heard));
}

TEST_F(Probing, TellsASuspectThatSpeaksButNotAtEveryWord) {
    meet({kAnn});
    (void)lone.hears(kBob, Gossip{{claim(kAnn, Health::Suspect)}});
    const auto told = [&](const Effects& effects) { return !sent<Gossip>(effects).empty(); };
    EXPECT_TRUE(told(lone.hears(kAnn, Nack{})));
    EXPECT_FALSE(told(lone.hears(kAnn, Nack{})));
    (void)lone.waits(milliseconds{500});
    EXPECT_TRUE(told(lone.hears(kAnn, Nack{})));
}

TEST_F(Probing, GivesASuspectThatSpeaksMoreTime) {
    meet({kAnn});
    (void)lone.hears(kBob, Gossip{{claim(kAnn, Health::Suspect)}});
    for (int i = 0; i < 10; ++i) {
        (void)lone.waits(seconds{1});
        (void)lone.hears(kAnn, Nack{});
    }
    EXPECT_EQ(lone.standing(kAnn), Standing::Suspect);
}

// ---- our own health

TEST_F(Probing, DoubtsItselfWhenRelaysItHearsDoNotAnswer) {
    meet({kAnn, kBob, kCarol});
    const auto all_speak = [&] {
        for (const NodeId& node : {kAnn, kBob, kCarol}) {
            (void)lone.hears(node, Ack{});  // too late for its probe
        }
    };
    for (std::uint32_t i = 1; i <= 3; ++i) {
        (void)lone.waits(lone.machine().local_health() * milliseconds{500});
        all_speak();
        (void)lone.next_ping();
        const auto before = lone.machine().local_health();
        (void)lone.waits((before + 1) * milliseconds{500});
        EXPECT_GT(lone.machine().local_health(), before);
    }
    EXPECT_GE(lone.machine().local_health(), 3U);
    (void)lone.meets({0, 9});
    for (int second = 0; second < 60; ++second) {
        all_speak();
        (void)lone.waits(seconds{1});
    }
    EXPECT_EQ(lone.standing({0, 9}), Standing::Alive) << "a node this unwell accuses nobody";
}

TEST_F(Probing, MembersThatOnlySpeakAreUnreachableUntilTheyAnswer) {
    meet({kAnn, kBob, kCarol});
    for (int second = 0; second < 60; ++second) {
        (void)lone.hears(kAnn, Gossip{});
        (void)lone.hears(kBob, Gossip{});
        (void)lone.waits(seconds{1});
    }
    EXPECT_EQ(lone.standing(kCarol), Standing::Unreachable) << "they hide no real loss";
    (void)lone.hears(kAnn, Gossip{});
    EXPECT_EQ(lone.standing(kAnn), Standing::Unreachable);
    (void)lone.hears(kAnn, Ack{});
    EXPECT_NE(lone.standing(kAnn), Standing::Unreachable);
}

TEST_F(Probing, FindsEverybodyUnreachableWhenNobodySpeaks) {
    meet({kAnn, kBob, kCarol, {0, 4}, {0, 5}});
    const auto effects = lone.waits(seconds{20});
    for (const NodeId& node : {kAnn, kBob, kCarol, NodeId{0, 4}, NodeId{0, 5}}) {
        EXPECT_EQ(lone.standing(node), Standing::Unreachable);
    }
    (void)lone.hears(kAnn, Gossip{});
    EXPECT_NE(lone.standing(kAnn), Standing::Unreachable) << "one word is enough";
}

// It was our own link, and the others are not silent any longer than that.
TEST_F(Probing, DoubtsNobodyAnyMoreOnceSomebodySpeaks) {
    const auto others = {kAnn, kBob, kCarol, NodeId{0, 4}, NodeId{0, 5}};
    const auto gone = [&] { return lone.standing(kBob) == Standing::Unreachable; };
    meet(others);
    Duration silence{};
    for (; !gone(); silence += milliseconds{50}) {
        ASSERT_LT(silence, minutes{1});
        (void)lone.waits(milliseconds{50});
    }
    lone = Lone{};
    meet(others);
    (void)lone.waits(silence - milliseconds{100});
    EXPECT_FALSE(gone());
    (void)lone.hears(kAnn, Gossip{});
    (void)lone.waits(milliseconds{200});
    EXPECT_FALSE(gone());
}

// Eight of ten are gone: their silence says nothing about us while the ninth still answers.
TEST_F(Probing, ExpectsNoWordOfRelaysLongSilent) {
    meet({kAnn, {0, 2}, {0, 3}, {0, 4}, {0, 5}, {0, 6}, {0, 7}, {0, 8}});
    for (int step = 0; step < 600; ++step) {
        for (const Send& send : all<Send>(lone.waits(milliseconds{100}))) {
            if (send.to != kAnn) continue;
            if (const auto* asked = std::get_if<Ping>(&send.message)) {
                (void)lone.hears(kAnn, Ack{{}, asked->sequence, 0, {}});
            } else if (const auto* request = std::get_if<PingFor>(&send.message)) {
                (void)lone.hears(kAnn, Nack{request->target, request->sequence});
            }
        }
    }
    EXPECT_EQ(lone.standing(kAnn), Standing::Alive);
    for (std::uint64_t node = 2; node <= 8; ++node) {
        EXPECT_EQ(lone.standing({0, node}), Standing::Unreachable) << node;
    }
    EXPECT_LT(lone.machine().local_health(), 3U);
}

TEST_F(Probing, DoesNotDoubtItselfWhenRelaysSpeak) {
    meet({kAnn, kBob});
    const auto ping = lone.next_ping();
    (void)lone.waits(milliseconds{200});
    const NodeId relay = ping.first == kAnn ? kBob : kAnn;
    const auto asked = lone.hears(relay, Nack{ping.first, ping.second.sequence});
    EXPECT_EQ(sent<VoteRequest>(asked).size(), 1U) << "nothing more to wait for";
    (void)lone.waits(milliseconds{300});
    EXPECT_EQ(lone.machine().local_health(), 0U);
}

TEST_F(Probing, RecoversWithEveryAnswer) {
    meet({kAnn});
    (void)lone.hears(kAnn, Gossip{{Claim{kSelf, 1, Health::Suspect, kOurBoot, at(kSelf)}}});
    ASSERT_EQ(lone.machine().local_health(), 1U);
    (void)lone.answers(lone.next_ping());
    (void)lone.next_ping();
    EXPECT_EQ(lone.machine().local_health(), 0U);
}

}  // namespace
}  // namespace shoal::membership
