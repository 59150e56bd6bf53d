// `shoal context`: saving, selecting and pinning. No test sends a request to the default context.
#include "cli/frame/target.h"
#include "tests/cli/cli_test.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

namespace shoal::cli {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class SavedContextTest : public CliTest {
protected:
    SavedContextTest() { environment_["XDG_CONFIG_HOME"] = node_.folder(); }

    void add(const std::string& name, FakeNode& node) {
        node.answers("GET /v1/status", R"({"cluster": "c1"})");
        node.answers("GET /v1/jobs", R"([{"name": ")" + name + R"("}])");
        const auto ran =
            run({"context", "add", name, node.address(), "--token-file", "-"}, "hush\n");
        ASSERT_EQ(ran.exit, Exit::Ok) << ran.err;
    }

    std::string file_ = node_.folder() + "/shoal/contexts.yaml";
    FakeNode prod_;
    FakeNode stage_;
};

TEST_F(SavedContextTest, TheFlagWinsThenTheAddressThenTheVariableThenTheCurrentOne) {
    node_.answers("GET /v1/jobs", R"([{"name": "address"}])");
    add("prod", prod_);
    add("stage", stage_);
    EXPECT_THAT(run({"context", "use", "prod"}).err, HasSubstr("SHOAL_ADDR is set"));
    environment_["SHOAL_CONTEXT"] = "stage";
    EXPECT_EQ(run({"job", "ls", "-q", "--context", "prod"}).out, "prod\n");
    EXPECT_EQ(run({"job", "ls", "-q"}).out, "address\n");
    environment_.erase("SHOAL_ADDR");
    EXPECT_EQ(run({"job", "ls", "-q"}).out, "stage\n");
    environment_.erase("SHOAL_CONTEXT");
    EXPECT_EQ(run({"job", "ls", "-q"}).out, "prod\n");
    EXPECT_THAT(prod_.asked().back().headers, HasSubstr("Authorization: Bearer hush"));

    std::stringstream stream;
    const World world{.in = stream, .out = stream, .err = stream, .environment = environment_};
    EXPECT_EQ(selected_context(world, {.is_for_this_machine = true}).value(), "default");
    EXPECT_THAT(run({"context", "rm", "prod"}).err, HasSubstr("is now default"));
    EXPECT_EQ(selected_context(world, {}).value(), "default");
    EXPECT_EQ(run({"context", "ls", "-q"}).out, "default\nstage\n");
}

TEST_F(SavedContextTest, TheCurrentOneIsNotEnoughToTakeANodeOutOfItsCluster) {
    add("prod", prod_);
    ASSERT_EQ(run({"context", "use", "prod"}).exit, Exit::Ok);
    environment_.erase("SHOAL_ADDR");
    const auto requests = prod_.asked().size();
    for (const char* command : {"leave", "reset"}) {
        const auto ran = run({command, "-y"});
        EXPECT_EQ(ran.exit, Exit::Usage);
        EXPECT_THAT(ran.err, HasSubstr("--context prod"));
    }
    EXPECT_EQ(prod_.asked().size(), requests);
}

TEST_F(SavedContextTest, AnotherClusterGetsNoRequest) {
    add("prod", prod_);
    prod_.answers("GET /v1/status", R"({"cluster": "c2"})");
    EXPECT_EQ(run({"--context", "prod", "job", "ls"}).exit, Exit::Ok);  // the last "c1"
    const auto ran = run({"--context", "prod", "job", "rm", "web", "-y"});
    EXPECT_EQ(ran.exit, Exit::Failed);
    EXPECT_THAT(ran.err, HasSubstr("it is in cluster c2, but context 'prod' is for cluster c1"));
    EXPECT_THAT(prod_.lines(), Not(::testing::Contains(HasSubstr("web"))));
}

TEST_F(SavedContextTest, AQuestionNamesTheContext) {
    add("prod", prod_);
    in_is_terminal_ = true;
    EXPECT_THAT(run({"reset", "--context", "prod"}, "n\n").err,
                HasSubstr("To reset this node in context 'prod': "));
}

TEST_F(SavedContextTest, TheTokenStaysPrivate) {
    namespace fs = std::filesystem;
    add("prod", prod_);
    EXPECT_EQ(fs::status(file_).permissions(), fs::perms::owner_read | fs::perms::owner_write);
    EXPECT_THAT(run({"context", "ls", "-o", "json"}).out, Not(HasSubstr("hush")));
    std::ofstream{file_} << "contexts: {prod: {hush: 1}}\n";
    const auto ran = run({"context", "ls"});
    EXPECT_THAT(ran.err, HasSubstr("line 1: expected address"));
    EXPECT_THAT(ran.err, Not(HasSubstr("hush")));
    fs::permissions(file_, fs::perms::group_read, fs::perm_options::add);
    EXPECT_THAT(run({"context", "ls"}).err, HasSubstr("chmod 600"));
}

TEST_F(SavedContextTest, ATokenForPlainHttpGetsAWarning) {
    // The first address is in no cluster, so the second is never contacted.
    node_.answers("GET /v1/status", R"({"cluster": null})");
    const auto addresses = node_.address() + ",http://node.invalid:7380";
    EXPECT_THAT(run({"context", "add", "x", addresses}).err, Not(HasSubstr("unencrypted")));
    EXPECT_THAT(run({"context", "add", "x", addresses, "--token-file", "-"}, "hush\n").err,
                HasSubstr("warning: the token is sent unencrypted"));
}

TEST_F(SavedContextTest, BadInputSavesNothing) {
    add("prod", prod_);
    stage_.answers("GET /v1/status", R"({"cluster": "c2"})");
    node_.answers("GET /v1/status", R"({"cluster": null})");
    const auto good = prod_.address();
    const std::vector<std::pair<std::vector<std::string>, Exit>> cases{
        {{"context", "add", "a b", good}, Exit::Usage},
        {{"context", "add", "x", "tcp://x"}, Exit::Usage},
        {{"context", "add", "x", good, "--ca", file_}, Exit::Usage},
        {{"context", "add", "x", good, "--token-file", file_}, Exit::Usage},
        {{"context", "add", "prod", good}, Exit::Conflict},
        {{"context", "add", "default", good}, Exit::Conflict},
        {{"context", "add", "x", good + "," + stage_.address()}, Exit::Conflict},
        {{"context", "add", "x", node_.address()}, Exit::Failed},
        {{"context", "add", "x", good + "-none"}, Exit::Unreachable},
        {{"context", "use", "x"}, Exit::Failed},
        {{"context", "rm", "default"}, Exit::Failed},
        {{"job", "ls", "--context", "x"}, Exit::Failed},
        {{"job", "ls", "--context="}, Exit::Usage},
        {{"completion", "bash", "--context", "prod"}, Exit::Usage}};
    for (const auto& one : cases) {
        EXPECT_EQ(run(one.first).exit, one.second) << ::testing::PrintToString(one.first);
    }
    EXPECT_EQ(run({"__complete", "--", "context", "use", ""}).out, "default\nprod\n");
}

using AuditCommand = CliTest;

TEST_F(AuditCommand, MergesPagesAndNamesMissingNodes) {
    node_.answers("GET /v1/nodes", R"([{"id": "1", "name": "a", "standing": "alive"},
        {"id": "2", "name": "b", "standing": "alive"}, {"id": "3", "name": "c", "standing": "dead"},
        {"id": "4", "name": "d", "standing": "left"}])");
    node_.answers(
        "GET /v1/audit",
        R"({"node": "a", "cursor": "f:1", "entries": [{"time": "2", "object": "/x ok\ny"}]})");
    node_.answers(
        "GET /v1/audit",
        R"({"node": "a", "cursor": "", "lost": 3, "entries": [{"time": "1", "object": "/first"}]})");
    node_.refuses("GET /v1/audit", 404, "not-found", "there is nothing at /v1/audit");
    const auto ran = run({"audit", "--since", "1h"});
    EXPECT_EQ(ran.exit, Exit::Unreachable);
    EXPECT_EQ(std::count(ran.out.begin(), ran.out.end(), '\n'), 3);
    EXPECT_THAT(ran.out, ::testing::ContainsRegex("/first.*/x%20ok%0Ay"));
    EXPECT_THAT(ran.err, HasSubstr("b: there is nothing at"));
    EXPECT_THAT(ran.err, HasSubstr("c: its status is dead"));
    EXPECT_THAT(ran.err, HasSubstr("could not write 3"));
    EXPECT_EQ(node_.lines().at(2), "GET /v1/audit?since=1769850000000&cursor=f%3A1&node=1");
    EXPECT_EQ(run({"audit", "--since", "soon"}).exit, Exit::Usage);
}

}  // namespace
}  // namespace shoal::cli
