// `shoal up SERVICE`, `--scale`, and what `up` checks and reports before it writes.
#include "tests/cli/shop.h"

namespace shoal::cli {
namespace {

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

// The commands run in the folder of the project.
class InProject : public Compose {
protected:
    InProject() { std::filesystem::current_path(node_.folder()); }

    void TearDown() override {
        std::filesystem::current_path(before_);
        Compose::TearDown();
    }

    void services(const std::string& text, const std::vector<nlohmann::ordered_json>& jobs = {}) {
        write("compose.yaml", "name: shop\nservices:\n" + text);
        node_has(jobs);
        node_takes_everything();
    }

    // The last job that was written.
    nlohmann::json last_job() { return releases().at(releases().size() - 1)["jobs"].back(); }

    std::filesystem::path before_ = std::filesystem::current_path();
};

TEST_F(InProject, UpOfAServiceTakesItsDependenciesAndLeavesTheRest) {
    services(
        "  web: {image: a, depends_on: [db], profiles: [p]}\n  db: {image: b}\n"
        "  other: {image: changed, uts: host}\n",
        jobs_of("services: {other: {image: c}, gone: {image: d}}"));
    write("web/Dockerfile", "FROM a\n");
    for (const auto& words : {std::vector<std::string>{"up", "-d", "web"},
                              {"up", "-d", "db", "web"},
                              {"up", "-d", "-f", "compose.yaml", "web"},
                              {"up", "web", "-d", "-f", "compose.yaml"},
                              {"up", "-d", ".", "web"}}) {
        const auto ran = run(words);
        EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
        EXPECT_EQ(ran.out,
                  "job 'shop/db' created: generation 3, stored on 3 nodes\n"
                  "job 'shop/web' created: generation 3, stored on 3 nodes\n");
    }
    EXPECT_EQ(run({"config", "--services", "db"}).out, "db\n");
}

TEST_F(InProject, AnArgumentThatIsNoServiceWritesNothing) {
    services("  web: {image: a}\n", jobs_of(kShop));
    EXPECT_THAT(run({"up", "-d", "wbe"}).err,
                AllOf(HasSubstr("not a service of compose.yaml"), HasSubstr("did you mean 'web'")));
    EXPECT_THAT(run({"up", "-d", "gone.yaml"}).err, HasSubstr("gone.yaml: No such file"));
    EXPECT_THAT(run({"down", "-y", "-p", "shop", "web"}).err, HasSubstr("shoal rm PROJECT/web"));
    EXPECT_THAT(run({"build", "."}).err,
                AllOf(HasSubstr("takes a service"), HasSubstr("shoal image load")));
    EXPECT_THAT(writes(), IsEmpty());
}

TEST_F(InProject, ScaleOverridesTheFile) {
    services(
        "  web: {image: a, deploy: {replicas: 5}}\n  db: {image: b, deploy: {mode: global}}\n");
    for (const auto* bad : {"web", "web=-1", "web=10001", "none=1", "db=2"}) {
        EXPECT_EQ(run({"up", "-d", "--scale", bad}).exit, Exit::Usage) << bad;
    }
    EXPECT_THAT(writes(), IsEmpty());
    EXPECT_EQ(run({"up", "-d", "--scale", "web=2", "web"}).exit, Exit::Ok);
    EXPECT_EQ(last_job()["replicas"], 2);
}

TEST_F(InProject, ANodeIdInAConstraintBecomesItsName) {
    services(
        "  web: {image: a, deploy: {placement: {constraints: [node.id != 7f, node.id == b]}}}\n");
    node_.answers("GET /v1/nodes", R"([{"name": "a", "id": "7f"}])");
    EXPECT_EQ(run({"up", "-d"}).exit, Exit::Ok);
    EXPECT_THAT(last_job()["constraints"], ElementsAre("node.name != a", "node.name == b"));
}

TEST_F(InProject, ATildeIsTheHomeFolderAndWhatIsThereIsNotCopied) {
    environment_["HOME"] = node_.folder() + "/ann";
    write("ann/conf/a", "A=1\n");
    services("  web: {image: a, volumes: ['~/conf:/conf:ro'], env_file: ~/conf/a}\n");
    node_.answers("GET /v1/nodes", "[]");
    const auto ran = run({"up", "-d"});
    ASSERT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_EQ(last_job()["mounts"][0]["source"], node_.folder() + "/ann/conf");
    EXPECT_EQ(last_job()["mounts"][0]["read_only"], true);
    EXPECT_EQ(last_job()["environment"]["A"], "1");
}

TEST_F(InProject, WhatAReleaseLeftOutOnRequestIsStillLeftOut) {
    environment_["HOME"] = node_.folder();
    write("conf/a", "1");
    services("  web: {image: a, volumes: ['~/conf:/conf:ro'], deploy: {labels: [a=1]}}\n");
    const auto ran = run({"up", "-d", "--strict", "--allow-ignored", "services.web.volumes[0]",
                          "--allow-ignored", "services.*.deploy.labels"});
    ASSERT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_FALSE(last_job().contains("mounts"));
    EXPECT_FALSE(last_job()["labels"].contains("a"));
}

TEST_F(InProject, AJobThatANodeWouldRefuseFailsConfigAndWritesNothing) {
    services("  web: {image: a}\n  db: {image: b, volumes: ['d:/d']}\nvolumes: {d: {name: 'a b'}}");
    for (const auto* command : {"config", "up"}) {
        const auto ran = run({command});
        EXPECT_EQ(ran.exit, Exit::Failed);
        EXPECT_THAT(ran.err, HasSubstr("compose.yaml:4:3: services.db: mounts: '/d': "));
    }
    EXPECT_THAT(writes(), IsEmpty());
}

TEST_F(InProject, AnIgnoredKeyThatMattersIsAWarningEvenWhenQuiet) {
    services("  web: {image: a, deploy: {endpoint_mode: other}}\n");
    const auto ran = run({"up", "-d", "-q"});
    EXPECT_EQ(ran.exit, Exit::Ok);
    EXPECT_THAT(ran.err, HasSubstr("warning: compose.yaml:3:43: ignored: services.web.deploy."));
}

TEST_F(InProject, ThePlanNamesWhatChangesAndShowsNoValues) {
    services(
        "  web: {image: a, environment: {A: '1', B: hidden}}\n  db: {image: b, restart: always}\n",
        jobs_of("services: {web: {image: a, environment: [A=1, C=2]}, db: {image: b}}"));
    EXPECT_THAT(
        run({"up", "-d", "-y"}).err,
        AllOf(HasSubstr("changes  environment.B, environment.C; its containers are replaced\n"),
              HasSubstr("changes  restart\n"), Not(HasSubstr("hidden"))));
}

}  // namespace
}  // namespace shoal::cli
