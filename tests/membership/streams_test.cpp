// Connections that broke, or were opened to see who answers.
#include "tests/membership/lone.h"

#include <gtest/gtest.h>

namespace shoal::membership {
namespace {

struct Streams : AmongOthers {
    Effects probed(const ProbeStream& asked, Reach reach, bool heard = false) {
        return lone.step(StreamProbed{asked.peer, asked.question, reach, heard});
    }

    ProbeStream late_probe() {
        (void)lone.next_ping();
        return all<ProbeStream>(lone.waits(milliseconds{200})).at(0);
    }

    ProbeStream broken(const NodeId& peer) {
        return all<ProbeStream>(lone.step(StreamBroken{peer})).at(0);
    }

    // Nobody answers the ping that follows a connection that failed.
    Effects unpinged() { return lone.waits(milliseconds{200}); }
};

TEST_F(Streams, RefusedByItsHostAndNoPingAnsweredIsAgentDown) {
    meet({kAnn});
    EXPECT_EQ(sent<Ping>(probed(late_probe(), Reach::Refused)).size(), 1U);
    EXPECT_EQ(lone.standing(kAnn), Standing::Alive);
    const auto effects = unpinged();
    EXPECT_EQ(lone.standing(kAnn), Standing::AgentDown);
    EXPECT_EQ(change_of(effects, kAnn)->after, Standing::AgentDown);
    const auto later = lone.waits(seconds{30});
    EXPECT_EQ(lone.standing(kAnn), Standing::AgentDown);
    for (const auto& said : claims_sent(later)) {
        EXPECT_EQ(said->health, Health::Alive) << "what we found ourselves does not travel";
    }
}

TEST_F(Streams, ForgetsARefusalWhenTheMemberIsBack) {
    meet({kAnn});
    (void)probed(late_probe(), Reach::Refused);
    (void)unpinged();
    ASSERT_EQ(lone.machine().find(kAnn)->link, Reach::Refused);
    (void)lone.hears(kAnn, Ping{.sequence = 1});
    ASSERT_EQ(lone.standing(kAnn), Standing::Alive);
    EXPECT_EQ(lone.machine().find(kAnn)->link, Reach::Answered);
}

// Between two nodes there is nobody else to say so.
TEST_F(Streams, SilentWhereAnAgentWasDownIsItsHostGoneToo) {
    meet({kAnn});
    (void)probed(late_probe(), Reach::Refused);
    (void)unpinged();
    const auto asked_again = [&] { return all<ProbeStream>(lone.waits(seconds{10})).back(); };
    ASSERT_EQ(lone.standing(kAnn), Standing::AgentDown);
    const auto effects = probed(asked_again(), Reach::Silent);
    EXPECT_EQ(lone.standing(kAnn), Standing::Unreachable);
    EXPECT_EQ(change_of(effects, kAnn)->after, Standing::Unreachable);
    (void)lone.waits(seconds{30});
    EXPECT_EQ(lone.standing(kAnn), Standing::Unreachable);
    (void)probed(asked_again(), Reach::Refused);
    EXPECT_EQ(lone.standing(kAnn), Standing::AgentDown) << "the host is up again";
}

TEST_F(Streams, AnswerToNoQuestionOfOursSaysNothing) {
    meet({kAnn});
    const auto asked = broken(kAnn);
    EXPECT_TRUE(lone.step(StreamProbed{kAnn, asked.question + 1, Reach::Refused, false}).empty());
    EXPECT_TRUE(lone.step(StreamProbed{kBob, asked.question, Reach::Refused, false}).empty());
    EXPECT_TRUE(lone.step(StreamProbed{kBob, 0, Reach::Refused, false}).empty());
    (void)probed(asked, Reach::Answered);
    EXPECT_TRUE(probed(asked, Reach::Refused).empty()) << "a question is answered once";
}

TEST_F(Streams, BrokenIsAskedAfterAndNoVerdict) {
    meet({kAnn});
    const auto asked = broken(kAnn);
    EXPECT_EQ(asked.at, at(kAnn));
    EXPECT_EQ(lone.standing(kAnn), Standing::Alive);
    EXPECT_TRUE(lone.step(StreamBroken{kAnn}).empty()) << "one check a second";
    (void)probed(asked, Reach::Answered);
    EXPECT_EQ(lone.standing(kAnn), Standing::Alive);
    (void)lone.waits(seconds{1});
    (void)probed(broken(kAnn), Reach::Refused);
    (void)unpinged();
    EXPECT_EQ(lone.standing(kAnn), Standing::AgentDown);
    EXPECT_TRUE(lone.step(StreamBroken{kAnn}).empty()) << "nothing more to find out";
    EXPECT_TRUE(lone.step(StreamBroken{kBob}).empty()) << "unknown";
}

TEST_F(Streams, SilentAfterABreakIsAnAccusationOnly) {
    meet({kAnn});
    (void)probed(broken(kAnn), Reach::Silent);
    EXPECT_EQ(lone.standing(kAnn), Standing::Alive);
    (void)unpinged();
    EXPECT_EQ(lone.standing(kAnn), Standing::Suspect);
}

TEST_F(Streams, AnsweringInPlaceOfDatagramsIsLifeAndWorthANotice) {
    const struct {
        bool heard;
        NoticeKind kind;
    } cases[] = {{true, NoticeKind::DatagramsInBlocked}, {false, NoticeKind::DatagramsOutBlocked}};

    for (const auto& c : cases) {
        lone = Lone{};
        meet({kAnn});
        std::vector<Notice> notices;
        for (int i = 0; i < 8; ++i) {
            const auto effects = probed(late_probe(), Reach::Answered, c.heard);
            for (const Notice& notice : all<Notice>(effects)) {
                EXPECT_EQ(i, 4) << "at the fifth in a row, once";
                notices.push_back(notice);
            }
        }
        EXPECT_EQ(lone.standing(kAnn), Standing::Alive);
        ASSERT_EQ(notices.size(), 1U);
        EXPECT_EQ(notices[0].kind, c.kind);
        const auto flows = all<Notice>(lone.answers(lone.next_ping()));
        ASSERT_EQ(flows.size(), 1U) << "and when it is over";
        EXPECT_EQ(flows[0].kind, NoticeKind::DatagramsFlow);
        EXPECT_TRUE(all<Notice>(lone.answers(lone.next_ping())).empty());
    }
}

TEST_F(Streams, WhatAPeerHeardBeforeTheBlockDoesNotTellTheDirection) {
    meet({kAnn});
    for (int i = 0; i < 4; ++i) {
        EXPECT_FALSE(has<Notice>(probed(late_probe(), Reach::Answered, true)));
    }
    std::vector<Notice> notices;
    for (int i = 0; i < 5; ++i) {
        for (const Notice& notice : all<Notice>(probed(late_probe(), Reach::Answered, false))) {
            notices.push_back(notice);
        }
    }
    ASSERT_EQ(notices.size(), 1U);
    EXPECT_EQ(notices[0].kind, NoticeKind::DatagramsOutBlocked);
}

// Blocked both ways, and mended one host after the other.
TEST_F(Streams, ABlockThatWasToldIsTakenBackAlsoWhereTheDirectionChangedBefore) {
    meet({kAnn});
    for (int i = 0; i < 5; ++i) {
        (void)probed(late_probe(), Reach::Answered, false);
    }
    EXPECT_FALSE(has<Notice>(probed(late_probe(), Reach::Answered, true)));
    const auto flows = all<Notice>(lone.answers(lone.next_ping()));
    ASSERT_EQ(flows.size(), 1U);
    EXPECT_EQ(flows[0].kind, NoticeKind::DatagramsFlow);
}

// It was restarted behind a firewall that lets no datagram pass, either way.
TEST_F(Streams, BringTheRefutationThatNoDatagramBrings) {
    meet({kAnn, kBob});
    (void)lone.hears(kBob, Gossip{{claim(kAnn, Health::Suspect)}});
    const auto effects = probed(broken(kAnn), Reach::Answered);
    EXPECT_EQ(streamed<Gossip>(effects).size(), 1U);
    EXPECT_EQ(streamed<TableDigest>(effects).size(), 1U);
}

TEST_F(Streams, GiveAPingTheTimeItTakesOnALongWay) {
    meet({kAnn});
    for (int i = 0; i < 5; ++i) {
        const auto ping = lone.next_ping();
        (void)lone.waits(milliseconds{300});
        (void)lone.answers(ping);
    }
    const auto asked = probed(broken(kAnn), Reach::Refused);
    (void)lone.waits(milliseconds{310});
    ASSERT_FALSE(sent<Ping>(asked).empty());
    (void)lone.answers({kAnn, sent<Ping>(asked).front()});
    EXPECT_EQ(lone.standing(kAnn), Standing::Alive);
}

// ---- a firewall that lets datagrams alone pass

struct Walled : Streams {
    // All others answer every ping, and what a connection finds is this.
    Effects answered(const Effects& asked, Reach stream) {
        Effects out;
        for (const Send& send : all<Send>(asked)) {
            const auto* ping = std::get_if<Ping>(&send.message);
            if (ping != nullptr) Lone::append(out, lone.answers({send.to, *ping}));
        }
        for (const ProbeStream& probe : all<ProbeStream>(asked)) {
            Lone::append(out, probed(probe, stream));
        }
        return out;
    }

