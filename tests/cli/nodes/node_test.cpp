// The nodes of the cluster as people see them: who is there, and why somebody is not.
#include "tests/cli/cli_test.h"

namespace shoal::cli {
namespace {

using nlohmann::json;
using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

const std::string kNode =
    R"({"name": "a", "id": "9f86d081884c7d65", "standing": "alive", "standing_s": 10900.5,
  "self": true, "address": "10.0.0.1:7373", "zone": "", "labels": {"disk": "ssd", "rack": "2"},
  "version": "0.1.0", "incarnation": 3, "draining": false, "local_health": 0, "rtt_ms": null,
  "udp_blocked": "", "detail": "", "verdict": null,
  "capacity": {"cpus": 2.0, "memory": 2147483648}, "committed": {"cpus": 0.5, "memory": 134217728},
  "replicas": 2, "runtime": true)";

const std::string kDead = R"({"name": "b~12ab", "id": "12ab34cd", "standing": "dead",
  "standing_s": 12.25, "self": false, "address": "10.0.0.2:7373", "zone": "west", "labels": {},
  "version": "0.1.1", "incarnation": 1, "draining": true, "local_health": 1, "rtt_ms": 0.4123,
  "udp_blocked": "in", "detail": "reported by n1; no response to n3 and n4; connection refused for n5",
  "verdict": {"accuser": "n1", "votes": [{"witness": "n3", "found": "silent"}]},
  "capacity": {"cpus": 0.0, "memory": 0}, "committed": {"cpus": 0.0, "memory": 0},
  "replicas": 0, "runtime": false, "slots": []})";

const std::string kNodes = "[" + kNode + "}, " + kDead + "]";

using Nodes = CliTest;

TEST_F(Nodes, LsSaysForHowLongAndMarksTheOneThatAnswers) {
    node_.answers("GET /v1/nodes", kNodes);
    EXPECT_EQ(
        run({"node", "ls"}).out,
        "NAME     STANDING   ADDRESS         ZONE   VERSION   RTT      NOTE\n"
        "a*       alive 3h   10.0.0.1:7373   -      0.1.0     -        -\n"
        "b~12ab   dead 12s   10.0.0.2:7373   west   0.1.1     0.41ms   draining, slow, no UDP "
        "from it\n");
    EXPECT_EQ(run({"node", "ls", "-q"}).out, "a\nb~12ab\n");
    EXPECT_EQ(run({"node", "ls", "-o", "name"}).out, "a\nb~12ab\n");
    const auto wide = run({"node", "ls", "-o", "wide"}).out;
    EXPECT_THAT(wide, HasSubstr("RTT      REPLICAS   CPUS    MEMORY            ID                 "
                                "LABELS            INCARNATION   NOTE\n"));
    EXPECT_THAT(wide,
                HasSubstr("0.5/2   128 MiB/2.0 GiB   9f86d081884c7d65   disk=ssd,rack=2   3"));
    EXPECT_EQ(json::parse(run({"node", "ls", "-o", "json"}).out), json::parse(kNodes));
}

TEST_F(Nodes, LsFits80ColumnsWithEachNoteOnItsOwnLine) {
    node_.answers("GET /v1/nodes", kNodes);
    out_is_terminal_ = true;
    environment_["NO_COLOR"] = "1";
    width_ = 80;
    std::istringstream lines{run({"node", "ls"}).out};
    std::size_t widest = 0;
    for (std::string line; std::getline(lines, line);) {
        widest = std::max(widest, line.size());
    }
    EXPECT_LE(widest, width_);
    EXPECT_THAT(lines.str(), AllOf(HasSubstr("   draining\n"), HasSubstr(" no UDP from it\n")));
}

TEST_F(Nodes, LsHasWordsForHealthThatIsNotGood) {
    for (const auto& [score, word] : std::vector<std::pair<int, std::string>>{
             {0, "-"}, {1, "slow"}, {2, "slow"}, {3, "struggling"}, {8, "struggling"}}) {
        FakeNode node;
        environment_["SHOAL_ADDR"] = node.address();
        node.answers("GET /v1/nodes", json{{{"name", "a"}, {"local_health", score}}}.dump());
        EXPECT_THAT(run({"node", "ls"}).out, HasSubstr(" " + word + "\n")) << score;
    }
}

TEST_F(Nodes, LsDoesNotCallANodeThatHasLeftDraining) {
    node_.answers("GET /v1/nodes", R"([{"name": "b", "standing": "left", "draining": true}])");
    EXPECT_THAT(run({"node", "ls"}).out, AllOf(HasSubstr("left"), Not(HasSubstr("draining"))));
}

TEST_F(Nodes, LsSaysToWhomNoConnectionIsMade) {
    node_.answers("GET /v1/nodes", json{{{"name", "a"}, {"tcp_blocked", "out"}}}.dump());
    EXPECT_THAT(run({"node", "ls"}).out, HasSubstr(" no TCP to it\n"));
}

TEST_F(Nodes, AnOlderAgentThatDoesNotSayForHowLongIsShownWithout) {
    node_.answers("GET /v1/nodes", R"([{"name": "a", "standing": "alive"}])");
    EXPECT_THAT(run({"node", "ls"}).out, HasSubstr("a      alive      -"));
}

