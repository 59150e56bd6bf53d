// Which projects keep the reading of the releases that did not set COMPOSE_PROJECT_NAME.
#include "tests/cli/shop.h"

namespace shoal::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

class EarlierReading : public Compose {
protected:
    static constexpr const char* kVariable = "${COMPOSE_PROJECT_NAME:-dev}";
    static constexpr const char* kKeeps = "keeps volume dev_data instead of prod_data";

    static std::string with_volume(const std::string& prefix) {
        return "name: prod\nvolumes: {d: {name: '" + prefix +
               "_data'}}\nservices: {db: {image: a, volumes: ['d:/d']}}\n";
    }

    static std::string volume(const std::string& name, const std::string& more = {}) {
        return R"({"holder": true, "used": true, "node": "a", "volume": ")" + name + "\"" + more +
               "}";
    }

    // Returns the plan and the warnings.
    std::string plan(const std::string& file, const std::string& volumes = {}) {
        node_.forgets_answers();
        node_has(running(stored_));
        node_releases("prod", {answer_for("prod/db")});
        node_.answers("PUT /v1/volumes/prod.-srv-prod.0", "{}");
        node_.answers("GET /v1/nodes", R"([{"name": "a"}])");
        node_.answers("GET /v1/volumes", "[" + volumes + "]");
        const auto ran = run({"up", "-y", "--detach", "-"}, file);
        EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
        return ran.out + ran.err;
    }

    std::vector<nlohmann::ordered_json> stored_;
};

TEST_F(EarlierReading, ARunningProjectKeepsItsVolume) {
    stored_ = jobs_of(with_volume("dev"));
    EXPECT_THAT(plan(with_volume(kVariable), volume("prod_data")),
                AllOf(HasSubstr(kKeeps), HasSubstr("volume restore dev_data.0 --as prod_data"),
                      HasSubstr("up to date")));
}

TEST_F(EarlierReading, AfterDownTheUsersOfTheVolumeDecide) {
    const auto file = with_volume(kVariable);
    const std::string ours = R"(, "projects": ["prod"])";
    const auto starts_empty = AllOf(Not(HasSubstr(kKeeps)), HasSubstr("an empty prod_data"));
    EXPECT_THAT(plan(file), Not(HasSubstr("warning")));
    EXPECT_THAT(plan(file, volume("dev_data", ours)), HasSubstr(kKeeps));
    EXPECT_THAT(plan(file, volume("dev_data")), HasSubstr(kKeeps)) << "of an older node";
    EXPECT_THAT(plan(file, volume("dev_data", R"x(, "projects": ["(unknown)", "dev"])x")),
                starts_empty);
    EXPECT_THAT(plan(file, volume("dev_data", R"(, "slots": ["dev/db.0"])")), starts_empty);
    EXPECT_THAT(plan(file, volume("dev_data", ours) + "," + volume("prod_data", ours)),
                Not(HasSubstr("warning")));
}

TEST_F(EarlierReading, AHostDirectoryIsKeptOnlyByItsProject) {
    const auto file = std::string{"name: prod\nservices: {db: {image: a, volumes: ['/srv/"} +
                      kVariable + ":/d']}}\n";
    const std::string path = R"(, "path": "/srv/dev")";
    EXPECT_THAT(plan(file, volume("prod.-srv-dev", path)),
                HasSubstr("keeps /srv/dev instead of /srv/prod"));
    EXPECT_THAT(plan(file, volume("test.-srv-dev", path)), HasSubstr("an empty /srv/prod"));
}

TEST_F(EarlierReading, AnUnchangedFileReplacesNoContainer) {
    const auto file = [](const std::string& keys) {
        return "name: prod\nservices: {db: {image: a, " + keys + "}}\n";
    };
    const auto labelled = file(std::string{"labels: {a: '"} + kVariable + "'}");
    const auto is_kept = AllOf(HasSubstr("up to date"), HasSubstr("runs without its name"));
    stored_ = jobs_of(file("labels: {a: dev}"));
    EXPECT_THAT(plan(labelled), is_kept);
    stored_ = jobs_of(file("init: false"));
    EXPECT_THAT(plan(file("environment: [COMPOSE_PROJECT_NAME]")), is_kept);
    stored_ = jobs_of(labelled);
    EXPECT_THAT(plan(labelled), AllOf(HasSubstr("up to date"), Not(HasSubstr("warning"))));
}

TEST_F(EarlierReading, ConfigAsksNoNode) {
    EXPECT_THAT(run({"config", "-"}, with_volume(kVariable)).out, HasSubstr("prod_data"));
}

}  // namespace
}  // namespace shoal::cli
