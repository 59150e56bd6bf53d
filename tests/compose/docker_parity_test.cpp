// Files that Docker Compose accepts, and that earlier releases refused or read in another way.
#include "node/compose/networks.h"
#include "node/compose/render.h"
#include "tests/compose/files.h"

#include <gmock/gmock.h>

namespace shoal::compose {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

Project with_web_keys(const std::string& keys, const std::string& image = "web") {
    return loaded("networks: {n: }\nvolumes: {d: }\nservices:\n  web: {image: " + image + ", " +
                  keys + "}\n");
}

std::string findings_in(const Project& project) {
    std::string out;
    for (const auto& one : project.findings) {
        out += std::string{to_string(one.treatment)} + ": " + one.why + "\n";
    }
    return out;
}

TEST(NameVariable, HoldsTheNameWhateverHasSetIt) {
    const std::string services = "services: {web: {image: 'x${COMPOSE_PROJECT_NAME:-dev}'}}\n";
    const auto image = [](const Source& source) {
        return loaded(source).services.at(0).job.container.image;
    };
    EXPECT_EQ(image(source_of(services)), "xshop");
    EXPECT_EQ(loaded(services).named_by, NamedBy::Folder);
    EXPECT_EQ(image(source_of("name: ${COMPOSE_PROJECT_NAME:-A}b\n" + services)), "xab");
    EXPECT_EQ(image(source_of("name: a\n" + services + "---\nname: !reset b\n")), "xshop");
    EXPECT_EQ(image(source_of("include: [i.yaml]\n", {{"i.yaml", "name: i\n" + services}})),
              "xshop");
    EXPECT_EQ(image(source_of("services: {web: {extends: {file: e.yaml, service: web}}}\n",
                              {{"e.yaml", services}})),
              "xshop");
    auto source = source_of(services, {{".env", "COMPOSE_PROJECT_NAME=other\n"}});
    source.project = "prod";
    EXPECT_EQ(image(source), "xprod");
    source.sets_name_variable = false;
    EXPECT_EQ(image(source), "xother");
}

TEST(DockerParity, EmptyItemsAndUnlimitedSwapAskForNothing) {
    const auto project = with_web_keys("dns: '', dns_search: ['', a], memswap_limit: -1");
    const auto& process = project.services.at(0).job.container.process;
    EXPECT_THAT(process.dns, IsEmpty());
    EXPECT_THAT(process.dns_search, ElementsAre("a"));
    EXPECT_EQ(process.memswap_limit, 0);
}

TEST(DockerParity, AnExtraHostCanHaveSeveralAddresses) {
    const auto project = with_web_keys("extra_hosts: ['h=10.0.0.1,10.0.0.2']");
    EXPECT_THAT(project.services.at(0).job.container.process.extra_hosts,
                ElementsAre("h=10.0.0.1", "h=10.0.0.2"));
}

TEST(DockerParity, AnUnknownMountOptionIsAWarning) {
    EXPECT_THAT(findings_in(with_web_keys("volumes: ['d:/d:rwz']")),
                HasSubstr("warning: the option 'rwz' is unknown, and Docker Compose skips it"));
    const auto project = with_web_keys("volumes: ['d:/d:roz']");
    EXPECT_THAT(findings_in(project), HasSubstr("so the mount is writable, as in Docker"));
    EXPECT_FALSE(project.services.at(0).job.container.mounts.at(0).read_only);
}

TEST(DockerParity, ValidKeysHaveTheClassOfTheManual) {
    EXPECT_EQ(findings_in(with_web_keys("volumes: [{type: image, source: b, target: /b}]")),
              "not yet: images cannot be mounted\n");
    EXPECT_THAT(findings_in(with_web_keys("volumes: [{type: npipe, source: b, target: /b}]")),
                HasSubstr("unsupported: "));
    EXPECT_EQ(findings_in(with_web_keys("networks: {n: {interface_name: eth0}}")), "");
    EXPECT_NE(findings_in(with_web_keys("networks: {n: {interface_name: eth1}}")), "");
    auto source = source_of("services: {db: {provider: {type: cloud}}}\n");
    EXPECT_EQ(findings_in(loaded(source)), "unsupported: shoal runs only containers\n");
    source.ignored = {{"services", "db", "provider"}};
    EXPECT_THAT(complaints(source), HasSubstr("has nothing to run without its 'provider'"));
}

TEST(DockerParity, CreateHostPathMattersOnlyForAMissingSource) {
    auto source = source_of(
        "services:\n  web:\n    image: web\n    volumes:\n"
        "      - {type: bind, source: /there, target: /a, bind: {create_host_path: false}}\n"
        "      - {type: bind, source: /missing, target: /b, bind: {create_host_path: false}}\n");
    source.status = [](const std::string& path) {
        return path == "/there" ? std::optional{FileStatus{}} : std::nullopt;
    };
    const auto findings = loaded(source).findings;
    ASSERT_EQ(findings.size(), 1U);
    EXPECT_EQ(findings[0].path.at(3), "[1]");
    source.ignored = {{"services", "web", "volumes", "[0]", "bind", "create_host_path"}};
    EXPECT_EQ(loaded(source).findings.size(), 2U) << "--allow-ignored needs a finding to match";
}

TEST(DockerParity, OnlyKnownReadersMountTheSocketWithoutARemark) {
    const auto remarks = [](const std::string& image) {
        return lines_of(with_web_keys("volumes: ['/var/run/docker.sock:/s:ro']", image).remarks);
    };
    EXPECT_EQ(remarks("traefik"), "");
    EXPECT_THAT(remarks("example/unknown"), HasSubstr("':ro' does not limit the socket"));
    EXPECT_THAT(remarks("registry.test/nextcloud-releases/all-in-one"),
                HasSubstr("cannot start containers"));
}

TEST(DockerParity, TheDirectoryOfDockersLogsGetsARemark) {
    EXPECT_THAT(lines_of(with_web_keys("volumes: ['/var/lib/docker/containers:/l:ro']").remarks),
                HasSubstr("nor their logs; to read them, mount /var/run/docker.sock"));
    EXPECT_THAT(with_web_keys("volumes: ['/var/lib/docker/volumes:/l', '/:/h']").remarks,
                IsEmpty());
}

TEST(DockerParity, ACommentInPlaceOfAValueGetsARemark) {
    const auto project = loaded("services: {web: {image: web}}\n",
                                {{".env", "A=1 # one\nPW=   # set me\nC=#fff\nD=\n"}});
    ASSERT_EQ(project.remarks.size(), 1U);
    EXPECT_THAT(project.remarks[0].what, HasSubstr(".env:2:1: the value is empty, but Docker"));
}

TEST(DockerParity, AnAliasThatGainsAServiceGetsAWarning) {
    const auto warnings = [](const std::string& test) {
        return lines_of(
            widened_aliases(loaded("networks: {front: , lab: }\nservices:\n"
                                   "  app: {image: a, networks: [front]}\n"
                                   "  live: {image: a, networks: {front: {aliases: [db]}}}\n"
                                   "  test: {image: a, networks: " +
                                   test + "}\n")));
    };
    EXPECT_THAT(warnings("{front: , lab: {aliases: [db]}}"),
                HasSubstr("it leads 'app' to 'live' and to 'test'"));
    EXPECT_EQ(warnings("{lab: {aliases: [db]}}"), "");
    EXPECT_EQ(warnings("{front: {aliases: [db]}}"), "");
}

TEST(DockerParity, AnIncludedBuildDefaultsToItsOwnDirectory) {
    const auto project = loaded("include: [sub/c.yaml]\n",
                                {{"sub/c.yaml", "services: {web: {build: {dockerfile: D}}}\n"}});
    EXPECT_EQ(project.services.at(0).build.value_or(Build{}).context, "sub");
}

TEST(DockerParity, ASecretReplacesOneWithTheSamePathInAnotherForm) {
    const auto project = loaded(
        "secrets: {a: {file: a}, b: {file: b}}\nservices: {web: {image: w, secrets: [a]}}\n---\n"
        "services: {web: {secrets: [{source: b, target: /run/secrets/a}]}}\n",
        {{"a", "old"}, {"b", "new"}});
    const auto& files = project.services.at(0).job.container.files;
    ASSERT_EQ(files.size(), 1U);
    EXPECT_EQ(to_text(files[0].content.view()), "new");
}

TEST(DockerParity, ConfigShowsTheValuesOfBuildArguments) {
    const auto services =
        resolved(loaded("services: {a: {build: {args: [V, UNSET]}}, b: {build: {args: {V: }}}}\n",
                        {{".env", "V=1\n"}}))["services"];
    EXPECT_EQ(services["a"]["build"]["args"].dump(), R"(["V=1","UNSET"])");
    EXPECT_EQ(services["b"]["build"]["args"].dump(), R"({"V":"1"})");
}

}  // namespace
}  // namespace shoal::compose
