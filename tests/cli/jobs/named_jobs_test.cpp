// Which job the bare name of a service means in the folder of a Compose project.
#include "tests/cli/shop.h"

namespace shoal::cli {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class BareNames : public Compose {
protected:
    static constexpr const char* kDb = "services: {db: {image: a, command: [stage]}}\n";

    BareNames() {
        write("stage/compose.yaml", kDb);
        std::filesystem::current_path(stage_);
        for (const auto* question : {"GET /v1/jobs/db", "GET /v1/jobs/db/explain",
                                     "DELETE /v1/jobs/db", "POST /v1/jobs/db/scale"}) {
            node_.refuses(question, 404, "not-found", "there is no job 'db'", {}, "no-such-job");
        }
        node_.answers("GET /v1/nodes", R"([{"name": "a", "id": "id-a", "standing": "alive"}])");
    }

    void TearDown() override { std::filesystem::current_path(before_); }

    nlohmann::ordered_json db_of(const std::string& project, const std::string& folder = {},
                                 const std::string& text = kDb) {
        return running(jobs_of("name: " + project + "\n" + text, folder)).front();
    }

    // The request lines of one command.
    std::string requests_of(const std::vector<std::string>& words) {
        const auto before = static_cast<std::ptrdiff_t>(node_.lines().size());
        run(words);
        const auto all = node_.lines();
        return join({all.begin() + before, all.end()}, "\n");
    }

    void expect_db_means(const std::string& project, const std::string& never) {
        const std::vector<std::vector<std::string>> commands{
            {"exec", "db", "true"},  {"exec", "db.0", "true"}, {"cp", "db:/a", "."},
            {"restart", "-d", "db"}, {"stop", "-d", "db"},     {"scale", "-d", "db=2"},
            {"rm", "-y", "db"},      {"logs", "db"},           {"explain", "db"},
            {"inspect", "db"}};
        for (const auto& words : commands) {
            const auto requests = requests_of(words);
            EXPECT_THAT(requests, HasSubstr(project + "%2Fdb")) << words.front();
            EXPECT_THAT(requests, Not(HasSubstr(never + "%2Fdb"))) << words.front();
        }
    }

    std::filesystem::path before_ = std::filesystem::current_path();
    std::string stage_ = std::filesystem::canonical(node_.folder()).string() + "/stage";
};

TEST_F(BareNames, MeanTheServiceOfThisFolder) {
    node_has({db_of("prod", "/srv/prod"), db_of("stage", stage_)});
    expect_db_means("stage", "prod");
    node_.answers("GET /v1/slots",
                  R"([{"job": "prod/db", "index": 0}, {"job": "stage/db", "index": 0}])");
    EXPECT_EQ(run({"ps", "-q", "db"}).out, "stage/db.0\n");
    write("stage/compose.yaml", "services: {db: {image: '${UNSET:?}'}}\n");
    expect_db_means("stage", "prod");
}

TEST_F(BareNames, NeverMeanAnotherProjectWhileThisOneIsDown) {
    node_has({db_of("prod", "/srv/prod"), db_of("named", {}, "services: {db: {image: a}}\n")});
    for (const auto* verb : {"stop", "restart", "rm"}) {
        EXPECT_EQ(run({verb, "-y", "db"}).exit, Exit::Failed) << verb;
    }
    EXPECT_EQ(run({"exec", "db", "true"}).exit, Exit::Failed);
    EXPECT_THAT(run({"stop", "db"}).err, HasSubstr("there is no job 'stage/db'"));
    EXPECT_THAT(writes(),
                ::testing::ElementsAre("DELETE /v1/jobs/db", "DELETE /v1/jobs/stage%2Fdb"));
}

TEST_F(BareNames, FollowTheVariableWithAndWithoutAFile) {
    node_has({db_of("prod"), db_of("stage", stage_)});
    environment_["COMPOSE_PROJECT_NAME"] = "prod";
    expect_db_means("prod", "stage");
    std::filesystem::current_path(node_.folder());
    expect_db_means("prod", "stage");
    EXPECT_THAT(requests_of({"stop", "-d", "stage"}), HasSubstr("stage%2Fdb/stop"));
}

TEST_F(BareNames, FindAProjectThatGotAnotherNameInThisFolder) {
    node_has({db_of("prod", "/srv/prod"), db_of("other")});
    EXPECT_THAT(requests_of({"stop", "-d", "db"}), HasSubstr("POST /v1/jobs/other%2Fdb/stop"));
    write("stage/compose.yaml", std::string{"name: stage\n"} + kDb);
    EXPECT_THAT(requests_of({"stop", "-d", "db"}), HasSubstr("POST /v1/jobs/other%2Fdb/stop"));
}

TEST_F(BareNames, YieldToAJobOfExactlyThatName) {
    auto plain = db_of("x");
    plain["name"] = "db";
    node_has({plain, db_of("stage", stage_)});
    EXPECT_THAT(requests_of({"stop", "-d", "db"}), HasSubstr("POST /v1/jobs/db/stop"));
}

TEST_F(BareNames, ThatFitSeveralProjectsListThem) {
    node_has({db_of("one"), db_of("two")});
    write("stage/compose.yaml", "services: {web: {image: a}}\n");
    for (const auto& words : std::vector<std::vector<std::string>>{
             {"exec", "db", "true"}, {"scale", "db=2"}, {"rm", "-y", "db"}, {"logs", "db"}}) {
        EXPECT_THAT(run(words).err, HasSubstr("the name matches several jobs: one/db, two/db"))
            << words[0];
    }
}

}  // namespace
}  // namespace shoal::cli
