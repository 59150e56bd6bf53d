// Several files: overrides, `extends`, `include`, and whose fault something is.
#include "node/compose/origin.h"
#include "node/compose/render.h"
#include "tests/compose/files.h"

#include <gmock/gmock.h>

#include <string>
#include <utility>

namespace shoal::compose {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Pair;

const std::string kBase = "services:\n  web:\n    image: web\n    environment: {A: 1, B: 2}\n";

Source with_overrides(std::string text, std::vector<std::string> overrides, Files files = {}) {
    auto source = source_of(std::move(text), std::move(files));
    source.name = "a.yaml";
    for (auto& one : overrides) {
        const auto number = static_cast<char>('b' + source.overrides.size());
        source.overrides.push_back({std::string{number} + ".yaml", std::move(one)});
    }
    return source;
}

const Service& named(const Project& project, const std::string& name) {
    for (const auto& service : project.services) {
        if (service.name == name) return service;
    }
    ADD_FAILURE() << "no service " << name;
    static const Service none{};
    return none;
}

std::map<std::string, std::string> environment_of(const Project& project, const std::string& name) {
    return named(project, name).job.container.environment;
}

TEST(Files, AreMergedInTheirOrder) {
    const auto project = loaded(with_overrides(
        "name: one\n" + kBase, {"services: {web: {environment: [B=3]}}\n", "",
                                "name: three\nservices: {web: {image: new}, db: {image: db}}\n"}));
    EXPECT_EQ(project.name, "three");
    EXPECT_EQ(named(project, "web").job.container.image, "new");
    EXPECT_THAT(environment_of(project, "web"), ElementsAre(Pair("A", "1"), Pair("B", "3")));
    EXPECT_EQ(project.services.size(), 2U);
    EXPECT_EQ(load_name(with_overrides(kBase, {"name: late\n"}))->name, "late");
}

TEST(Files, AreComplainedOfByName) {
    EXPECT_EQ(complaints(with_overrides(kBase + "    scale: -1\n",
                                        {"services:\n  web:\n    ports: [a]\n    nonsense: 1\n"})),
              "a.yaml:5:12: scale: '-1' is not valid; expected a whole number from 0 to 10000\n"
              "b.yaml:3:13: ports: 'a' is not valid; expected "
              "[ADDRESS:][PORT[-PORT]:]PORT[-PORT][/tcp|/udp] with ports from 1 to 65535\n"
              "b.yaml:4:5: unknown key 'nonsense' in services.web; docs/reference/compose.md lists "
              "the valid "
              "keys, and extension keys must begin with 'x-'\n");
    EXPECT_EQ(complaints(with_overrides("a: [\n", {"b: [\n"})),
              "a.yaml:2:1: invalid YAML; a ']' or ',' is missing\n"
              "b.yaml:2:1: invalid YAML; a ']' or ',' is missing\n");
    const auto project = loaded(with_overrides(
        kBase, {"services: {web: {uts: host, environment: [\"C=$C\"], cap_add: [SYS_ADMIN]}}\n"}));
    ASSERT_EQ(project.findings.size(), 1U);
    EXPECT_EQ(project.findings[0].file, "b.yaml");
    EXPECT_THAT(lines_of(project.remarks), HasSubstr("b.yaml:1:43: variable 'C' is not set"));
    EXPECT_EQ(named(project, "web").privileges.at(0).file, "b.yaml");
}

TEST(Files, ASlipInTheNameOfAServiceIsSaid) {
    EXPECT_EQ(complaints(with_overrides(kBase, {"services: {wbe: {scale: 2}}\n"})),
              "b.yaml:1:12: service 'wbe' has no 'image', and no earlier file defines the service; "
              "did you mean 'web'?\n");
    EXPECT_EQ(complaints(with_overrides(kBase, {"services: {other: {scale: 2}}\n"})),
              "b.yaml:1:12: service 'other' has no 'image'; expected an image name\n");
}

TEST(Files, AConfigHasOneContent) {
    EXPECT_EQ(complaints(with_overrides(kBase + "    configs: [c]\nconfigs: {c: {content: x}}\n",
                                        {"configs: {c: {environment: X}}\n"})),
              "b.yaml:1:15: configs.c: 'content' and 'environment' are mutually exclusive; remove "
              "one of them\n");
    const auto project =
        loaded(with_overrides(kBase + "    configs: [c]\nconfigs: {c: {content: x}}\n",
                              {"configs: {c: !override {file: f}}\n"}, {{"f", "of f"}}));
    EXPECT_EQ(to_text(named(project, "web").job.container.files.at(0).content.view()), "of f");
}

TEST(Extends, AServiceOfTheSameFile) {
    const auto project = loaded(
        "services:\n"
        "  base: {image: busybox, user: root, environment: {TZ: utc, PORT: 80}}\n"
        "  common: {extends: {service: base}, environment: {PORT: 8080}, ports: ['1:1']}\n"
        "  cli: {extends: common, ports: !reset [], labels: [a=b]}\n");
    const auto& cli = named(project, "cli").job.container;
    EXPECT_EQ(cli.image, "busybox");
    EXPECT_EQ(cli.process.user, "root");
    EXPECT_THAT(cli.environment, ElementsAre(Pair("PORT", "8080"), Pair("TZ", "utc")));
    EXPECT_THAT(cli.ports, IsEmpty());
    EXPECT_EQ(named(project, "common").job.container.ports.size(), 1U);
    EXPECT_EQ(resolved(project).dump().find("extends"), std::string::npos);
}

TEST(Extends, AServiceOfAnotherFileWhosePathsAreItsOwn) {
    const Files files{{"lib/common.yml",
                       "services:\n"
                       "  web:\n    image: $IMAGE\n    env_file: web.env\n    extends: {file: "
                       "../deep/er.yml, service: root}\n"
                       "    volumes: ['./conf:/conf:ro', 'data:/data']\n"
                       "  broken: {image: \"${NOBODY:?is asked}\"}\n"},
                      {"deep/er.yml", "services: {root: {label_file: l, restart: always}}\n"},
                      {"deep/l", "from=deep\n"},
                      {"./lib/conf", "of lib\n"},
                      {"lib/web.env", "WEB=1\n"}};
    auto source = source_of(
        "services: {web: {extends: {file: lib/common.yml, service: web}}}\nvolumes: {data: }\n",
        files);
    source.environment = {{"IMAGE", "nginx"}};
    const auto project = loaded(source);
    const auto& web = named(project, "web").job;
    EXPECT_EQ(web.container.image, "nginx");
    EXPECT_EQ(web.restart, job::RestartPolicy::Always);
    EXPECT_THAT(web.container.environment, ElementsAre(Pair("WEB", "1")));
    EXPECT_THAT(web.container.labels, ElementsAre(Pair("from", "deep")));
    ASSERT_EQ(web.container.files.size(), 1U);
    EXPECT_EQ(to_text(web.container.files[0].content.view()), "of lib\n");
}

TEST(Extends, SaysWhatIsWrongAndNotThatThereIsNoImage) {
    const std::pair<const char*, const char*> cases[] = {
        {"{base: {image: a}, web: {extends: bse}}",
         "f:1:45: extends: 'bse' is not a service of this file; did you mean 'base'?\n"},
        {"{web: {extends: {file: c.yml, service: wbe}}}",
         "f:1:50: extends: 'wbe' is not a service of c.yml; did you mean 'web'?\n"},
        {"{web: {extends: {file: gone.yml, service: web}}}",
         "f:1:34: extends: 'gone.yml': not there\n"},
        {"{web: {extends: {file: 'https://a.example/c.yml', service: web}}}",
         "f:1:34: extends: 'https://a.example/c.yml': remote files are not supported; download the "
         "file and use its local path\n"},
        {"{web: {extends: web}}", "f:1:27: extends: 'web' extends 'web': circular reference\n"},
        {"{a: {extends: b}, b: {extends: c}, c: {extends: a}}",
         "f:1:59: extends: 'a' extends 'b' extends 'c' extends 'a': circular reference\n"},
        {"{web: {extends: {service: a, fiel: b}}, a: {image: a}}",
         "f:1:40: unknown key 'fiel' in services.web.extends; did you mean 'file'?\n"},
        {"{web: {extends: {file: c.yml}}}",
         "f:1:27: services.web.extends: a map is not valid; expected {service: NAME}, with 'file: "
         "PATH' if the service is in another file\n"}};
    for (const auto& [services, expected] : cases) {
        EXPECT_EQ(complaints("services: " + std::string{services} + "\n",
                             {{"c.yml", "services: {web: {image: a}}\n"}}),
                  expected)
            << services;
    }
    EXPECT_THAT(
        complaints("services: {web: {extends: {file: c.yml, service: web}}}\n",
                   {{"c.yml", "services:\n  web: {image: a, depends_on: [db]}\n"}}),
        HasSubstr("c.yml:2:32: 'db' is not defined; declare it under the top-level 'services'"));
}

// Each service is twice the one before.
TEST(Extends, ABombIsCountedNotUnpacked) {
    std::string text = "services:\n  s0: {image: a, x-a: [" + std::string(400'000, 'x') + "]}\n";
    for (int i = 1; i < 1000; ++i) {
        text += "  s" + std::to_string(i) + ": {extends: s0}\n";
    }
    EXPECT_THAT(complaints(text), HasSubstr("the files exceed 64 MiB"));
    std::string chain = "services:\n  s0: {image: a}\n";
    for (int i = 1; i < 100; ++i) {
        chain += "  s" + std::to_string(100 - i) + ": {extends: s" + std::to_string(99 - i) + "}\n";
    }
    EXPECT_THAT(complaints(chain), HasSubstr("longer than 64 services"));
}

const Files kParts{
    {"db/compose.yaml",
     "name: other\nservices: {db: {image: \"db:${TAG}\", env_file: db.env, environment: [TAG, "
     "WHO]}}\nvolumes: {data: }\n"},
    {"db/.env", "TAG=5\nWHO=db\n"},
    {"db/db.env", "X=1\n"},
    {"db/more.yaml", "services: {db: {environment: {MORE: 1}}}\n"},
    {"other.env", "TAG=6\n"},
    {"top.env", "X=top\n"},
    {"deep.yaml", "include: [db/compose.yaml]\nservices: {mid: {image: mid}}\n"}};

TEST(Include, ShortFormHasItsOwnFolderAndVariables) {
    auto source = source_of(
        "include: [db/compose.yaml]\n"
        "services: {web: {image: web, depends_on: [db], environment: [TAG], volumes: "
        "['data:/d']}}\n",
        kParts);
    source.environment = {{"WHO", "shell"}};
    const auto project = loaded(source);
    EXPECT_EQ(project.name, "shop");
    EXPECT_EQ(named(project, "db").job.container.image, "db:5");
    EXPECT_THAT(environment_of(project, "db"),
                ElementsAre(Pair("TAG", "5"), Pair("WHO", "shell"), Pair("X", "1")));
    EXPECT_THAT(environment_of(project, "web"), IsEmpty()) << "those are not its variables";
    EXPECT_THAT(project.remarks, IsEmpty());
}

TEST(Include, LongFormNamesFilesFolderAndVariables) {
    const auto project = loaded(
        "include:\n  - path: [db/compose.yaml, db/more.yaml]\n    env_file: other.env\n"
        "services: {web: {image: web}}\n",
        kParts);
    EXPECT_EQ(named(project, "db").job.container.image, "db:6");
    EXPECT_EQ(environment_of(project, "db").at("MORE"), "1");
    auto files = kParts;
    files["db.env"] = "X=2\n";
    const auto moved = loaded("include: [{path: db/compose.yaml, project_directory: .}]\n", files);
    EXPECT_EQ(environment_of(moved, "db").at("X"), "2") << "paths lead from there";
}

TEST(Include, GoesOnWithinIncludedFiles) {
    const auto project = loaded("include: [deep.yaml]\n", kParts);
    EXPECT_EQ(project.services.size(), 2U);
    EXPECT_EQ(named(project, "db").job.container.image, "db:5");
}

TEST(Include, WhatBothHaveIsMergedAndSaid) {
    const auto project = loaded(
        "include: [db/compose.yaml]\nservices:\n  db: {image: mine}\nvolumes: {data: }\n", kParts);
    EXPECT_EQ(named(project, "db").job.container.image, "mine");
    EXPECT_EQ(environment_of(project, "db").at("X"), "1");
    EXPECT_THAT(lines_of(project.remarks),
                HasSubstr("f:3:3: services.db is also defined in db/compose.yaml:2:12, which is "
                          "included; the two are merged, and this file takes precedence"));
    const auto over = loaded(with_overrides("include: [db/compose.yaml]\n",
                                            {"services: {db: {image: later}}\n"}, kParts));
    EXPECT_EQ(named(over, "db").job.container.image, "later");
    EXPECT_THAT(over.remarks, IsEmpty()) << "an override is there for that";
}

TEST(Include, SaysWhatIsWrong) {
    const Files files{{"a.yaml", "include: [b.yaml]\n"},
                      {"b.yaml", "include: [a.yaml]\n"},
                      {"sub/bad.yaml", "services:\n  web: {image: [a]}\n"},
                      {"sub/text.yaml", "just a text\n"}};
    const std::pair<const char*, const char*> cases[] = {
        {"[gone.yaml]", "f:1:11: include: 'gone.yaml': not there\n"},
        {"[a.yaml]",
         "b.yaml:1:11: include: 'a.yaml' includes 'b.yaml' includes 'a.yaml': circular "
         "reference\n"},
        {"[sub/bad.yaml]", "sub/bad.yaml:2:16: image: a list is not valid; expected a string\n"},
        {"[sub/text.yaml]",
         "sub/text.yaml:1:1: a Compose file must be a map with 'services'; this is a string\n"},
        {"a.yaml",
         "f:1:10: include: 'a.yaml' is not valid; expected a list of paths, or of {path: PATH}\n"},
        {"[{path: sub/bad.yaml, env_file: gone}]", "f:1:11: gone: not there\n"},
        {"[{pth: a.yaml}]", "f:1:12: unknown key 'pth' in include[0]; did you mean 'path'?\n"}};
    for (const auto& [include, expected] : cases) {
        EXPECT_THAT(complaints("include: " + std::string{include} + "\n", files),
                    HasSubstr(expected))
            << include;
    }
}

TEST(Include, ADoubledFileIsNotOpenedWithoutEnd) {
    Files files;
    for (int i = 0; i < 30; ++i) {
        const auto next = "f" + std::to_string(i + 1);
        files["f" + std::to_string(i)] = "include: [" + next + ", " + next + "]\n";
    }
    files["f30"] = "services: {web: {image: a}}\n";
    EXPECT_THAT(complaints("include: [f0]\n", files), HasSubstr("the files exceed 64 MiB"));
}

TEST(Origins, NameFileAndLineOfEachValue) {
    auto source = with_overrides(
        "services:\n  web:\n    image: web\n    ports: ['80:80']\n"
        "  off: {image: a, profiles: [p]}\n",
        {"services:\n  web:\n    image: new\n    ports: ['81:81']\n"});
    std::string out;
    for (const auto& one : origins(loaded(source))) {
        out += place(one.file, one.mark) + " " + to_string(one.path) + " " + one.value + "\n";
    }
    EXPECT_EQ(out,
              "b.yaml:3:12 services.web.image new\n"
              "a.yaml:4:13 services.web.ports[0] 80:80\n"
              "b.yaml:4:13 services.web.ports[1] 81:81\n");
}

}  // namespace
}  // namespace shoal::compose