    // So a second goes by, from these effects on; returns all there were.
    Effects passes(Effects effects, Reach stream) {
        Effects out;
        const Instant end = lone.now() + seconds{1};
        while (!effects.empty() || lone.now() < end) {
            Lone::append(out, effects);
            effects = answered(effects, stream);
            if (effects.empty() && lone.now() < end) effects = lone.waits(milliseconds{10});
        }
        return out;
    }
};

TEST_F(Walled, IsNoReasonToAccuseAnybodyNorToDoubtOurselvesButWorthANotice) {
    for (const Reach wall : {Reach::Silent, Reach::Refused}) {
        SCOPED_TRACE(wall == Reach::Silent ? "silent" : "refused");
        lone = Lone{};
        meet({kAnn, kBob, kCarol});
        Effects effects;
        for (int second = 0; second < 20; ++second) {
            Lone::append(effects, passes(lone.step(StreamBroken{kAnn}), wall));
        }
        EXPECT_TRUE(sent<VoteRequest>(effects).empty());
        EXPECT_FALSE(has<MemberChanged>(effects));
        EXPECT_EQ(lone.machine().local_health(), 0U);
        EXPECT_EQ(lone.machine().find(kAnn)->link, Reach::Answered);
        EXPECT_TRUE(lone.machine().find(kAnn)->streams_blocked);
        const Notice blocked{NoticeKind::StreamsBlocked, kAnn, at(kAnn)};
        EXPECT_EQ(all<Notice>(effects), std::vector{blocked});

        effects.clear();
        for (int second = 0; second < 5; ++second) {
            Lone::append(effects, passes({}, Reach::Answered));
        }
        EXPECT_FALSE(lone.machine().find(kAnn)->streams_blocked);
        const Notice flows{NoticeKind::StreamsFlow, kAnn, at(kAnn)};
        EXPECT_EQ(all<Notice>(effects), std::vector{flows});
    }
}

TEST_F(Walled, SaysNothingToAWitness) {
    meet({kAnn, kBob});
    for (int second = 0; second < 10; ++second) {
        (void)passes(lone.step(StreamBroken{kAnn}), Reach::Refused);
    }
    ASSERT_TRUE(lone.machine().find(kAnn)->streams_blocked);
    const auto asked = lone.hears(kBob, VoteRequest{5, kAnn, 1, at(kAnn)});
    (void)probed(all<ProbeStream>(asked).at(0), Reach::Refused);
    const auto votes = sent<VoteReply>(lone.waits(milliseconds{600}));
    ASSERT_EQ(votes.size(), 1U);
    EXPECT_EQ(votes[0].vote.reach, Reach::Silent);
}

TEST_F(Walled, HidesNobodyWhoIsGone) {
    meet({kAnn});
    for (int second = 0; second < 10; ++second) {
        (void)passes(lone.step(StreamBroken{kAnn}), Reach::Refused);
    }
    ASSERT_TRUE(lone.machine().find(kAnn)->streams_blocked);
    for (int i = 0; i < 10; ++i) {
        for (const ProbeStream& probe : all<ProbeStream>(lone.waits(seconds{1}))) {
            (void)probed(probe, Reach::Refused);
        }
    }
    EXPECT_EQ(lone.standing(kAnn), Standing::Unreachable) << "a refusal says nothing here";
}

}  // namespace
}  // namespace shoal::membership
