// `build` of a service: what its file says of it, in whatever form.
#include "tests/compose/files.h"

#include <gmock/gmock.h>

namespace shoal::compose {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

Build build_of(const std::string& keys, const Variables& environment = {},
               const std::string& rest = {}) {
    auto source = source_of("services:\n  web:\n    build:\n" + keys + rest);
    source.environment = environment;
    const auto project = loaded(source);
    return project.services.empty() ? Build{} : project.services[0].build.value_or(Build{});
}

TEST(Builds, AreOfAFolderOrAUrl) {
    EXPECT_EQ(service("    build: ./web\n").build->context, "./web");
    EXPECT_EQ(build_of("      target: dev\n").context, ".");
    EXPECT_FALSE(service("    build: ${NOWHERE:-}\n").build);
    EXPECT_FALSE(is_remote_context("./web"));
    for (const auto* url : {"https://hub.example/web.git#main", "git@hub.example:web.git",
                            "ssh://git@hub.example/web.git", "github.com/example/web"}) {
        EXPECT_TRUE(is_remote_context(url)) << url;
    }
}

TEST(Builds, HaveAllThatIsSaidOfThem) {
    const auto build = build_of(
        "      context: web\n      dockerfile: Dockerfile.dev\n      target: dev\n"
        "      network: host\n      no_cache: true\n      pull: true\n      shm_size: 128m\n"
        "      platforms: [linux/arm64, linux/amd64]\n      tags: ['web:2']\n"
        "      labels: {who: ann}\n      cache_from: ['web:1']\n      ssh: [default, key=/k]\n"
        "      additional_contexts: {other: ../other}\n"
        "      extra_hosts: ['a=10.0.0.1', 'b:10.0.0.2']\n");
    EXPECT_EQ(build.context, "web");
    EXPECT_EQ(build.dockerfile, "Dockerfile.dev");
    EXPECT_EQ(build.target, "dev");
    EXPECT_EQ(build.network, "host");
    EXPECT_TRUE(build.no_cache);
    EXPECT_TRUE(build.pull);
    EXPECT_EQ(build.shm_bytes, 128U << 20U);
    EXPECT_THAT(build.architectures, ElementsAre("amd64", "arm64"));
    EXPECT_THAT(build.tags, ElementsAre("web:2"));
    EXPECT_THAT(build.labels, ElementsAre("who=ann"));
    EXPECT_THAT(build.cache_from, ElementsAre("web:1"));
    EXPECT_THAT(build.ssh, ElementsAre("default", "key=/k"));
    EXPECT_THAT(build.contexts, ElementsAre("other=../other"));
    EXPECT_THAT(build.extra_hosts, ElementsAre("a:10.0.0.1", "b:10.0.0.2"));
}

TEST(Builds, TakeArgumentsThatAreOnlyNamedFromVariables) {
    EXPECT_THAT(build_of("      args: [A=1, B, C]\n", {{"B", "2"}}).args, ElementsAre("A=1", "B=2"))
        << "one that nobody set keeps the default of its Dockerfile";
    EXPECT_THAT(build_of("      args: {A: 1, B: }\n", {{"B", "2"}}).args,
                ElementsAre("A=1", "B=2"));
}

TEST(Builds, HaveSecretsOfFilesAndVariables) {
    const auto declared =
        "secrets: {token: {file: ./token}, key: {environment: KEY}, none: {environment: NONE}}\n";
    const auto build =
        build_of("      secrets: [token, {source: key, target: k}]\n", {{"KEY", "hush"}}, declared);
    EXPECT_THAT(build.secrets,
                ElementsAre(BuildSecret{.id = "token", .file = "./token"},
                            BuildSecret{.id = "k", .variable = "KEY", .value = "hush"}));
    const auto wrong = [&](const std::string& name) {
        return complaints("services:\n  web:\n    build: {secrets: [" + name + "]}\n" + declared);
    };
    EXPECT_THAT(
        wrong("other"),
        HasSubstr("f:3:23: 'other' is not defined; declare it under the top-level 'secrets'"));
    EXPECT_THAT(wrong("none"),
                HasSubstr("f:3:23: secret 'none': a build secret must come from a file"));
}

TEST(Builds, SayWhatIsWrong) {
    const auto wrong = [](const std::string& keys) {
        return complaints("services:\n  web:\n    build: {" + keys + "}\n");
    };
    EXPECT_THAT(wrong("dockerfile: a, dockerfile_inline: FROM b"), HasSubstr("remove one of them"));
    EXPECT_THAT(wrong("shm_size: much"), HasSubstr("a size, such as 128m"));
    EXPECT_THAT(wrong("additional_contexts: {a: 'service:b'}"),
                HasSubstr("not a directory or a URL"));
    EXPECT_THAT(wrong("contxt: ."), HasSubstr("did you mean 'context'?"));
    EXPECT_THAT(complaints("services:\n  web:\n    build: [a]\n"), HasSubstr("a directory, a URL"));
}

TEST(Builds, NameAnImageThatHasNone) {
    const auto project =
        loaded("services:\n  Web: {build: .}\n  b: {build: ., pull_policy: build}\n");
    EXPECT_EQ(project.services[0].job.container.image, "shop-web");
    EXPECT_EQ(project.services[0].pull_policy, "never") << "no registry has it";
    EXPECT_EQ(project.services[1].pull_policy, "build");
    EXPECT_THAT(project.findings, IsEmpty());
    EXPECT_EQ(service("    build: .\n").job.container.image, "web");
}

}  // namespace
}  // namespace shoal::compose