TEST_F(Nodes, InspectShowsOneAndWhatItRuns) {
    node_.answers("GET /v1/nodes/a", kNode + R"(, "slots": [{"job": "web", "index": 2,
        "state": "healthy", "epoch": 1, "restarts": 5, "detail": ""}]})");
    const auto ran = run({"node", "inspect", "a"});
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(ran.out, AllOf(HasSubstr("standing      alive 3h\n"),
                               HasSubstr("labels        disk=ssd,rack=2\n"), Not(HasSubstr("why")),
                               HasSubstr("\nJOB   SLOT   STATE     EPOCH   RESTARTS   DETAIL\n"
                                         "web   2      healthy   1       5          -\n")));
    EXPECT_EQ(run({"node", "inspect", "a", "-o", "name"}).out, "a\n");
}

TEST_F(Nodes, InspectSaysThatReplicasOfOneThatIsGoneAreOldNews) {
    auto node = json::parse(kNode + R"(, "slots": [{"job": "web", "state": "healthy"}]})");
    node["standing"] = "agent-down";
    node_.answers("GET /v1/nodes/a", node.dump());
    EXPECT_THAT(run({"node", "inspect", "a"}).out,
                HasSubstr("\nlast reported status of its replicas:\nJOB   SLOT   STATE "));
}

TEST_F(Nodes, InspectSaysWhoseVotesAreBehindAVerdict) {
    node_.answers("GET /v1/nodes/b", kDead);
    EXPECT_THAT(
        run({"node", "inspect", "b"}).out,
        HasSubstr(
            "standing      dead 12s\n"
            "why           reported by n1; no response to n3 and n4; connection refused for n5\n"
            "note          draining, slow, no UDP from it\n"));
    EXPECT_EQ(json::parse(run({"node", "inspect", "b", "-o", "json"}).out)["verdict"]["votes"][0],
              json::parse(R"({"witness": "n3", "found": "silent"})"));
}

// ---- reachability

class Reachability : public CliTest {
protected:
    static json node(const std::string& name, const std::string& standing = "alive") {
        return {{"name", name},
                {"id", "id-" + name},
                {"standing", standing},
                {"standing_s", 12},
                {"address", "10.0.0." + std::to_string(name[0] - 'a' + 1) + ":7373"}};
    }

    static json link(const std::string& to, const std::string& answer = "answered",
                     const std::string& udp_blocked = "") {
        return {{"id", "id-" + to},
                {"answer", answer},
                {"udp_blocked", udp_blocked},
                {"rtt_ms", answer == "answered" ? json(0.5) : json(nullptr)}};
    }

    // In the order in which they are asked.
    void say(const std::vector<json>& links) {
        node_.answers("GET /v1/links", json{{"links", links}}.dump());
    }
};

TEST_F(Reachability, IsOneLineWhenAllIsWell) {
    node_.answers("GET /v1/nodes", json{node("a"), node("b"), node("c"), node("d", "left")}.dump());
    say({link("b"), link("c")});
    say({link("a"), link("c")});
    say({link("a"), link("b")});
    const auto ran = run({"node", "reachability"});
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_EQ(ran.out, "all 3 links work in both directions\n");
    EXPECT_THAT(node_.lines(), ElementsAre("GET /v1/nodes", "GET /v1/links?node=id-a",
                                           "GET /v1/links?node=id-b", "GET /v1/links?node=id-c"));
}

TEST_F(Reachability, SaysWhichWayContainersGo) {
    node_.answers("GET /v1/nodes", json{node("a"), node("b")}.dump());
    auto there = link("b");
    there.update({{"way", "host-ports"}, {"way_detail", "open 7374/udp"}});
    auto back = link("a");
    back["way"] = "tunnel";
    say(std::vector<json>(1, there));
    say(std::vector<json>(1, back));
    const auto ran = run({"node", "reachability"});
    EXPECT_EQ(ran.exit, Exit::Ok) << "a detour works";
    EXPECT_EQ(ran.out,
              "the only link works in both directions\n"
              "containers of a reach those of b by host ports, unencrypted: open 7374/udp\n"
              "all other containers reach one another through the tunnel\n");
}

TEST_F(Reachability, NamesWhatWorksOneWayOnlyAndWhatToOpen) {
    node_.answers("GET /v1/nodes", json{node("a"), node("b"), node("c")}.dump());
    say({link("b", "silent"), link("c", "answered", "out")});
    say({link("a"), link("c", "silent")});
    say({link("a", "answered", "in"), link("b", "silent")});
    const auto ran = run({"node", "reachability"});
    EXPECT_EQ(ran.exit, Exit::Failed);
    EXPECT_EQ(
        ran.out,
        "a does not reach b, b reaches a: one-way; open port 7373, UDP and TCP, on the host of "
        "b\n"
        "UDP from a does not arrive at c, TCP does; open port 7373/udp on the host of c\n"
        "b and c do not reach each other, though both run: is there a firewall between "
        "them?\n");
}

