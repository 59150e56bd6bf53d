#include "cli/install/upgrade_sequence.h"

#include "tests/cli/cli_test.h"

namespace shoal::cli {
namespace {

// Two nodes, of which the first has just received the new program.
class UpgradeSequence : public ::testing::Test {
protected:
    static constexpr UpgradeStep kWaitForFirst{UpgradeStep::Kind::Wait, 0};
    static constexpr UpgradeStep kInstallSecond{UpgradeStep::Kind::Install, 1};

    UpgradeSequence() {
        nodes_[0].before.id = seen_.status.id = "a";
        nodes_[0].version = seen_.status.version = "1.0";
        nodes_[0].before.runtime = seen_.seen.runtime = true;
        seen_.replicas.emplace_back(Json{{"job", "web"}, {"state", "healthy"}});
        nodes_[0].replicas = seen_.replicas;
        nodes_[0].is_installed = true;
        seen_.status.settled = true;
        seen_.seen.standing = "alive";
    }

    UpgradeStep after(int seconds) {
        for (int i = 0; i < seconds; ++i) {
            ++seen_.status.uptime_s;
            nodes_[0].observe(seen_, ++now_);
        }
        return next_upgrade_step(nodes_);
    }

    std::vector<NodeUpgrade> nodes_{2};
    UpgradeObservation seen_{};
    std::chrono::seconds now_{};
};

TEST_F(UpgradeSequence, ASuccessfulInstallationIsNoProof) {
    EXPECT_EQ(after(0), kWaitForFirst);
    EXPECT_EQ(after(15), kWaitForFirst);
    EXPECT_EQ(after(1), kInstallSecond);
    nodes_.pop_back();
    EXPECT_EQ(after(1).kind, UpgradeStep::Kind::Finish);
}

TEST_F(UpgradeSequence, ANodeFromAnEarlierCommandIsProvenFirst) {
    std::swap(nodes_[0], nodes_[1]);
    EXPECT_EQ(next_upgrade_step(nodes_), (UpgradeStep{UpgradeStep::Kind::Wait, 1}));
}

TEST_F(UpgradeSequence, EachProblemPreventsTheProof) {
    std::vector<UpgradeObservation> problems(8, seen_);
    problems[0].status.id = "b";
    problems[1].status.version = "0.9";
    problems[2].status.settled = false;
    problems[3].seen.standing = "suspect";
    problems[4].seen.runtime = false;
    problems[5].replicas[0].state = "unhealthy";
    problems[6].replicas[0].restarts = 1;
    problems[7].replicas[0].epoch = 2;
    for (const auto& problem : problems) {
        seen_ = problem;
        EXPECT_EQ(after(60), kWaitForFirst);
    }
}

TEST_F(UpgradeSequence, ARemovedJobIsNoProblem) {
    seen_.replicas.clear();
    EXPECT_EQ(after(16), kInstallSecond);
}

TEST_F(UpgradeSequence, ARestartBetweenTwoObservationsRestartsTheProof) {
    after(10);
    ++seen_.seen.incarnation;
    EXPECT_EQ(after(10), kWaitForFirst);
    seen_.status.uptime_s = 0;
    EXPECT_EQ(after(14), kWaitForFirst);
    EXPECT_EQ(after(1), kInstallSecond);
}

TEST_F(UpgradeSequence, AProvenNodeThatRestartsStopsTheUpgrade) {
    EXPECT_EQ(after(30), kInstallSecond);
    seen_.status.uptime_s = 0;
    EXPECT_EQ(after(60), kWaitForFirst);
}

TEST(UpgradeObstacle, NamesWhatIsUnderWay) {
    std::vector<ClusterNode> nodes(
        1, ClusterNode(Json{{"name", "a"}, {"standing", "alive"}, {"mode", "drained"}}));
    std::vector<Volume> volumes(1, Volume(Json{{"name", "data.0"}}));
    api::Status status;
    status.releases.emplace_back().job = "web";
    status.releases[0].state = "rolled-back";
    EXPECT_EQ(upgrade_obstacle(nodes, status, volumes), "");
    volumes[0].move.active = true;
    EXPECT_EQ(upgrade_obstacle(nodes, status, volumes), "the volume data.0 is being moved");
    status.releases[0].state = "rolling";
    EXPECT_EQ(upgrade_obstacle(nodes, status, volumes), "a release of web is under way");
    nodes[0].replicas = 1;
    EXPECT_EQ(upgrade_obstacle(nodes, status, volumes), "a is being drained");
    nodes[0].standing = "dead";
    EXPECT_EQ(upgrade_obstacle(nodes, status, volumes), "a is dead");
}

using InstallUsage = CliTest;

TEST_F(InstallUsage, WrongArgumentsAreRefusedBeforeAnyConnection) {
    for (const auto& words : std::vector<std::vector<std::string>>{
             {"node", "add", "a:port"},
             {"node", "add", "ssh://-V"},
             {"node", "add", "a", "b", "--name", "c"},
             {"node", "add", "a", "--node", "b"},
             {"cluster", "upgrade", "--node", "a"},
             {"cluster", "upgrade", "--timeout", "5s"},
             {"cluster", "upgrade", "--from", "http://release.invalid"}}) {
        EXPECT_EQ(run(words).exit, Exit::Usage) << words.back();
    }
}

}  // namespace
}  // namespace shoal::cli
