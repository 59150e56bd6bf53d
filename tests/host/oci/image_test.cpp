#include "node/runtime/oci/image.h"

#include "node/job/words.h"
#include "node/runtime/oci/user.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <csignal>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host::oci {
namespace {

using ::testing::ElementsAre;

const std::string kDigest = "sha256:" + std::string(64, 'a');

std::string descriptor(const std::string& digest = kDigest) {
    return R"({"mediaType": "type", "digest": ")" + digest + R"(", "size": 3})";
}

TEST(Image, ManifestNamesConfigurationAndLayers) {
    const auto manifest =
        parse_manifest(R"({"config": )" + descriptor() + R"(, "layers": [)" + descriptor() + "]}");
    ASSERT_TRUE(manifest) << manifest.error().detail;
    EXPECT_EQ(manifest->config, (Descriptor{"type", kDigest, 3}));
    EXPECT_EQ(manifest->layers.size(), 1U);
}

TEST(Image, RefusesManifestsThatMeanNothing) {
    for (const std::string text : {"", "[]", "{}", "null", R"({"config": 3, "layers": []})",
                                   R"({"config": {"digest": "md5:1", "size": 1}, "layers": []})",
                                   R"({"config": {"digest": ["x"], "size": -1}, "layers": {}})"}) {
        EXPECT_FALSE(parse_manifest(text)) << text;
    }
    EXPECT_FALSE(parse_manifest(R"({"config": )" + descriptor() + R"(, "layers": "x"})"));
    EXPECT_FALSE(parse_manifest(std::string(kDocumentMax + 1, ' ')));
}

TEST(Image, ConfigurationSaysHowToRun) {
    const auto config = parse_config(R"({"config": {"Entrypoint": ["/e"], "Cmd": ["c"],
        "Env": ["A=1"], "User": "fish", "WorkingDir": "/w", "StopSignal": "SIGINT",
                   "ExposedPorts": {"80/tcp": {}, "53/udp": {}, "0/tcp": {}, "a/tcp": {}, "9/sctp": {}},
                   "Volumes": {"/data": {}, "/log/": {}, "here": {}, "/a/../b": {}, "/": {}}},
        "rootfs": {"diff_ids": [")" + kDigest +
                                     R"("]}})");
    ASSERT_TRUE(config) << config.error().detail;
    EXPECT_THAT(config->entrypoint, ElementsAre("/e"));
    EXPECT_THAT(config->diff_ids, ElementsAre(kDigest));
    EXPECT_EQ(config->stop_signal, SIGINT);
    EXPECT_EQ(config->user, "fish");
    EXPECT_THAT(config->volumes, ElementsAre("/data", "/log/"));
    EXPECT_THAT(config->exposed, testing::UnorderedElementsAre(
                                     job::PlainPort{80}, job::PlainPort{53, job::Protocol::Udp}));
}

TEST(Image, ConfigurationMayLeaveEverythingOutAndNothingWrong) {
    EXPECT_TRUE(parse_config("{}"));
    EXPECT_TRUE(parse_config(R"({"config": {"ExposedPorts": [80], "Volumes": ["/data"]}})"));
    EXPECT_TRUE(parse_config(R"({"config": {"Cmd": null, "Entrypoint": null}})"));
    EXPECT_FALSE(parse_config(R"({"config": {"Cmd": [1]}})"));
    EXPECT_FALSE(parse_config(R"({"rootfs": {"diff_ids": ["../../etc/passwd"]}})"));
}

TEST(Image, IndexOffersTheSupportedArchitectures) {
    const auto one = [](const std::string& architecture) {
        return R"({"digest": ")" + kDigest +
               R"(", "size": 1, "platform": {"os": "linux", "architecture": ")" + architecture +
               R"("}})";
    };
    const auto offers = parse_index(R"({"manifests": [)" + one("arm64") + "," + one("s390x") + "," +
                                    one("amd64") + "]}");
    ASSERT_TRUE(offers) << offers.error().detail;
    ASSERT_EQ(offers->size(), 2U);
    EXPECT_EQ(offers->front().manifest.architecture, "arm64");
    EXPECT_TRUE(is_index(R"({"manifests": []})"));
    EXPECT_FALSE(is_index(R"({"layers": []})"));
}

