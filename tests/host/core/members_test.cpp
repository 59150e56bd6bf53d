// What people read of members: which changes are events, in which words, and whose votes count.
#include "node/host/core/member_news.h"
#include "node/host/core/verdict.h"

#include <gtest/gtest.h>

#include <optional>
#include <string>

namespace shoal::host {
namespace {

using membership::MemberChanged;
using membership::Reach;

constexpr NodeId kBob{0, 2};
const Endpoint kHome{"10.0.0.2", 7373};

MemberChanged change(std::optional<Standing> before, Standing after, membership::BootNonce boot = 1,
                     const Endpoint& endpoint = kHome) {
    return {.node = kBob, .endpoint = endpoint, .boot = boot, .before = before, .after = after};
}

const MemberNews::Known kKnown{.name = "bob"};

TEST(MemberNews, TellsAMembersLifeInAFewSentences) {
    MemberNews news;
    const auto told = [&](const MemberChanged& one, const std::string& detail = "") {
        return news.changed(one, {.name = "bob", .detail = detail});
    };
    EXPECT_EQ(told(change({}, Standing::Alive)), "bob has joined, at 10.0.0.2:7373");
    EXPECT_EQ(told(change(Standing::Alive, Standing::Suspect)), "bob is suspect");
    EXPECT_EQ(told(change(Standing::Suspect, Standing::Dead), "no response to ann"),
              "bob is dead: no response to ann");
    EXPECT_EQ(told(change(Standing::Dead, Standing::Alive, 2)), "bob is alive again");
    EXPECT_EQ(told(change(Standing::Alive, Standing::Left, 2)), "bob has left the cluster");
    EXPECT_EQ(told(change(Standing::Left, Standing::Alive, 3)), "bob has joined again");
}

TEST(MemberNews, WaitsForTheNameOfANewcomer) {
    MemberNews news;
    EXPECT_EQ(news.changed(change({}, Standing::Alive), {.name = "00000000", .named = false}), "");
    EXPECT_EQ(news.named(kBob, "bob"), "bob has joined, at 10.0.0.2:7373");
    EXPECT_EQ(news.named(kBob, "bob"), "") << "its facts change, too";
}

TEST(MemberNews, ANewcomerThatGoesBeforeItsNameComesIsToldByItsId) {
    MemberNews news;
    const MemberNews::Known nameless{.name = "00000000", .named = false};
    EXPECT_EQ(news.changed(change({}, Standing::Alive), nameless), "");
    EXPECT_EQ(news.changed(change(Standing::Alive, Standing::Suspect), nameless), "");
    EXPECT_EQ(news.changed(change(Standing::Suspect, Standing::Unreachable), nameless),
              "00000000 is unreachable");
    EXPECT_EQ(news.named(kBob, "bob"), "");
}

TEST(MemberNews, ANewcomerThatComesBackIsToldWhenItsNameComes) {
    MemberNews news;
    const MemberNews::Known nameless{.name = "00000000", .named = false};
    EXPECT_EQ(news.changed(change({}, Standing::Dead), nameless), "00000000 is dead");
    EXPECT_EQ(news.changed(change(Standing::Dead, Standing::Alive), nameless), "");
    EXPECT_EQ(news.named(kBob, "bob"), "bob has joined, at 10.0.0.2:7373");
}

TEST(MemberNews, WhoeverWasThereBeforeUsHasNotJoined) {
    MemberNews news;
    EXPECT_EQ(news.changed(change({}, Standing::Alive), {.name = "bob", .joins_us = false}),
              "bob is a member, at 10.0.0.2:7373");
}

TEST(MemberNews, AnAnnouncedRestartIsOneEventAndTheReturnAnother) {
    MemberNews news;
    (void)news.changed(change({}, Standing::Alive), kKnown);
    auto away = change(Standing::Alive, Standing::Suspect);
    away.announced = true;
    EXPECT_EQ(news.changed(away, kKnown), "bob is restarting, as it announced");
    away = change(Standing::Suspect, Standing::AgentDown);
    away.announced = true;
    EXPECT_EQ(news.changed(away, kKnown), "");
    EXPECT_EQ(news.changed(change(Standing::AgentDown, Standing::Alive, 2), kKnown),
              "bob is alive again");
}

TEST(MemberNews, ARestartNobodyNoticedAndAMoveAreToldAndNothingElseIs) {
    MemberNews news;
    news.remembers(change({}, Standing::Alive));
    const auto told = [&](membership::BootNonce boot, const Endpoint& endpoint) {
        return news.changed(change(Standing::Alive, Standing::Alive, boot, endpoint), kKnown);
    };
    EXPECT_EQ(told(2, kHome), "bob was restarted");
    EXPECT_EQ(told(2, kHome), "");
    EXPECT_EQ(told(3, {"10.0.0.9", 7373}),
              "bob is at 10.0.0.9:7373 now, no longer at 10.0.0.2:7373");
}

const Verdict kVerdict{
    "ann",
    {{"carl", Reach::Silent}, {"dora", Reach::Refused}, {"emil", Reach::Silent}}};

TEST(Verdict, IsWhoAccusedAndWhatEachWitnessFound) {
    EXPECT_EQ(to_sentence(kVerdict),
              "reported by ann; no response to carl and emil; connection refused for dora");
}

TEST(Verdict, WithoutOneItIsSaidWhoseOpinionItIsAndWhoseVotesLack) {
    const auto detail = [](Standing standing, const std::optional<Verdict>& verdict = {},
                           const std::optional<Jury>& jury = {}) {
        return detail_of(standing, verdict, jury);
    };
    EXPECT_EQ(detail(Standing::Alive), "");
    EXPECT_EQ(detail(Standing::Left), "");
    EXPECT_EQ(detail(Standing::Dead, kVerdict), to_sentence(kVerdict));
    EXPECT_EQ(detail(Standing::AgentDown, kVerdict), to_sentence(kVerdict));
    EXPECT_EQ(detail(Standing::AgentDown), "its host refuses the connection");
    EXPECT_EQ(detail(Standing::Suspect, Verdict{"ann", {}}), "reported by ann; not confirmed yet");
    const std::string opinion = "no response to this node, which other nodes have not confirmed: ";
    EXPECT_EQ(detail(Standing::Unreachable, {}, Jury{}),
              opinion + "there are no other nodes to ask");
    EXPECT_EQ(detail(Standing::Unreachable, {}, Jury{{"ann"}, {"ann"}, 1}),
              opinion + "ann must confirm it, and ann cannot be reached");
    EXPECT_EQ(detail(Standing::Unreachable, {}, Jury{{"ann", "carl", "dora"}, {"carl"}, 2}),
              opinion + "2 of ann, carl and dora must confirm it, and carl cannot be reached");
}

}  // namespace
}  // namespace shoal::host
