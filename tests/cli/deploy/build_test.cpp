// Images that a Compose file says how to build: what each tool is told, and what `up` and `build`
// do with what comes of it. A script stands for the tool.
#include "cli/deploy/build_tool.h"
#include "cli/text/text.h"
#include "tests/cli/shop.h"

#include <sys/stat.h>

namespace shoal::cli {
namespace {

using ::testing::AllOf;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::StartsWith;

std::string line_for(const std::string& tool, const compose::Build& build) {
    return shell_line(build_commands(tool, "shop-web:latest", build, "/srv/shop").build);
}

TEST(BuildTools, AreToldWhatToBuild) {
    EXPECT_EQ(line_for("docker", {}), "docker build -t shop-web:latest /srv/shop");
    EXPECT_EQ(line_for("podman", {}), "podman build --format docker -t shop-web:latest /srv/shop");
    EXPECT_EQ(line_for("/opt/bin/buildah", {}),
              "/opt/bin/buildah bud --layers --format docker -t shop-web:latest /srv/shop");
    EXPECT_EQ(line_for("docker", {.context = "../web", .dockerfile = "a/Dockerfile"}),
              "docker build -t shop-web:latest -f /srv/web/a/Dockerfile /srv/web");
    EXPECT_EQ(line_for("docker", {.context = "https://hub.example/w.git", .dockerfile = "D"}),
              "docker build -t shop-web:latest -f D https://hub.example/w.git");
}

TEST(BuildTools, AreToldAllThatTheyTake) {
    const compose::Build build{
        .target = "dev",
        .network = "host",
        .platform = "linux/amd64",
        .shm_bytes = 4096,
        .no_cache = true,
        .pull = true,
        .args = {"A=b c", "B=it's"},
        .labels = {"who=ann"},
        .extra_hosts = {"a:10.0.0.1"},
        .contexts = {"other=./o", "base=docker-image://web:1"},
        .tags = {"web:2"},
        .cache_from = {"web:1"},
        .ssh = {"default"},
        .secrets = {{.id = "t", .file = "t.txt"}, {.id = "k", .variable = "KEY", .value = "hush"}}};
    const std::string common =
        "-t web:2 --target dev --network host --platform linux/amd64 --shm-size 4096 --no-cache ";
    const std::string more =
        " --build-arg 'A=b c' --build-arg 'B=it'\\''s' --label who=ann --add-host a:10.0.0.1 --ssh "
        "default --build-context other=/srv/shop/o --build-context base=docker-image://web:1 "
        "--secret id=t,src=/srv/shop/t.txt --secret id=k,env=KEY ";
    EXPECT_EQ(line_for("docker", build), "docker build -t shop-web:latest " + common + "--pull" +
                                             more + "--cache-from web:1 /srv/shop");
    EXPECT_EQ(line_for("podman", build), "podman build --format docker -t shop-web:latest " +
                                             common + "--pull=always" + more + "/srv/shop");
    const auto commands = build_commands("buildah", "a:1", build, "/srv/shop");
    EXPECT_THAT(commands.left_out, ElementsAre(HasSubstr("cache_from")));
    EXPECT_EQ(commands.variables, (Environment{{"KEY", "hush"}}));
}

TEST(BuildTools, GiveTheImageAway) {
    const auto save = [](const std::string& tool) {
        return shell_line(build_commands(tool, "a:1", {}, "/").save);
    };
    EXPECT_EQ(save("docker"), "docker save a:1");
    EXPECT_EQ(save("podman"), "podman save a:1");
    EXPECT_EQ(save("buildah"), "buildah push --quiet a:1 docker-archive:/dev/stdout:a:1");
}

class Builds : public Compose {
protected:
    Builds() {
        environment_["PATH"] = node_.folder() + "/bin:/bin:/usr/bin";
        node_.answers("POST /v1/uploads", R"({"id": "u1"})", 201);
        node_.answers("PUT /v1/uploads/u1", R"({"size": 1})");
        node_.answers("DELETE /v1/uploads/u1", "{}");
        node_.answers("POST /v1/uploads/u1/load", "{}", 202);
        node_.answers("GET /v1/uploads/u1", R"({"state": "done", "images": [
            {"name": "shop-web:latest", "digest": "sha256:1", "size": 5,
             "platforms": ["linux/amd64"]}]})");
        node_.answers("GET /v1/jobs", "[]");
        node_.answers("GET /v1/nodes", "[]");
        node_releases("shop", {answer_for("shop/web")});
    }