TEST_F(Reachability, BlamesALostAddressAndNoFirewall) {
    node_.answers("GET /v1/nodes", json{node("a"), node("b")}.dump());
    node_.answers("GET /v1/links", R"({"address_warning": "a has lost its address"})");
    say(std::vector<json>(1, link("a", "silent")));
    const auto ran = run({"node", "reachability"});
    EXPECT_EQ(ran.exit, Exit::Failed);
    EXPECT_EQ(ran.out, "a has lost its address\n");
}

TEST_F(Reachability, TellsALinkThatIsBlockedBothWaysFromEachEndOnce) {
    node_.answers("GET /v1/nodes", json{node("a"), node("b")}.dump());
    say({link("b", "answered", "out")});
    say({link("a", "answered", "in")});
    EXPECT_EQ(run({"node", "reachability"}).out,
              "UDP from a does not arrive at b, TCP does; open port 7373/udp on the host of b\n");
}

TEST_F(Reachability, NamesThoseThatCannotBeAskedAndWhoReachesThem) {
    node_.answers("GET /v1/nodes",
                  json{node("a"), node("b"), node("c", "unreachable"), node("d", "dead")}.dump());
    say({link("b"), link("c", "silent"), link("d", "silent")});
    say({link("a"), link("c"), link("d", "refused")});
    const auto ran = run({"node", "reachability"});
    EXPECT_EQ(ran.exit, Exit::Failed);
    EXPECT_EQ(ran.out,
              "c cannot be queried: it is unreachable for 12s; reached by b, not by a\n"
              "d cannot be queried: it is dead for 12s; no node reaches it\n");
    EXPECT_EQ(run({"node", "reachability", "-o", "name"}).out, "c\nd\n");
}

TEST_F(Reachability, IgnoresProbesFromBeforeADeathAndShortensLongLists) {
    auto nodes = json::array();
    for (const char name : std::string{"abcdefghijk"}) {
        nodes.push_back(node(std::string(1, name)));
        auto to_lost = link("z");
        if (name != 'a') to_lost["standing"] = "agent-down";
        say({to_lost});
    }
    nodes.push_back(node("z", "agent-down"));
    node_.answers("GET /v1/nodes", nodes.dump());
    EXPECT_EQ(run({"node", "reachability"}).out,
              "z cannot be queried: it is agent-down for 12s; reached by a, not by b, c, d, e, f, "
              "g, h, i and 2 more\n");
}

// Connections alone are blocked: such a node cannot be asked from there either.
TEST_F(Reachability, NamesWhereNoConnectionArrivesThoughUdpDoes) {
    const auto no_tcp = [](const std::string& to) {
        auto out = link(to);
        out["tcp_blocked"] = "out";
        return out;
    };
    node_.answers("GET /v1/nodes", json{node("a"), node("b"), node("c")}.dump());
    say({no_tcp("b"), no_tcp("c")});
    say({link("a"), link("c")});
    node_.refuses("GET /v1/links", 503, "unavailable", "node c cannot be reached from here");
    const auto ran = run({"node", "reachability"});
    EXPECT_EQ(ran.exit, Exit::Failed);
    EXPECT_EQ(ran.out,
              "TCP from a does not arrive at b, UDP does; open port 7373/tcp on the host of b\n"
              "c cannot be queried: node c cannot be reached from here; reached by a, b\n"
              "TCP from a does not arrive at c, UDP does; open port 7373/tcp on the host of c\n");
}

TEST_F(Reachability, OneThatDoesNotAnswerTheQuestionIsNamedWithTheReason) {
    node_.answers("GET /v1/nodes", json{node("a"), node("b")}.dump());
    say({link("b")});
    node_.refuses("GET /v1/links", 503, "unavailable", "node b cannot be reached from here");
    const auto ran = run({"node", "reachability"});
    EXPECT_EQ(ran.exit, Exit::Failed);
    EXPECT_EQ(ran.out, "b cannot be queried: node b cannot be reached from here; reached by a\n");
}

TEST_F(Reachability, WideIsAMatrixOfRoundTripsAndJsonHasItAll) {
    node_.answers("GET /v1/nodes", json{node("a"), node("b"), node("c")}.dump());
    say({link("b"), link("c", "answered", "out")});
    say({link("a"), link("c", "refused")});
    say({link("a"), link("b")});
    EXPECT_THAT(run({"node", "reachability", "-o", "wide"}).out,
                HasSubstr("FROM   a        b        c\n"
                          "a      -        0.50ms   no UDP\n"
                          "b      0.50ms   -        refused\n"
                          "c      0.50ms   0.50ms   -\n\n"));
}

TEST_F(Reachability, AloneThereIsNothingToReach) {
    node_.answers("GET /v1/nodes", json::array({node("a")}).dump());
    say({});
    const auto ran = run({"node", "reachability"});
    EXPECT_EQ(ran.exit, Exit::Ok);
    EXPECT_EQ(ran.out, "this node is alone\n");
    const auto document = json::parse(run({"node", "reachability", "-o", "json"}).out);
    EXPECT_EQ(document["links"], 0);
    EXPECT_EQ(document["troubles"], json::array());
}

}  // namespace
}  // namespace shoal::cli