// An index of `entries`: a document, and further members of its descriptor.
std::string index_of(const std::vector<std::pair<std::string, std::string>>& entries) {
    std::string list;
    for (const auto& [document, more] : entries) {
        list += (list.empty() ? "" : ",") + std::string{R"({"digest": ")"} + sha256(document) +
                R"(", "size": 1)" + more + "}";
    }
    return R"({"manifests": [)" + list + "]}";
}

std::string on_platform(const std::string& architecture, const std::string& variant = "") {
    return R"(, "platform": {"os": "linux", "architecture": ")" + architecture +
           R"(", "variant": ")" + variant + R"("})";
}

const std::string kEmptyManifest =
    R"({"config": {"digest": ")" + kDigest + R"(", "size": 1}, "layers": []})";

// The manifest below the first of `documents`, or the error.
std::string search_in(const std::vector<std::string>& documents,
                      const std::string& architecture = "amd64") {
    ManifestSearch search{{.digest = sha256(documents.front())}, architecture};
    for (;;) {
        const auto next = std::find_if(documents.begin(), documents.end(), [&](const auto& one) {
            return sha256(one) == search.current().digest;
        });
        if (next == documents.end()) return "a wrong entry was chosen";
        const auto found = search.take(*next);
        if (!found) return found.error().detail;
        if (*found) return *next;
    }
}

TEST(Image, WhatRunsOnMostProcessorsIsTakenOutOfAnIndex) {
    const auto index = index_of({{"of no platform", ""},
                                 {"v3", on_platform("amd64", "v3")},
                                 {kEmptyManifest, on_platform("amd64")},
                                 {"v2", on_platform("amd64", "v2")}});
    EXPECT_EQ(search_in({index, kEmptyManifest}), kEmptyManifest);
}

TEST(Image, EachArchitectureFindsItsOwnVariant) {
    const auto index = index_of({{"amd", on_platform("amd64")},
                                 {"arm", on_platform("arm", "v7")},
                                 {kEmptyManifest, on_platform("arm64", "v8")}});
    EXPECT_EQ(search_in({index, kEmptyManifest}, "arm64"), kEmptyManifest);
    const auto made =
        make_index({{"type", kDigest, 1, "amd64"}, {"type", sha256(kEmptyManifest), 1, "arm64"}});
    EXPECT_EQ(search_in({made, kEmptyManifest}, "arm64"), kEmptyManifest);
}

TEST(Image, TheConfigurationTellsTheArchitectureOfASingleManifest) {
    const auto architecture = [](const std::string& config) {
        return ManifestSearch{{.digest = kDigest}, "amd64"}.architecture_of(*parse_config(config));
    };
    EXPECT_EQ(architecture(R"({"os": "linux", "architecture": "aarch64"})"), "arm64");
    EXPECT_EQ(architecture(R"({"os": "linux", "architecture": "386"})"), "amd64");
    EXPECT_EQ(architecture(R"({"os": "windows", "architecture": "amd64"})"), "windows/amd64");
    EXPECT_EQ(architecture("{}"), "amd64");
}

TEST(Image, MayHaveTheTypeOfItsConfigurationAsArtifactType) {
    for (const std::string type : {"application/vnd.oci.image.config.v1+json",
                                   "application/vnd.docker.container.image.v1+json"}) {
        const auto artifact = R"(, "artifactType": ")" + type + "\"";
        const auto index = index_of({{"arm", on_platform("arm64") + artifact},
                                     {kEmptyManifest, on_platform("amd64") + artifact}});
        EXPECT_EQ(search_in({index, kEmptyManifest}), kEmptyManifest) << type;
    }
}

