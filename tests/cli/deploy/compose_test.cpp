// `shoal config`: which file, and what is said of it, by `up` too before it asks any node.
#include "tests/cli/shop.h"

#include <fmt/format.h>

namespace shoal::cli {
namespace {

using nlohmann::json;
using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

class Config : public Compose {
protected:
    // The file in a folder of its own, beside what it asks for. Returns its path.
    std::string write_with_all_it_names(const compose::Fixture& fixture) {
        auto source = compose::source_of(fixture);
        for (const auto& [name, value] : source.environment) {
            write(fixture.name + "/.env", fmt::format("{}={}\n", name, value));
        }
        source.read = [this, &fixture, read = source.read](const std::string& path) {
            auto content = read(path);
            if (content) write(fixture.name + "/" + path, *content);
            return content;
        };
        (void)compose::loaded(source);
        return write(fixture.name + "/compose.yaml", fixture.text);
    }
};

TEST_F(Config, PrintsAFileThatIsReadAsItself) {
    const auto file = write("shop/compose.yaml", kShop);
    const auto once = run({"config", file});
    EXPECT_EQ(once.exit, Exit::Ok) << once.err;
    EXPECT_THAT(once.out, HasSubstr("      - target: 80\n        published: \"8080\"\n"));
    EXPECT_EQ(once.err, file +
                            ":11:5: ignored: services.db.attach: 'up' does not attach to "
                            "containers; use 'shoal logs'\n");
    EXPECT_EQ(run({"config", "-"}, once.out).out, once.out);
    const auto as_json = run({"config", file, "-o", "json"}).out;
    EXPECT_EQ(json::parse(as_json)["name"], "shop");
    EXPECT_EQ(run({"config", "-", "-o", "json"}, as_json).out, as_json);
    EXPECT_EQ(run({"config", file, "--services"}).out, "web\ndb\n");
    EXPECT_TRUE(node_.lines().empty()) << "no node is asked";
}

TEST_F(Config, OfEveryFixtureIsReadAsItself) {
    for (const auto& fixture : compose::fixtures()) {
        const auto once = run({"config", write_with_all_it_names(fixture)});
        ASSERT_NE(once.out, "") << fixture.name << once.err;
        const auto again = run({"config", write(fixture.name + "/compose.yaml", once.out)});
        EXPECT_EQ(again.exit, once.exit) << fixture.name << again.err;
        EXPECT_EQ(again.out, once.out) << fixture.name;
    }
}

TEST_F(Config, TheFileMayBeNamedWithAFlagAsElsewhere) {
    const auto path = write("shop.yaml", kShop);
    const auto plain = run({"config", path});
    EXPECT_EQ(plain.exit, Exit::Ok) << plain.err;
    for (const auto& flag : {"-f", "--file"}) {
        const auto flagged = run({"config", flag, path});
        EXPECT_EQ(flagged.exit, Exit::Ok) << flagged.err;
        EXPECT_EQ(flagged.out, plain.out);
    }
}

TEST_F(Config, TheFileIsFoundInAFolder) {
    const auto folder = node_.folder() + "/My Shop";
    write("My Shop/docker-compose.yml", "services: {web: {image: a}}\n");
    EXPECT_THAT(run({"config", folder}).out, HasSubstr("name: myshop\n"));
    write("My Shop/compose.yaml", "services: {web: {image: b}}\n");
    EXPECT_THAT(run({"config", folder}).out, HasSubstr("image: b\n")) << "the newer name wins";
    auto ran = run({"config", node_.folder()});
    EXPECT_EQ(ran.exit, Exit::Failed);
    EXPECT_THAT(ran.err,
                HasSubstr("no compose.yaml, compose.yml, docker-compose.yaml, docker-compose.yml"));
    ran = run({"config", folder + "/gone.yaml"});
    EXPECT_EQ(ran.exit, Exit::Failed);
    EXPECT_THAT(ran.err, HasSubstr("gone.yaml: No such file"));
}

TEST_F(Config, AMissingFileOfVariablesIsNotBlamedOnTheComposeFile) {
    const auto ran = run({"config", "/dev/null", "--env-file", "gone.env"});
    EXPECT_EQ(ran.exit, Exit::Failed);
    EXPECT_THAT(ran.err, HasSubstr("cannot read --env-file gone.env\n       No such file"));
    EXPECT_THAT(run({"config", "/dev/null", "--env-file", "/"}).err,
                HasSubstr("cannot read --env-file /\n       it is a directory"));
}

TEST_F(Config, AnOverrideBesideTheFileIsMergedIntoIt) {
    const auto folder = node_.folder() + "/shop";
    const auto file = write("shop/compose.yaml", "services: {web: {image: a, user: fish}}\n");
    const auto over = write("shop/compose.override.yaml", "services: {web: {image: b}}\n");
    auto ran = run({"config", folder});
    EXPECT_EQ(ran.exit, Exit::Ok) << ran.err;
    EXPECT_THAT(ran.out, AllOf(HasSubstr("image: b\n"), HasSubstr("user: fish\n")));
    EXPECT_THAT(run({"config", file}).out, HasSubstr("image: a\n")) << "this one alone was meant";
    write("shop/docker-compose.override.yml", "services: {web: {image: c}}\n");
    ran = run({"config", folder});
    EXPECT_THAT(ran.out, HasSubstr("image: b\n"));
    EXPECT_EQ(ran.err, folder + "/docker-compose.override.yml: not read, because " + over +
                           " takes precedence\n");
}

TEST_F(Config, SeveralFilesAreOneProjectInTheFolderOfTheFirst) {
    const auto base = write("shop/base.yaml", "services: {web: {image: a, env_file: v}}\n");
    const auto prod = write("prod/prod.yaml",
                            "services:\n  web: {image: \"b${N}\"}\n  db: {extends: {file: "
                            "lib.yaml, service: db}}\n");
    write("shop/lib.yaml", "services:\n  db:\n    image: db\n    uts: host\n");
    write("shop/v", "X=1\n");
    write("shop/.env", "N=5\n");
    auto ran = run({"config", "-f", base, "-f", prod});
    EXPECT_EQ(ran.exit, Exit::Failed) << "`up` would not take 'uts'";
    EXPECT_THAT(ran.out, AllOf(HasSubstr("name: shop\n"), HasSubstr("image: b5\n"),
                               HasSubstr("X: \"1\""), HasSubstr("image: db\n")));
    EXPECT_THAT(ran.err, HasSubstr("shop/lib.yaml:4:5: unsupported: services.db.uts: "));
    EXPECT_EQ(run({"-f", base, "-f", prod, "config"}).out, ran.out);
    EXPECT_EQ(run({"config", "-f", base, "-f", "-"}, "services: {web: {image: c}}").exit, Exit::Ok);

    ran = run({"config", "-f", base, "-f", prod, "--origin"});
    EXPECT_THAT(ran.out, AllOf(HasSubstr(prod + ":2:16"), HasSubstr("services.web.image"),
                               HasSubstr(base + ":1:38")));
    ran = run({"config", "-f", base, "-f", prod, "--origin", "-o", "json"});
    EXPECT_EQ(json::parse(ran.out)[0], json({{"path", "services.web.image"},
                                             {"value", "b5"},
                                             {"file", prod},
                                             {"line", 2},
                                             {"column", 16}}));
    ran = run({"config", "-f", base, "-f", node_.folder() + "/gone.yaml"});
    EXPECT_EQ(ran.exit, Exit::Failed);
    EXPECT_THAT(ran.err, HasSubstr("gone.yaml: No such file"));
    const auto bad = write("bad.yaml", "services: {web: {ports: [x]}}\n");
    ran = run({"up", "-f", base, "-f", bad});
    EXPECT_THAT(ran.err, AllOf(HasSubstr("cannot read " + base + " + " + bad + "\n"),
                               HasSubstr(bad + ":1:26: ports: 'x' is not valid")));
}

TEST_F(Config, TheFileIsTheOneThatComposeFileNames) {
    const auto other = write("here/other.yaml", "services: {web: {image: other}}\n");
    write("here/compose.yaml", "services: {web: {image: usual}}\n");
    environment_["COMPOSE_FILE"] = other;
    EXPECT_THAT(run({"config"}).out, HasSubstr("image: other\n"));
    EXPECT_THAT(run({"config", node_.folder() + "/here"}).out, HasSubstr("image: usual\n"))
        << "the command line is nearer";
    const auto more = write("here/more.yaml", "services: {web: {user: fish}}\n");
    environment_["COMPOSE_FILE"] = other + ":" + more;
    EXPECT_THAT(run({"config"}).out, AllOf(HasSubstr("image: other\n"), HasSubstr("user: fish")));
    environment_["COMPOSE_PATH_SEPARATOR"] = ",";
    EXPECT_EQ(run({"config"}).exit, Exit::Failed) << "that is the name of one file then";
    environment_["COMPOSE_FILE"] = other + "," + more;
    EXPECT_THAT(run({"config"}).out, HasSubstr("user: fish"));
    environment_.erase("COMPOSE_FILE");
    environment_.erase("COMPOSE_PATH_SEPARATOR");

    const auto before = std::filesystem::current_path();
    std::filesystem::current_path(node_.folder() + "/here");
    EXPECT_THAT(run({"config"}).out, HasSubstr("image: usual\n"));
    write("here/.env", "COMPOSE_FILE=other.yaml\n");
    EXPECT_THAT(run({"config"}).out, HasSubstr("image: other\n"));
    EXPECT_THAT(run({"config", "."}).out, HasSubstr("image: usual\n")) << "this folder was meant";
    const auto unset = run({"config", "-f", ""});
    EXPECT_EQ(unset.exit, Exit::Usage) << unset.out;
    EXPECT_THAT(unset.err, HasSubstr("the file name is empty"));
    std::filesystem::current_path(before);
}

TEST_F(Config, EverythingWrongIsSaidAtOnceWithItsPlace) {
    const auto ran = run({"up", "-"}, "services:\n  web:\n    imgae: x\n    ports: [a]\n");
    EXPECT_EQ(ran.exit, Exit::Failed);
    EXPECT_THAT(
        ran.err,
        AllOf(HasSubstr("shoal: cannot read standard input\n"),
              HasSubstr(
                  "standard input:3:5: unknown key 'imgae' in services.web; did you mean 'image'?"),
              HasSubstr("standard input:4:13: ports: 'a' is not valid")));
    EXPECT_TRUE(node_.lines().empty());
}

TEST_F(Config, VariablesComeFromTheEnvironmentAndFilesOfTheFolder) {
    const auto file =
        write("shop/compose.yaml", "services: {web: {image: \"${A}-${B}-${C}\", env_file: v}}\n");
    write("shop/.env", "A=file\nB=file\n");
    write("shop/v", "X=1\n");
    const auto other = write("other", "C=other\n");
    environment_["B"] = "shell";
    EXPECT_THAT(run({"config", file}).out,
                AllOf(HasSubstr("image: file-shell-\n"), HasSubstr("X: \"1\"")));
    EXPECT_THAT(run({"config", file}).err, HasSubstr("variable 'C' is not set"));
    EXPECT_THAT(run({"config", file, "--env-file", other}).out,
                HasSubstr("image: \"-shell-other\"\n"));
}

TEST_F(Config, RefusedKeysStopUpUnlessOneGoesWithoutThem) {
    const std::string text =
        "services:\n  web:\n    image: a\n    volumes_from: [v]\n    uts: host\n    attach: "
        "false\n";
    auto ran = run({"up", "-y", "-", "-p", "shop"}, text);
    EXPECT_EQ(ran.exit, Exit::Failed);
    EXPECT_THAT(
        ran.err,
        AllOf(HasSubstr("shoal: cannot bring up project 'shop'\n"),
              HasSubstr("standard input:4:5: not supported yet: services.web.volumes_from: "),
              HasSubstr(
                  "standard input:5:5: unsupported: services.web.uts: every container has its own"),
              HasSubstr("try: --allow-ignored services.web.volumes_from "
                        "--allow-ignored services.web.uts\n"),
              Not(HasSubstr("attach"))));
    EXPECT_TRUE(node_.lines().empty()) << "nothing was asked of the node";
    EXPECT_EQ(run({"config", "-", "-q"}, text).exit, Exit::Failed);
    ran = run({"config", "-"}, text);
    EXPECT_EQ(ran.exit, Exit::Failed) << "as with -q";
    EXPECT_THAT(ran.err,
                HasSubstr("to ignore these keys: --allow-ignored services.web.volumes_from "));
    EXPECT_THAT(
        run({"config", "-"}, "services: {a: {image: a, uts: host}, b: {image: b, uts: host}}").err,
        HasSubstr("to ignore these keys: --allow-ignored 'services.*.uts'\n"));
    EXPECT_THAT(ran.out, HasSubstr("image: a"));
    const std::vector<std::string> allow = {"config",
                                            "-q",
                                            "-",
                                            "--allow-ignored",
                                            "services.*.volumes_from",
                                            "--allow-ignored",
                                            "services.web.uts"};
    EXPECT_EQ(run(allow, text).exit, Exit::Ok);
    auto strict = allow;
    strict.emplace_back("--strict");
    ran = run(strict, text);
    EXPECT_EQ(ran.exit, Exit::Failed);
    EXPECT_THAT(ran.err, HasSubstr("unsupported: services.web.attach"));
    ran = run({"config", "-", "--allow-ignored", "services.web.nothing"}, text);
    EXPECT_EQ(ran.exit, Exit::Usage);
    EXPECT_THAT(
        ran.err,
        HasSubstr(
            "--allow-ignored services.web.nothing: no key at this path is unsupported or ignored"));
    for (const char* once : {"services.*.networks", "networks.back.internal"}) {
        ran = run({"config", "-", "--allow-ignored", once}, "name: a\nservices: {a: {image: a}}\n");
        EXPECT_EQ(ran.exit, Exit::Ok) << "an earlier release asked for " << once;
    }
}

}  // namespace
}  // namespace shoal::cli