    void nodes_have(const std::string& images) { node_.answers("GET /v1/images", images); }

    // A tool that notes how it was called, with what stood on its standard input.
    void is_here(const std::string& tool, const std::string& then = "") {
        const auto path =
            write("bin/" + tool, "#!/bin/sh\n{ echo \"$0 $*\"; cat; } >> " + node_.folder() +
                                     "/calls\n[ \"$1\" != save ] || echo archive\n" + then + "\n");
        ASSERT_EQ(::chmod(path.c_str(), 0755), 0);
    }

    [[nodiscard]] std::vector<std::string> calls() const {
        std::ifstream file{node_.folder() + "/calls"};
        std::vector<std::string> out;
        for (std::string line; std::getline(file, line);) {
            const auto begin = node_.folder() + "/bin/";
            out.push_back(line.starts_with(begin) ? line.substr(begin.size()) : line);
        }
        return out;
    }

    Ran up(const std::string& service, std::vector<std::string> more = {}) {
        const auto file = write("shop/compose.yaml", "name: shop\nservices:\n  web: " + service);
        more.insert(more.begin(), {"up", "-y", "-d", file});
        return run(more);
    }

    [[nodiscard]] std::string folder() const { return node_.folder() + "/shop"; }
};

TEST_F(Builds, AreMadeWhereNoNodeHasTheImage) {
    is_here("docker");
    nodes_have("[]");
    const auto ran = up("{build: .}\n");
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(calls(), ElementsAre("docker build -t shop-web:latest " + folder(),
                                     "docker save shop-web:latest"));
    EXPECT_THAT(ran.err, HasSubstr("docker build -t shop-web:latest " + folder() + "\n"));
    EXPECT_THAT(writes(), ElementsAre("POST /v1/uploads", "PUT /v1/uploads/u1",
                                      "POST /v1/uploads/u1/load", "POST /v1/releases/shop%2F"));
    EXPECT_EQ(node_.asked().at(4).body, "archive\n");
}

TEST_F(Builds, AreNotRepeatedUnlessAskedFor) {
    is_here("docker");
    nodes_have(R"([{"name": "shop-web:latest", "nodes": ["a"]}])");
    EXPECT_EQ(up("{build: .}\n").exit, Exit::Ok);
    EXPECT_THAT(calls(), IsEmpty());
    EXPECT_EQ(up("{build: .}\n", {"--build"}).exit, Exit::Ok);
    EXPECT_EQ(calls().size(), 2U);
    EXPECT_EQ(up("{build: ., pull_policy: build}\n").exit, Exit::Ok);
    EXPECT_EQ(calls().size(), 4U);
}

TEST_F(Builds, AreRepeatedWhereNoNodeHoldsTheImageAnyMore) {
    is_here("docker");
    nodes_have(R"([{"name": "shop-web:latest", "nodes": []}])");
    EXPECT_EQ(up("{build: .}\n").exit, Exit::Ok);
    EXPECT_EQ(calls().size(), 2U);
}

TEST_F(Builds, ThatFailEndUpBeforeAnythingIsWritten) {
    is_here("docker", "[ $1 != build ] || exit 3");
    nodes_have("[]");
    const auto ran = up("{build: .}\n");
    EXPECT_EQ(ran.exit, Exit::Failed);
    EXPECT_THAT(ran.err, AllOf(HasSubstr("cannot build shop-web:latest\n"),
                               HasSubstr("'docker' exited with status 3; see its output above")));
    EXPECT_THAT(writes(), IsEmpty());
}