TEST(Image, IsFoundInNestedIndexes) {
    const auto arm = index_of({{"arm", on_platform("arm64")}});
    const auto amd = index_of({{kEmptyManifest, on_platform("amd64")}});
    EXPECT_EQ(search_in({index_of({{arm, ""}, {amd, ""}}), arm, amd, kEmptyManifest}),
              kEmptyManifest);
    EXPECT_EQ(search_in({index_of({{arm, ""}}), arm}),
              "the image has no variant for linux/amd64, only for linux/arm64");
    std::vector<std::string> chain{kEmptyManifest};
    while (chain.size() < 18) {
        EXPECT_EQ(search_in(chain), kEmptyManifest);
        chain.insert(chain.begin(), index_of({{chain.front(), ""}}));
    }
    EXPECT_EQ(search_in(chain), "the image has more than 16 nested indexes");
}

// As archives of images that were pulled with their signatures have them.
TEST(Image, IndexOffersNothingThatIsAboutAnImage) {
    const auto entry = [](const std::string& more) {
        return R"({"digest": ")" + kDigest + R"(", "size": 1)" + more + "}";
    };
    const auto offers = parse_index(
        R"({"manifests": [)" + entry("") + "," +
        entry(R"(, "annotations": {"io.containerd.manifest.subject": "sha256:x"})") + "," +
        entry(R"(, "annotations": {"vnd.docker.reference.type": "attestation-manifest"})") + "," +
        entry(R"(, "artifactType": "application/vnd.dev.cosign.artifact.sig.v1+json")") + "]}");
    ASSERT_TRUE(offers) << offers.error().detail;
    EXPECT_EQ(offers->size(), 1U);
}

TEST(Image, ChainsLayers) {
    EXPECT_THAT(chain_ids({}), ElementsAre());
    EXPECT_THAT(chain_ids({"sha256:a"}), ElementsAre("sha256:a"));
    EXPECT_THAT(chain_ids({"sha256:a", "sha256:b"}),
                ElementsAre("sha256:a", sha256("sha256:a sha256:b")));
    EXPECT_EQ(sha256(""),
              "sha256:e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855");
}

TEST(Image, ReadsSignalsByNameAndNumber) {
    for (const auto& [text, number] : std::vector<std::pair<std::string, int>>{{"SIGTERM", SIGTERM},
                                                                               {"QUIT", SIGQUIT},
                                                                               {"9", 9},
                                                                               {"RTMIN+3", 37},
                                                                               {"SIGRTMIN+3", 37},
                                                                               {"", 0},
                                                                               {"SIGNONE", 0},
                                                                               {"65", 0},
                                                                               {"-1", 0},
                                                                               {"9x", 0}}) {
        EXPECT_EQ(job::signal_number(text), number) << text;
    }
}

TEST(User, IsFoundByNameOrNumberInTheFilesOfTheImage) {
    const char* passwd = "root:x:0:0::/:/bin/sh\nbroken\nfish:x:1000:1001::/:/bin/sh\n";
    const char* group = "root:x:0:\nfish:x:1001:\nshoal:x:2000:whale,fish\n";

    struct Row {
        const char* text;
        User user;
    };

    for (const Row& row : {Row{"", {0, 0, {}}}, Row{"fish", {1000, 1001, {2000}}},
                           Row{"1000", {1000, 1001, {2000}}}, Row{"77", {77, 0, {}}},
                           Row{"fish:shoal", {1000, 2000, {}}}, Row{"77:88", {77, 88, {}}}}) {
        const auto user = find_user(row.text, passwd, group);
        ASSERT_TRUE(user) << row.text;
        EXPECT_EQ(*user, row.user) << row.text;
    }
    for (const char* nobody : {"whale", "fish:whales", "a:b:c", "99999999999"}) {
        EXPECT_FALSE(find_user(nobody, passwd, group)) << nobody;
    }
}

TEST(User, NeedsNoFilesWhenBothAreNumbers) {
    EXPECT_FALSE(needs_files(""));
    EXPECT_FALSE(needs_files("1:2"));
    EXPECT_TRUE(needs_files("1"));
    EXPECT_TRUE(needs_files("fish"));
    EXPECT_TRUE(needs_files("1:fish"));
}

}  // namespace
}  // namespace shoal::host::oci