TEST_F(Builds, ThatAreNotHandedOverWholeAreNotTakenIn) {
    is_here("docker", "[ $1 != save ] || exit 1");
    nodes_have("[]");
    const auto ran = up("{build: .}\n");
    EXPECT_EQ(ran.exit, Exit::Failed);
    EXPECT_THAT(ran.err, HasSubstr("'docker save shop-web:latest' exited with status 1"));
    EXPECT_THAT(writes(), AllOf(Contains("DELETE /v1/uploads/u1"),
                                Not(Contains(StartsWith("POST /v1/uploads/u1/load")))));
}

TEST_F(Builds, NeedATool) {
    environment_["PATH"] = node_.folder() + "/bin";
    nodes_have("[]");
    auto ran = up("{build: .}\n");
    EXPECT_EQ(ran.exit, Exit::Failed);
    EXPECT_THAT(ran.err, AllOf(HasSubstr("none of docker, buildah, podman is installed here"),
                               HasSubstr("try: install buildah")));
    environment_["SHOAL_BUILDER"] = "kaniko";
    EXPECT_THAT(up("{build: .}\n").err, HasSubstr("SHOAL_BUILDER names 'kaniko'"));
    EXPECT_THAT(writes(), IsEmpty());
    ran = up("{build: .}\n", {"--allow-ignored", "services.*.build"});
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err << "an image may be there by other means";
}

TEST_F(Builds, AreDoneByTheToolThatIsChosen) {
    is_here("docker");
    is_here("podman");
    environment_["SHOAL_BUILDER"] = "podman";
    nodes_have("[]");
    const auto ran = up("{build: {dockerfile_inline: \"FROM scratch\\n\"}}\n");
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(calls(),
                ElementsAre("podman build --format docker -t shop-web:latest -f - " + folder(),
                            "FROM scratch", "podman save shop-web:latest"));
}

TEST_F(Builds, AreLeftOutWhereARegistryHasTheImage) {
    is_here("docker");
    const std::string service = "{build: ., image: 'hub.example/web:1'}\n";
    nodes_have("[]");
    nodes_have(R"([{"name": "hub.example/web:1", "nodes": [], "from_registry": true}])");
    node_.answers("POST /v1/pulls", R"({"id": "p1"})", 202);
    node_.answers("GET /v1/pulls/p1", R"({"state": "done", "name": "hub.example/web:1"})");
    EXPECT_EQ(up(service).exit, Exit::Ok);
    EXPECT_THAT(calls(), IsEmpty());
}

TEST_F(Builds, AreMadeUnderTheNameThatNoRegistryHasForAllWhoUseIt) {
    is_here("docker");
    nodes_have("[]");
    node_.refuses("POST /v1/pulls", 404, "not-found", "hub.example has no web:1");
    const auto ran =
        up("{build: ., image: 'hub.example/web:1'}\n  worker: {image: 'hub.example/web:1'}\n");
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(calls(), ElementsAre("docker build -t hub.example/web:1 " + folder(),
                                     "docker save hub.example/web:1"));
}

TEST_F(Builds, CanBeAskedForAlone) {
    is_here("docker");
    const auto file = write("shop/compose.yaml",
                            "name: shop\nservices:\n  web: {build: .}\n  api: {build: api}\n"
                            "  db: {image: redis, volumes: ['./data:/data']}\n");
    auto ran = run({"build", "-f", file, "--no-cache", "web"});
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(calls(), ElementsAre("docker build -t shop-web:latest --no-cache " + folder(),
                                     "docker save shop-web:latest"));
    EXPECT_THAT(ran.out, HasSubstr("shop-web:latest"));
    ran = run({"build", "-f", file, "wob"});
    EXPECT_EQ(ran.exit, Exit::Usage);
    EXPECT_THAT(ran.err, HasSubstr("did you mean 'web'?"));
    EXPECT_THAT(run({"config", file}).err,
                HasSubstr("built if no node has it: shop-api:latest, with docker build -t "
                          "shop-api:latest " +
                          folder() + "/api\n"));
}

}  // namespace
}  // namespace shoal::cli
